package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.runtime.Scheduler;
import dev.balsa.chaos.simulation.runtime.Waits;
import dev.balsa.node.command.script.RunningScript;
import dev.balsa.node.lua.Budget;
import dev.balsa.node.replica.GroupLoad;
import dev.balsa.node.reshard.MoveLimits;
import java.util.concurrent.TimeUnit;

/** Substitutes that shrink the product's thresholds, so that small data and short scripts cross them. */
public final class Knobs {
    /** The factor by which a simulated machine runs scripts more slowly than a real one. */
    private static final int SCRIPT_SLOWDOWN = 1_000;

    private static final int MILLIS_BETWEEN_PAUSES = 10;
    private static final int INSTRUCTION_WEIGHT = 20_000;
    private static final int WORK_WEIGHT = 100_000;

    private boolean tinyPieces;

    /** @param tinyPieces whether slots migrate in many batches, and most values in pieces */
    Knobs(boolean tinyPieces) {
        this.tinyPieces = tinyPieces;
    }

    boolean hasTinyPieces() {
        return tinyPieces;
    }

    /** Lets the remaining migrations run at the product's speed. */
    void restoreLimits() {
        tinyPieces = false;
    }

    /** The substitute for {@link MoveLimits#at}. */
    public static MoveLimits at(long bytesPerSecond) {
        return Scheduler.current().service(Knobs.class).tinyPieces
                ? new MoveLimits(4 << 10, 8 << 10, 256, 128)
                : MoveLimits.at(bytesPerSecond);
    }

    /** The substitute for {@link Budget#pause}: a running script takes simulated time. */
    public static void pause(Budget budget, long instructions, Runnable then) {
        budget.pause(instructions / SCRIPT_SLOWDOWN, () -> {
            Waits.parkNanos(TimeUnit.MILLISECONDS.toNanos(MILLIS_BETWEEN_PAUSES));
            then.run();
        });
    }

    /** The substitute for {@link RunningScript#used}: a few thousand instructions make a script killable. */
    public static long used(RunningScript script) {
        return script.used() * INSTRUCTION_WEIGHT;
    }

    /** The substitute for {@link GroupLoad.Counters#workNanos}: a few clients are enough load to balance. */
    public static long workNanos(GroupLoad.Counters counters) {
        return counters.workNanos() * WORK_WEIGHT;
    }
}

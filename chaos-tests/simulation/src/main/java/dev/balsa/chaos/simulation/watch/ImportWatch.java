package dev.balsa.chaos.simulation.watch;

import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.node.state.SlotStates;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the target of a slot migration can apply each batch that it accepts. The product compares the sizes of
 * large values, and repeats the attempt if one differs. That would hide a bug until it spoils only the content.
 */
public final class ImportWatch {
    private @Nullable Batch accepted;

    private record Batch(SlotStates target, int source, long attempt, int piece) {}

    private static ImportWatch current() {
        return SimulatedProcess.current().local(ImportWatch.class, ImportWatch::new);
    }

    /** The substitute for {@link SlotStates#tryAccept}. */
    public static boolean tryAccept(SlotStates target, int source, long attempt, int piece) {
        boolean isNext = target.tryAccept(source, attempt, piece);
        current().accepted = isNext ? new Batch(target, source, attempt, piece) : null;
        return isNext;
    }

    /** The substitute for {@link SlotStates#has}, which yields the reply to a batch. */
    public static boolean has(SlotStates target, int source, long attempt, int piece) {
        boolean has = target.has(source, attempt, piece);
        if (!has && new Batch(target, source, attempt, piece).equals(current().accepted)) {
            Violation.report(
                    "a large value from group " + source + " differs after batch " + piece + " of its migration");
        }
        return has;
    }
}

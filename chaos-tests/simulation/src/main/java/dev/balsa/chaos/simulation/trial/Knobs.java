package dev.balsa.chaos.simulation.trial;

import com.alipay.sofa.jraft.option.RaftOptions;
import dev.balsa.chaos.simulation.runtime.Fiber;
import dev.balsa.chaos.simulation.runtime.Scheduler;
import dev.balsa.chaos.simulation.runtime.Waits;
import dev.balsa.node.command.apply.Lookahead;
import dev.balsa.node.command.script.RunningScript;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.lua.Budget;
import dev.balsa.node.replica.GroupLoad;
import dev.balsa.node.reshard.MoveLimits;
import dev.balsa.node.search.Indexes;
import dev.balsa.raft.log.Journal;
import dev.balsa.raft.log.SegmentLogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Substitutes that shrink the product's thresholds, so that small data and short scripts cross them. */
public final class Knobs {
    /** The factor by which a simulated machine runs scripts more slowly than a real one. */
    private static final int SCRIPT_SLOWDOWN = 1_000;

    private static final int MILLIS_BETWEEN_PAUSES = 10;
    private static final int INSTRUCTION_WEIGHT = 20_000;
    private static final int WORK_WEIGHT = 100_000;

    private static final int SEGMENT_BYTES = 16 << 10;
    private static final int WRITE_BUFFER_BYTES = 4 << 10;
    private static final int JOURNAL_BYTES = 24 << 10;
    private static final int SEARCH_STEP_NANOS = 1_600_000;
    private static final int RING_SIZE = 1_024;
    private static final int PREFETCHED_MIN = 16;

    private boolean tinyPieces;
    private int segmentBytes = SEGMENT_BYTES;

    private static Knobs current() {
        return Scheduler.current().service(Knobs.class);
    }

    /** Makes the segments of the logs larger, for a run that would otherwise spend its time on creating them. */
    public void largerSegments() {
        segmentBytes = 4 * SEGMENT_BYTES;
    }

    /** Sets whether slots migrate in many batches, and most values in pieces. */
    public void tinyPieces(boolean value) {
        tinyPieces = value;
    }

    /** The substitute for {@link SegmentLogConfig#defaults}. */
    public static SegmentLogConfig defaults() {
        SegmentLogConfig real = SegmentLogConfig.defaults();
        return withSegmentBytes(real, real.segmentBytes()).withWriteBufferBytes(WRITE_BUFFER_BYTES);
    }

    /** The substitute for {@link SegmentLogConfig#withSegmentBytes}. */
    public static SegmentLogConfig withSegmentBytes(SegmentLogConfig config, int bytes) {
        return config.withSegmentBytes(
                Math.min(bytes, Fiber.isInitializing() ? SEGMENT_BYTES : current().segmentBytes));
    }

    /** The substitute for {@link Journal#open}. */
    public static Journal open(Path directory, long bytesMax) throws IOException {
        return Journal.open(directory, JOURNAL_BYTES);
    }

    /** The substitute for {@link RaftOptions#setDisruptorBufferSize}: filling large rings would dominate each start. */
    public static void setDisruptorBufferSize(RaftOptions options, int size) {
        options.setDisruptorBufferSize(RING_SIZE);
    }

    /** The substitute for {@link MoveLimits#at}. */
    public static MoveLimits at(long bytesPerSecond) {
        return current().tinyPieces ? new MoveLimits(4 << 10, 8 << 10, 256, 128) : MoveLimits.at(bytesPerSecond);
    }

    /** The substitute for {@link Lookahead#pays}. */
    public static boolean pays(Keyspace keyspace, int commands) {
        return commands >= PREFETCHED_MIN;
    }

    /** The substitute for {@link Indexes#sliceBy}: a search runs so slowly that it needs several slices. */
    public static void sliceBy(Indexes indexes, LongSupplier nanos, Runnable onPause) {
        AtomicLong extra = new AtomicLong();
        indexes.sliceBy(() -> nanos.getAsLong() + extra.addAndGet(SEARCH_STEP_NANOS), onPause);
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

package dev.balsa.raft.jraft.patch;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.ReadOnlyServiceImpl;
import com.alipay.sofa.jraft.storage.LogManager;
import com.lmax.disruptor.BatchEventProcessor;
import com.lmax.disruptor.EventHandler;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.WaitStrategy;
import com.lmax.disruptor.dsl.Disruptor;
import dev.balsa.raft.StateMachine;
import dev.balsa.raft.jraft.segment.SegmentLogStorage;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Field;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The threads of one JRaft node, each with a {@link RingGuard}. JRaft has no place for one, so it is put where JRaft
 * keeps its own handler. One thread goes: it looked seven times a second whether reads may be answered, which the
 * host's clock does for all groups.
 *
 * <p>Immutable.
 */
public final class NodeRings {
    private static final MethodHandle CLOSURE = Internals.getter(
            "com.alipay.sofa.jraft.storage.impl.LogManagerImpl$StableClosureEvent", "done", Object.class);

    private final RingGuard log;
    private final LogWriter writer;
    private final LogThread.@Nullable Member shared;
    private final RingGuard entries;
    private final ReadOnlyServiceImpl reads;
    private final FSMCaller applied;

    private NodeRings(RingGuard log, LogWriter writer, LogThread.@Nullable Member shared, RingGuard entries,
            ReadOnlyServiceImpl reads, FSMCaller applied) {
        this.log = log;
        this.writer = writer;
        this.shared = shared;
        this.entries = entries;
        this.reads = reads;
        this.applied = applied;
    }

    /**
     * @param logThread writes the logs of several groups; null = JRaft's thread does
     * @param lost hears of an exception that cost entries, commits or reads. Not of those of the log's thread: JRaft
     *     reports them itself
     */
    public static NodeRings guard(NodeImpl node, StateMachine machine, @Nullable LogThread logThread,
            Consumer<Throwable> lost) {
        try {
            LogManager logs = (LogManager) Internals.valueOf(node, "logManager");
            Function<Object, @Nullable Object> nobody = event -> null;
            RingGuard log = guard(Internals.valueOf(logs, "disruptor"), NodeRings::closureOf, thrown -> {});
            RingGuard entries = guard(Internals.valueOf(node, "applyDisruptor"), nobody, lost);
            FSMCaller applied = (FSMCaller) Internals.valueOf(node, "fsmCaller");
            RingGuard commits = guard(Internals.valueOf(applied, "disruptor"), nobody, lost);
            ReadOnlyServiceImpl reads = (ReadOnlyServiceImpl) Internals.valueOf(node, "readOnlyService");
            guard(Internals.valueOf(reads, "readIndexDisruptor"), nobody, lost);
            ((ExecutorService) Internals.valueOf(reads, "scheduledExecutorService")).shutdown();
            var here = new CommittedHere(applied, logs, machine);
            signal(Internals.valueOf(applied, "disruptor"), () -> isHandled(commits, here));
            var writer = new LogWriter(log, NodeRings::closureOf, lost);
            LogThread.Member shared =
                    logThread != null && Internals.valueOf(logs, "logStorage") instanceof SegmentLogStorage storage
                            ? logThread.new Member(log, storage, NodeRings::closureOf, lost)
                            : null;
            RingSignal written = signal(Internals.valueOf(logs, "disruptor"),
                    () -> writer.isHere() || shared != null && shared.isSeenTo());
            writer.signal(written);
            if (shared != null) {
                shared.join(written);
            }
            return new NodeRings(log, writer, shared, entries, reads, applied);
        } catch (ReflectiveOperationException e) {
            throw Internals.unknown(e);
        }
    }

    private static boolean isHandled(RingGuard commits, CommittedHere here) {
        try {
            return commits.help(here);
        } catch (IllegalStateException e) {
            // It has been told, and the replica fails. Whoever commits is not to blame.
            return true;
        }
    }

    /** See {@link LogWriter}. */
    public void write(Runnable append) {
        writer.write(append);
    }

    /** Comes before the node is shut down. */
    public void close() {
        if (shared != null) {
            shared.leave();
        }
    }

    /** Answers reads that waited for what a snapshot has brought: JRaft does so only when entries are applied. */
    public void answerReads() {
        reads.onApplied(applied.getLastAppliedIndex());
    }

    /**
     * What has been standing still for more than {@code looksMax} looks; null = nothing. For the host's watch alone.
     */
    public @Nullable String stuck(int looksMax) {
        if (shared != null) {
            shared.tick();
        }
        // Both are asked each time: they count.
        boolean logStuck = log.stuck() > looksMax;
        boolean entriesStuck = entries.stuck() > looksMax;
        if (logStuck) {
            return "the thread that writes the log does not come back from the disk";
        }
        return entriesStuck ? "the thread that takes new entries does not go on" : null;
    }

    @SuppressWarnings("unchecked")
    private static RingGuard guard(
            Object disruptor, Function<Object, @Nullable Object> closureOf, Consumer<Throwable> thrown)
            throws ReflectiveOperationException {
        Disruptor<?> events = (Disruptor<?>) disruptor;
        Iterable<?> consumers = (Iterable<?>) Internals.valueOf(events, "consumerRepository");
        Object processor = Internals.valueOf(consumers.iterator().next(), "eventprocessor");
        Field place = Internals.field(BatchEventProcessor.class, "eventHandler");
        var guard = new RingGuard(
                events.getRingBuffer(), (EventHandler<Object>) place.get(processor), closureOf, thrown);
        place.set(processor, guard);
        return guard;
    }

    /** @param seenTo see {@link RingSignal} */
    private static RingSignal signal(Object disruptor, BooleanSupplier seenTo) throws ReflectiveOperationException {
        RingBuffer<?> ring = ((Disruptor<?>) disruptor).getRingBuffer();
        Object sequencer = Internals.field(RingBuffer.class.getSuperclass(), "sequencer").get(ring);
        Field place = Internals.field(sequencer.getClass().getSuperclass(), "waitStrategy");
        var signal = new RingSignal(ring, (WaitStrategy) place.get(sequencer), seenTo);
        place.set(sequencer, signal);
        return signal;
    }

    private static @Nullable Object closureOf(Object event) {
        try {
            return (Object) CLOSURE.invokeExact(event);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}

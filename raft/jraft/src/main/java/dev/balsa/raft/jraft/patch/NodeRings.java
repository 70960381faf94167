package dev.balsa.raft.jraft.patch;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.ReadOnlyServiceImpl;
import com.alipay.sofa.jraft.storage.LogManager;
import com.lmax.disruptor.EventHandler;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.WaitStrategy;
import com.lmax.disruptor.dsl.Disruptor;
import dev.balsa.raft.StateMachine;
import dev.balsa.raft.jraft.log.SegmentLogStorage;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Field;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The threads of one JRaft node, each with a {@link RingGuard}. JRaft has no hook for a guard, so it replaces JRaft's
 * own handler by reflection. One JRaft thread is stopped: it polls seven times a second for reads that can be answered,
 * which the host's clock does for all groups.
 *
 * <p>Immutable.
 */
public final class NodeRings {
    private static final MethodHandle CLOSURE = PrivateField.LOG_CLOSURE.getter(Object.class);

    private final RingGuard log;
    private final LogWriter writer;
    private final LogThread.@Nullable Member shared;
    private final RingGuard entries;
    private final ReadOnlyServiceImpl reads;
    private final FSMCaller applied;
    private final LogManager logs;

    private NodeRings(
            RingGuard log,
            LogWriter writer,
            LogThread.@Nullable Member shared,
            RingGuard entries,
            ReadOnlyServiceImpl reads,
            FSMCaller applied,
            LogManager logs) {
        this.logs = logs;
        this.log = log;
        this.writer = writer;
        this.shared = shared;
        this.entries = entries;
        this.reads = reads;
        this.applied = applied;
    }

    /**
     * @param logThread writes the logs of several groups; null to use JRaft's thread
     * @param lost called after an exception that caused entries, commits or reads to be lost, except on the log's
     *     thread, whose exceptions JRaft reports itself
     */
    public static NodeRings guard(
            NodeImpl node, StateMachine machine, @Nullable LogThread logThread, Consumer<Throwable> lost) {
        try {
            LogManager logs = (LogManager) PrivateField.LOG_MANAGER.of(node);
            Function<Object, @Nullable Object> noCallback = event -> null;
            RingGuard log = guard(PrivateField.LOG_QUEUE.of(logs), NodeRings::closureOf, thrown -> {});
            RingGuard entries = guard(PrivateField.PROPOSAL_QUEUE.of(node), noCallback, lost);
            FSMCaller applied = (FSMCaller) PrivateField.FSM_CALLER.of(node);
            RingGuard commits = guard(PrivateField.COMMIT_QUEUE.of(applied), noCallback, lost);
            ReadOnlyServiceImpl reads = (ReadOnlyServiceImpl) PrivateField.READ_SERVICE.of(node);
            guard(PrivateField.READ_QUEUE.of(reads), noCallback, lost);
            ((ExecutorService) PrivateField.READ_TIMER.of(reads)).shutdown();
            var here = new CommittedHere(applied, logs, machine);
            signal(PrivateField.COMMIT_QUEUE.of(applied), () -> isHandled(commits, here));
            var writer = new LogWriter(log, NodeRings::closureOf, lost);
            LogThread.Member shared =
                    logThread != null && PrivateField.LOG_STORAGE.of(logs) instanceof SegmentLogStorage storage
                            ? logThread.new Member(log, storage, NodeRings::closureOf, lost)
                            : null;
            RingSignal written = signal(
                    PrivateField.LOG_QUEUE.of(logs), () -> writer.isHere() || shared != null && shared.isSeenTo());
            writer.signal(written);
            if (shared != null) {
                shared.join(written);
            }
            return new NodeRings(log, writer, shared, entries, reads, applied, logs);
        } catch (ReflectiveOperationException e) {
            throw PrivateField.unsupported(e);
        }
    }

    private static boolean isHandled(RingGuard commits, CommittedHere here) {
        try {
            return commits.help(here);
        } catch (IllegalStateException e) {
            // The exception was already reported and fails the replica; it must not reach the committing thread.
            return true;
        }
    }

    public LogManager logManager() {
        return logs;
    }

    /** See {@link LogWriter}. */
    public void write(Runnable append) {
        writer.write(append);
    }

    /** Must be called before the node is shut down. */
    public void close() {
        if (shared != null) {
            shared.leave();
        }
    }

    /** Completes reads whose index was reached through a snapshot; JRaft does so only when entries are applied. */
    public void answerReads() {
        reads.onApplied(applied.getLastAppliedIndex());
    }

    /** Describes a thread stalled for more than {@code checksMax} checks, or null. Only for the host's stall watch. */
    public @Nullable String stuck(int checksMax) {
        if (shared != null) {
            shared.tick();
        }
        // Both are called every time, because each call advances a counter.
        boolean logStuck = log.stuck() > checksMax;
        boolean entriesStuck = entries.stuck() > checksMax;
        if (logStuck) {
            return "the log writer thread has been blocked on disk I/O";
        }
        return entriesStuck ? "the proposal thread has been stalled" : null;
    }

    @SuppressWarnings("unchecked")
    private static RingGuard guard(
            Object disruptor, Function<Object, @Nullable Object> closureOf, Consumer<Throwable> thrown)
            throws ReflectiveOperationException {
        Disruptor<?> events = (Disruptor<?>) disruptor;
        Iterable<?> consumers = (Iterable<?>) PrivateField.CONSUMERS.of(events);
        Object processor = PrivateField.EVENT_PROCESSOR.of(consumers.iterator().next());
        Field place = PrivateField.EVENT_HANDLER.field();
        var guard =
                new RingGuard(events.getRingBuffer(), (EventHandler<Object>) place.get(processor), closureOf, thrown);
        place.set(processor, guard);
        return guard;
    }

    /** @param seenTo see {@link RingSignal} */
    private static RingSignal signal(Object disruptor, BooleanSupplier seenTo) throws ReflectiveOperationException {
        RingBuffer<?> ring = ((Disruptor<?>) disruptor).getRingBuffer();
        Object sequencer = PrivateField.SEQUENCER.of(ring);
        Field place = PrivateField.WAIT_STRATEGY.field();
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

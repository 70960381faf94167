package dev.balsa.raft.jraft.patch;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.storage.LogManager.StableClosure;
import dev.balsa.raft.jraft.log.SegmentLogStorage;
import dev.balsa.raft.jraft.rpc.Wakeups;
import dev.balsa.raft.log.Journal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the logs of all groups of a process (group commit). JRaft has a thread per log, and each waits for its own
 * fdatasync. This thread takes the pending entries of all logs and syncs them together through a {@link Journal}.
 *
 * <p>It handles only short entries, which are the majority. JRaft's threads handle long entries, truncations and all
 * other events. They handle everything while this thread is stalled on the disk ({@link Member#tick}), and while there
 * is only one group.
 *
 * <p>Thread-safe.
 */
public final class LogThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogThread.class);
    /** Above this size, writing the entries twice costs more than an fdatasync. */
    private static final int BYTES_MAX = 64 << 10;

    private final Journal journal;
    private final Executor workers;
    private final Thread thread;
    private final List<Member> members = new CopyOnWriteArrayList<>();
    private final List<Member> ready = new ArrayList<>();
    private final Runnable wakeup = this::wake;
    private final AtomicReference<@Nullable CompletableFuture<Void>> erasure = new AtomicReference<>();
    private volatile boolean signalled;
    private volatile boolean parked;
    private volatile boolean closed;
    /** Odd while logs are being written. */
    private volatile long steps;

    /** @param workers run long tasks */
    public LogThread(String name, Journal journal, Executor workers) {
        this.journal = journal;
        this.workers = workers;
        thread = Thread.ofPlatform().daemon().name(name).start(this::run);
    }

    /** The log of one group. */
    final class Member {
        private final RingGuard ring;
        private final SegmentLogStorage log;
        private final Function<Object, @Nullable Object> closureOf;
        private final Consumer<Throwable> lost;
        private @Nullable RingSignal signal;
        private volatile boolean joined;
        private volatile boolean held;
        private int count;
        private long stepsBefore;

        /** @param lost called with an exception that caused entries to be lost */
        Member(
                RingGuard ring,
                SegmentLogStorage log,
                Function<Object, @Nullable Object> closureOf,
                Consumer<Throwable> lost) {
            this.ring = ring;
            this.log = log;
            this.closureOf = closureOf;
            this.lost = lost;
        }

        /** @param wakes JRaft's thread */
        void join(RingSignal wakes) {
            signal = wakes;
            joined = true;
            members.add(this);
        }

        /** Called after an event was published to the ring. Returns whether the shared thread will handle it. */
        boolean isSeenTo() {
            if (!joined || held || members.size() < 2) {
                return false;
            }
            Wakeups.wake(wakeup);
            return true;
        }

        private void leaveToJRaft() {
            Objects.requireNonNull(signal).wake();
        }

        /** Takes the ring's lock if there are short entries to write; leaves other events to JRaft's thread. */
        private boolean begin() {
            if (!ring.tryTurn()) {
                leaveToJRaft();
                return false;
            }
            count = 0;
            int bytes = 0;
            Object event = ring.waiting(0);
            while (event != null) {
                List<LogEntry> entries = entriesOf(event);
                bytes += entries.isEmpty() ? BYTES_MAX : bytesOf(entries);
                if (bytes >= BYTES_MAX) {
                    break;
                }
                count++;
                event = ring.waiting(count);
            }
            if (event != null) {
                leaveToJRaft();
            }
            if (count == 0) {
                ring.endTurn();
            }
            return count > 0;
        }

        private List<LogEntry> entriesOf(Object event) {
            return closureOf.apply(event) instanceof StableClosure closure && closure.getEntries() != null
                    ? closure.getEntries()
                    : List.of();
        }

        private void addToJournal() {
            for (int i = 0; i < count; i++) {
                Object event = ring.waiting(i);
                if (event == null || !log.addToJournal(entriesOf(event))) {
                    return;
                }
            }
        }

        private void append() {
            try {
                ring.handleNext(count);
            } catch (Exception e) {
                lost.accept(e);
            } finally {
                ring.endTurn();
            }
        }

        /** Called once a second. If the shared thread is still in the same write, JRaft's thread takes over. */
        void tick() {
            long now = steps;
            held = (now & 1) == 1 && now == stepsBefore;
            stepsBefore = now;
            if (held) {
                leaveToJRaft();
            }
        }

        /** Leaves all further events to JRaft's thread. */
        void leave() {
            joined = false;
            members.remove(this);
            leaveToJRaft();
        }
    }

    private static int bytesOf(List<LogEntry> entries) {
        int bytes = 0;
        for (LogEntry entry : entries) {
            bytes += entry.getData() == null
                    ? 0
                    : Math.min(BYTES_MAX, entry.getData().remaining());
        }
        return bytes;
    }

    private void run() {
        try {
            long step = 0;
            while (!closed) {
                await();
                steps = ++step;
                writeAll();
                eraseIfRequested();
                steps = ++step;
                long due = journal.due();
                if (due > 0) {
                    workers.execute(() -> finishDue(due));
                }
            }
        } catch (RuntimeException | Error e) {
            // The entries that were being processed may be lost.
            members.forEach(member -> member.lost.accept(e));
            throw e;
        }
    }

    /** Deletes what the journal holds so far. Concurrent requests share the work. */
    public CompletableFuture<Void> eraseJournal() {
        CompletableFuture<Void> request =
                erasure.updateAndGet(pending -> pending == null ? new CompletableFuture<>() : pending);
        wake();
        return Objects.requireNonNull(request);
    }

    private void eraseIfRequested() {
        CompletableFuture<Void> request = erasure.get() == null ? null : erasure.getAndSet(null);
        if (request != null) {
            try {
                journal.erase();
                request.complete(null);
            } catch (IOException e) {
                request.completeExceptionally(e);
            }
        }
    }

    private void writeAll() {
        for (Member member : members) {
            if (member.begin()) {
                ready.add(member);
            }
        }
        if (ready.size() > 1) {
            writeJournal();
        }
        // The responses of all groups to one leader are sent together.
        try (Wakeups _ = Wakeups.hold()) {
            ready.forEach(Member::append);
        }
        ready.clear();
    }

    private void wake() {
        signalled = true;
        if (parked) {
            LockSupport.unpark(thread);
        }
    }

    private void await() {
        if (!signalled) {
            parked = true;
            while (!signalled && !closed) {
                LockSupport.park(this);
            }
            parked = false;
        }
        signalled = false;
    }

    private void writeJournal() {
        ready.forEach(Member::addToJournal);
        long began = System.nanoTime();
        try {
            journal.write();
            ready.getFirst().log.synced(System.nanoTime() - began);
        } catch (IOException e) {
            // Each log is then synced individually and reports its own failure.
            LOG.warn("cannot write the journal, syncing each log separately: {}", e.toString());
        }
    }

    private void finishDue(long due) {
        try {
            journal.checkpoint(due);
        } catch (IOException e) {
            LOG.warn(
                    "journal checkpoint failed because a log could not be synced; the journal keeps its entries: {}",
                    e.toString());
        }
    }

    /** Must be called after the groups are closed. */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
        try {
            thread.join();
            journal.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            LOG.warn("cannot close the journal cleanly; it keeps its entries: {}", e.toString());
        }
    }
}

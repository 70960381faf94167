package dev.balsa.proxy.frontend;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.Response;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Brings the users of this process up to date with linearizable reads of the metadata group. Concurrent callers share a
 * read, which is repeated until it succeeds. Thread-safe.
 */
public final class UserReads implements AutoCloseable {
    /** The metadata group, which stores the users. */
    public static final int GROUP = 0;
    /** The query that makes another process read the users. An earlier release ignores it. */
    public static final String QUERY = "USERS";

    /** After this time without an answer, the group is presumed to have no quorum. */
    private static final long WAIT_MAX_MILLIS = 1_000;

    private static final long RETRY_MILLIS = 20;

    private final Frontend frontend;
    private final ConcurrentSkipListMap<Long, CompletableFuture<Boolean>> waiting = new ConcurrentSkipListMap<>();
    private volatile @Nullable EventLoop loop;
    private volatile long completed;
    private volatile long waitingSinceNanos;
    private long requested;
    private boolean reading;

    UserReads(Frontend frontend) {
        this.frontend = frontend;
    }

    /** Called before the ports open, with the loop that sends the reads. */
    public void start(EventLoop sender) {
        loop = sender;
    }

    /** Returns false if no other process can have changed the users. */
    public boolean areNeeded() {
        return loop != null
                && (frontend.isClustered() || !frontend.users().areConfirmed())
                && frontend.commands().find(InternalCommand.GET_USERS.args()) != null;
    }

    /** Returns a read that begins after this call. */
    public synchronized Read request() {
        if (!areNeeded()) {
            return new Read(0);
        }
        if (!reading) {
            reading = true;
            waitingSinceNanos = System.nanoTime();
            schedule(0);
        }
        return new Read(++requested);
    }

    /** Completes when the other running processes have read the users, or have not answered in time. */
    public CompletableFuture<?> inOtherProcesses() {
        return frontend.askOthers(2, RequestBytes.words(QUERY), true);
    }

    private void schedule(long millis) {
        EventLoop sender = loop;
        if (sender != null && !sender.isShuttingDown()) {
            var _ = sender.schedule(() -> send(sender), millis, TimeUnit.MILLISECONDS);
        }
    }

    private void send(EventLoop sender) {
        Args command = InternalCommand.GET_USERS.args();
        CommandEntry entry = frontend.commands().find(command);
        Backend backend = frontend.view().backend(GROUP);
        if (entry == null || backend == null || !frontend.users().areConfirmed()) {
            schedule(RETRY_MILLIS);
            return;
        }
        long covered;
        synchronized (this) {
            covered = requested;
        }
        backend.submit(new InternalRequest(entry.spec(), sender, response -> answered(covered, response)), command);
    }

    private void answered(long covered, Response response) {
        if (!(response instanceof Response.Reply(byte[] bytes)
                && RespReply.parse(bytes) instanceof RespReply.Array(List<RespReply> items))) {
            schedule(RETRY_MILLIS);
            return;
        }
        frontend.users().take(Definition.of(items));
        synchronized (this) {
            completed = covered;
            waitingSinceNanos = System.nanoTime();
            reading = requested > covered;
            if (reading) {
                schedule(0);
            }
        }
        waiting.headMap(covered, true).values().forEach(waiter -> waiter.complete(true));
    }

    @Override
    public void close() {
        loop = null;
    }

    /** A requested read. When it is done, the users include every change that was committed before the request. */
    public final class Read {
        private final long number;

        private Read(long number) {
            this.number = number;
        }

        public boolean isDone() {
            return completed >= number;
        }

        /** Returns how much longer the read is worth waiting for. Only the first callers of an outage wait. */
        public long remainingMillis() {
            long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - waitingSinceNanos);
            return isDone() ? 0 : Math.max(0, WAIT_MAX_MILLIS - waited);
        }

        /** Completes, on any thread, with whether the read was done in time. */
        public CompletableFuture<Boolean> within(long millis) {
            CompletableFuture<Boolean> waiter = waiting.computeIfAbsent(number, _ -> new CompletableFuture<>());
            if (isDone()) {
                waiter.complete(true);
            }
            return waiter.completeOnTimeout(false, millis, TimeUnit.MILLISECONDS)
                    .whenComplete((_, _) -> waiting.remove(number));
        }

        /** Like {@link #within}, for as long as the read is worth waiting for. */
        public CompletableFuture<Boolean> doneOrOverdue() {
            return within(remainingMillis());
        }
    }
}

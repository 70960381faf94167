package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.state.Waiters;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Response;
import io.netty.channel.EventLoop;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The non-replicated side of blocking commands. It advances the log time when a timeout is due, and logs the unblocking
 * of clients. Owned by the group's loop.
 */
final class WaitingClients {
    /** The limit for the total size of blocked commands, regardless of their number. */
    private static final long BYTES_MAX = 256L << 20;

    private static final CommandSpec UNBLOCK = Objects.requireNonNull(
                    Commands.TABLE.find(InternalCommand.UNBLOCK.args()))
            .spec();

    private static final CommandSpec RECHECK = Objects.requireNonNull(
                    Commands.TABLE.find(InternalCommand.RECHECK.args()))
            .spec();
    private static final long RECHECK_RETRY_MILLIS = 1_000;

    private final EventLoop loop;
    private final EntryRunner runner;
    private final GroupContext group;
    private final ProposalQueue proposals;
    private final Runnable ring = this::ring;
    private @Nullable Future<?> alarm;
    private long alarmAtNanos;
    private boolean closed;

    WaitingClients(GroupContext group, ProposalQueue proposals) {
        this.group = group;
        this.loop = group.loop;
        this.runner = group.runner;
        this.proposals = proposals;
    }

    /** Returns the error for a blocking command that exceeds a limit, or an empty string. */
    String refusal(int clientsMax) {
        Waiters waiters = runner.state().waiters();
        return runner.waiting() < clientsMax && waiters.bytes() < BYTES_MAX
                ? ""
                : Backend.TOO_MANY_BLOCKED + " (blocked-clients-max " + clientsMax + ")";
    }

    /** Updates the timer after requests may have blocked or time has passed. */
    void tick() {
        if (runner.waiting() > 0) {
            arm();
        }
    }

    /** Called when a request has blocked. An unblock may already be pending for it. */
    void began(Request request) {
        tick();
        request.waits();
        if (request.unblocked() != null) {
            unblock(request);
        }
    }

    /** Unblocks the request. Does nothing if it is not blocked, or not yet. */
    void unblock(Request request) {
        Request.Unblock how = request.unblocked();
        if (how == null) {
            return;
        }
        Waiters.End end = switch (how) {
            case TIMEOUT -> Waiters.End.TIMEOUT;
            case ERROR -> Waiters.End.ERROR;
            case GONE -> Waiters.End.GONE;
        };
        Long id = runner.waitingRequests().id(request);
        if (id == null) {
            var _ = runner.endRead(request, end);
        } else if (group.leads()) {
            // Only the leader logs this. After a failover, the new leader's first entry unblocks the request.
            logUnblock(request.database(), InternalCommand.UNBLOCK.args(id.toString(), end.name()));
        }
    }

    private void logUnblock(int database, Args command) {
        proposals.add(
                new InternalRequest(UNBLOCK, loop, response -> {
                            if (!(response instanceof Response.Reply)) {
                                group.retry(() -> logUnblock(database, command));
                            }
                        })
                        .database(database),
                command);
    }

    private void arm() {
        long millis = runner.endDueReads();
        if (group.leads()) {
            Waiters waiters = runner.state().waiters();
            long next = Math.min(waiters.nextTimeoutMillis(), waiters.recheckMillis());
            millis = next == Long.MAX_VALUE ? millis : Math.min(millis, next - group.clock.nowMillis());
        }
        setAlarm(millis);
    }

    private void setAlarm(long millis) {
        if (millis == Long.MAX_VALUE || closed) {
            return;
        }
        long delay = TimeUnit.MILLISECONDS.toNanos(Math.clamp(millis, 0, 3_600_000));
        long at = System.nanoTime() + delay;
        if (alarm != null && alarmAtNanos - at <= 0) {
            return;
        }
        if (alarm != null) {
            alarm.cancel(false);
        }
        alarmAtNanos = at;
        alarm = loop.schedule(ring, delay, TimeUnit.NANOSECONDS);
    }

    private void ring() {
        alarm = null;
        if (closed) {
            return;
        }
        if (group.scripts.isRunning()) {
            group.applied.execute(this::tick); // Runs after the script, which need not belong to an entry.
            return;
        }
        Waiters waiters = runner.state().waiters();
        if (group.leads() && waiters.recheckMillis() <= group.clock.nowMillis()) {
            waiters.postponeRecheck(group.clock.nowMillis() + RECHECK_RETRY_MILLIS);
            proposals.add(new InternalRequest(RECHECK, loop, _ -> {}), InternalCommand.RECHECK.args());
        }
        boolean due = group.leads() && waiters.nextTimeoutMillis() <= group.clock.nowMillis();
        if (due) {
            // The timer for writes is set again when the tick, or another entry in flight, has been applied.
            proposals.tick();
            setAlarm(runner.endDueReads());
        } else {
            tick();
        }
    }

    void close() {
        closed = true;
        if (alarm != null) {
            alarm.cancel(false);
        }
    }
}

package dev.balsa.node.command.call;

import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SessionTable;
import dev.balsa.node.state.SessionTable.Session;
import dev.balsa.node.state.Waiters;
import dev.balsa.node.state.Waiters.Waiter;
import dev.balsa.proto.log.EntryReader;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import org.jspecify.annotations.Nullable;

/**
 * Records the replies to the commands of client sessions, identically on every replica; see {@link SessionTable}. Owned
 * by the engine thread.
 */
public final class SessionTracker implements ReadyKeys.Listener {
    private final ReplicaState state;
    private final ReadyKeys.Listener requests;
    /** The session of the running command, or null if it has none, and the command's sequence number. */
    private @Nullable Session session;

    private long number;

    /** @param requests receives the events of all waiters */
    public SessionTracker(ReplicaState state, ReadyKeys.Listener requests) {
        this.state = state;
        this.requests = requests;
    }

    /** Starts tracking the command decoded last. Returns false if its session has ended, so that it must not run. */
    public boolean begins(EntryReader entry) {
        long id = entry.sessionId();
        if (id == 0) {
            session = null;
            return true;
        }
        if (session == null || !session.is(id)) {
            session = state.sessions().find(id);
        }
        number = entry.number();
        return session != null;
    }

    /** Returns the RESP version of the reply, for replicas on which no client awaits it. */
    public int protocol() {
        return session == null ? 2 : session.protocol();
    }

    /** Records the reply of the command. */
    public void ran(RespWriter reply) {
        if (session != null) {
            keep(session, number, reply);
        }
    }

    private void keep(Session of, long under, RespWriter reply) {
        of.ran(under, reply.array(), reply.isInArray() ? reply.length() : -1, state.steadyMillis());
    }

    /** Records that the command has blocked. */
    public void waits(long id) {
        if (session != null) {
            state.sessions().waits(id, session, number);
        }
    }

    // -- blocked commands -----------------------------------------------------------------------------------------

    @Override
    public int protocol(long id) {
        Session of = state.sessions().sessionOf(id);
        return of == null ? requests.protocol(id) : of.protocol();
    }

    @Override
    public void begins(long id, RespWriter reply) {
        requests.begins(id, reply);
    }

    @Override
    public void served(Waiter waiter, Args args, RespWriter reply) {
        answered(waiter, reply);
        requests.served(waiter, args, reply);
    }

    @Override
    public void ended(Waiter waiter, Waiters.End how, RespWriter reply) {
        switch (how) {
            case TIMEOUT, ERROR -> answered(waiter, reply);
            // The command had no effect, and is retried on another group or another leader.
            case GONE, MOVED, TERM -> {
                var _ = state.sessions().waited(waiter.id());
            }
        }
        requests.ended(waiter, how, reply);
    }

    private void answered(Waiter waiter, RespWriter reply) {
        Session of = state.sessions().sessionOf(waiter.id());
        if (of != null) {
            keep(of, state.sessions().waited(waiter.id()), reply);
        }
    }
}

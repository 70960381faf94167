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
 * Keeps, on every replica alike, what numbered commands were answered; {@link SessionTable} says what for. Owned by the
 * engine thread.
 */
public final class SessionTracker implements ReadyKeys.Listener {
    private final ReplicaState state;
    private final ReadyKeys.Listener requests;
    /** Who has sent the command that runs, and its number; null: nobody who numbers. */
    private @Nullable Session session;
    private long number;

    /** @param requests hears of all who wait */
    public SessionTracker(ReplicaState state, ReadyKeys.Listener requests) {
        this.state = state;
        this.requests = requests;
    }

    /** Takes up the command that was decoded last. Returns false if its session has ended, so that it must not run. */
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

    /** The RESP version that the command is answered in, where nobody here waits for it. */
    public int protocol() {
        return session == null ? 2 : session.protocol();
    }

    /** The command has run. */
    public void ran(RespWriter reply) {
        if (session != null) {
            keep(session, number, reply);
        }
    }

    private void keep(Session of, long under, RespWriter reply) {
        of.ran(under, reply.array(), reply.isLost() ? -1 : reply.length(), state.keyspace().logMillis());
    }

    /** The command waits. */
    public void waits(long id) {
        if (session != null) {
            state.sessions().waits(id, session, number);
        }
    }

    // -- those who wait -------------------------------------------------------------------------------------------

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
            // It has done nothing, and waits elsewhere or for another leader.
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

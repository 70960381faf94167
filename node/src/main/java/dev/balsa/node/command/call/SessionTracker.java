package dev.balsa.node.command.call;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Waiters;
import dev.balsa.node.engine.Waiters.Waiter;
import dev.balsa.node.engine.state.SessionTable;
import dev.balsa.node.engine.state.SessionTable.Session;
import dev.balsa.proto.log.EntryReader;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import org.jspecify.annotations.Nullable;

/**
 * Keeps, on every replica alike, what numbered commands were answered; {@link SessionTable} says what for. Owned by the
 * engine thread.
 */
public final class SessionTracker implements ReadyKeys.Listener {
    private final Keyspace keyspace;
    private final ReadyKeys.Listener requests;
    /** Who has sent the command that runs, and its number; null: nobody who numbers. */
    private @Nullable Session sender;
    private long number;

    /** @param requests hears of all who wait */
    public SessionTracker(Keyspace keyspace, ReadyKeys.Listener requests) {
        this.keyspace = keyspace;
        this.requests = requests;
    }

    /**
     * Takes up the command that was read last; false: its sender has ended, and it must not run.
     *
     * @param entry null: it is a read, and in no entry
     */
    public boolean begins(@Nullable EntryReader entry) {
        long id = entry == null ? 0 : entry.sessionId();
        if (entry == null || id == 0) {
            sender = null;
            return true;
        }
        if (sender == null || !sender.is(id)) {
            sender = keyspace.sessions().find(id);
        }
        number = entry.number();
        return sender != null;
    }

    /** The RESP version that the command is answered in, where nobody here waits for it. */
    public int protocol() {
        return sender == null ? 2 : sender.protocol();
    }

    /** The command has run. */
    public void ran(RespWriter reply) {
        if (sender != null) {
            keep(sender, number, reply);
        }
    }

    private void keep(Session of, long under, RespWriter reply) {
        of.ran(under, reply.array(), reply.isLost() ? -1 : reply.length(), keyspace.logMillis());
    }

    /** The command waits. */
    public void waits(long id) {
        if (sender != null) {
            keyspace.sessions().waits(id, sender, number);
        }
    }

    // -- those who wait -------------------------------------------------------------------------------------------

    @Override
    public int protocol(long id) {
        Session of = keyspace.sessions().sessionOf(id);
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
                var _ = keyspace.sessions().waited(waiter.id());
            }
        }
        requests.ended(waiter, how, reply);
    }

    private void answered(Waiter waiter, RespWriter reply) {
        Session of = keyspace.sessions().sessionOf(waiter.id());
        if (of != null) {
            keep(of, keyspace.sessions().waited(waiter.id()), reply);
        }
    }
}

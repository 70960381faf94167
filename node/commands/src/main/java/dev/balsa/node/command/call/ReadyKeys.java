package dev.balsa.node.command.call;

import dev.balsa.node.engine.memory.OutOfSpaceException;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.Waiters;
import dev.balsa.node.state.Waiters.Ended;
import dev.balsa.node.state.Waiters.Kind;
import dev.balsa.node.state.Waiters.Topic;
import dev.balsa.node.state.Waiters.Waiter;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespArrays;
import dev.balsa.proto.resp.RespWriter;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * Serves blocked commands after a command has made keys ready. Keys are served in the order in which they became ready,
 * and the waiters of a key in FIFO order, until no key is ready; a waiter's command may itself make another key ready.
 * Runs after each command of an entry, and for a transaction only at its end. Owned by the engine thread.
 */
public final class ReadyKeys {
    /** Listener for the outcomes of blocked commands. */
    public interface Listener {
        /** Returns the RESP version of a waiter's reply; arbitrary if no client of this replica awaits the reply. */
        int protocol(long id);

        /** Called before a waiter's command runs. The listener may set the size limit of {@code reply}. */
        default void begins(long id, RespWriter reply) {}

        /** The waiter's command has run; {@code args} and {@code reply} are valid during the call. */
        void served(Waiter waiter, Args args, RespWriter reply);

        /** The waiter was unblocked without being served. */
        void ended(Waiter waiter, Waiters.End how, RespWriter reply);
    }

    private static final String UNBLOCKED = "UNBLOCKED client unblocked via CLIENT UNBLOCK";
    private static final String OTHER_LEADER =
            "UNBLOCKED force unblock from blocking operation, " + "instance state changed (master -> replica?)";

    private final ReplicaState state;
    private final Waiters waiters;
    private final Listener listener;
    private final Args args = new Args();
    private final RespWriter reply = new RespWriter(256);
    private final Call call;

    /** @param waiters the set of waiters that this instance serves */
    public ReadyKeys(ReplicaState state, Waiters waiters, Listener listener, CommandContext context) {
        this.state = state;
        this.waiters = waiters;
        this.listener = listener;
        call = new Call(state, args, reply, context);
    }

    /** Called at the start of an entry, after the keyspace's time has been set. */
    public void beginEntry(long term) {
        waiters.beginTerm(term);
        if (!waiters.isEmpty()) {
            waiters.endDue(state.keyspace().logMillis());
        }
        replyToEnded();
    }

    /** Serves the waiters after a command. An exception is reported, and occurs identically on every replica. */
    public void serve(long seed) {
        try {
            if (!waiters.isEmpty()) {
                serveReadyKeys(seed);
            }
            replyToEnded();
        } catch (OutOfSpaceException | UncheckedIOException local) {
            throw local;
        } catch (RuntimeException bug) {
            state.keyspace().listener().failed("of a blocked client", bug);
        }
    }

    private void serveReadyKeys(long seed) {
        waiters.markReady(state.keyspace());
        for (Waiters.Key key = waiters.nextReady(); key != null; key = waiters.nextReady()) {
            for (Topic topic : waiters.topics(key)) {
                serve(key, topic, seed);
            }
        }
    }

    private void serve(Waiters.Key key, Topic topic, long seed) {
        if (topic.kind() == Kind.STREAM) {
            // Each waiter reads from its own ID.
            for (Waiter waiter : waiters.queue(key, topic)) {
                if (waiters.serves(state.keyspace(), key, topic)) {
                    var _ = serve(waiter, seed);
                }
            }
            return;
        }
        Waiter waiter = waiters.first(key, topic);
        while (waiter != null && waiters.serves(state.keyspace(), key, topic) && serve(waiter, seed)) {
            waiter = waiters.first(key, topic);
        }
    }

    /** Runs a waiter's command again; returns false if it remains blocked. */
    private boolean serve(Waiter waiter, long seed) {
        byte[] text = waiter.command();
        boolean decoded = RespArrays.decode(text, 0, text.length, args) == text.length;
        Command command = decoded ? call.context().commands().find(args) : null;
        if (hasMigratedKey()) {
            return waiters.end(waiter.id(), Waiters.End.MOVED);
        }
        if (CommandSlots.lockedSlot(call.context().commands(), args, state.transactions()) != CommandSlots.HERE) {
            // The waiter is retried when its slots are unlocked.
            state.transactions().passOver(waiters.equals(state.waiters()));
            return false;
        }
        reply.reset();
        reply.protocol(listener.protocol(waiter.id()));
        listener.begins(waiter.id(), reply);
        call.next(waiter.database(), seed).mayWait(waiters);
        if (command == null) {
            reply.error("ERR unknown command");
        } else {
            Execution.run(command, call);
        }
        if (call.blockRequest() != null) {
            waiters.forgetTouched();
            return false;
        }
        waiters.remove(waiter);
        waiters.markReady(state.keyspace());
        listener.served(waiter, args, reply);
        return true;
    }

    /** A fence unblocks only the commands that wait on its slots, and BLMOVE does not wait on its destination. */
    private boolean hasMigratedKey() {
        return state.slots().version() != 0
                && state.supports(Feature.WAITER_OWNERSHIP)
                && CommandSlots.missing(call.context().commands(), args, state.slots()) != CommandSlots.HERE;
    }

    /** Replies to the waiters that were unblocked without being served. */
    public void replyToEnded() {
        for (@Nullable Ended ended = waiters.nextEnded(); ended != null; ended = waiters.nextEnded()) {
            reply.reset();
            reply.protocol(listener.protocol(ended.waiter().id()));
            switch (ended.how()) {
                case TIMEOUT, GONE, MOVED -> reply.nilArray();
                case ERROR -> reply.error(UNBLOCKED);
                case TERM -> reply.error(OTHER_LEADER);
            }
            listener.ended(ended.waiter(), ended.how(), reply);
        }
    }
}

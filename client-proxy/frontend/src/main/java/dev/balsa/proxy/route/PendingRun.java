package dev.balsa.proxy.route;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import io.netty.channel.EventLoop;
import org.jspecify.annotations.Nullable;

/**
 * A run between the frontend and a backend.
 *
 * <p>Its commands share one {@link Pending}, which only describes them. A command that gets an ordinary reply in its
 * turn needs nothing more. At any other event, such as an error, a refusal or an early reply, the command is expanded
 * to the Pending that it would have had alone, so that retries and ordering need not know about runs.
 *
 * <p>Owned by the connection's event loop.
 */
public final class PendingRun implements Run {
    /** The connection. */
    public interface Owner {
        /** Registers the commands as unanswered. */
        void accepted(PendingRun run);

        /** Sends the reply if all earlier ones have been sent and it is no error. Otherwise returns false. */
        boolean trySend(Command command, byte[] bytes, int offset, int length);

        /** Returns an unused request. */
        Pending take();

        /** Records what a retry needs to know about a command that has just been expanded. */
        void expanded(Pending pending, Args args);
    }

    private final RunCommands commands;
    private final Pending shared;
    private final Owner owner;
    private final Command[] requests;

    /** @param shared describes the first command, and is never submitted */
    public PendingRun(RunCommands commands, Pending shared, Owner owner) {
        this.commands = commands;
        this.shared = shared;
        this.owner = owner;
        requests = new Command[commands.size()];
        for (int i = 0; i < requests.length; i++) {
            requests[i] = new Command(i, commands.entry(i));
        }
    }

    public Pending shared() {
        return shared;
    }

    @Override
    public int size() {
        return requests.length;
    }

    @Override
    public int bytes() {
        return commands.bytes();
    }

    @Override
    public boolean isOrdered() {
        return shared.followsWrite() || requests[0].entry.writes();
    }

    @Override
    public Command request(int i) {
        return requests[i];
    }

    @Override
    public void accept() {
        owner.accepted(this);
    }

    /** The request for one command of the run. */
    public final class Command implements Request {
        private final int index;
        private final CommandEntry entry;
        private @Nullable Pending expanded;
        private boolean isSent;

        private Command(int index, CommandEntry entry) {
            this.index = index;
            this.entry = entry;
        }

        public CommandEntry entry() {
            return entry;
        }

        public PendingRun run() {
            return PendingRun.this;
        }

        /** Returns null unless {@link #expand} has been called. */
        public @Nullable Pending expanded() {
            return expanded;
        }

        public Pending expand() {
            if (isSent || !loop().inEventLoop()) {
                throw new IllegalStateException("answered twice, or outside its event loop: " + entry.name());
            }
            if (expanded == null) {
                expanded = owner.take().beginLike(shared, entry, commands.slot(index));
                expanded.ordering(followerMayServe(), followsWrite()).readOrdering(followsRead(), shared.isLeased());
                expanded.sequence(sessionId(), number());
                owner.expanded(expanded, args(new Args()));
            }
            return expanded;
        }

        @Override
        public void reply(byte[] bytes, int offset, int length) {
            if (expanded == null && !isSent && owner.trySend(this, bytes, offset, length)) {
                isSent = true;
            } else {
                expand().reply(bytes, offset, length);
            }
        }

        @Override
        public void replyPart(byte[] bytes, int offset, int length, Rest rest) {
            expand().replyPart(bytes, offset, length, rest);
        }

        @Override
        public void notExecuted(Refusal refusal, Args args) {
            expand().notExecuted(refusal, args);
        }

        @Override
        public void outcomeUnknown(String reason) {
            expand().outcomeUnknown(reason);
        }

        @Override
        public void whenSent(Runnable listener) {
            expand().whenSent(listener);
        }

        @Override
        public boolean keepsArgs() {
            return true;
        }

        @Override
        public Args args(Args view) {
            return commands.args(index, view);
        }

        @Override
        public CommandSpec spec() {
            return entry.spec();
        }

        @Override
        public boolean followsWrite() {
            return index == 0 ? shared.followsWrite() : isOrdered();
        }

        @Override
        public boolean followsRead() {
            return index > 0 || shared.followsRead();
        }

        @Override
        public long number() {
            return shared.number() + index;
        }

        @Override
        public long sessionId() {
            return shared.sessionId();
        }

        @Override
        public EventLoop loop() {
            return shared.loop();
        }

        @Override
        public int database() {
            return shared.database();
        }

        @Override
        public int protocol() {
            return shared.protocol();
        }

        @Override
        public long clientId() {
            return shared.clientId();
        }

        @Override
        public boolean followerMayServe() {
            return shared.followerMayServe();
        }

        @Override
        public long confirmedTerm() {
            return shared.confirmedTerm();
        }

        @Override
        public boolean isNoTouch() {
            return shared.isNoTouch();
        }

        @Override
        public boolean takesParts() {
            return shared.takesParts();
        }

        @Override
        public long readNanos() {
            return shared.readNanos();
        }

        @Override
        public long startedNanos() {
            return shared.startedNanos();
        }

        @Override
        public long outcomeTimeoutMillis() {
            return shared.outcomeTimeoutMillis();
        }
    }
}

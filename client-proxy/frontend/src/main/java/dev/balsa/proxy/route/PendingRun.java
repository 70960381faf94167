package dev.balsa.proxy.route;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import dev.balsa.proxy.backend.SlotMap;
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

        /** Sends the replies of some commands, if all earlier replies have been sent. Otherwise returns false. */
        boolean trySend(PendingRun run, int first, int count, byte[] replies, int offset, int length);

        /** Records what a retry needs to know about a command that has just been expanded. */
        void expanded(Pending pending, Args args);
    }

    private final RunCommands commands;
    private final Pending shared;
    private final Owner owner;
    private final Command[] requests;
    /** The number of leading commands that have been answered without being expanded, or before. */
    private int sent;
    /** The position after the last command that has been expanded. */
    private int expandedTo;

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
    public int writes() {
        return commands.writes();
    }

    /** Returns the number of writes among some commands. */
    public int writes(int first, int count) {
        int writes = writes() == size() ? count : 0;
        for (int i = first; i < first + count && writes() > 0 && writes() < size(); i++) {
            writes += requests[i].entry.writes() ? 1 : 0;
        }
        return writes;
    }

    @Override
    public byte[] bytes() {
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

    @Override
    public void copyRequests(@Nullable Request[] to, int at) {
        System.arraycopy(requests, 0, to, at, requests.length);
    }

    @Override
    public boolean tryReply(int first, int count, byte[] replies, int offset, int length) {
        return first >= expandedTo && trySend(first, count, replies, offset, length);
    }

    private boolean trySend(int first, int count, byte[] replies, int offset, int length) {
        boolean isSent = owner.trySend(this, first, count, replies, offset, length);
        sent = isSent ? Math.max(sent, first + count) : sent;
        return isSent;
    }

    /** The request for one command of the run. */
    public final class Command implements Request {
        private final int index;
        private final CommandEntry entry;
        private @Nullable Pending expanded;

        private Command(int index, CommandEntry entry) {
            this.index = index;
            this.entry = entry;
        }

        public CommandEntry entry() {
            return entry;
        }

        /** Returns null unless {@link #expand} has been called. */
        public @Nullable Pending expanded() {
            return expanded;
        }

        public Pending expand() {
            if (expanded == null) {
                if (index < sent || !loop().inEventLoop()) {
                    throw new IllegalStateException("answered twice, or outside its event loop: " + entry.name());
                }
                Ordering first = shared.ordering();
                expanded = shared.sibling(entry, commands.slot(index));
                expanded.ordering(new Ordering(followsWrite(), followsRead(), first.isReadOnly(), first.isLeased()));
                expanded.sequence(sessionId(), number());
                expandedTo = Math.max(expandedTo, index + 1);
                owner.expanded(expanded, args(new Args()));
            }
            return expanded;
        }

        @Override
        public void reply(byte[] bytes, int offset, int length) {
            if (expanded != null || bytes[offset] == '-' || !trySend(index, 1, bytes, offset, length)) {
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
        public boolean isInRun() {
            return true;
        }

        @Override
        public int onlySlot() {
            return entry.singleKeyAt() > 0 ? commands.slot(index) : SlotMap.NONE;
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

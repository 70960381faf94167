package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.SessionMessages;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.route.ForwardingReplySink;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;

/**
 * The numbers of a front's requests, here where they arrive: both sides count the replies since the group has taken the
 * link for a sender. Such a link is for one group. Owned by the connection's loop.
 */
final class InboundSession {
    private long sender;
    private int group;
    private long begun;

    /** Hears whether the group has agreed. */
    private final class Opening extends ForwardingReplySink {
        private final long id;
        private final int by;
        private final long place;

        Opening(ReplySink to, long id, int by, long place) {
            super(to);
            this.id = id;
            this.by = by;
            this.place = place;
        }

        @Override
        public void replied(Pending pending, byte[] bytes, int offset, int length) {
            if (bytes[offset] == '+') {
                sender = id;
                group = by;
                begun = place;
            }
            super.replied(pending, bytes, offset, length);
        }
    }

    /**
     * Where the reply to a command for a group goes.
     *
     * @param place of the reply among all of the connection
     */
    ReplySink replies(ReplySink to, CommandEntry entry, Args args, int of, long place) {
        boolean opens = InternalCommand.SESSION.is(entry.name()) && SessionMessages.Verb.opens(args);
        return opens ? new Opening(to, args.number(3), of, place) : to;
    }

    /** Whether requests to this group may come here: one that went elsewhere would have no number. */
    boolean isFor(int of) {
        return sender == 0 || of == group;
    }

    /** Gives a request its number. */
    void count(Pending pending, long place) {
        if (sender != 0) {
            pending.sequence(sender, place - begun);
        }
    }
}

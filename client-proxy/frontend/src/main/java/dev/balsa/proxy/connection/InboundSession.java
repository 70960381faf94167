package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.SessionMessages;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.route.ForwardingReplySink;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;

/**
 * The receiving side of a frontend's session, which assigns sequence numbers to its requests. Both sides count the
 * replies since the group accepted the session. A link with a session serves a single group. Owned by the connection's
 * event loop.
 */
final class InboundSession {
    private long sender;
    private int group;
    private long begun;

    /** Intercepts the reply that shows whether the group accepted the session. */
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
     * Returns the sink for the reply to a command addressed to a group.
     *
     * @param place the position of the reply among all replies of the connection
     */
    ReplySink replies(ReplySink to, CommandEntry entry, Args args, int of, long place) {
        boolean opens = InternalCommand.SESSION.is(entry.name()) && SessionMessages.Verb.opens(args);
        return opens ? new Opening(to, args.number(3), of, place) : to;
    }

    /** Returns whether this link may carry requests for the group. Those of other groups would not be numbered. */
    boolean isFor(int of) {
        return sender == 0 || of == group;
    }

    /** Assigns the request its sequence number. */
    void count(Pending pending, long place) {
        if (sender != 0) {
            pending.sequence(sender, place - begun);
        }
    }
}

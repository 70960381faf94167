package dev.balsa.node.change;

import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.RespReply;
import org.jspecify.annotations.Nullable;

/** The reason why {@link ClusterAdmin} has not made a change. The message states the cause and the remedy. */
public final class Refusal extends UserError {
    private final Code code;
    private final String subject;

    /** The names are part of the protocol. */
    public enum Code {
        /** The request names something that does not exist, or is impossible in this cluster. */
        INVALID,
        /** A node runs an older release, or the upgrade is not finalized. */
        UPGRADE_NEEDED,
        /** A group would lose its quorum, or its last up-to-date copy. */
        QUORUM,
        /** The change needs a node that does not respond. */
        NODE_DOWN,
        /** Another change is in progress, or another node holds the restart lease. */
        CONFLICT,
        /** Groups are being added or removed. */
        RESHARDING,
        /** The change needs a leader on a drained node. */
        DRAINED,
        /** The node must be drained first. */
        NOT_DRAINED,
        /** A node lacks the memory or the threads for its replicas. */
        CAPACITY,
        /** A setting prevents the change. */
        SETTINGS,
        /** Scripts use undeclared keys, and the change is not forced. */
        UNDECLARED_KEYS,
        /** A node or a group has replied with an error. */
        REJECTED,
        /** The change was canceled before it was complete. */
        CANCELED,
        /** The node that received the request does not lead the metadata group. */
        NOT_LEADER,
        /** A group has not answered. The change may have taken effect nevertheless. */
        UNAVAILABLE;

        /** Returns whether the cause may end without a further change. */
        public boolean isTransient() {
            return switch (this) {
                case QUORUM, NODE_DOWN, CONFLICT, RESHARDING, NOT_LEADER, UNAVAILABLE -> true;
                default -> false;
            };
        }
    }

    public Refusal(Code code, String message) {
        this(code, "", message);
    }

    Refusal(Code code, String subject, String message) {
        super(message);
        this.code = code;
        this.subject = subject;
    }

    /** Returns the reply of a node or a group, unless it is an error. */
    public static RespReply unlessRejected(RespReply reply) {
        if (reply instanceof RespReply.Error(String line)) {
            throw new Refusal(Code.REJECTED, line);
        }
        return reply;
    }

    public static Refusal unavailable(@Nullable String cause) {
        return new Refusal(Code.UNAVAILABLE, "the cluster is unavailable: " + cause);
    }

    public Code code() {
        return code;
    }

    /** Names the group that has too few running members, or the node that is too old for any change; else empty. */
    public String subject() {
        return subject;
    }

    public Outcome outcome() {
        return new Outcome.Refused(code.name(), subject, String.valueOf(getMessage()));
    }
}

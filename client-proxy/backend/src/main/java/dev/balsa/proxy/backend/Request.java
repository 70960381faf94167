package dev.balsa.proxy.backend;

import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import org.jspecify.annotations.Nullable;

/** A command submitted to a backend. The methods here are optional: they support streamed replies and blocking. */
public interface Request extends RequestContext, ReplyChannel {
    /** Registers a listener that runs on the request's loop once the reply is sent. Call it before completion. */
    default void whenSent(Runnable listener) {}

    /** Returns whether this is a command of a {@link Run}. It runs no script, and its arguments need no copy. */
    default boolean isInRun() {
        return false;
    }

    /** Returns the slot of the only key, if the frontend has computed it; otherwise {@link SlotMap#NONE}. */
    default int onlySlot() {
        return SlotMap.NONE;
    }

    /** Makes {@code view} refer to the arguments, and returns it. Allowed only if {@link #isInRun} is true. */
    default Args args(Args view) {
        throw new UnsupportedOperationException("this request does not keep its arguments");
    }

    /** Returns whether the reply may be streamed in parts. */
    default boolean takesParts() {
        return false;
    }

    /**
     * Delivers the next part of the reply, which is copied or written before this method returns; {@link #reply}
     * delivers the last part. Allowed only if {@link #takesParts} is true. After the first part, {@link #notExecuted}
     * must not be called.
     *
     * @param rest called on the request's loop to request the next part
     */
    default void replyPart(byte[] bytes, int offset, int length, Rest rest) {
        throw new UnsupportedOperationException("this request does not support streamed replies");
    }

    /** Flow control for a streamed reply. Either next or cancel is called, once for each part. Thread-safe. */
    interface Rest {
        /** Requests the next part. */
        void next();

        /** Cancels the rest of the reply. Data already in transit is dropped. */
        void cancel();

        /**
         * Returns whether the rest is already in transit, so that delaying it costs more than buffering a part. If so,
         * the next part is requested before the client has consumed this one.
         */
        default boolean isInProgress() {
            return false;
        }
    }

    /** Reports that the request is blocked, waiting for other clients. Called from any thread. */
    default void waits() {}

    /**
     * Returns how the request must be unblocked without being served, or null while it may stay blocked. The backend is
     * notified through {@link Backend#unblock}.
     */
    default @Nullable Unblock unblocked() {
        return null;
    }

    /** The outcome of a blocking command that is unblocked without being served. */
    enum Unblock {
        /** The same reply as after a timeout. */
        TIMEOUT,
        /** The error of CLIENT UNBLOCK. */
        ERROR,
        /** Any outcome: the client has disconnected. */
        GONE
    }

    sealed interface Refusal {
        /** The error, without its minus, for a request that has found no leader in time. */
        String CLUSTER_DOWN = "CLUSTERDOWN The cluster is down";

        /**
         * This replica is not the leader; {@code leader} is the leader's cluster address {@code host:port}, or empty.
         */
        record NotLeader(String leader) implements Refusal {}

        /**
         * A slot of the request's keys is migrating, or has migrated, to another group. The frontend looks up the owner
         * again and retries there.
         */
        record Migrating(int slot) implements Refusal {}

        /** Too many requests are in flight; a later retry can succeed. */
        record Busy(String reason) implements Refusal {}

        /**
         * This process cannot serve the request (closing, disk full); {@code errorLine} is the reply, without the
         * minus.
         */
        record Unavailable(String errorLine) implements Refusal {}

        /** Returns the error, without its minus, for a request that is not retried. */
        default String errorLine() {
            return switch (this) {
                case NotLeader _ -> CLUSTER_DOWN;
                case Busy(String reason) -> ErrorCode.TRY_AGAIN.line(reason);
                case Migrating(int slot) -> ErrorCode.slotMigrating(slot);
                case Unavailable(String line) -> line;
            };
        }
    }

    /** Ends a request whose reply does not fit in memory. An error would suggest that a write had no effect. */
    default void replyTooLong() {
        if (spec().isWrite()) {
            outcomeUnknown("there is no memory for its reply");
        } else {
            byte[] error = ReplyBytes.error(HeapLimits.REPLY_TOO_LONG);
            reply(error, 0, error.length);
        }
    }
}

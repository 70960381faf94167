package dev.balsa.proxy.backend;

import dev.balsa.proto.internal.ErrorCode;
import org.jspecify.annotations.Nullable;

/** A command on its way to a backend. The methods here are optional: they serve streamed replies and blocking. */
public interface Request extends RequestContext, ReplyChannel {
    /** Has it told, on the request's loop, when its reply is on its way to the client. Before it is answered. */
    default void whenSent(Runnable listener) {}

    /** Whether the reply may come in parts. */
    default boolean takesParts() {
        return false;
    }

    /**
     * A part of the reply, from its beginning on, copied or written before this method returns; {@link #reply} gives
     * the last one. Only where {@link #takesParts} says so; after the first part {@link #notExecuted} must not be
     * called.
     *
     * @param rest told, from the request's loop, that the next part is wanted
     */
    default void replyPart(byte[] bytes, int offset, int length, Rest rest) {
        throw new UnsupportedOperationException("this request takes its reply as a whole");
    }

    /** What follows a part of a reply. One of the two is called, once for each part; thread-safe. */
    interface Rest {
        /** The next part is wanted. */
        void next();

        /** Nobody wants the rest. An answer that is on its way already is dropped. */
        void cancel();

        /**
         * Whether it is on its way already, so that holding it up costs more than room for a part of it: then the next
         * part is wanted before the client has taken this one.
         */
        default boolean isUnderWay() {
            return false;
        }
    }

    /** It has begun to wait for what other clients do. From any thread. */
    default void waits() {}

    /**
     * How its waiting is to end although it was not served, null while it may wait. The backend is told with
     * {@link Backend#unblock}.
     */
    default @Nullable Unblock unblocked() {
        return null;
    }

    /** How a blocking command ends that was not served. */
    enum Unblock {
        /** As when its time is over. */
        TIMEOUT,
        /** With the error of CLIENT UNBLOCK. */
        ERROR,
        /** In any way: the client is no longer there. */
        GONE
    }

    /** Why a request was refused. */
    sealed interface Refusal {
        /**
         * Another replica leads, or none does now; {@code leader} is its cluster address {@code host:port}, or empty.
         */
        record NotLeader(String leader) implements Refusal {}

        /**
         * The group does not hold a slot of its keys: it is on its way to another group, or there by now. The frontend
         * looks anew whose it is, and asks there.
         */
        record Migrating(int slot) implements Refusal {}

        /** Too much is in flight; waiting helps. */
        record Busy(String reason) implements Refusal {}

        /** This process cannot serve it (closing, disk full); {@code errorLine} is the reply, without the minus. */
        record Unavailable(String errorLine) implements Refusal {}

        /** Returns the error, without its minus, for a request that is not retried. */
        default String errorLine() {
            return switch (this) {
                case NotLeader _ -> "CLUSTERDOWN The cluster is down";
                case Busy(String reason) -> ErrorCode.TRY_AGAIN.line(reason);
                case Migrating(int slot) -> ErrorCode.slotMigrating(slot);
                case Unavailable(String line) -> line;
            };
        }
    }
}

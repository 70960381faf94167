package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proxy.backend.Request.Unblock;
import dev.balsa.proxy.backend.StreamRead;
import dev.balsa.proxy.frontend.ClientRegistry;
import dev.balsa.proxy.frontend.Waiting;
import dev.balsa.proxy.route.Pending;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The blocking command of a connection, if it has one in flight. Owned by the connection's event loop. */
final class BlockedRequest {
    private static final byte[] DEPOSED = "-UNBLOCKED force".getBytes(StandardCharsets.US_ASCII);

    private final ClientRegistry clients;
    private @Nullable Pending request;
    private volatile @Nullable Waiting command;
    private @Nullable BlockTimeout timeout;
    private long beganNanos;
    /** The error for a client that has lost the permission for its command. */
    private @Nullable String denial;

    private Consumer<Boolean> onUnblocked = _ -> {};

    BlockedRequest(ClientRegistry clients) {
        this.clients = clients;
    }

    void begin(Pending pending, Args args) {
        request = pending;
        command = new Waiting(pending.entry(), pending.database(), RequestBytes.copy(args));
        timeout = null;
        beganNanos = System.nanoTime();
        clients.blocked(1);
    }

    /**
     * Records and returns the arguments of the next attempt, which has the rest of the timeout.
     *
     * @param refused XREAD is returned with concrete IDs in place of $
     */
    Args nextAttempt(Pending pending, Args refused) {
        timeout = timeout == null ? BlockTimeout.of(pending.spec(), refused) : timeout;
        Args next = timeout == null ? RequestBytes.copy(refused) : timeout.shorten(refused, elapsedMillis());
        command = new Waiting(pending.entry(), pending.database(), next);
        return next;
    }

    /** Returns whether the timeout of a refused command has ended more than this long ago. */
    boolean isOverdueBy(long millis) {
        return timeout != null && elapsedMillis() - timeout.millis() > millis;
    }

    private long elapsedMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
    }

    boolean is(Pending pending) {
        return pending == request;
    }

    /** Returns the command in which the client is blocked, or null. May be called on any thread. */
    @Nullable
    Waiting command() {
        return command;
    }

    /** @param callback receives true if this call, and nothing else, unblocked the client */
    void unblock(Unblock how, Consumer<Boolean> callback) {
        Pending pending = request;
        if (pending == null || pending.unblocked() != null) {
            callback.accept(false);
            return;
        }
        onUnblocked = callback;
        if (!pending.unblock(how)) {
            onUnblocked = _ -> {};
            callback.accept(false);
        }
    }

    /** Unblocks the client with an error, unless it is served first. */
    void deny(String error) {
        denial = error;
        unblock(Unblock.ERROR, _ -> {});
    }

    /** Returns the error from {@link #deny}, or null. */
    @Nullable
    String denial() {
        return denial;
    }

    /** Returns whether a reply is the result of {@link Pending#unblock}. */
    static boolean isUnblocked(Pending pending, byte[] bytes, int offset, int length) {
        if (pending.unblocked() == null || pending.entry().kind() == CommandEntry.Kind.ADMIN) {
            return pending.unblocked() != null;
        }
        boolean nil = bytes[offset] == '_' || length > 1 && bytes[offset + 1] == '-';
        return nil || bytes[offset] == '-' && bytes[offset + 1] == 'U';
    }

    /**
     * Returns the arguments with which the command can block again at the next leader, if the reply says that a leader
     * change has unblocked it before it consumed anything. Otherwise returns null.
     */
    @Nullable
    Args argsForNextLeader(Pending pending, byte[] bytes, int offset, int length) {
        Waiting what = command;
        return what != null
                        && pending.group() >= 0
                        && !pending.hasBegun()
                        && Arrays.equals(
                                bytes, offset, offset + Math.min(length, DEPOSED.length), DEPOSED, 0, DEPOSED.length)
                        && (pending.entry().writes() || StreamRead.mayBeRepeated(pending.spec(), what.args()))
                ? what.args()
                : null;
    }

    /** Called when any request has an outcome. */
    void end(Pending pending, boolean wasUnblocked) {
        if (is(pending)) {
            request = null;
            command = null;
            denial = null;
            clients.blocked(-1);
            Consumer<Boolean> callback = onUnblocked;
            onUnblocked = _ -> {};
            callback.accept(wasUnblocked);
        }
    }

    /** Called when the connection is closed. */
    void close() {
        Pending left = request;
        if (left != null) {
            left.unblock(Unblock.GONE);
            end(left, false);
        }
    }
}

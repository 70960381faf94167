package dev.balsa.proxy.command;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.frontend.Frontend;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends an invalidation to a tracking client or to the target of its REDIRECT, on any process. Stateless. */
public final class Invalidation {
    /** The query between processes: the ID of the target, then nothing, or a flag for all keys and the keys. */
    public static final String QUERY = "INVALIDATE";

    private static final byte[] CHANNEL = "__redis__:invalidate".getBytes(StandardCharsets.US_ASCII);

    private Invalidation() {}

    /**
     * @param keys null for all keys
     * @param trackerProtocol the protocol of the tracking client
     */
    static void send(Client target, boolean redirected, @Nullable List<byte[]> keys, int trackerProtocol) {
        int protocol = target.session().protocol();
        RespWriter out = new RespWriter(64).protocol(protocol);
        if (protocol > 2) {
            out.push(2);
            out.bulk("invalidate");
        } else if (redirected && target.session().listens()) {
            out.array(3);
            out.bulk("message");
            out.bulk(CHANNEL);
        } else {
            return;
        }
        // Redis encodes the nil in the protocol of the tracking client, not of the recipient.
        append(keys, keys == null ? out.protocol(trackerProtocol) : out);
        if (!redirected) {
            target.outbox().pushFromAnyThread(out.copy());
        } else {
            redirect(target, out.copy());
        }
    }

    /** The target receives invalidations for its own writes after their replies. */
    private static void redirect(Client target, byte[] message) {
        if (target.loop().loop().inEventLoop()) {
            target.outbox().pushInTurn(message);
        } else {
            target.loop().loop().execute(() -> target.outbox().pushInTurn(message));
        }
    }

    static void append(@Nullable List<byte[]> keys, RespWriter out) {
        if (keys == null) {
            out.nil();
            return;
        }
        out.array(keys.size());
        keys.forEach(out::bulk);
    }

    /** Returns whether another process has the target, and has sent it the invalidation. */
    static CompletableFuture<Boolean> sendElsewhere(Client from, long target, @Nullable List<byte[]> keys) {
        return ask(from, RequestBytes.words(QUERY, target, keys == null ? 1 : 0, keys == null ? List.of() : keys));
    }

    /** Returns whether another process has a client with this ID. */
    static CompletableFuture<Boolean> existsElsewhere(Client from, long target) {
        return ask(from, RequestBytes.words(QUERY, target));
    }

    private static CompletableFuture<Boolean> ask(Client from, List<byte[]> query) {
        return from.frontend()
                .askOthers(from.session().protocol(), query, true)
                .thenApply(replies -> replies.stream().anyMatch(reply -> reply[0] == ':'));
    }

    /** Answers the query of another process. Returns false if the target is not connected here. */
    public static boolean answer(Frontend frontend, Args query, int trackerProtocol) {
        Client target = frontend.clients().find(query.number(1));
        if (target != null && query.count() > 2) {
            List<byte[]> keys = RequestBytes.words(RequestBytes.slice(query, 3, query.count()));
            send(target, true, query.number(2) == 1 ? null : keys, trackerProtocol);
        }
        return target != null;
    }
}

package dev.balsa.proxy.command;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request.Unblock;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.route.Pending;
import java.util.concurrent.CompletableFuture;

/**
 * CLIENT UNBLOCK. The blocked client may be on another event loop and may be served first, so the reply is deferred
 * until it is known what unblocked it. Stateless.
 */
final class ClientUnblock {
    private ClientUnblock() {}

    /** Replies to {@code pending}; until then the connection executes nothing else. */
    static void run(Client client, Args args, Pending pending) {
        boolean error = args.count() == 4 && args.is(3, "ERROR");
        long id = args.number(2);
        RespWriter reply = client.loop().writer(client.session().protocol());
        if (args.count() > 4) {
            SessionCommands.tooMany("CLIENT", args, reply);
        } else if (args.count() == 4 && !error && !args.is(3, "TIMEOUT")) {
            reply.error("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
        } else if (id == Long.MIN_VALUE) {
            reply.error(SessionCommands.NOT_AN_INTEGER);
        } else {
            client.outbox().alone(pending);
            CompletableFuture<byte[]> answer = client.frontend().clients().find(id) == null && AllClients.spans(client)
                    ? client.frontend()
                            .askOthers(2, RequestBytes.words(args), true)
                            .thenApply(AllClients::sum)
                    : here(client.frontend(), id == client.id() ? 0 : id, error);
            var _ = answer.thenAccept(bytes -> pending.reply(bytes, 0, bytes.length));
            return;
        }
        pending.reply(reply.array(), 0, reply.length());
    }

    /** Unblocks a client of this process. Returns the reply. */
    static CompletableFuture<byte[]> here(Frontend frontend, long id, boolean error) {
        Client waiting = frontend.clients().find(id);
        if (waiting == null) {
            return CompletableFuture.completedFuture(ReplyBytes.integer(0));
        }
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        waiting.loop()
                .loop()
                .execute(() -> waiting.outbox()
                        .unblock(
                                error ? Unblock.ERROR : Unblock.TIMEOUT,
                                ended -> reply.complete(ReplyBytes.integer(ended ? 1 : 0))));
        return reply;
    }
}

package dev.balsa.proxy.command;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request.Unblock;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.route.Pending;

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
            Client waiting = client.frontend().clients().find(id);
            if (waiting != null && waiting.id() != client.id()) {
                client.outbox().alone(pending);
                waiting.loop().loop().execute(() -> waiting.outbox()
                        .unblock(error ? Unblock.ERROR : Unblock.TIMEOUT, ended -> reply(pending, ended)));
                return;
            }
            reply.integer(0);
        }
        pending.reply(reply.array(), 0, reply.length());
    }

    private static void reply(Pending pending, boolean ended) {
        byte[] bytes = {':', (byte) (ended ? '1' : '0'), '\r', '\n'};
        pending.reply(bytes, 0, bytes.length);
    }
}

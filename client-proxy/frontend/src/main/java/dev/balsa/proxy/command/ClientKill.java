package dev.balsa.proxy.command;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.frontend.Client;
import java.util.List;

/** CLIENT KILL: {@code ip:port}, or filters that must all match. Stateless. */
final class ClientKill {
    static final String NO_SUCH_CLIENT = "ERR No such client";

    private ClientKill() {}

    static void run(Asker client, Args args, RespWriter reply) {
        if (args.count() == 3) {
            String address = args.text(2);
            List<Client> found = client.select(c -> c.peer().address().equals(address));
            if (found.isEmpty()) {
                reply.error(NO_SUCH_CLIENT);
            } else {
                found.forEach(victim -> kill(client, victim));
                reply.ok();
            }
            return;
        }
        List<Client> found = ClientFilter.select(client, args, true, reply);
        if (found != null) {
            found.forEach(victim -> kill(client, victim));
            reply.integer(found.size());
        }
    }

    /** A client that kills itself still receives the reply. */
    private static void kill(Asker asking, Client victim) {
        if (victim.id() == asking.id()) {
            victim.closeWhenAnswered();
        } else {
            victim.kill();
        }
    }
}

package dev.balsa.proxy.command;

import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.frontend.Frontend;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.function.Predicate;

/**
 * The client on whose behalf a command inspects or changes the clients of this process.
 *
 * @param id the ID of the client, which may be connected to another process
 * @param wholeCluster true for a non-cluster client, which sees the clients of all processes but not their links
 */
record Asker(Frontend frontend, long id, boolean wholeCluster, EventExecutor loop) {
    static Asker of(Client client) {
        return new Asker(
                client.frontend(),
                client.id(),
                client.session().mode() == Mode.PLAIN,
                client.loop().loop());
    }

    /** Returns the matching clients, sorted by ID. */
    List<Client> select(Predicate<Client> matches) {
        return frontend.clients()
                .select(matches.and(client -> !wholeCluster || !client.session().isFrontend()));
    }
}

package dev.balsa.node.psync;

import dev.balsa.node.client.RespClient;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.RespReply;
import io.netty.channel.Channel;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a Redis replica for its commands, because the handshake of PSYNC names neither its release nor its modules. The
 * request has no credentials, and goes only to the host from which the replica has connected. Stateless.
 */
final class ReplicaProbe {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaProbe.class);
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final int REPLY_BYTES_MAX = 1 << 20;

    private ReplicaProbe() {}

    /** Completes with the lower-case names, which are empty if the replica does not report them. */
    static CompletableFuture<Set<String>> commands(Channel link, int announcedPort) {
        if (!(link instanceof SocketChannel socket) || announcedPort < 1 || announcedPort > Character.MAX_VALUE) {
            return CompletableFuture.completedFuture(Set.of());
        }
        String host = socket.remoteAddress().getAddress().getHostAddress();
        return CompletableFuture.supplyAsync(() -> ask(host, announcedPort), Thread::startVirtualThread);
    }

    private static Set<String> ask(String host, int port) {
        try (RespClient client = new RespClient(host, port, TIMEOUT_MILLIS)) {
            client.limitReplies(REPLY_BYTES_MAX);
            // Behind a NAT, another server may have this address.
            return texts(client.ask("ROLE")).contains("slave")
                    ? Set.copyOf(texts(client.ask("COMMAND", "LIST")))
                    : Set.of();
        } catch (IOException | UserError e) {
            LOG.debug("the Redis replica at {}:{} did not report its commands: {}", host, port, e.getMessage());
            return Set.of();
        }
    }

    private static List<String> texts(RespReply reply) {
        return reply instanceof RespReply.Array(List<RespReply> items)
                ? items.stream()
                        .filter(RespReply.Bulk.class::isInstance)
                        .map(item -> ((RespReply.Bulk) item).text().toLowerCase(Locale.ROOT))
                        .toList()
                : List.of();
    }
}

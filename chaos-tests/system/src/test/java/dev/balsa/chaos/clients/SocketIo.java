package dev.balsa.chaos.clients;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Three socket.io servers with the Redis adapter, each with one client. They broadcast, collect acknowledgements and
 * call {@code fetchSockets}, which relies on PUBSUB NUMSUB to count the servers.
 */
final class SocketIo extends Application {
    SocketIo(TestCluster cluster, NodeProcess victim) throws IOException {
        super(cluster, victim, "first", "second");
    }

    @Override
    void start(Instance instance) throws IOException {
        instance.start(List.of("node", NodePackages.program("socketio.cjs")), Map.of("REDIS_URL", url(instance)));
    }

    @Override
    List<String> progress(Instance instance) {
        return spared.contains(instance) ? List.of("sent", "fetched", "answered") : List.of("sent", "fetched");
    }

    @Override
    void assertExactlyOnce() {
        for (Instance sender : instances()) {
            List<String> sent = sender.events("sent");
            for (Instance receiver : spared) {
                List<String> received = received(receiver, sender, sent.size());
                // ioredis publishes a message again if its connection was cut before the reply.
                assertThat(
                                spared.contains(sender)
                                        ? received
                                        : received.stream().distinct().toList())
                        .as("received by %s", receiver.name())
                        .startsWith(sent.toArray(String[]::new));
            }
            // The exposed server misses the broadcasts that were sent while it was reconnecting.
            assertThat(received(exposed, sender, sent.size())).doesNotHaveDuplicates();
        }
    }

    /** Returns the broadcasts of one sender, once one has arrived that follows the first {@code count}. */
    private static List<String> received(Instance receiver, Instance sender, int count) {
        String prefix = sender.name() + "/";
        return await().atMost(TIMEOUT)
                .until(
                        () -> receiver.events("received").stream()
                                .filter(id -> id.startsWith(prefix))
                                .toList(),
                        ids -> ids.stream().anyMatch(id -> Integer.parseInt(id.substring(prefix.length())) >= count));
    }
}

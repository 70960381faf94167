package dev.balsa.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A proxy between the old leader (node 0) and a survivor (node 1), which has missed changes of map and users. */
class ProxyRecoveryTest extends ScriptedNodes {
    ProxyRecoveryTest() {
        super(2);
    }

    @Override
    protected String answer(int node, String request) {
        boolean recovered = nodes.get(node).generation > 0;
        if (request.startsWith("BALSA USERS")) {
            return "*3\r\n:" + (recovered ? 2 : 9) + "\r\n" + bulk("default")
                    + bulk("on nopass ~* &* +@all" + (recovered ? " -set" : ""));
        }
        return switch (request) {
            case "COMMAND" -> TestCommands.reply();
            case "CLUSTER SLOTS" -> "*1\r\n" + nodes.get(recovered ? 1 : 0).leads(0, 16_383);
            case "BALSA MAP" ->
                ScriptedNode.reply(new ClusterMap(
                        recovered ? 2 : 9,
                        Stream.of(0, 1)
                                .map(i -> new ClusterMap.Node(
                                        "n" + i, "127.0.0.1", 0, nodes.get(i).port(), 1))
                                .toList(),
                        List.of(new ClusterMap.Group(0, List.of(new SlotRange(0, 16_383)), List.of("n0", "n1")))));
            case "GET k" -> ":" + node + "\r\n";
            default -> request.startsWith("CONFIG GET") ? "*0\r\n" : "";
        };
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    private static String ask(int port, String command) throws IOException {
        try (RawClient client = RawClient.connect(port)) {
            return client.call(command);
        }
    }

    @Test
    void a_proxy_forgets_the_old_generation_and_keeps_its_own_settings() throws IOException {
        nodes.forEach(node -> node.generation = 0);
        ProxyConfig config = ProxyConfig.of(List.of(nodes.getFirst().address()), "127.0.0.1", 0);
        try (Proxy proxy = Proxy.start(config, loops, () -> {});
                RawClient old = RawClient.connect(proxy.port())) {
            int port = proxy.port();
            assertThat(old.call("GET k")).isEqualTo(":0");
            assertThat(old.call("CONFIG SET write-recovery-timeout-millis 4321"))
                    .isEqualTo("+OK");

            nodes.getLast().generation = 1;
            nodes.getLast().dropConnections();

            await().atMost(Duration.ofSeconds(30))
                    .until(() -> proxy.frontend().view().map().epoch() == 2);
            assertThat(old.isClosedByServer()).isTrue();
            assertThat(ask(port, "GET k")).isEqualTo(":1");
            assertThat(ask(port, "SET k v")).startsWith("-NOPERM");
            assertThat(ask(port, "CONFIG GET write-recovery-timeout-millis")).contains("4321");
        }
    }
}

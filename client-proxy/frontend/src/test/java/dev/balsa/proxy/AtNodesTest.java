package dev.balsa.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** BALSA AT through a proxy, to two nodes of which one may hang. */
class AtNodesTest extends ScriptedNodes {
    private volatile boolean hangs;

    AtNodesTest() {
        super(2);
    }

    @Override
    protected String answer(int self, String request) {
        return switch (request.split(" ", -1)[0]) {
            case "COMMAND" -> TestCommands.reply();
            case "BALSA" -> request.contains("MAP") ? map() : ":0\r\n";
            case "INFO" -> self == 1 && hangs ? ScriptedNode.SILENCE : "$5\r\nnode" + self + "\r\n";
            default -> "+OK\r\n";
        };
    }

    private String map() {
        List<ClusterMap.Node> members = IntStream.range(0, 2)
                .mapToObj(i -> new ClusterMap.Node(
                        "n" + i, "127.0.0.1", 7000 + i, nodes.get(i).port(), 1))
                .toList();
        return ScriptedNode.reply(new ClusterMap(
                1, members, List.of(new ClusterMap.Group(0, List.of(new SlotRange(0, 16383)), List.of("n0", "n1")))));
    }

    private Proxy start() throws IOException {
        return Proxy.start(ProxyConfig.of(List.of(nodes.getFirst().address()), "127.0.0.1", 0), loops, () -> {});
    }

    @Test
    void one_node_or_all_reply_and_a_stalled_node_delays_no_other() throws IOException {
        try (Proxy proxy = start();
                RawClient client = new RawClient(proxy.port())) {
            assertThat(client.call("BALSA AT * INFO")).isEqualTo("*4 $2 n0 $5 node0 $2 n1 $5 node1");
            assertThat(client.call("BALSA AT n1 INFO server")).isEqualTo("$5 node1");
            assertThat(client.call("BALSA AT 127.0.0.1:7000 INFO")).isEqualTo("$5 node0");
            hangs = true;
            assertThat(client.call("BALSA AT * INFO"))
                    .isEqualTo("*4 $2 n0 $5 node0 $2 n1 -ERR 127.0.0.1:7001 did not answer within 2500 ms");
        }
    }

    @Test
    void only_node_local_commands_are_forwarded_and_only_for_permitted_users() throws IOException {
        try (Proxy proxy = start();
                RawClient client = new RawClient(proxy.port())) {
            assertThat(client.call("BALSA AT * GET k")).startsWith("-ERR BALSA AT supports only node-local commands");
            assertThat(client.call("BALSA AT * BALSA GROUP 0 GET")).startsWith("-ERR BALSA AT supports only");
            assertThat(client.call("BALSA AT n7 INFO")).startsWith("-ERR unknown node 'n7'");
            proxy.frontend().users().configure(List.of("few", "on", "nopass", "+balsa|at", "+time"));
            proxy.frontend().users().configure(List.of("sees", "on", "nopass", "+balsa|at", "+info"));
            client.call("AUTH few x");
            assertThat(client.call("BALSA AT * INFO")).startsWith("-NOPERM").contains("'info'");
            client.call("AUTH sees x");
            assertThat(client.call("BALSA AT n0 INFO")).isEqualTo("$5 node0");
            assertThat(client.call("BALSA AT * " + "BALSA AT * ".repeat(20_000) + "INFO"))
                    .startsWith("-ERR BALSA AT supports only");
            assertThat(client.call("INFO"))
                    .as("the user may also ask the proxy")
                    .startsWith("$");
        }
    }
}

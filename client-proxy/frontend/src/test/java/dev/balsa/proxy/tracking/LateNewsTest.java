package dev.balsa.proxy.tracking;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proxy.FakeCluster;
import dev.balsa.proxy.Proxy;
import dev.balsa.proxy.ProxyConfig;
import dev.balsa.proxy.ScriptedNode;
import dev.balsa.proxy.ScriptedNodes;
import dev.balsa.proxy.TestCommands;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * An invalidation and the reply that it invalidates arrive by different paths. In any order and with any leader, a
 * client that has read a key is notified of its next change. This includes a client that caches a reply only after it
 * has processed the invalidation that followed it.
 */
class LateNewsTest extends ScriptedNodes {
    private static final String KEY_CHANGED = ">2 $10 invalidate *1 $1 k";
    private static final String ALL_CHANGED = ">2 $10 invalidate _";

    private volatile int leader;
    /** A node that does not answer requests on the tracking link. */
    private volatile int silent = -1;

    private volatile boolean holdsReads;

    LateNewsTest() {
        super(2);
    }

    @Override
    protected String answer(int self, String request) {
        String[] words = request.split(" ", -1);
        return switch (words[0]) {
            case "COMMAND" -> TestCommands.reply();
            case "CLUSTER" -> "*1\r\n" + nodes.get(leader).leads(0, 16383);
            case "BALSA" -> words[1].equals("MAP") ? map() : words[1].equals("TRACK") ? "+OK\r\n" : "$0\r\n\r\n";
            case "GET" ->
                leader != self
                        ? "-MOVED 0 " + nodes.get(leader).address() + "\r\n"
                        : holdsReads ? ScriptedNode.SILENCE : "$1\r\nv\r\n";
            case "PING" -> silent == self && words.length > 1 ? ScriptedNode.SILENCE : "+PONG\r\n";
            default -> "";
        };
    }

    private String map() {
        List<ClusterMap.Node> members = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            members.add(
                    new ClusterMap.Node("n" + i, "127.0.0.1", 0, nodes.get(i).port(), 1));
        }
        return ScriptedNode.reply(new ClusterMap(
                1, members, List.of(new ClusterMap.Group(0, List.of(new SlotRange(0, 16383)), List.of("n0", "n1")))));
    }

    private Proxy proxy() throws IOException {
        return Proxy.start(ProxyConfig.of(List.of(nodes.getFirst().address()), "127.0.0.1", 0), loops, () -> {});
    }

    private RawClient tracking(Proxy proxy, String... options) throws IOException {
        RawClient client = new RawClient(proxy.port());
        assertThat(client.call("HELLO 3")).startsWith("%");
        assertThat(client.call("CLIENT TRACKING ON" + String.join(" ", options)))
                .isEqualTo("+OK");
        // CLIENT TRACKING waits for the nodes only for a limited time.
        await().atMost(20, TimeUnit.SECONDS)
                .until(() -> IntStream.range(0, nodes.size())
                        .allMatch(i -> i == silent || nodes.get(i).sendsChanges()));
        client.send("PING");
        String next = client.reply();
        while (!next.equals("+PONG")) {
            // Caused by a node that responded only after that wait had timed out.
            assertThat(next).isEqualTo(ALL_CHANGED);
            next = client.reply();
        }
        return client;
    }

    @Test
    void a_change_that_comes_while_the_read_is_under_way_does_not_make_the_reader_unknown() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1, null);
                RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            LinkedBlockingQueue<Request> held = new LinkedBlockingQueue<>();
            cluster.groups.getFirst().refuse = (request, args) -> args.text(0).equals("GET") && held.add(request);
            client.call("HELLO 3");
            client.call("CLIENT TRACKING ON");
            client.send("GET", "k");
            Request read = held.take();
            // The invalidation of a change that the read already sees. It arrives late because the frontend's event
            // loop was busy.
            changed(cluster);
            read.reply("$1\r\nv\r\n".getBytes(StandardCharsets.US_ASCII), 0, 7);
            assertThat(client.replies(2)).containsExactly("$1 v", KEY_CHANGED);
            changed(cluster);
            assertThat(client.reply()).isEqualTo(KEY_CHANGED);
            // The frontend knows by now that the client has nothing cached.
            changed(cluster);
            assertThat(client.call("PING")).isEqualTo("+PONG");
        }
    }

    private static void changed(FakeCluster cluster) {
        cluster.frontend.invalidations().changed(List.of(new byte[] {'k'}), 0);
        cluster.frontend.invalidations().send();
    }

    @Test
    void however_many_late_changes_come_the_next_one_is_reported() throws Exception {
        try (Proxy proxy = proxy();
                RawClient client = tracking(proxy)) {
            // The proxy cannot confirm that a change is later than the read.
            silent = 0;
            assertThat(client.call("GET k")).isEqualTo("$1 v");
            for (int i = 0; i < 4; i++) {
                nodes.getFirst().changed("k");
                assertThat(client.reply()).isEqualTo(KEY_CHANGED);
            }
        }
    }

    @Test
    void news_that_must_be_newer_than_the_read_are_the_last() throws Exception {
        try (Proxy proxy = proxy();
                RawClient client = tracking(proxy)) {
            assertThat(client.call("GET k")).isEqualTo("$1 v");
            await().atMost(20, TimeUnit.SECONDS).until(() -> {
                nodes.getFirst().changed("k");
                nodes.getFirst().changed("end");
                client.call("GET end");
                String next = client.reply();
                if (next.equals(KEY_CHANGED)) {
                    assertThat(client.reply()).endsWith("$3 end");
                }
                return !next.equals(KEY_CHANGED);
            });
        }
    }

    @Test
    void a_node_that_was_never_reached_makes_copies_void_when_it_is() throws Exception {
        silent = 1;
        try (Proxy proxy = proxy();
                RawClient client = tracking(proxy)) {
            assertThat(client.call("GET k")).isEqualTo("$1 v");
            // The node becomes the leader and changes the key, and the proxy receives no invalidation.
            leader = 1;
            silent = -1;
            nodes.get(1).dropConnections();
            assertThat(client.replies(2)).containsExactly(KEY_CHANGED, ALL_CHANGED);
        }
    }

    @Test
    void a_read_that_spans_the_connection_to_its_node_is_invalidated() throws Exception {
        silent = 0;
        try (Proxy proxy = proxy();
                RawClient client = tracking(proxy)) {
            holdsReads = true;
            client.send("GET", "k");
            await().atMost(20, TimeUnit.SECONDS)
                    .until(() -> nodes.getFirst().asked.contains("GET k"));
            holdsReads = false;
            silent = -1;
            nodes.getFirst().dropConnections();
            assertThat(client.replies(2)).contains("$1 v").anyMatch(text -> text.startsWith(">2 $10 invalidate"));
        }
    }

    @Test
    void a_link_that_breaks_while_other_prefixes_are_asked_for_makes_copies_void() throws Exception {
        try (Proxy proxy = proxy();
                RawClient client = tracking(proxy, " BCAST PREFIX k")) {
            assertThat(client.call("GET k")).isEqualTo("$1 v");
            silent = 0;
            RawClient other = new RawClient(proxy.port());
            other.call("HELLO 3");
            other.send("CLIENT", "TRACKING", "ON");
            await().atMost(20, TimeUnit.SECONDS)
                    .until(() -> nodes.getFirst().asked.contains("BALSA TRACK "));
            nodes.getFirst().dropConnections();
            assertThat(client.reply()).isEqualTo(ALL_CHANGED);
            other.close();
        }
    }

    @Test
    void a_leader_that_steps_down_makes_copies_void() throws Exception {
        try (Proxy proxy = proxy();
                RawClient client = tracking(proxy)) {
            assertThat(client.call("GET k")).isEqualTo("$1 v");
            nodes.getFirst().changed(null);
            assertThat(client.replies(2)).containsExactly(KEY_CHANGED, ALL_CHANGED);
            nodes.get(1).changed(null);
            assertThat(client.replies(2)).containsExactly(KEY_CHANGED, ALL_CHANGED);
        }
    }
}

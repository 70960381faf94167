package dev.balsa.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.metrics.MetricsText;
import dev.balsa.proxy.upstream.UpstreamSettings;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A proxy in front of three scripted nodes that share their data and agree on a leader for each of two groups. */
@Integration
class ProxyTest extends ScriptedNodes {
    private final Map<String, String> keys = new ConcurrentHashMap<>();
    /** The leader of each group. */
    private final AtomicIntegerArray leaders = new AtomicIntegerArray(new int[] {0, 1});

    private final AtomicBoolean stopped = new AtomicBoolean();
    private volatile int hanging = -1;
    /** The first node that receives this request hangs from then on. */
    private volatile String hangsAt = "";

    private volatile int epoch = 1;
    private volatile boolean refuseConfig;
    private volatile String usersOfLeader = ":0\r\n";
    /** The number of requests for the users that go unanswered. */
    private final AtomicInteger usersUnanswered = new AtomicInteger();

    ProxyTest() {
        super(3);
    }

    private Proxy start() throws IOException {
        List<String> seeds = List.of("127.0.0.1:1", nodes.getFirst().address());
        return Proxy.start(ProxyConfig.of(seeds, "127.0.0.1", 0), loops, () -> stopped.set(true));
    }

    @Override
    protected String answer(int self, String request) {
        if (request.equals(hangsAt)) {
            hangsAt = "";
            hanging = self;
        }
        if (hanging == self) {
            return ScriptedNode.SILENCE;
        }
        if (request.contains("PUBLISH")) {
            return request.endsWith("last") ? ScriptedNode.CLOSE : ":5\r\n";
        }
        String[] words = request.split(" ", -1);
        return switch (words[0]) {
            case "COMMAND" -> TestCommands.reply();
            case "CLUSTER" -> slots();
            case "BALSA" ->
                switch (words[1]) {
                    case "MAP" -> map();
                    case "USERS" ->
                        usersUnanswered.getAndDecrement() > 0
                                ? ScriptedNode.CLOSE
                                : self == leaders.get(0) ? usersOfLeader : ":0\r\n";
                    default -> ":" + keys.size() + "\r\n";
                };
            case "SET" ->
                keyed(self, words, () -> {
                    keys.put(words[1], words[2]);
                    return "+OK\r\n";
                });
            case "GET" ->
                keyed(self, words, () -> {
                    String value = keys.getOrDefault(words[1], "");
                    return "$" + value.length() + "\r\n" + value + "\r\n";
                });
            case "CONFIG" -> refuseConfig && self == 1 ? "-ERR not here\r\n" : "+OK\r\n";
            case "WAIT" -> ScriptedNode.SILENCE;
            case "BLPOP" -> words[2].equals("0") ? "" : keyed(self, words, () -> popOrMove(self));
            case "CLIENT" -> ":7\r\n";
            case "INFO" -> "$9\r\n# node" + self + "\r\n\r\n";
            default -> "";
        };
    }

    /** The first leader of group 1 is deposed while the client is blocked. */
    private String popOrMove(int self) {
        if (self != 1) {
            return "*-1\r\n";
        }
        leaders.set(1, 2);
        return "-UNBLOCKED force unblock from blocking operation\r\n";
    }

    private interface Served {
        String answer();
    }

    /** Group 0 serves the lower half of the slots. */
    private String keyed(int self, String[] words, Served served) {
        int slot = slot(words[1]);
        int leader = leaders.get(slot < 8192 ? 0 : 1);
        return leader == self
                ? served.answer()
                : "-MOVED " + slot + " " + nodes.get(leader).address() + "\r\n";
    }

    private static int slot(String key) {
        byte[] bytes = key.getBytes(StandardCharsets.ISO_8859_1);
        return Slots.slot(bytes, 0, bytes.length);
    }

    private String map() {
        List<ClusterMap.Node> members = new ArrayList<>();
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            ids.add("n" + i);
            members.add(
                    new ClusterMap.Node("n" + i, "127.0.0.1", 0, nodes.get(i).port(), 1));
        }
        return ScriptedNode.reply(new ClusterMap(
                epoch,
                members,
                List.of(
                        new ClusterMap.Group(0, List.of(new SlotRange(0, 8191)), ids),
                        new ClusterMap.Group(1, List.of(new SlotRange(8192, 16383)), ids))));
    }

    private String slots() {
        return "*2\r\n" + nodes.get(leaders.get(0)).leads(0, 8191)
                + nodes.get(leaders.get(1)).leads(8192, 16383);
    }

    /** A key of the group. */
    private static String key(int group) {
        return group == 0 ? "b" : "a";
    }

    @Test
    void a_proxy_warns_when_none_of_its_nodes_answers() throws Exception {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger(Topology.class);
        logger.addAppender(log);
        try (Proxy _ = start()) {
            for (ScriptedNode node : nodes) {
                node.close();
            }

            await().untilAsserted(() -> assertThat(log.list)
                    .filteredOn(event -> event.getLevel().equals(Level.WARN))
                    .singleElement()
                    .extracting(ILoggingEvent::getFormattedMessage, STRING)
                    .contains(nodes.getLast().address(), "current seeds"));
        } finally {
            logger.detachAppender(log);
        }
    }

    @Test
    void a_starting_proxy_has_the_users_of_the_leader_although_the_first_node_is_behind() throws IOException {
        leaders.set(0, 2);
        usersOfLeader = "*3\r\n:1\r\n$7\r\ndefault\r\n$3\r\noff\r\n";
        try (Proxy started = start();
                RawClient anonymous = new RawClient(started.port())) {
            assertThat(anonymous.call("GET a")).startsWith("-NOAUTH");
        }
    }

    @Test
    void a_proxy_that_starts_beside_busy_nodes_asks_for_their_users_again() throws IOException {
        usersUnanswered.set(6);
        try (Proxy proxy = start()) {
            assertThat(proxy.port()).isPositive();
            assertThat(usersUnanswered.get()).isNegative();
        }
    }

    @Test
    void a_message_whose_link_to_an_older_node_is_lost_is_not_sent_again() throws IOException {
        try (Proxy proxy = start();
                RawClient client = new RawClient(proxy.port())) {
            assertThat(client.call("PUBLISH news last")).isEqualTo(":0");
            assertThat(client.call("PUBLISH news next")).isEqualTo(":5");
            assertThat(nodes.stream().flatMap(node -> node.asked.stream()))
                    .filteredOn(request -> request.contains("PUBLISH") || request.contains("SENDER"))
                    .map(request -> request.replaceFirst("BALSA GROUP . ", ""))
                    .containsExactly("PUBLISH news last", "PUBLISH news next");
        }
    }

    @Test
    void commands_go_to_the_leaders_of_their_groups() throws IOException {
        try (Proxy proxy = start();
                RawClient client = new RawClient(proxy.port())) {
            assertThat(client.call("SET " + key(0) + " x")).isEqualTo("+OK");
            assertThat(client.call("SET " + key(1) + " y")).isEqualTo("+OK");
            assertThat(client.call("GET " + key(0))).isEqualTo("$1 x");
            assertThat(nodes.get(0).asked).contains("SET b x");
            assertThat(nodes.get(1).asked).contains("SET a y").doesNotContain("SET b x");
            assertThat(client.call("DBSIZE")).isEqualTo(":4");
            assertThat(client.call("SELECT 3")).isEqualTo("+OK");
            assertThat(client.call("GET " + key(1))).isEqualTo("$1 y");
        }
    }

    @Test
    void a_node_with_an_outdated_map_does_not_hide_the_current_one() throws Exception {
        String outdated = map();
        nodes.getFirst().script(request -> request.equals("BALSA MAP") ? outdated : answer(0, request));
        epoch = 2;
        Topology topology = new Topology(List.of(nodes.getFirst().address()), UpstreamSettings.DEFAULT, loops.next());
        topology.refresh().get(20, TimeUnit.SECONDS);
        topology.refresh().get(20, TimeUnit.SECONDS);
        topology.stop();

        assertThat(topology.map().epoch()).isEqualTo(epoch);
    }

    @Test
    void metrics_for_prometheus_are_those_that_dashboards_ask_for() throws Exception {
        Topology topology = new Topology(List.of(nodes.getFirst().address()), UpstreamSettings.DEFAULT, loops.next());
        topology.refresh().get(20, TimeUnit.SECONDS);
        MetricsText text = new MetricsText();
        new ProxyMetrics(topology).write(text);
        topology.stop();
        assertThat(text.toString().replaceAll("(?m)\\d+$", "0")).isEqualTo("""
                # HELP redis_up Always 1 while the process answers scrapes.
                # TYPE redis_up gauge
                redis_up 0
                # HELP redis_uptime_in_seconds Time since the process started, in seconds.
                # TYPE redis_uptime_in_seconds gauge
                redis_uptime_in_seconds 0
                # HELP balsa_memory_bytes Memory usage by kind, in bytes.
                # TYPE balsa_memory_bytes gauge
                balsa_memory_bytes{kind="heap"} 0
                # HELP balsa_heap_max_bytes Maximum size of the Java heap, in bytes.
                # TYPE balsa_heap_max_bytes gauge
                balsa_heap_max_bytes 0
                # HELP balsa_group_has_leader 1 if this process knows the group's leader, otherwise 0.
                # TYPE balsa_group_has_leader gauge
                balsa_group_has_leader{group="0"} 0
                balsa_group_has_leader{group="1"} 0
                """);
    }

    @Test
    void clients_leave_files_for_the_links_to_nodes() throws IOException {
        ProxyConfig config = ProxyConfig.of(List.of(nodes.getFirst().address()), "127.0.0.1", 0);
        config.frontend().maxclients(Integer.MAX_VALUE);
        try (Proxy proxy = Proxy.start(config, loops, () -> {})) {
            assertThat(proxy.frontend().settings().maxclients()).isLessThan(Integer.MAX_VALUE);
        }
    }

    @Test
    void settings_of_connections_are_the_proxy_s_own() throws IOException {
        try (Proxy proxy = start();
                RawClient client = new RawClient(proxy.port())) {
            assertThat(client.call("CONFIG SET tcp-keepalive 60 protected-mode no"))
                    .isEqualTo("+OK");
            assertThat(proxy.frontend().settings().keepaliveSeconds()).isEqualTo(60);
            assertThat(proxy.frontend().settings().protectedMode()).isFalse();
            assertThat(client.call("CONFIG GET tcp-keepalive")).isEqualTo("*2 $13 tcp-keepalive $2 60");
            assertThat(nodes.getFirst().asked).noneMatch(asked -> asked.contains("tcp-keepalive"));
        }
    }

    @Test
    void a_limit_on_clients_changes_on_the_proxy_and_on_the_nodes() throws IOException {
        try (Proxy proxy = start();
                RawClient client = new RawClient(proxy.port())) {
            assertThat(client.call("CONFIG SET timeout 600 proto-max-bulk-len 1mb"))
                    .isEqualTo("+OK");
            assertThat(proxy.frontend().settings().timeoutSeconds()).isEqualTo(600);
            assertThat(proxy.frontend().settings().requestLimits().bulkMaxBytes())
                    .isEqualTo(1 << 20);
            assertThat(client.call("CONFIG GET timeout")).isEqualTo("*2 $7 timeout $3 600");
            assertThat(nodes).anyMatch(node -> node.asked.stream().anyMatch(asked -> asked.contains("timeout 600")));
        }
    }

    @Test
    void a_new_leader_is_followed() throws IOException {
        try (Proxy proxy = start();
                RawClient client = new RawClient(proxy.port())) {
            assertThat(client.call("SET a 1")).isEqualTo("+OK");
            leaders.set(1, 2);
            assertThat(client.call("SET a 2")).isEqualTo("+OK");
            assertThat(nodes.get(2).asked).contains("SET a 2");
        }
    }

    @Test
    void a_leader_that_hangs_costs_a_write_its_connection_and_no_other_client_anything() throws IOException {
        try (Proxy proxy = start();
                RawClient client = new RawClient(proxy.port());
                RawClient next = new RawClient(proxy.port())) {
            assertThat(client.call("SET a 1")).isEqualTo("+OK");
            hangsAt = "SET a 2";
            client.send("SET", "a", "2");
            await().atMost(20, TimeUnit.SECONDS).until(() -> nodes.get(1).asked.contains("SET a 2"));
            leaders.set(1, 2);
            assertThat(client.isClosedByServer()).isTrue();
            assertThat(next.call("SET a 3")).isEqualTo("+OK");
            assertThat(next.call("GET a")).isEqualTo("$1 3");
        }
    }

    @Test
    void a_read_survives_the_loss_of_its_leader() throws IOException {
        try (Proxy proxy = start();
                RawClient client = new RawClient(proxy.port())) {
            assertThat(client.call("SET a 1")).isEqualTo("+OK");
            assertThat(client.call("GET a")).isEqualTo("$1 1");
            hangsAt = "GET a";
            client.send("GET", "a");
            await().atMost(20, TimeUnit.SECONDS).until(() -> hanging == 1);
            leaders.set(1, 2);
            assertThat(client.reply()).isEqualTo("$1 1");
        }
    }

    @Test
    void administration_goes_to_one_node_or_to_all() throws IOException {
        try (Proxy proxy = start();
                RawClient client = new RawClient(proxy.port())) {
            answers(client, "INFO", info(0));
            nodes.getFirst().close();
            answers(client, "INFO", info(1));
            assertThat(client.call("CONFIG SET maxmemory 1"))
                    .startsWith("-ERR node " + nodes.getFirst().address());
        }
    }

    @Test
    void a_setting_reaches_every_node_and_the_first_error_wins() throws IOException {
        try (Proxy proxy = start();
                RawClient client = new RawClient(proxy.port())) {
            answers(client, "CONFIG SET maxmemory 1", "+OK");
            assertThat(nodes).allMatch(node -> node.asked.contains("CONFIG SET maxmemory 1"));
            refuseConfig = true;
            answers(client, "CONFIG SET maxmemory 2", "-ERR not here");
            client.send("SHUTDOWN");
            await().atMost(20, TimeUnit.SECONDS).untilTrue(stopped);
        }
    }

    @Test
    void a_client_that_waits_holds_up_no_other_and_is_given_up_with_its_connection() throws IOException {
        try (Proxy proxy = start();
                RawClient waiting = new RawClient(proxy.port());
                RawClient other = new RawClient(proxy.port())) {
            waiting.send("WAIT", "2", "0");
            await().atMost(20, TimeUnit.SECONDS)
                    .until(() -> nodes.getFirst().asked.contains("WAIT 2 0"));
            answers(other, "INFO", info(0));
            answers(other, "CONFIG SET maxmemory 1", "+OK");
            // The node on which the client is blocked fails; the client blocks on the next one.
            nodes.getFirst().close();
            await().atMost(20, TimeUnit.SECONDS).until(() -> nodes.get(1).asked.contains("WAIT 2 0"));
            waiting.socket().close();
            answers(other, "INFO", info(1));
        }
    }

    @Test
    void a_command_blocks_at_the_next_leader_for_the_rest_of_its_timeout() throws IOException {
        try (Proxy proxy = start();
                RawClient client = new RawClient(proxy.port())) {
            assertThat(client.call("BLPOP a 100")).isEqualTo("*-1");
            assertThat(nodes.get(2).asked).anyMatch(request -> request.matches("BLPOP a \\d\\d\\.\\d+"));
        }
    }

    @Test
    void a_client_that_leaves_while_it_waits_costs_no_other_its_connection() throws IOException {
        try (Proxy proxy = start();
                RawClient other = new RawClient(proxy.port())) {
            assertThat(other.call("SET a 1")).isEqualTo("+OK");
            try (RawClient waiting = new RawClient(proxy.port())) {
                waiting.send("BLPOP", "a", "0");
                await().atMost(20, TimeUnit.SECONDS)
                        .until(() -> nodes.get(1).asked.contains("BLPOP a 0"));
                // Reset the connection, as after a crash.
                waiting.socket().setSoLinger(true, 0);
            }
            await().atMost(20, TimeUnit.SECONDS)
                    .until(() -> proxy.frontend().clients().count() == 1);
            // Both requests are in flight together.
            other.send("SET a 2\r\nSET a 3\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(other.replies(2)).containsOnly("+OK");
        }
    }

    private static String info(int node) {
        return "$9 # node" + node + " ";
    }

    /** Retries until the reply matches, because a node that stalls for a second is skipped. */
    private static void answers(RawClient client, String command, String reply) {
        await().atMost(20, TimeUnit.SECONDS)
                .untilAsserted(
                        () -> assertThat(client.call(command)).as(command).isEqualTo(reply));
    }

    @Test
    void without_a_cluster_it_does_not_start() {
        ProxyConfig config =
                ProxyConfig.parse(ConfigFile.parse("seeds 127.0.0.1:1\nport 0\nstart-timeout-seconds 1", "p"));
        assertThatThrownBy(() -> Proxy.start(config, loops, () -> {}))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("did not answer within 1 s");
    }
}

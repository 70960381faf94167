package dev.balsa.chaos.operations;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.clients.Tool;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.LocalProxy;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.Prerequisites;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with three groups and a proxy must look like one Redis primary on every port for non-cluster clients. */
@Integration
class OneServerTest {
    private static final int SENTINEL_PORT = Ports.free();
    private static final int PROXY = 0;
    private static final List<Integer> ALL = List.of(PROXY, 1, 2, 3);

    @TempDir(cleanup = CleanupMode.NEVER)
    static Path directory;

    private static TestCluster cluster;
    private static LocalProxy proxy;
    private final List<RawClient> opened = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.create(
                directory,
                3,
                3,
                "spread-leaders-after-millis 0",
                "sentinel-port " + SENTINEL_PORT,
                "sentinel-master-names mymaster other");
        cluster.startAll();
        Until.allServe(cluster);
        proxy = new LocalProxy(cluster.node(1));
    }

    @AfterAll
    static void stop() throws IOException {
        proxy.close();
        cluster.close();
    }

    @BeforeEach
    void heal() throws IOException {
        cluster.startAll();
        Until.allServe(cluster);
        for (int process : ALL) {
            try (RawClient client = connect(process)) {
                await().atMost(TIMEOUT)
                        .until(() -> items(ask(client, "SENTINEL SENTINELS mymaster"))
                                        .size()
                                == (process == PROXY ? 3 : 2));
            }
        }
    }

    @AfterEach
    void disconnect() throws IOException {
        for (RawClient client : opened) {
            client.close();
        }
    }

    private RawClient connect(String host, int port) throws IOException {
        RawClient client = new RawClient(new Socket(host, port));
        opened.add(client);
        return client;
    }

    private RawClient connect(int process) throws IOException {
        return process == PROXY
                ? connect(LocalProxy.HOST, proxy.port())
                : connect(
                        cluster.node(process).ports().host(),
                        cluster.node(process).ports().plain());
    }

    private RawClient clusterPort(int node) throws IOException {
        return connect(
                cluster.node(node).ports().host(), cluster.node(node).ports().cluster());
    }

    private static RespReply ask(RawClient client, String line) throws IOException {
        client.send(line.split(" ", -1));
        return client.tree();
    }

    private static List<RespReply> items(RespReply reply) {
        assertThat(reply).isInstanceOf(RespReply.Array.class);
        return ((RespReply.Array) reply).items();
    }

    private static String text(RespReply reply) {
        assertThat(reply).isInstanceOf(RespReply.Bulk.class);
        return ((RespReply.Bulk) reply).text();
    }

    private static String message(RawClient subscriber) throws IOException {
        return text(items(subscriber.tree()).getLast());
    }

    private static String field(RawClient client, String name) throws IOException {
        return text(ask(client, "INFO everything"))
                .lines()
                .filter(line -> line.startsWith(name + ":"))
                .findFirst()
                .orElse(name + ":")
                .substring(name.length() + 1);
    }

    private static int leader() {
        return Until.oneLeads(cluster).number();
    }

    @Test
    void info_hello_and_role_agree_on_one_standalone_primary() throws IOException {
        for (int process : ALL) {
            RawClient client = connect(process);
            assertThat(text(ask(client, "INFO")).lines())
                    .as("process " + process)
                    .contains(
                            "redis_mode:standalone",
                            "cluster_enabled:0",
                            "role:master",
                            "redis_version:7.4.0",
                            "connected_slaves:2")
                    .noneMatch(line -> line.startsWith("master_host") || line.startsWith("slave_r"));
            assertThat(client.call("HELLO 2")).contains("7.4.0", "standalone", "master");
            assertThat(text(items(ask(client, "ROLE")).getFirst())).isEqualTo("master");
            assertThat(items(ask(client, "CLUSTER SLOTS")))
                    .as("for cluster clients that are seeded here")
                    .hasSize(3);
        }
        assertThat(text(ask(clusterPort(leader() % 3 + 1), "INFO")).lines())
                .contains("redis_mode:cluster", "cluster_enabled:1");
        RawClient client = connect(1);
        assertThat(client.call("CONFIG SET info-cluster-enabled yes")).isEqualTo("+OK");
        for (int process : ALL) {
            assertThat(field(connect(process), "cluster_enabled"))
                    .as("process " + process)
                    .isEqualTo("1");
        }
        assertThat(client.call("BALSA CONFIG RESET info-cluster-enabled")).isEqualTo("+OK");
    }

    @Test
    void stackexchange_redis_finds_no_cluster() throws IOException {
        for (String revealing : List.of("CONFIG GET slave-read-only", "CLIENT SETINFO lib-name SE.Redis")) {
            RawClient client = connect(2);
            client.call(revealing);
            assertThat(client.call("CLUSTER NODES")).isEqualTo("-ERR This instance has cluster support disabled");
        }
    }

    @Test
    void subscriptions_are_counted_and_served_across_the_cluster() throws IOException {
        List<RawClient> subscribers = List.of(connect(PROXY), connect(1), connect(2), connect(2));
        for (RawClient subscriber : subscribers) {
            subscriber.call("SUBSCRIBE room");
        }
        connect(3).call("PSUBSCRIBE r*m");
        for (int process : ALL) {
            RawClient client = connect(process);
            assertThat(client.call("PUBSUB NUMSUB room")).endsWith(":4");
            assertThat(client.call("PUBSUB NUMPAT")).isEqualTo(":1");
            assertThat(client.call("PUBSUB CHANNELS ro*")).isEqualTo("*1 $4 room");
            assertThat(client.call("PUBLISH room " + process)).isEqualTo(":5");
            for (RawClient subscriber : subscribers) {
                assertThat(message(subscriber)).isEqualTo(Integer.toString(process));
            }
        }
        subscribers.getFirst().call("UNSUBSCRIBE");
        assertThat(connect(1).call("PUBLISH room last")).isEqualTo(":4");
    }

    @Test
    void client_commands_cover_all_applications_and_no_links() throws IOException {
        List<RawClient> workers = new ArrayList<>();
        for (int process : ALL) {
            workers.add(connect(process));
            workers.getLast().call("CLIENT SETNAME worker");
        }
        RawClient admin = connect(3);
        await().atMost(TIMEOUT).untilAsserted(() -> {
            for (RawClient worker : workers) {
                assertThat(text(ask(worker, "CLIENT LIST")).lines())
                        .hasSize(5)
                        .filteredOn(line -> line.contains(" name=worker "))
                        .hasSize(4);
                assertThat(field(worker, "connected_clients")).isEqualTo("5");
            }
        });
        String id = workers.getFirst().call("CLIENT ID").substring(1);
        workers.getFirst().send("BLPOP", "nothing", "0");
        await().atMost(TIMEOUT).until(() -> field(admin, "blocked_clients").equals("1"));
        await().atMost(TIMEOUT).until(() -> admin.call("CLIENT UNBLOCK " + id).equals(":1"));
        assertThat(workers.getFirst().reply()).isEqualTo("*-1");
        assertThat(admin.call("CLIENT KILL ID " + id)).isEqualTo(":1");
        assertThat(workers.getFirst().isClosedByServer()).isTrue();
        assertThat(admin.call("CLIENT KILL 192.0.2.1:1")).isEqualTo("-ERR No such client");
        assertThat(admin.call("CLIENT KILL TYPE normal")).isEqualTo(":3");
    }

    @Test
    void commands_are_counted_monitored_and_paused_once_wherever_they_arrive() throws IOException {
        RawClient admin = connect(PROXY);
        assertThat(admin.call("CONFIG RESETSTAT")).isEqualTo("+OK");
        RawClient monitor = connect(1);
        assertThat(monitor.call("MONITOR")).isEqualTo("+OK");
        for (int process : ALL) {
            connect(process).call("DECR counted" + process);
            assertThat(monitor.reply()).contains("\"DECR\" \"counted" + process);
        }
        for (int process : ALL) {
            assertThat(field(connect(process), "cmdstat_decr")).startsWith("calls=4,");
        }
        assertThat(admin.call("CLIENT PAUSE 600000 WRITE")).isEqualTo("+OK");
        RawClient writer = connect(2);
        writer.send("SET", "paused", "1");
        await().atMost(TIMEOUT).until(() -> text(ask(admin, "CLIENT LIST")).contains("flags=b"));
        assertThat(connect(3).call("CLIENT UNPAUSE")).isEqualTo("+OK");
        assertThat(writer.reply()).isEqualTo("+OK");
        connect(2).call("AUTH stranger secret");
        assertThat(connect(3).call("ACL LOG 1")).contains("stranger");
    }

    @Test
    void invalidations_are_redirected_to_a_connection_of_another_process() throws IOException {
        RawClient target = connect(PROXY);
        long id = Long.parseLong(target.call("CLIENT ID").substring(1));
        target.call("SUBSCRIBE __redis__:invalidate");
        RawClient reader = connect(2);
        assertThat(reader.call("CLIENT TRACKING ON REDIRECT " + (id + 1000))).endsWith("does not exist");
        assertThat(reader.call("CLIENT TRACKING ON REDIRECT " + id)).isEqualTo("+OK");
        reader.call("GET cached");
        connect(3).call("SET cached 1");
        assertThat(target.reply()).endsWith("__redis__:invalidate *1 $6 cached");
    }

    @Test
    void redis_cli_copies_the_data_through_a_proxy(@TempDir Path to) throws Exception {
        connect(PROXY).call("SET copied through-the-proxy");
        Path dump = to.resolve("dump.rdb");
        Tool.Result result = Tool.run(
                "",
                List.of(
                        Prerequisites.program("redis-cli"),
                        "-p",
                        Integer.toString(proxy.port()),
                        "--rdb",
                        dump.toString()));
        assertThat(result.status()).as(result.output()).isZero();
        assertThat(Files.readString(dump, StandardCharsets.ISO_8859_1))
                .startsWith("REDIS")
                .contains("through-the-proxy");

        RawClient client = connect(PROXY);
        client.send("FUNCTION", "LOAD", "#!lua name=copied\nredis.register_function('only', function() end)");
        assertThat(text(client.tree())).isEqualTo("copied");
        result = Tool.run(
                "",
                List.of(
                        Prerequisites.program("redis-cli"),
                        "-p",
                        Integer.toString(proxy.port()),
                        "--functions-rdb",
                        dump.toString()));
        assertThat(result.status()).as(result.output()).isZero();
        assertThat(Files.readString(dump, StandardCharsets.ISO_8859_1))
                .contains("register_function")
                .doesNotContain("through-the-proxy");
        assertThat(Cli.balsa(
                        "backup",
                        "now",
                        to.resolve("backups").toString(),
                        "--addr",
                        "redis://" + LocalProxy.HOST + ":" + proxy.port()))
                .contains("the state as of");
    }

    @Test
    void a_leader_transfer_closes_no_subscriber_and_loses_no_event() throws Exception {
        try (Traffic traffic = new Traffic(ALL)) {
            int before = leader();
            // The other node first transfers the groups that it leads itself, and then asks the leaders.
            RawClient other = connect(before % 3 + 1);
            await().atMost(TIMEOUT)
                    .until(() -> leader() != before || other.call("FAILOVER").isEmpty());
            traffic.assertComplete();
        }
    }

    @Test
    void a_killed_leader_costs_no_message_and_no_setting_and_sentinels_switch() throws Exception {
        RawClient proxied = connect(PROXY);
        String master = text(
                items(ask(proxied, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")).getFirst());
        NodeProcess victim = cluster.node(master.charAt(master.length() - 1) - '0');
        await().atMost(TIMEOUT)
                .until(() -> leader() == victim.number()
                        || clusterPort(leader())
                                .call("FAILOVER TO " + master + " "
                                        + victim.ports().cluster())
                                .isEmpty());
        int survivor = victim.number() % 3 + 1;
        RawClient sentinel = connect(cluster.node(survivor).ports().host(), SENTINEL_PORT);
        assertThat(sentinel.call("GET probe")).startsWith("-ERR unknown command");
        assertThat(sentinel.call("SENTINEL MASTER other")).contains(master, "num-other-sentinels $1 2");
        assertThat(sentinel.call("SENTINEL GET-MASTER-ADDR-BY-NAME unknown")).isEqualTo("*-1");
        sentinel.call("SUBSCRIBE +switch-master");
        proxied.call("SUBSCRIBE +switch-master");

        List<Integer> others =
                ALL.stream().filter(process -> process != victim.number()).toList();
        try (Traffic traffic = new Traffic(others)) {
            victim.kill();
            traffic.assertComplete();
        }
        for (RawClient listener : List.of(sentinel, proxied)) {
            assertThat(message(listener))
                    .startsWith("mymaster " + master + " " + victim.ports().plain() + " ");
        }
        assertThat(connect(survivor).call("SENTINEL GET-MASTER-ADDR-BY-NAME mymaster"))
                .doesNotContain(master)
                .isEqualTo(connect(PROXY).call("SENTINEL GET-MASTER-ADDR-BY-NAME mymaster"));

        assertThat(connect(PROXY).call("CONFIG SET maxmemory-samples 7"))
                .as("with a node down")
                .isEqualTo("+OK");
        for (int process : others) {
            assertThat(connect(process).call("CONFIG GET maxmemory-samples")).endsWith(" 7");
        }
        heal();
        RawClient returned = connect(victim.number());
        await().atMost(TIMEOUT)
                .until(() -> returned.call("CONFIG GET maxmemory-samples").endsWith(" 7"));
    }

    @Test
    void a_graceful_restart_closes_no_subscriber_of_other_processes_and_keeps_the_settings() throws Exception {
        assertThat(connect(2).call("CONFIG SET lfu-decay-time 3")).isEqualTo("+OK");
        int victim = leader();
        try (Traffic traffic =
                new Traffic(ALL.stream().filter(process -> process != victim).toList())) {
            cluster.node(victim).stop();
            heal();
            traffic.assertComplete();
        }
        assertThat(connect(victim).call("CONFIG GET lfu-decay-time")).endsWith(" 3");
    }

    @Test
    void a_setting_of_one_node_is_reported_until_the_cluster_sets_or_resets_it() throws IOException {
        RawClient client = connect(1);
        assertThat(client.call("CONFIG SET lfu-log-factor 11 lfu-decay-time nonsense"))
                .startsWith("-ERR CONFIG SET");
        assertThat(client.call("CONFIG SET lfu-log-factor 12 loglevel verbose")).isEqualTo("+OK");
        assertThat(connect(3).call("CONFIG GET lfu-log-factor")).endsWith(" 12");
        assertThat(connect(3).call("CONFIG GET loglevel"))
                .as("a setting of one process")
                .doesNotContain("verbose");
        assertThat(client.call("CONFIG SET loglevel notice")).isEqualTo("+OK");
        assertThat(client.call("BALSA CONFIG LIST")).contains("lfu-log-factor").doesNotContain("loglevel");

        assertThat(connect(2).call("BALSA CONFIG LOCAL lfu-log-factor 13")).isEqualTo("+OK");
        assertThat(Cli.balsa("status", "--addr", cluster.node(1).ports().clusterAddress()))
                .contains("lfu-log-factor differs: '12' on 127.0.1.1, '13' on 127.0.1.2");
        assertThat(connect(PROXY).call("BALSA CONFIG RESET lfu-log-factor")).isEqualTo("+OK");
        for (int process : ALL) {
            assertThat(connect(process).call("CONFIG GET lfu-log-factor")).endsWith(" 10");
        }
    }

    /**
     * A publisher and a subscriber on each of some processes. In each round, a publisher sends one message in a
     * transaction and one from a script, and creates a key that expires.
     */
    private final class Traffic implements AutoCloseable {
        private static final int ROUNDS_AFTER = 15;
        private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        private final AtomicIntegerArray rounds = new AtomicIntegerArray(ALL.size());
        private final List<Future<List<String>>> publishers = new ArrayList<>();
        private final List<RawClient> subscribers = new ArrayList<>();
        private final List<Integer> processes;
        private volatile boolean stops;

        Traffic(List<Integer> processes) throws IOException {
            this.processes = processes;
            assertThat(connect(PROXY).call("CONFIG SET notify-keyspace-events Ex"))
                    .isEqualTo("+OK");
            for (int process : processes) {
                subscribers.add(connect(process));
                subscribers.getLast().call("SUBSCRIBE traffic");
                subscribers.getLast().call("SUBSCRIBE __keyevent@0__:expired");
            }
            for (int process : processes) {
                RawClient client = connect(process);
                publishers.add(threads.submit(() -> publish(process, client)));
            }
            awaitRounds();
        }

        private List<String> publish(int process, RawClient client) throws IOException {
            List<String> sent = new ArrayList<>();
            while (!stops) {
                String id = process + ":" + rounds.incrementAndGet(process);
                client.call("MULTI");
                client.call("SET expires:" + id + " 1 PX 20");
                client.call("PUBLISH traffic multi:" + id);
                assertThat(client.call("EXEC")).matches("\\*2 \\+OK :\\d+");
                client.send("EVAL", "return redis.call('PUBLISH', 'traffic', KEYS[1])", "1", "script:" + id);
                assertThat(client.reply()).matches(":[1-9]");
                sent.addAll(List.of("expires:" + id, "multi:" + id, "script:" + id));
            }
            return sent;
        }

        private void awaitRounds() {
            for (int process : processes) {
                int until = rounds.get(process) + ROUNDS_AFTER;
                await().atMost(TIMEOUT)
                        .until(() -> rounds.get(process) > until
                                || publishers.stream().anyMatch(Future::isDone));
            }
        }

        void assertComplete() throws Exception {
            awaitRounds();
            stops = true;
            List<String> sent = new ArrayList<>();
            for (Future<List<String>> publisher : publishers) {
                sent.addAll(publisher.get());
            }
            for (RawClient subscriber : subscribers) {
                List<String> received = new ArrayList<>();
                while (received.size() < sent.size()) {
                    received.add(message(subscriber));
                }
                assertThat(received).doesNotHaveDuplicates().hasSameElementsAs(sent);
                for (int process : processes) {
                    Predicate<String> own = text -> text.startsWith("multi:" + process + ":");
                    assertThat(received)
                            .filteredOn(own)
                            .isEqualTo(sent.stream().filter(own).toList());
                }
            }
        }

        @Override
        public void close() {
            stops = true;
            threads.close();
        }
    }
}

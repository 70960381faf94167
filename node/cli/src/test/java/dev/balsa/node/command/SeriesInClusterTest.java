package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cli.Tool;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Time series together with several groups, slot migration, ACLs, events and {@code balsa migrate}. */
@Integration
class SeriesInClusterTest {
    private static final List<String> QUERIES = List.of(
            "TS.QUERYINDEX kind=cpu",
            "TS.MGET WITHLABELS FILTER kind=cpu zone!=1",
            "TS.MRANGE - + SELECTED_LABELS zone none FILTER kind=cpu",
            "TS.MREVRANGE 3 + COUNT 4 AGGREGATION min,avg 2 FILTER zone=(0,2)",
            "TS.MRANGE - + WITHLABELS FILTER kind=cpu GROUPBY zone REDUCE sum",
            "TS.MREVRANGE - + COUNT 3 SELECTED_LABELS zone AGGREGATION avg 3 FILTER kind=cpu GROUPBY zone REDUCE std.s",
            "TS.MRANGE - + FILTER kind=none GROUPBY zone REDUCE max",
            "TS.MRANGE - + FILTER kind!=cpu");

    private final long seed = Seed.of(SeriesInClusterTest.class);
    private final List<LocalNode> nodes = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private int start(int groups, String... more) throws IOException {
        List<String> options = new ArrayList<>(List.of("--groups", "" + groups, "--cluster-port", "" + Ports.free()));
        options.addAll(List.of(more));
        nodes.add(LocalNode.start(
                Files.createDirectory(directory.resolve("" + nodes.size())), options.toArray(String[]::new)));
        return nodes.getLast().port();
    }

    @AfterEach
    void stop() throws Exception {
        for (LocalNode node : nodes) {
            node.stop();
        }
    }

    private static String ask(Server server, String request) throws IOException {
        return server.call(Transcript.split(request)).shown();
    }

    private void fill(Server server) throws IOException {
        Random random = new Random(seed);
        StringBuilder samples = new StringBuilder("TS.MADD");
        for (int i = 0; i < 30; i++) {
            ask(server, "TS.CREATE s" + i + " LABELS kind cpu" + (i % 7 == 0 ? "" : " zone " + i % 3));
            for (int time = random.nextInt(5); time < 12; time += 1 + random.nextInt(2)) {
                samples.append(" s" + i + " " + time + " " + (random.nextInt(9) == 0 ? "nan" : random.nextGaussian()));
            }
        }
        assertThat(ask(server, samples + " missing 1 1"))
                .containsOnlyOnce("(error)")
                .endsWith("does not exist");
    }

    @Test
    void label_queries_reply_like_one_group_in_both_protocols_while_slots_move() throws Exception {
        int port = start(3);
        try (RespConnection one = new RespConnection(start(1));
                RespConnection three = new RespConnection(port)) {
            fill(one);
            fill(three);
            for (String protocol : List.of("2", "3")) {
                one.call("HELLO", protocol);
                three.call("HELLO", protocol);
                CompletableFuture<String> move = CompletableFuture.supplyAsync(() -> Tool.at(
                        port, "cluster", "move", "0-9000", "--to", protocol.equals("2") ? "2" : "0", "--wait", "60"));
                for (boolean isLast = false; !isLast; ) {
                    isLast = move.isDone();
                    for (String query : QUERIES) {
                        assertThat(three.call(Transcript.split(query)))
                                .as("seed %d: %s", seed, query)
                                .isEqualTo(one.call(Transcript.split(query)));
                    }
                }
                assertThat(move.get()).contains("done");
            }
            assertThat(ask(three, "EVAL \"return redis.call('TS.QUERYINDEX', 'kind=cpu')\" 0"))
                    .contains("with several groups");
            ask(three, "MULTI");
            assertThat(ask(three, QUERIES.getFirst())).contains("not supported inside a transaction");
        }
    }

    @Test
    void a_large_source_and_its_destination_move_under_writes_without_a_lost_or_repeated_sample() throws Exception {
        int port = start(2, "--move-bytes-per-second-max", "3mb");
        try (RespConnection client = new RespConnection(port)) {
            ask(client, "TS.CREATE {b}raw UNCOMPRESSED DUPLICATE_POLICY SUM");
            ask(client, "TS.CREATE {b}other");
            ask(client, "TS.CREATE {b}sums");
            ask(client, "TS.CREATERULE {b}raw {b}sums AGGREGATION sum 10");
            long time = 150_000;
            ask(client, "EVAL \"for i = 1, ARGV[1] do redis.call('TS.ADD', KEYS[1], i, 1) end\" 1 {b}raw " + time);
            CompletableFuture<String> move = CompletableFuture.supplyAsync(
                    () -> Tool.at(port, "cluster", "move", "0-4000", "--to", "1", "--wait", "60"));
            while (!move.isDone()) {
                time++;
                assertThat(ask(client, "TS.MADD {b}other " + time + " 5 {b}raw " + time + " 1"))
                        .doesNotContain("error");
            }

            assertThat(move.get()).contains("done");
            assertThat(ask(client, "TS.RANGE {b}sums - + LATEST AGGREGATION sum 1000000000"))
                    .endsWith("2) " + time);
            assertThat(ask(client, "TS.RANGE {b}sums 149000 + LATEST"))
                    .isEqualTo(ask(client, "TS.RANGE {b}raw 149000 + AGGREGATION sum 10"));
        }
    }

    @Test
    void a_rule_is_never_separated_from_its_destination_silently() throws Exception {
        int port = start(2);
        try (RespConnection client = new RespConnection(port)) {
            for (String key : List.of("a", "b", "{b}1")) {
                ask(client, "TS.CREATE " + key);
            }
            assertThat(ask(client, "TS.CREATERULE b a AGGREGATION max 10")).contains("must be in one slot");
            assertThat(ask(client, "TS.CREATERULE b {b}1 AGGREGATION max 10")).isEqualTo("OK");
            assertThat(ask(client, "RENAME b c")).contains("must be in one slot");
            assertThat(ask(client, "EVAL \"return redis.call('TS.ADD', KEYS[1], 1, 1)\" 2 b a"))
                    .contains("a compaction rule links");
            assertThat(ask(client, "TS.GET b")).contains("empty");

            assertThat(Tool.at(port, "cluster", "move", "0-16383", "--to", "1", "--wait", "60"))
                    .contains("done");
            assertThat(ask(client, "TS.CREATERULE b a AGGREGATION max 10")).isEqualTo("OK");
            assertThat(Tool.at(port, "cluster", "move", "15495", "--to", "0", "--wait", "60"))
                    .contains("would separate");
            ask(client, "TS.MADD b 1 7 b 11 8");
            assertThat(ask(client, "TS.GET a")).endsWith("2) 7");
            ask(client, "TS.DELETERULE b a");
            assertThat(Tool.at(port, "cluster", "move", "15495", "--to", "0", "--wait", "60"))
                    .contains("done");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void a_label_query_fails_if_its_user_may_not_read_a_match(int groups) throws Exception {
        try (RespConnection client = new RespConnection(start(groups))) {
            ask(client, "TS.ADD own 1 1 LABELS a 1 b 1");
            ask(client, "TS.ADD secret 1 2 LABELS a 1");
            ask(client, "ACL SETUSER app on nopass %R~own %W~secret +@all");
            ask(client, "AUTH app any");
            for (String query : List.of("TS.MGET FILTER %s", "TS.MRANGE - + FILTER %s GROUPBY a REDUCE sum")) {
                assertThat(ask(client, query.formatted("a=1"))).contains("read permission");
                assertThat(ask(client, query.formatted("b=1")))
                        .doesNotContain("error")
                        .contains("2) 1");
                if (groups == 1) {
                    assertThat(ask(client, "EVAL \"return redis.call(unpack(ARGV))\" 0 " + query.formatted("a=1")))
                            .contains("read permission");
                    ask(client, "MULTI");
                    ask(client, query.formatted("b=1"));
                    ask(client, query.formatted("a=1"));
                    assertThat(ask(client, "EXEC")).containsSubsequence("2) 1", "read permission");
                }
            }
            assertThat(ask(client, "TS.QUERYINDEX a=1")).contains("own", "secret");
        }
    }

    @Test
    void a_closed_bucket_is_an_event_of_its_destination() throws Exception {
        int port = start(1, "--notify-keyspace-events", "Ed");
        try (RespConnection client = new RespConnection(port);
                RespConnection subscriber = new RespConnection(port)) {
            subscriber.call("PSUBSCRIBE", "__keyevent@0__:*");
            for (String request : List.of(
                    "TS.ADD k 1 1",
                    "TS.CREATE d",
                    "TS.CREATERULE k d AGGREGATION sum 10",
                    "TS.MADD k 2 1 k 2 1 k 12 1",
                    "TS.DEL k 2 2",
                    "TS.INCRBY k 1",
                    "TS.DELETERULE k d")) {
                ask(client, request);
            }
            for (String event :
                    ("add k,create d,createrule:src k,createrule:dest d,add:dest d,add k,add k,del k,add:dest d,"
                                    + "incrby k,deleterule:src k,deleterule:dest d")
                            .split(",", -1)) {
                assertThat(subscriber.receive().shown()).endsWith(":ts." + event.replace(" ", "\"\n4) \"") + "\"");
            }
        }
    }

    @Test
    void migrate_copies_samples_settings_rules_and_open_buckets_by_commands() throws Exception {
        int from = start(1);
        int to = start(3);
        try (RespConnection source = new RespConnection(from);
                RespConnection target = new RespConnection(to)) {
            fill(source);
            ask(source, "TS.CREATE {k}raw RETENTION 90000 DUPLICATE_POLICY LAST IGNORE 0 2.5 LABELS kind cpu");
            ask(source, "TS.CREATE {k}means UNCOMPRESSED CHUNK_SIZE 128");
            ask(source, "TS.CREATERULE {k}raw {k}means AGGREGATION avg 100 7");
            ask(source, "EVAL \"for i = 1, 25050 do redis.call('TS.ADD', KEYS[1], i, i % 17 / 8) end\" 1 {k}raw");
            ask(source, "PEXPIREAT {k}raw 4102444800000");
            ask(source, "TS.CREATERULE s1 s2 AGGREGATION avg 100");
            String[] migrate = {"migrate", "redis://127.0.0.1:" + from, "--to", "127.0.0.1:" + to, "--by", "scan"};
            assertThat(Tool.run(migrate)).contains("'s1' has a rule whose destination is in another slot");
            ask(source, "TS.DELETERULE s1 s2");

            assertThat(Tool.run(migrate)).contains("all data is in");

            for (String request : Stream.concat(
                            QUERIES.stream(),
                            Stream.of(
                                    "TS.ADD {k}raw 30000 1",
                                    "TS.RANGE {k}means - + LATEST",
                                    "TS.INFO {k}raw",
                                    "TS.INFO {k}means",
                                    "PEXPIRETIME {k}raw"))
                    .toList()) {
                assertThat(ask(target, request))
                        .as("seed %d: %s", seed, request)
                        .isEqualTo(ask(source, request));
            }
        }
    }
}

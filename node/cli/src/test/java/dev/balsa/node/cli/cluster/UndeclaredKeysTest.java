package dev.balsa.node.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.cli.Tool;
import dev.balsa.node.state.Scripts;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.command.ScriptKeys;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Scripts that build key names run completely, or fail without having written. The keys b, c and a belong to the groups
 * 0, 1 and 2.
 */
@Integration
class UndeclaredKeysTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String ADD = "local id = redis.call('INCR', KEYS[1]) redis.call('SET', 'job:' .. id, ARGV[1])"
            + " redis.call('LPUSH', KEYS[2], id) return id";
    private static final String TAKE =
            "local id = redis.call('RPOP', KEYS[1])" + " return id and redis.call('GETDEL', 'job:' .. id)";
    private static final String COUNT_THEN = "redis.call('INCR', KEYS[1]) ";
    private static final String NON_LOCAL = "-ERR " + ScriptKeys.NON_LOCAL + ": ";

    @TempDir(cleanup = CleanupMode.NEVER)
    static Path directory;

    private static int clusterPort;
    private static LocalNode node;

    private RawClient client;

    @BeforeAll
    static void start() {
        clusterPort = Ports.free();
        node = LocalNode.start(
                directory, "--groups", "3", "--cluster-port", "" + clusterPort, "--cross-group-max-bytes", "2mb");
    }

    @AfterAll
    static void stop() throws Exception {
        node.stop();
    }

    @BeforeEach
    void connect() {
        client = RawClient.connect(node.port());
        await().atMost(TIMEOUT).until(() -> client.call("FLUSHALL").equals("+OK"));
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
    }

    private static String call(RawClient on, String... words) throws IOException {
        on.send(words);
        return on.reply();
    }

    private static String sha(String script) {
        return Scripts.shaOf(script.getBytes(StandardCharsets.US_ASCII), 0, script.length());
    }

    @Test
    void concurrent_clients_add_and_take_each_job_once() throws Exception {
        List<Callable<List<String>>> clients = IntStream.range(0, 4)
                .<Callable<List<String>>>mapToObj(name -> () -> {
                    List<String> taken = new ArrayList<>();
                    try (RawClient own = RawClient.connect(node.port())) {
                        for (int i = 0; i < 15; i++) {
                            assertThat(call(own, "EVAL", ADD, "2", "c", "b", name + "-" + i))
                                    .startsWith(":");
                            taken.add(call(own, "EVAL", TAKE, "1", "b"));
                        }
                    }
                    return taken;
                })
                .toList();

        List<String> taken = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<List<String>> one : threads.invokeAll(clients)) {
                taken.addAll(one.get());
            }
        }

        assertThat(taken).doesNotHaveDuplicates().allMatch(job -> job.matches("\\$\\d \\d-\\d+"));
        assertThat(client.call("KEYS *")).isEqualTo("*1 $1 c");
        assertThat(client.call("GET c")).isEqualTo("$2 60");
    }

    @Test
    void a_script_of_one_group_is_called_by_digest_in_pipelines_and_transactions() throws IOException {
        String script = COUNT_THEN + "return redis.call('INCR', ARGV[1])";
        assertThat(call(client, "EVAL", script, "1", "b", "b")).isEqualTo(":2");
        String evalSha = "EVALSHA " + sha(script) + " 1 b ";

        for (String line :
                List.of(evalSha + "c", "GET c", "MULTI", "SET b 7", evalSha + "a", "GET b", "EXEC", "GET a")) {
            client.send(line.split(" ", -1));
        }

        assertThat(client.replies(8))
                .containsExactly(":1", "$1 1", "+OK", "+QUEUED", "+QUEUED", "+QUEUED", "*3 +OK :1 $1 8", "$1 1");
    }

    @Test
    void functions_and_read_only_scripts_of_a_restricted_user_reach_other_groups() throws IOException {
        call(
                client,
                "FUNCTION",
                "LOAD",
                "#!lua name=jobs\nredis.register_function('add', function(keys, args)"
                        + " redis.call('INCR', keys[1]) return redis.call('INCR', args[1]) end)");
        client.call("ACL SETUSER worker on nopass +@all ~a ~b");
        assertThat(client.call("AUTH worker any")).isEqualTo("+OK");

        assertThat(client.call("FCALL add 1 b a")).isEqualTo(":1");
        assertThat(call(client, "EVAL_RO", "return redis.call('MGET', 'a', 'b')", "0"))
                .isEqualTo("*2 $1 1 $1 1");
        assertThat(client.call("FCALL add 1 b c")).startsWith("-ERR ACL failure in script");
        assertThat(client.call("ACL LOG")).startsWith("*1 ").contains("count :1 ");
    }

    @Test
    void dry_runs_publish_nothing() throws IOException {
        try (RawClient subscriber = RawClient.connect(node.port())) {
            subscriber.call("SUBSCRIBE news");

            call(client, "EVAL", "redis.call('PUBLISH', 'news', 'once') redis.call('MSET', 'a', 1, 'b', 1)", "0");
            client.call("PUBLISH news last");

            assertThat(subscriber.replies(2))
                    .map(message -> message.substring(message.length() - 4))
                    .containsExactlyInAnyOrder("once", "last");
        }
    }

    @Test
    void a_script_that_cannot_run_names_the_key_and_writes_nothing() throws IOException {
        String touch = COUNT_THEN + "redis.call('APPEND', ARGV[1], 'x') ";
        try (RawClient clusterClient = RawClient.connect(clusterPort)) {
            assertRefused(call(clusterClient, "EVAL", touch, "1", "c", "a"), "'a'");
        }
        assertRefused(call(client, "EVAL", touch + "redis.call('INFO')", "1", "c", "a"), "'a'", "INFO");
        assertRefused(call(client, "EVAL", touch + "while true do end", "1", "c", "a"), "'a'", "too much time");

        byte[] incompressible = new byte[3 << 20];
        new Random(1).nextBytes(incompressible);
        for (String key : List.of("a", "b")) {
            call(client, "SET", key, Base64.getEncoder().encodeToString(incompressible));
            assertRefused(call(client, "EVAL", touch, "1", "c", key), "'" + key + "'", "max-bytes");
        }
    }

    @Test
    void a_large_value_before_an_undeclared_key_causes_no_partial_write() throws IOException {
        String take = "local id = redis.call('RPOP', KEYS[1]) return id and redis.call('INCR', id)";
        List<String> fill = new ArrayList<>(List.of("RPUSH", "b"));
        new Random(1).longs(5_000).forEach(filler -> fill.add(Long.toString(filler)));
        fill.addAll(List.of("a", "c", "a"));
        call(client, fill.toArray(String[]::new));

        for (String count : List.of(":1", ":1", ":2")) {
            assertThat(call(client, "EVAL", take, "1", "b")).isEqualTo(count);
        }
        assertThat(client.call("LLEN b")).isEqualTo(":5000");
    }

    private void assertRefused(String reply, String... details) throws IOException {
        assertThat(reply).startsWith(NON_LOCAL).contains(details).contains("hash tag");
        assertThat(client.call("EXISTS c")).isEqualTo(":0");
    }

    @Test
    void a_script_whose_keys_share_a_hash_tag_stays_in_its_group() throws IOException {
        assertThat(call(client, "EVAL", "return redis.call('GET', 'a')", "1", "{b}"))
                .startsWith(NON_LOCAL + "'a'");
    }

    @Test
    void below_cluster_version_3_only_the_client_sees_the_details(@TempDir Path other) throws Exception {
        for (String version : List.of("1", "2")) {
            Path data = Files.createDirectory(other.resolve(version));
            Files.writeString(data.resolve("level"), version + "\n");
            LocalNode old = LocalNode.start(data, "--groups", "3");
            try (RawClient own = RawClient.connect(old.port())) {
                await().atMost(TIMEOUT).until(() -> own.call("MSET a 1 b 1").equals("+OK"));

                assertThat(call(own, "EVAL", "return redis.call('INCR', ARGV[1])", "1", "b", "b"))
                        .isEqualTo(":2");
                assertThat(call(own, "EVAL", "return redis.call('INCR', ARGV[1])", "1", "b", "a"))
                        .startsWith(NON_LOCAL + "'a'");
                assertThat(call(own, "EVAL", "return redis.pcall('INCR', ARGV[1]).err", "1", "b", "a"))
                        .endsWith(ScriptKeys.NON_LOCAL);
            } finally {
                old.stop();
            }
        }
    }

    @Test
    void the_only_group_is_split_only_by_force_after_a_script_has_left_its_slots(@TempDir Path other) throws Exception {
        int port = Ports.free();
        LocalNode single = LocalNode.start(other, "--cluster-port", "" + port);
        try (RawClient own = RawClient.connect(single.port())) {
            await().atMost(TIMEOUT).until(() -> own.call("SET up 1").equals("+OK"));
            call(own, "EVAL", "return redis.call('INCR', KEYS[1] .. ':x')", "1", "{tag}");
            call(own, "EVAL", "return redis.call(ARGV[1], KEYS[2])", "2", "a", "b", "INCR");
            assertThat(Tool.at(port, "cluster", "groups", "2", "--dry-run")).doesNotContain("declare");

            call(own, "EVAL", ADD, "2", "id", "queue", "job");
            assertThat(Tool.at(port, "cluster", "groups", "2"))
                    .contains(sha(ADD), "'job:1'", "hash tag", "--force")
                    .doesNotContain("has started");

            own.call("SCRIPT FLUSH");
            assertThat(Tool.at(port, "cluster", "groups", "2", "--dry-run")).doesNotContain("declare");
            call(own, "EVAL", ADD, "2", "id", "queue", "job");
            assertThat(Tool.at(port, "cluster", "groups", "2", "--force", "--wait", "60"))
                    .contains("done");
            assertThat(call(own, "EVAL", TAKE, "1", "queue")).isEqualTo("$3 job");
        } finally {
            single.stop();
        }
    }
}

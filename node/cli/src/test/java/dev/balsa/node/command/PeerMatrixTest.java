package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.cli.Balsa;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Reference;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each supported server as the source of an import, a scan and a PSYNC migration, and then as a Redis replica. */
@Nightly
class PeerMatrixTest {
    private static final int REQUESTS = Integer.getInteger("balsa.requests", 2_000);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long FIELD_EXPIRY_MAX = (1L << 46) - 1;
    private static final String[] QUICK = {"--repl-diskless-sync-delay", "0"};

    private final long seed = Seed.of(PeerMatrixTest.class);
    private final StringWriter output = new StringWriter();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"REDIS_7_2, 1", "REDIS_8_8, 1", "VALKEY_9_1, 3"})
    void data_move_in_three_ways_and_back(Reference peer, String groups) throws Exception {
        Path files = Files.createDirectory(directory.resolve("peer"));
        LocalNode node = LocalNode.start(Files.createDirectory(directory.resolve("balsa")), "--groups", groups);
        try (RedisServer server = RedisServer.start(peer, files, QUICK);
                RespConnection source = new RespConnection(server.port());
                RespConnection balsa = new RespConnection(node.port())) {
            String url = "redis://127.0.0.1:" + server.port() + "/0";
            String to = "127.0.0.1:" + node.port();
            boolean fieldTtls = peer != Reference.REDIS_7_2;
            PeerCommands writes = new PeerCommands(source, seed, PeerMatrixTest::isLoad);
            source.call(
                    "FUNCTION",
                    "LOAD",
                    "#!lua name=one\n" + (peer == Reference.VALKEY_9_1 ? "server" : "redis")
                            + ".register_function('one', function() return 1 end)");
            send(source, writes::next);
            source.call("SAVE");
            run(0, "import", files.resolve("dump.rdb").toString(), "--addr", to);
            assertSame("import", source, balsa, fieldTtls);

            send(source, writes::next);
            run(0, "migrate", url, "--to", to, "--by", "scan", "--replace");
            assertSame("scan", source, balsa, fieldTtls);

            var migration = CompletableFuture.runAsync(
                    () -> run(0, "migrate", url, "--to", to, "--replace", "--spool", directory.toString()));
            await().atMost(TIMEOUT).until(() -> output.toString().contains("keys are loaded") || migration.isDone());
            send(source, writes::next);
            // Valkey accepts this time, and Redis does not.
            source.call("HSET", "far", "f", "1");
            source.call("HPEXPIREAT", "far", "" + (1L << 62), "FIELDS", "1", "f");
            source.call("SET", "mark", "psync");
            await().atMost(TIMEOUT)
                    .until(() -> balsa.call("GET", "mark").shown().contains("psync") || migration.isDone());
            run(0, "migrate", "verify", url, "--to", to, "--spool", directory.toString());
            run(0, "migrate", "finish", url, "--to", to);
            migration.join();
            assertSame("PSYNC", source, balsa, fieldTtls);
            assertThat(source.call("INFO", "stats").shown()).contains("sync_full:2");

            source.call("CONFIG", "SET", "min-replicas-to-write", "0");
            // The templates write what only Redis 8.8 can hold.
            if (peer != Reference.REDIS_8_8) {
                balsa.call("CONFIG", "SET", "repl-dialect", "redis-7.0");
            }
            balsa.call("FLUSHALL");
            follow(balsa, node.port(), source, new PeerCommands(source, seed, PeerMatrixTest::isLoad), fieldTtls);
        } finally {
            node.stop();
        }
    }

    @ParameterizedTest
    @CsvSource({"REDIS_7_0, redis-7.0", "REDIS_8_8, auto"})
    void a_follower_receives_what_its_dialect_has(Reference peer, String dialect) throws Exception {
        LocalNode node = LocalNode.start(Files.createDirectory(directory.resolve("balsa")), "--repl-dialect", dialect);
        try (RedisServer server = RedisServer.start(peer, Files.createDirectory(directory.resolve("peer")));
                RespConnection follower = new RespConnection(server.port());
                RespConnection balsa = new RespConnection(node.port())) {
            boolean complete = peer == Reference.REDIS_8_8;
            follow(balsa, node.port(), follower, new PeerCommands(follower, seed, PeerMatrixTest::isLoad), complete);
            String info = balsa.call("INFO", "replication").shown();
            assertThat(info.contains("without=field-ttls+xnack-and-idmp"))
                    .as(info)
                    .isEqualTo(!complete);
        } finally {
            node.stop();
        }
    }

    @Test
    void the_link_of_a_follower_names_the_data_that_it_lacks_and_the_modules_that_it_needs() throws Exception {
        LocalNode node =
                LocalNode.start(Files.createDirectory(directory.resolve("balsa")), "--repl-dialect", "redis-7.0");
        try (RedisServer server = RedisServer.start(Reference.REDIS_7_2, directory);
                RespConnection follower = new RespConnection(server.port());
                RespConnection balsa = new RespConnection(node.port())) {
            follower.call("CONFIG", "SET", "requirepass", "hides-its-commands");
            balsa.call("FT.CREATE", "i", "SCHEMA", "t", "TEXT");
            balsa.call("ARSET", "copied", "0", "a");
            balsa.call("SET", "replaced", "v");
            follower.call("REPLICAOF", "127.0.0.1", "" + node.port());
            await().atMost(TIMEOUT)
                    .until(() -> balsa.call("INFO", "replication").shown().contains("state=online"));
            balsa.call("JSON.SET", "j", "$", "1");
            balsa.call("VADD", "v", "VALUES", "1", "1", "a");
            balsa.call("ARSET", "streamed", "0", "a");
            balsa.call("RESTORE", "replaced", "0", ((Reply.Bulk) balsa.call("DUMP", "copied")).bytes(), "REPLACE");
            balsa.call("FT.SUGADD", "s", "tea", "1");

            await().atMost(TIMEOUT).until(() -> follower.call("ZCARD", "s").equals(new Reply.Whole(1)));
            assertThat(balsa.call("INFO", "replication").shown())
                    .contains("without=arrays+search-indexes,needs=ReJSON+vectorset");
            assertThat(texts(follower.call("KEYS", "*"))).containsExactly("s");
        } finally {
            node.stop();
        }
    }

    /**
     * The templates expose every Redis replica to the newest features, in the full synchronization and in the stream.
     */
    private void follow(RespConnection balsa, int port, RespConnection follower, PeerCommands writes, boolean fieldTtls)
            throws IOException {
        Random random = new Random(seed);
        Supplier<List<String>> requests = () -> random.nextBoolean() ? writes.next() : PeerCommands.template(random);
        follower.call("CONFIG", "SET", "propagation-error-behavior", "panic");
        for (String phase : List.of("copy", "stream", "resumed")) {
            send(balsa, requests);
            for (String key : List.of("hash1", "stream1")) {
                if (balsa.call("DUMP", key) instanceof Reply.Bulk(String payload)) {
                    balsa.call("RESTORE", key + phase, "0", payload);
                }
            }
            // A string and a hash with a template, as Redis 8.10 replicates them: version 15, without a checksum.
            for (String value : List.of("\0\1v", "\37\1\1\1f\1v")) {
                String payload = value + "\17" + "\0".repeat(9);
                assertThat(balsa.call("RESTORE", phase + value, "0", payload).shown())
                        .isEqualTo("OK");
            }
            // Each group has its own order.
            List<String> marks = List.of("{a}" + phase, "{b}" + phase, "{c}" + phase);
            for (String mark : marks) {
                balsa.call("SET", mark, "1");
            }
            follower.call("REPLICAOF", "127.0.0.1", "" + port);
            await().atMost(TIMEOUT)
                    .until(() -> follower.call("EXISTS", marks.get(0), marks.get(1), marks.get(2))
                            .equals(new Reply.Whole(3)));
            assertSame("follower, " + phase, balsa, follower, fieldTtls);
            if (phase.equals("stream")) {
                follower.call("CLIENT", "KILL", "TYPE", "master");
            }
        }
    }

    @Test
    void an_unsupported_value_is_named_and_changes_nothing() throws Exception {
        LocalNode node = LocalNode.start(Files.createDirectory(directory.resolve("balsa")));
        try (RedisServer server = RedisServer.start(Reference.REDIS_8_8, directory, QUICK);
                RespConnection source = new RespConnection(server.port());
                RespConnection balsa = new RespConnection(node.port())) {
            String address = "127.0.0.1:" + server.port();
            String to = "127.0.0.1:" + node.port();
            balsa.call("SET", "own", "1");
            // The matrix of the projection exceeds Balsa's limit.
            source.call("VADD", "numbers", "REDUCE", "257", "FP32", "abcA".repeat(65_536), "a");
            assertThat(run(2, "migrate", "check", "redis://" + address, "--to", to))
                    .contains("'numbers'");
            assertThat(run(2, "migrate", "redis://" + address, "--to", to, "--replace", "--by", "scan"))
                    .contains("'numbers'");
            assertThat(source.call("INFO", "stats").shown()).contains("sync_full:0");
            // If the user may not run SCAN, the check happens during the full synchronization.
            source.call("ACL", "SETUSER", "default", "-scan");
            assertThat(run(2, "migrate", "redis://" + address, "--to", to, "--replace"))
                    .contains("'numbers'", "cannot be loaded");
            assertThat(source.call("INFO", "stats").shown()).contains("sync_full:1");
            assertThat(balsa.call("KEYS", "*").shown()).isEqualTo("1) \"own\"");
            assertThat(balsa.call("SET", "own", "2").shown()).isEqualTo("OK");
        } finally {
            node.stop();
        }
    }

    @Test
    void every_command_of_the_peers_is_served_or_names_an_alternative() throws Exception {
        LocalNode node = LocalNode.start(directory);
        try (RespConnection balsa = new RespConnection(node.port())) {
            Set<String> served = new HashSet<>(texts(balsa.call("COMMAND", "LIST")));
            for (Reference peer : List.of(Reference.REDIS_8_8, Reference.VALKEY_9_1)) {
                try (RedisConnection other = new RedisConnection(peer)) {
                    for (String name : texts(other.call("COMMAND", "LIST"))) {
                        // Redis lists the commands of vector sets in upper case.
                        if (!served.contains(name.toLowerCase(Locale.ROOT))) {
                            assertThat(balsa.call(name.split("[|]", -1)).shown())
                                    .matches(".*ERR unknown .*[.] Use .+");
                        }
                    }
                }
            }
        } finally {
            node.stop();
        }
    }

    /** Templates write HyperLogLogs, under keys where APPEND and SETRANGE do not damage them. */
    private static boolean isLoad(CommandSpec spec) {
        return PeerCommands.isOnData(spec) && spec.isWrite() && !spec.name().startsWith("pf");
    }

    private static void send(RespConnection server, Supplier<List<String>> requests) throws IOException {
        for (int i = 0; i < REQUESTS; i++) {
            PeerCommands.call(server, requests.get());
        }
    }

    private String run(int status, String... words) {
        int from = output.getBuffer().length();
        PrintWriter writer = new PrintWriter(output, true);
        assertThat(Balsa.commandLine().setOut(writer).setErr(writer).execute(words))
                .as("seed %d%n%s", seed, output)
                .isEqualTo(status);
        return output.toString().substring(from);
    }

    private void assertSame(String way, Server from, Server to, boolean fieldTtls) throws IOException {
        Set<String> expected = contents(from, fieldTtls);
        Set<String> actual = contents(to, fieldTtls);
        assertThat(expected).hasSizeGreaterThan(10);
        assertThat(actual)
                .as("%s, seed %d", way, seed)
                .filteredOn(line -> !expected.contains(line))
                .isEmpty();
        assertThat(expected)
                .as("%s, seed %d", way, seed)
                .filteredOn(line -> !actual.contains(line))
                .isEmpty();
    }

    /** Reads everything with ordinary commands: one line for each key, field, entry and consumer group. */
    private static Set<String> contents(Server server, boolean fieldTtls) throws IOException {
        Set<String> lines =
                new TreeSet<>(Set.of(server.call("FUNCTION", "LIST").shown().contains("one") + " library"));
        for (int database = 15; database >= 0; database--) {
            server.call("SELECT", "" + database);
            for (String key : texts(server.call("KEYS", "*"))) {
                String name = database + " " + Reply.quoted(key) + " ";
                String type = server.call("TYPE", key).shown();
                lines.add(name + server.call("PEXPIRETIME", key).shown() + " "
                        + (type.equals("stream") ? type : Payload.content(server, key)));
                if (type.equals("stream")) {
                    stream(server, key).forEach(line -> lines.add(name + line.replaceAll("\\s+", " ")));
                }
                for (String field :
                        fieldTtls && type.equals("hash") ? texts(server.call("HKEYS", key)) : List.<String>of()) {
                    Reply time = items(server.call("HPEXPIRETIME", key, "FIELDS", "1", field))
                            .getFirst();
                    lines.add(name + field + " " + Math.min(((Reply.Whole) time).value(), FIELD_EXPIRY_MAX));
                }
            }
        }
        return lines;
    }

    private static List<String> stream(Server server, String key) throws IOException {
        List<String> lines = new ArrayList<>();
        items(server.call("XRANGE", key, "-", "+")).forEach(entry -> lines.add(entry.shown()));
        lines.add(
                field(server.call("XINFO", "STREAM", key), "last-generated-id").shown());
        for (Reply group : items(server.call("XINFO", "GROUPS", key))) {
            String name = ((Reply.Bulk) field(group, "name")).bytes();
            lines.add("group " + name + field(group, "last-delivered-id").shown());
            for (Reply pending : items(server.call("XPENDING", key, name, "-", "+", "100000"))) {
                String id = ((Reply.Bulk) items(pending).getFirst()).bytes();
                // An older Redis replica keeps the consumer of a released entry that was already deleted.
                boolean exists = !items(server.call("XRANGE", key, id, id)).isEmpty();
                lines.add("pending " + name + " " + id
                        + (exists ? items(pending).get(1).shown() : ""));
            }
        }
        return lines;
    }

    private static Reply field(Reply map, String name) {
        return Objects.requireNonNull(PeerCommands.fields(map).get(name));
    }

    private static List<Reply> items(Reply array) {
        return ((Reply.Elements) array).items();
    }

    private static List<String> texts(Reply array) {
        return items(array).stream().map(item -> ((Reply.Bulk) item).bytes()).toList();
    }
}

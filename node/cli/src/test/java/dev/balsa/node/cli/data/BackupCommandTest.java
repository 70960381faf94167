package dev.balsa.node.cli.data;

import static dev.balsa.node.testkit.LocalServer.ask;
import static dev.balsa.node.testkit.LocalServer.connect;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cli.Balsa;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Reference;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** {@code balsa backup} and {@code balsa restore} while clients write continuously. */
@Integration
class BackupCommandTest {
    private static final int SECONDS = 60;
    private static final int KEYS = 500;
    /** One in each of three groups. */
    private static final List<String> EVERYWHERE = List.of("{a}old", "{b}old", "{c}old");

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void a_backup_is_one_instant_of_all_groups_and_goes_into_any_cluster(int groups) throws Exception {
        String place = directory.resolve("backups").toString();
        LocalNode node = LocalNode.start(Files.createDirectory(directory.resolve("from")), "--groups", "" + groups);
        AtomicBoolean end = new AtomicBoolean();
        try (RespClient client = node.connect();
                RespClient other = node.connect()) {
            for (int i = 0; i < KEYS; i++) {
                ask(client, "HSET", "hash:" + i, "f", "" + i);
            }
            ask(client, "SET", "dies", "1", "PX", "900000");
            Thread writer = Thread.startVirtualThread(() -> count(other, end));
            for (int i = 0; i < 2; i++) {
                assertThat(run("backup", "now", place, "--addr", "127.0.0.1:" + node.port()))
                        .as(err::toString)
                        .isZero();
            }
            end.set(true);
            writer.join();
        } finally {
            node.stop();
        }
        assertThat(run("backup", "list", place)).isZero();
        assertThat(run("backup", "verify", place)).isZero();
        assertThat(out.toString()).contains("backup verified: " + (KEYS + 3) + " keys");
        Path redisDirectory = Files.createDirectory(directory.resolve("redis"));
        String dump = redisDirectory.resolve("dump.rdb").toString();
        assertThat(run("restore", place, "--rdb", dump)).as(err::toString).isZero();
        assertThat(new ProcessBuilder(Reference.REDIS_7_2.program("check-rdb"), dump)
                        .start()
                        .waitFor())
                .isZero();
        LocalNode into = LocalNode.start(Files.createDirectory(directory.resolve("to")), "--groups", "" + (4 - groups));
        try (RedisServer redis = RedisServer.start(redisDirectory);
                RespClient loaded = connect(redis.port());
                RespClient restored = into.connect()) {
            assertThat(run("restore", place, "--into", "127.0.0.1:" + into.port()))
                    .as(err::toString)
                    .isZero();
            assertThat(ask(restored, "DBSIZE")).isEqualTo(ask(loaded, "DBSIZE")).contains("" + (KEYS + 3));
            assertThat(ask(restored, "GET", "{a}first")).isEqualTo(ask(loaded, "GET", "{a}first"));
            assertOrder(loaded);
            assertThat(run("restore", place, "--into", "127.0.0.1:" + into.port()))
                    .isEqualTo(2);
            assertThat(err.toString()).contains("--missing-only").doesNotContain("\tat ");
        } finally {
            into.stop();
        }
    }

    /** Writes a number to a key of one group and, after the reply, to a key of another group. */
    private static void count(RespClient client, AtomicBoolean end) {
        try {
            for (int i = 1; !end.get(); i++) {
                ask(client, "SET", "{a}first", "" + i);
                ask(client, "SET", "{c}then", "" + i);
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Asserts that the later write is never present without the earlier one. */
    private static void assertOrder(RespClient client) throws IOException {
        int first = number(ask(client, "GET", "{a}first"));
        int then = number(ask(client, "GET", "{c}then"));
        assertThat(first - then).as("%s, %s", first, then).isBetween(0, 1);
    }

    private static int number(String reply) {
        return Integer.parseInt(reply.replaceAll("[^0-9]", ""));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void flushed_data_is_restored_to_the_instant_before_the_flush(int groups) throws Exception {
        String place = directory.resolve("backups").toString();
        LocalNode node = LocalNode.start(Files.createDirectory(directory.resolve("from")), "--groups", "" + groups);
        String address = "127.0.0.1:" + node.port();
        Thread keeper =
                new Thread(() -> run("backup", "keep", place, "--addr", address, "--spool", directory.toString()));
        try (RespClient client = node.connect()) {
            for (String key : EVERYWHERE) {
                ask(client, "SET", key, "1");
            }
            keeper.start();
            await("written ");
            ask(client, "SET", "late", "1");
            ask(client, "FLUSHALL");
            ask(client, "SET", "{a}old", "1");
            ask(client, "DEL", "{a}old");
            ask(client, "SET", "new", "1");
            Awaitility.await().atMost(SECONDS, TimeUnit.SECONDS).until(() -> {
                ask(client, "INCR", "n");
                return run("restore", place, "--before", "FLUSHALL", "--into", address, "--missing-only") == 0;
            });
            for (String key : EVERYWHERE) {
                assertThat(ask(client, "GET", key)).as(key).contains("1");
            }
            assertThat(ask(client, "GET", "late") + ask(client, "GET", "new"))
                    .contains("1")
                    .doesNotContain("nil");
            assertThat(run("backup", "list", place)).isZero();
            assertThat(out.toString()).contains("any second up to");
            assertThat(run("backup", "now", place, "--addr", "127.0.0.1:1")).isEqualTo(1);
            assertThat(err.toString()).contains("127.0.0.1:1: Connection refused");
            assertThat(run("restore", place, "--at", "2020-01-01T00:00:00Z", "--rdb", directory + "/x"))
                    .isEqualTo(2);
            assertThat(err.toString()).contains("the oldest one in").doesNotContain("\tat ");
        } finally {
            keeper.interrupt();
            keeper.join();
            node.stop();
        }
        try (Stream<Path> left = Files.list(directory)) {
            assertThat(left.map(path -> path.getFileName().toString())).containsExactlyInAnyOrder("from", "backups");
        }
    }

    @Test
    void users_functions_and_the_ttls_of_keys_and_fields_are_restored() throws Exception {
        String place = directory.resolve("backups").toString();
        LocalNode from = LocalNode.start(Files.createDirectory(directory.resolve("from")));
        LocalNode into = LocalNode.start(Files.createDirectory(directory.resolve("to")));
        try (RespClient source = from.connect();
                RespClient target = into.connect()) {
            long expiry = System.currentTimeMillis() + 900_000;
            ask(source, "ACL", "SETUSER", "app", "on", ">pw", "~app:*", "+@read");
            ask(source, "FUNCTION", "LOAD", library(1));
            ask(source, "SET", "key", "v", "PXAT", "" + expiry);
            ask(source, "HSETEX", "small", "PXAT", "" + expiry, "FIELDS", "1", "f", "v");
            ask(source, "HSETEX", "large", "PXAT", "" + expiry, "FIELDS", "2", "f", "v", "g", "v".repeat(3 << 20));
            assertThat(run("backup", "now", place, "--addr", "127.0.0.1:" + from.port()))
                    .as(err::toString)
                    .isZero();
            assertThat(run("restore", place, "--into", "127.0.0.1:" + into.port(), "--users", "--no-keep-ttl"))
                    .as(err::toString)
                    .isZero();
            assertThat(ask(target, "ACL", "LIST"))
                    .isEqualTo(ask(source, "ACL", "LIST"))
                    .contains("app");
            assertThat(target.ask("FCALL", "one", "0")).isEqualTo(source.ask("FCALL", "one", "0"));
            // The time between the backup and the restore does not count against a TTL.
            String shifted = ask(target, "PEXPIRETIME", "key").replaceAll("[^0-9]", "");
            assertThat(Long.parseLong(shifted)).isGreaterThan(expiry);
            for (String hash : List.of("small", "large")) {
                assertThat(ask(target, "HPEXPIRETIME", hash, "FIELDS", "1", "f"))
                        .as(hash)
                        .contains(shifted);
            }
        } finally {
            from.stop();
            into.stop();
        }
    }

    @Test
    void a_restore_keeps_newer_libraries_and_revives_nothing_that_has_expired() throws Exception {
        String place = directory.resolve("backups").toString();
        LocalNode node = LocalNode.start(Files.createDirectory(directory.resolve("from")));
        String address = "127.0.0.1:" + node.port();
        try (RespClient client = node.connect()) {
            String later = "" + (System.currentTimeMillis() + 900_000);
            ask(client, "FUNCTION", "LOAD", library(1));
            ask(client, "SET", "lasting", "v", "PXAT", later);
            ask(client, "HSET", "small", "f", "v", "g", "v");
            ask(client, "HSET", "large", "f", "v", "g", "v".repeat(3 << 20));
            // The backup must begin before these expire, however slow the machine is.
            for (long millis = 500; ; millis *= 2) {
                String soon = "" + (System.currentTimeMillis() + millis);
                ask(client, "SET", "token", "old", "PXAT", soon);
                ask(client, "SET", "renewed", "old", "PXAT", soon);
                ask(client, "HSETEX", "small", "PXAT", soon, "FIELDS", "1", "f", "v");
                ask(client, "HSETEX", "large", "PXAT", soon, "FIELDS", "1", "f", "v");
                assertThat(run("backup", "now", place, "--addr", address))
                        .as(err::toString)
                        .isZero();
                if (ask(client, "EXISTS", "token").equals("(integer) 1")) {
                    break;
                }
            }
            Awaitility.await()
                    .atMost(SECONDS, TimeUnit.SECONDS)
                    .until(() -> ask(client, "EXISTS", "token").equals("(integer) 0"));
            ask(client, "DEL", "lasting", "small", "large");
            ask(client, "SET", "renewed", "new");
            ask(client, "FUNCTION", "LOAD", "REPLACE", library(2));

            for (String options : List.of("--missing-only", "--replace --keep-ttl")) {
                out.getBuffer().setLength(0);
                assertThat(run(Stream.concat(
                                        Stream.of("restore", place, "--into", address), Stream.of(options.split(" ")))
                                .toArray(String[]::new)))
                        .as(err::toString)
                        .isZero();
                boolean replaces = options.contains("--replace");
                assertThat(ask(client, "FCALL", "one", "0")).isEqualTo("(integer) " + (replaces ? 1 : 2));
                assertThat(ask(client, "MGET", "token", "renewed")).isEqualTo("[(nil), \"new\"]");
                assertThat(ask(client, "PEXPIRETIME", "lasting")).isEqualTo("(integer) " + later);
                assertThat(ask(client, "HKEYS", "small") + ask(client, "HKEYS", "large"))
                        .isEqualTo("[\"g\"]".repeat(2));
                assertThat(out.toString()).contains("imported 3 of 5 keys, 2 had expired");
                assertThat(out.toString().contains("kept the existing function library 'one'"))
                        .isEqualTo(!replaces);
            }
        } finally {
            node.stop();
        }
    }

    private static String library(int result) {
        return "#!lua name=one\nredis.register_function('one', function() return " + result + " end)";
    }

    @Test
    void a_node_that_keeps_them_by_itself_reports_them_and_writes_one_when_asked() throws Exception {
        String place = directory.resolve("backups").toString();
        LocalNode node = LocalNode.start(Files.createDirectory(directory.resolve("from")));
        try (RespClient client = node.connect()) {
            assertThat(ask(client, "BALSA", "BACKUP")).contains("this node does not write backups");
            ask(client, "CONFIG", "SET", "backup-to", place);
            awaitReply(client, "T\\d{6}Z-");
            Awaitility.await()
                    .atMost(SECONDS, TimeUnit.SECONDS)
                    .until(() -> ask(client, "BALSA", "BACKUP").contains("Backup started"));
            awaitReply(client, "(T\\d{6}Z-.*){2}");
            // A directory cannot be created under a regular file.
            String nowhere = Files.writeString(directory.resolve("file"), "")
                    .resolve("backups")
                    .toString();
            ask(client, "CONFIG", "SET", "backup-to", nowhere);
            awaitReply(client, Pattern.quote(nowhere) + ".*\"trouble\", \"[^\"]");
        } finally {
            node.stop();
        }
    }

    @Test
    void the_change_feed_and_the_backups_get_the_same_rewritten_effects() throws Exception {
        String place = directory.resolve("backups").toString();
        LocalNode node = LocalNode.start(
                Files.createDirectory(directory.resolve("from")), "--backup-to", place, "--feed-max-bytes", "1mb");
        try (RespClient client = node.connect()) {
            awaitReply(client, "T\\d{6}Z-");
            ask(client, "SET", "a", "1");
            ask(client, "BITOP", "ONE", "result", "a", "b");

            Awaitility.await()
                    .atMost(SECONDS, TimeUnit.SECONDS)
                    .until(() -> run("backup", "log", place, "--match", "result") == 0);
            assertThat(out.toString()).doesNotContain("BITOP");
            assertThat(ask(client, "XREAD", "STREAMS", "balsa:feed:group:0", "0"))
                    .contains("result")
                    .doesNotContain("BITOP");
        } finally {
            node.stop();
        }
    }

    private static void awaitReply(RespClient client, String pattern) {
        Pattern wanted = Pattern.compile(pattern, Pattern.DOTALL);
        Awaitility.await()
                .atMost(SECONDS, TimeUnit.SECONDS)
                .until(() -> wanted.matcher(ask(client, "BALSA", "BACKUPS")).find());
    }

    private void await(String text) {
        Awaitility.await()
                .atMost(SECONDS, TimeUnit.SECONDS)
                .until(() -> out.toString().contains(text));
    }

    private int run(String... words) {
        CommandLine line = Balsa.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(words);
    }
}

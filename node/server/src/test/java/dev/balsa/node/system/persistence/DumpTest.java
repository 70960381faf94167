package dev.balsa.node.system.persistence;

import static dev.balsa.node.testkit.LocalServer.ask;
import static dev.balsa.node.testkit.LocalServer.connect;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RedisServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * SAVE and related commands write a dump of all keys where Redis would. Backup scripts copy it, and Redis can load it.
 */
@Integration
class DumpTest {
    private static final int KEYS = 200;

    private final String raftPort = "" + Ports.free();
    private @Nullable LocalNode node;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void redis_finds_everything_that_was_answered_before_the_save(int groups) throws Exception {
        RedisServer.require();
        int port = start("--groups", "" + groups);
        try (RespClient client = connect(port)) {
            fill(client, "old");
            assertThat(ask(client, "ACL", "SETUSER", "marked-user", ">secret")).contains("OK");
            assertThat(ask(client, "SAVE")).contains("OK");
            fill(client, "new");
            assertThat(ask(client, "BGSAVE")).contains("Background saving started");
            // SAVE waits for the running save, and includes the writes made since that one started.
            ask(client, "SET", "last", "1");
            assertThat(ask(client, "SAVE")).contains("OK");
            assertThat(ask(client, "INFO", "persistence")).contains("rdb_last_bgsave_status:ok", "rdb_saves:3");
            stop(client, "NOSAVE");
        }
        assertThat(Files.readString(directory.resolve("dump.rdb"), StandardCharsets.ISO_8859_1))
                .doesNotContain("balsa-users", "marked-user");
        try (RedisServer redis = RedisServer.start(directory);
                RespClient client = connect(redis.port())) {
            assertThat(ask(client, "DBSIZE")).contains("" + (KEYS + 2));
            assertThat(ask(client, "GET", "key:7")).contains("new");
            assertThat(ask(client, "GET", "last")).contains("1");
            assertThat(ask(client, "FCALL", "answer", "0")).contains("42");
            ask(client, "SELECT", "3");
            assertThat(ask(client, "DBSIZE")).contains("" + KEYS);
        }
    }

    @Test
    void save_points_and_shutdown_write_it_too_and_a_failure_is_reported() throws Exception {
        Path dump = directory.resolve("backup.rdb");
        int port = start("--dbfilename", "backup.rdb", "--save", "1 2");
        try (RespClient client = connect(port)) {
            ask(client, "SET", "a", "1");
            ask(client, "SET", "b", "2");
            Awaitility.await().atMost(30, TimeUnit.SECONDS).until(() -> Files.exists(dump));
            ask(client, "CONFIG", "SET", "save", "3600 1");
            ask(client, "SAVE");
            Files.delete(dump);
            Files.createDirectory(dump);
            ask(client, "SET", "c", "3");
            assertThat(ask(client, "SAVE")).startsWith("-ERR");
            assertThat(ask(client, "INFO", "persistence")).contains("rdb_last_bgsave_status:err");
            assertThat(ask(client, "SHUTDOWN", "SAVE")).startsWith("-ERR Errors trying to SHUTDOWN");
            Files.delete(dump);
            stop(client, "SAVE");
        }
        assertThat(dump).isRegularFile();
    }

    @Test
    void a_backup_that_is_put_there_is_kept_and_named() throws Exception {
        int port = start();
        try (RespClient client = connect(port)) {
            ask(client, "SET", "k", "today's");
            stop(client, "SAVE");
        }
        Path dump = directory.resolve("dump.rdb");
        Path aside = directory.resolve("dump.rdb.1");
        byte[] own = Files.readAllBytes(dump);
        port = start();
        try (RespClient client = connect(port)) {
            assertThat(aside).doesNotExist();
            stop(client, "NOSAVE");
        }
        Files.writeString(dump, "a backup");
        port = start();
        try (RespClient client = connect(port)) {
            assertThat(aside).hasContent("a backup");
            assertThat(ask(client, "GET", "k")).contains("today's");
            // A foreign file appears while the node runs.
            Files.writeString(dump, "another one");
            assertThat(ask(client, "SAVE")).contains("OK");
            assertThat(directory.resolve("dump.rdb.2")).hasContent("another one");
            assertThat(Files.size(dump)).isGreaterThan(own.length / 2);
            stop(client, "NOSAVE");
        }
    }

    private static void fill(RespClient client, String value) throws IOException {
        for (String database : List.of("3", "0")) {
            ask(client, "SELECT", database);
            for (int i = 0; i < KEYS; i++) {
                ask(client, "SET", "key:" + i, value);
            }
        }
        ask(client, "RPUSH", "list", "a", "b");
        ask(
                client,
                "FUNCTION",
                "LOAD",
                "REPLACE",
                "#!lua name=lib\nredis.register_function('answer', function() return 42 end)");
    }

    private int start(String... more) {
        List<String> options = new ArrayList<>(List.of("--raft-port", raftPort));
        options.addAll(List.of(more));
        node = LocalNode.start(directory, options.toArray(String[]::new));
        return node.port();
    }

    private void stop(RespClient client, String how) throws Exception {
        Objects.requireNonNull(node).stop(client, how);
    }
}

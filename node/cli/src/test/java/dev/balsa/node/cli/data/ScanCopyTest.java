package dev.balsa.node.cli.data;

import static dev.balsa.node.testkit.LocalServer.ask;
import static dev.balsa.node.testkit.LocalServer.connect;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cli.Balsa;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RedisServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code balsa migrate --by scan}: from a Redis that does not allow replication, into a cluster of several groups. */
@Integration
class ScanCopyTest {
    private static final int KEYS = 2_000;

    @TempDir
    private Path directory;

    @Test
    void copies_until_nothing_changes_any_more() throws Exception {
        Path redisDirectory = Files.createDirectory(directory.resolve("redis"));
        try (RedisServer redis = RedisServer.start(redisDirectory, "--rename-command", "PSYNC", "");
                RespClient source = connect(redis.port())) {
            LocalNode node = LocalNode.start(Files.createDirectory(directory.resolve("balsa")), "--groups", "3");
            StringWriter out = new StringWriter();
            try (RespClient target = node.connect()) {
                ask(source, "EVAL", "for i=1,ARGV[1] do redis.call('SET','k'..i,i) end", "0", "" + KEYS);
                ask(source, "HSET", "h", "f", "v");
                ask(source, "PEXPIRE", "h", "900000");
                ask(source, "SELECT", "2");
                ask(source, "RPUSH", "l", "a", "b");
                // The result is the same whether the changes happen before or during the first pass.
                Thread writer = Thread.startVirtualThread(() -> change(redis.port()));
                CommandLine line = Balsa.commandLine();
                line.setOut(new PrintWriter(out, true));
                line.setErr(new PrintWriter(out, true));
                assertThat(line.execute(
                                "migrate",
                                "redis://127.0.0.1:" + redis.port(),
                                "--to",
                                "127.0.0.1:" + node.port(),
                                "--by",
                                "scan"))
                        .as(out::toString)
                        .isZero();
                writer.join();
                assertThat(line.execute(
                                "migrate",
                                "redis://127.0.0.1:" + redis.port(),
                                "--to",
                                "127.0.0.1:" + node.port(),
                                "--by",
                                "scan",
                                "--replace"))
                        .as(out::toString)
                        .isZero();
                assertThat(ask(target, "DBSIZE")).contains("" + (KEYS / 2 + 1));
                assertThat(ask(target, "GET", "k2")).contains("changed");
                assertThat(ask(target, "PTTL", "h")).matches(".*[0-9]{6}.*");
                ask(target, "SELECT", "2");
                assertThat(ask(target, "LRANGE", "l", "0", "-1")).contains("a", "b");
            } finally {
                node.stop();
            }
        }
    }

    private static void change(int port) {
        try (RespClient client = connect(port)) {
            for (int i = 1; i <= KEYS; i += 2) {
                ask(client, "DEL", "k" + i);
            }
            ask(client, "SET", "k2", "changed");
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}

package dev.balsa.node.cli.data;

import static dev.balsa.node.testkit.LocalServer.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cli.Balsa;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The change feed for external systems: XREAD of a group's feed, and {@code balsa feed}. */
@Integration
class FeedCommandTest {
    private static final int SECONDS = 60;

    private final StringWriter out = new StringWriter();

    @TempDir
    private Path directory;

    @Test
    void a_reader_that_was_away_goes_on_where_it_was() throws Exception {
        int clusterPort = Ports.free();
        LocalNode node = LocalNode.start(
                directory, "--groups", "2", "--feed-max-bytes", "2mb", "--cluster-port", Integer.toString(clusterPort));
        try (RespClient client = node.connect();
                RespClient reader = node.connect()) {
            Awaitility.await().atMost(SECONDS, TimeUnit.SECONDS).until(() -> {
                ask(client, "INCR", "{0}n");
                return ask(client, "XREAD", "STREAMS", "balsa:feed:{0}", "0").contains("{0}n");
            });
            reader.send(words("XREAD", "BLOCK", "0", "STREAMS", "balsa:feed:{0}", "$"));
            String[] command = {"feed", "--addr", "127.0.0.1:" + node.port(), "--state", directory + "/state"};
            Thread first = follow(command);
            Awaitility.await().atMost(SECONDS, TimeUnit.SECONDS).until(() -> {
                ask(client, "SET", "{0}a", "1", "EX", "100");
                ask(client, "SET", "{1}b", "\"\u00e4\n");
                return out.toString().contains("{0}a") && out.toString().contains("{1}b");
            });
            assertThat(reader.receive().toString()).contains("{0}a", "PXAT");
            assertThat(out.toString()).contains("\"{1}b\",\"\\\"\u00e4\\u000a\"]}");
            first.interrupt();
            first.join();
            ask(client, "SADD", "{0}s", "x");
            ask(client, "SPOP", "{0}s");
            ask(client, "FLUSHALL");
            Thread second = follow(new String[] {"feed", "--addr", "127.0.0.1:" + clusterPort, "--state", command[4]});
            await("\"command\":[\"DEL\",\"{0}s\"]");
            await("\"command\":[\"FLUSHALL\"],\"slots\":\"8192-16383\"}");
            second.interrupt();
            second.join();
            assertThat(out.toString()).contains("{\"feed\":\"balsa:feed:{0}\",\"id\":");
            assertThat(Files.readAllLines(directory.resolve("state")))
                    .hasSize(2)
                    .allMatch(line -> line.matches("balsa:feed:\\{[0-9]} [0-9]+-[0-9]+"));
            assertThat(out.toString().split("\"SADD\"", -1)).hasSize(2);
            assertFollowsMigration(client, command);

            ask(client, "CONFIG", "SET", "feed-max-bytes", "1");
            Awaitility.await().atMost(SECONDS, TimeUnit.SECONDS).until(() -> {
                ask(client, "SET", "a", "1");
                return ask(client, "XREAD", "STREAMS", "balsa:feed:group:1", "1-0")
                        .contains("are no longer retained");
            });
            assertThat(ask(client, "XREAD", "STREAMS", "balsa:feed:group:1", "0"))
                    .contains("no longer retained");
            assertThat(ask(client, "XREAD", "STREAMS", "balsa:feed:group:7", "0"))
                    .contains("TRYAGAIN");
            assertThat(ask(client, "XREAD", "STREAMS", "balsa:feed:group:x", "0"))
                    .contains("invalid feed key");

            reader.send(words("XREAD", "BLOCK", "0", "STREAMS", "balsa:feed:group:0", "$"));
            ask(client, "CONFIG", "SET", "feed-max-bytes", "0");
            assertThat(reader.receive().toString()).contains("change feeds are disabled");
        } finally {
            node.stop();
        }
    }

    @Test
    void the_newest_changes_stay_whole_while_their_memory_is_used_again() throws Exception {
        LocalNode node = LocalNode.start(directory, "--feed-max-bytes", "16kb");
        try (RespClient client = node.connect()) {
            String[] read = {"XREAD", "STREAMS", "balsa:feed:{0}", "0"};
            Awaitility.await().atMost(SECONDS, TimeUnit.SECONDS).until(() -> {
                ask(client, "INCR", "begun");
                return ask(client, read).contains("begun");
            });
            for (int i = 0; i < 500; i++) {
                ask(client, "SET", "key" + i, "x".repeat(i % 20 == 0 ? 700 : i % 90));
            }
            List<Integer> kept = Pattern.compile("key(\\d+)")
                    .matcher(ask(client, read))
                    .results()
                    .map(found -> Integer.valueOf(found.group(1)))
                    .toList();
            assertThat(kept)
                    .hasSizeBetween(30, 150)
                    .isEqualTo(IntStream.range(500 - kept.size(), 500).boxed().toList());
        } finally {
            node.stop();
        }
    }

    /** Slot 5649, that of the tag {2}, moves to group 1, whose feed the tool reads first. */
    private void assertFollowsMigration(RespClient client, String[] feed) throws Exception {
        ask(client, "SET", "{2}moved", "before");
        follow("cluster", "move", "5649", "--to", "1", feed[1], feed[2]).join();
        Awaitility.await()
                .atMost(SECONDS, TimeUnit.SECONDS)
                .until(() -> ask(client, "XREAD", "STREAMS", "balsa:feed:group:1", "0")
                        .contains("ARRIVED"));
        ask(client, "SET", "{2}moved", "after");
        assertThat(ask(client, "XREAD", "STREAMS", "balsa:feed:{0}", "1-0")).contains("slots have moved");
        Thread consumer = follow(feed);
        await("\"{2}moved\",\"before\"");
        await("\"{2}moved\",\"after\"");
        consumer.interrupt();
        consumer.join();
        assertThat(out.toString())
                .containsSubsequence("\"before\"", "\"after\"")
                .doesNotContain("ARRIVED");
    }

    private static byte[][] words(String... words) {
        return Arrays.stream(words)
                .map(word -> word.getBytes(StandardCharsets.US_ASCII))
                .toArray(byte[][]::new);
    }

    private Thread follow(String... command) {
        Thread thread = new Thread(() -> {
            CommandLine line = Balsa.commandLine();
            line.setOut(new PrintWriter(out, true));
            line.setErr(new PrintWriter(out, true));
            line.execute(command);
        });
        thread.start();
        return thread;
    }

    private void await(String text) {
        Awaitility.await()
                .atMost(SECONDS, TimeUnit.SECONDS)
                .until(() -> out.toString().contains(text));
    }
}

package dev.balsa.node.system.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The effects of a script as other clients see them. */
@Integration
class ScriptEffectsTest {
    private static final String STOPPED =
            "redis.call('SET', 'undone', 1) redis.call('PUBLISH', 'news', 'undone') string.rep('x', 2 ^ 30)";

    private static LocalNode node;

    private final RawClient client = RawClient.connect(node.port());
    private final RawClient other = RawClient.connect(node.port());

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = LocalNode.start(directory, "--feed-max-bytes", "1mb");
    }

    @AfterAll
    static void stop() throws Exception {
        node.stop();
    }

    @BeforeEach
    void flush() {
        await().atMost(Duration.ofMinutes(1))
                .until(() -> client.call("FLUSHALL").equals("+OK"));
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
        other.close();
    }

    private String eval(String script) throws IOException {
        client.send("EVAL", script, "0");
        return client.reply();
    }

    /** Runs a stopped script between two writes of one transaction. */
    private void stopInTransaction() throws IOException {
        client.call("MULTI");
        client.call("SET before 1");
        eval(STOPPED);
        client.call("SET after 1");
        assertThat(client.call("EXEC"))
                .startsWith("*3 +OK -ERR script exceeded")
                .endsWith("+OK");
    }

    @Test
    void a_stopped_script_sends_no_message_and_no_event() throws IOException {
        client.call("CONFIG SET notify-keyspace-events E$");
        other.call("PSUBSCRIBE *");

        stopInTransaction();

        assertThat(other.reply()).endsWith("before");
        assertThat(other.reply()).endsWith("after");
        client.send("CONFIG", "SET", "notify-keyspace-events", "");
        assertThat(client.reply()).isEqualTo("+OK");
    }

    @Test
    void a_stopped_script_invalidates_no_cached_key() throws IOException {
        other.call("HELLO 3");
        other.call("CLIENT TRACKING ON BCAST");

        assertThat(eval(STOPPED)).startsWith("-ERR script exceeded");
        client.call("SET after 1");

        assertThat(other.reply()).contains("after").doesNotContain("undone");
    }

    @Test
    void a_stopped_script_leaves_nothing_in_the_change_feed() throws IOException {
        String position = client.call("BALSA FEEDS GROUPS").replaceAll("(?s).*?(\\d+-\\d+).*", "$1");

        eval(STOPPED);
        stopInTransaction();

        assertThat(client.call("XREAD STREAMS balsa:feed:group:0 " + position))
                .containsSubsequence("before", "after")
                .doesNotContain("undone");
    }

    @Test
    void publish_returns_the_number_of_subscribers() throws IOException {
        other.pipeline(List.of("SUBSCRIBE jobs", "PSUBSCRIBE j*", "SSUBSCRIBE jobs"));

        assertThat(eval("return {redis.call('PUBLISH', 'jobs', 1), redis.call('SPUBLISH', 'jobs', 1),"
                        + " redis.call('PUBLISH', 'jams', 1), (select(2, pcall(redis.call, 'PUBLISH', 'jobs', 1)))}"))
                .isEqualTo("*4 :2 :1 :1 :2");
    }

    /** The reply to the first script leaves while the second one, of the same entry, still runs. */
    @Test
    void the_message_of_a_script_precedes_the_next_publish_of_its_connection() throws IOException {
        String slow = "for i = 1, 4e7 do end";
        other.call("SUBSCRIBE ordered");
        try (RawClient earlier = RawClient.connect(node.port());
                RawClient later = RawClient.connect(node.port())) {
            for (int round = 0; round < 3; round++) {
                earlier.send("EVAL", slow, "0");
                client.send("EVAL", "redis.call('PUBLISH', 'ordered', 'script')", "0");
                later.send("EVAL", slow, "0");
                client.reply();
                client.call("PUBLISH ordered plain");

                assertThat(other.reply()).endsWith("script");
                assertThat(other.reply()).endsWith("plain");
                earlier.reply();
                later.reply();
            }
        }
    }
}

package dev.balsa.node.system.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

@Integration
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UserLimitsTest {
    private static final int RATE = 1_000;

    private LocalNode node;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        node = LocalNode.start(directory, "--user-limits", "few", "2", "0", "--user-limits", "slow", "0", "" + RATE);
        try (RawClient admin = RawClient.connect(node.port())) {
            for (String user : List.of("few", "slow")) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> admin.call("ACL SETUSER " + user + " on >secret ~* +@all"), "+OK"::equals);
            }
        }
    }

    @AfterAll
    void stop() throws Exception {
        node.stop();
    }

    @Test
    void a_login_above_the_limit_fails_until_another_connection_leaves() throws IOException {
        try (RawClient first = RawClient.connect(node.port());
                RawClient third = RawClient.connect(node.port())) {
            try (RawClient second = RawClient.connect(node.port())) {
                assertThat(first.pipeline(List.of("AUTH few secret", "AUTH few secret")))
                        .containsOnly("+OK");
                assertThat(second.call("AUTH few secret")).isEqualTo("+OK");

                assertThat(third.pipeline(List.of("AUTH few secret", "HELLO 2 AUTH few secret")))
                        .allMatch(reply -> reply.startsWith("-ERR max number of clients reached"));
                assertThat(third.call("ACL WHOAMI")).isEqualTo("$7 default");

                assertThat(first.call("RESET")).isEqualTo("+RESET");
                assertThat(third.call("AUTH few secret")).isEqualTo("+OK");
            }
            await().atMost(Duration.ofMinutes(1)).until(() -> first.call("AUTH few secret"), "+OK"::equals);
        }
    }

    @Test
    void the_connections_of_a_user_share_its_rate_and_get_every_reply() throws IOException {
        List<String> increments = Collections.nCopies(RATE, "INCR counter");
        try (RawClient first = RawClient.connect(node.port());
                RawClient second = RawClient.connect(node.port())) {
            assertThat(List.of(first.call("AUTH slow secret"), second.call("AUTH slow secret")))
                    .containsOnly("+OK");
            long begun = System.nanoTime();

            first.sendPipeline(increments);
            second.sendPipeline(increments);

            assertThat(first.replies(RATE)).allMatch(reply -> reply.startsWith(":"));
            assertThat(second.replies(RATE)).allMatch(reply -> reply.startsWith(":"));
            // The first second's commands are the burst.
            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofMillis(990));
            assertThat(first.call("GET counter")).isEqualTo("$4 " + 2 * RATE);
        }
    }
}

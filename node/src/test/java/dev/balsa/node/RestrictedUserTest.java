package dev.balsa.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.cli.LocalNode;
import dev.balsa.proxy.acl.LinkSecret;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a connection with few rights, or none, gets from a running server. */
@Integration
class RestrictedUserTest {
    private final int clusterPort = Ports.free();

    @TempDir
    private Path directory;

    private static RawClient connect(int port, String... auth) throws IOException {
        RawClient client = RawClient.connect(port);
        if (auth.length > 0) {
            client.send(auth);
            assertThat(client.reply()).isEqualTo("+OK");
        }
        return client;
    }

    private static String logInAsLink(RawClient client, String secret) throws IOException {
        client.send("AUTH", LinkSecret.USER, new String(LinkSecret.proof(secret), StandardCharsets.US_ASCII));
        return client.reply();
    }

    private static void stop(LocalNode node, RawClient admin) throws IOException {
        admin.send("SHUTDOWN");
        await().atMost(Duration.ofMinutes(1)).until(node::hasEnded);
    }

    @Test
    void no_reply_shows_a_secret_or_a_foreign_key() throws Exception {
        LocalNode node = LocalNode.start(directory, "--cluster-port", "" + clusterPort, "--slow-request-millis", "1",
                "--requirepass", "marker-password", "--cluster-secret", "marker-secret");
        try (RawClient admin = connect(node.port(), "AUTH", "marker-password")) {
            await().atMost(Duration.ofMinutes(1)).until(() -> admin.call("DBSIZE").startsWith(":"));
            admin.send("EVAL", "for i = 1, 3e6 do end return redis.call('set', KEYS[1], ARGV[1])", "1", "marker-key",
                    "marker-value");
            assertThat(admin.reply()).isEqualTo("+OK");
            assertThat(admin.call("ACL SETUSER app on >pw ~app:* +@all -@dangerous +balsa +config|get"))
                    .isEqualTo("+OK");
            assertThat(admin.call("BALSA SLOW")).contains("marker-value");
            assertThat(admin.call("CONFIG GET cluster-secret")).contains("marker-secret");
            for (int port : List.of(node.port(), clusterPort)) {
                try (RawClient app = connect(port, "AUTH", "app", "pw")) {
                    assertThat(app.call("CONFIG GET maxclients requirepass")).contains("maxclients", "(redacted)");
                    for (String line : List.of("CONFIG GET *", "BALSA AT * CONFIG GET *", "BALSA SLOW",
                            "BALSA AT * BALSA SLOW", "BALSA KEYS", "BALSA STATUS", "BALSA EVENTS", "BALSA HISTORY",
                            "BALSA BACKUPS", "BALSA MAP", "MULTI", "CONFIG GET *", "EXEC")) {
                        assertThat(app.call(line)).as(line).doesNotContain("marker");
                    }
                }
            }
            stop(node, admin);
        }
    }

    @Test
    void without_a_secret_a_link_has_the_rights_of_an_anonymous_client_and_loses_them_with_it() throws Exception {
        LocalNode node = LocalNode.start(directory, "--cluster-port", "" + clusterPort);
        try (RawClient admin = connect(node.port()); RawClient early = connect(clusterPort);
                RawClient late = connect(clusterPort)) {
            await().atMost(Duration.ofMinutes(1)).until(() -> admin.call("DBSIZE").startsWith(":"));
            assertThat(logInAsLink(early, "")).isEqualTo("+OK");
            assertThat(admin.call("ACL SETUSER default >pw")).isEqualTo("+OK");
            assertThat(early.isClosedByServer()).isTrue();
            assertThat(logInAsLink(late, "")).startsWith("-WRONGPASS");
            stop(node, admin);
        }
    }
}

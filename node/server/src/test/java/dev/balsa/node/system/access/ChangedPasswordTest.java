package dev.balsa.node.system.access;

import static dev.balsa.node.testkit.LocalServer.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After ACL changes the password, the configured one is no longer valid, and CONFIG GET reflects that. */
@Integration
class ChangedPasswordTest {
    @TempDir
    private Path directory;

    @Test
    void config_get_shows_the_password_that_counts() throws Exception {
        String raftPort = "" + Ports.free();
        run(raftPort, "old", client -> {
            assertThat(ask(client, "AUTH", "old")).contains("OK");
            assertThat(ask(client, "CONFIG", "GET", "requirepass")).contains("old");
            set(client, "app", "on", ">x");
            assertThat(ask(client, "CONFIG", "GET", "requirepass")).contains("old");
        });
        run(raftPort, "old", client -> {
            assertThat(ask(client, "AUTH", "old")).contains("OK");
            set(client, "default", "resetpass", ">new");
            // The SHA-256 of "new": only the hash is stored.
            assertThat(ask(client, "CONFIG", "GET", "requirepass"))
                    .doesNotContain("old")
                    .contains("#11507a0e2f5e69d5dfa40a62a1bd7b6ee57e6bcd85c67c9b8431b36fff21c437");
            assertThat(ask(client, "CONFIG", "SET", "requirepass", "newer")).contains("OK");
            assertThat(ask(client, "CONFIG", "GET", "requirepass")).contains("newer");
            set(client, "default", "nopass");
            assertThat(ask(client, "CONFIG", "GET", "requirepass")).doesNotContain("new", "#");
        });
    }

    /** Retries ACL SETUSER until the node is the leader. */
    private static void set(RespClient client, String user, String... rules) {
        List<String> command = new ArrayList<>(List.of("ACL", "SETUSER", user));
        command.addAll(List.of(rules));
        Awaitility.await()
                .atMost(60, TimeUnit.SECONDS)
                .until(() -> ask(client, command.toArray(String[]::new)).contains("OK"));
    }

    private interface Conversation {
        void hold(RespClient client) throws Exception;
    }

    private void run(String raftPort, String password, Conversation conversation) throws Exception {
        LocalNode node = LocalNode.start(directory, "--raft-port", raftPort, "--requirepass", password);
        // The usual helper cannot connect, because it would need the password.
        try (RespClient client = Awaitility.await()
                .atMost(30, TimeUnit.SECONDS)
                .ignoreExceptions()
                .until(() -> new RespClient("127.0.0.1", node.port(), 20_000), any -> true)) {
            conversation.hold(client);
            // The next start uses this file until it has replayed its log.
            Awaitility.await().atMost(30, TimeUnit.SECONDS).until(() -> Files.exists(directory.resolve("users")));
            node.stop(client, "NOSAVE");
        }
    }
}

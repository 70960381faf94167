package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Changes of the credentials that protect a whole cluster. */
@Integration
class ClusterSecretTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private static String call(int port, String password, String command) throws IOException {
        try (RawClient client = RawClient.connect(port)) {
            String login = client.call("AUTH default " + password);
            return login.equals("+OK") ? client.call(command) : login;
        }
    }

    private static void awaitReply(LocalNode node, String password, String command, String reply) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(call(node.port(), password, command)).contains(reply));
    }

    /** Both nodes are needed for a quorum, and one of them forwards each write to the other. */
    @Test
    void nodes_at_different_steps_of_a_rotation_form_a_cluster() throws Exception {
        List<ClusterMap.Node> members = LocalNode.members(2);
        List<LocalNode> nodes = List.of(
                LocalNode.startMember(
                        directory,
                        members,
                        members.get(0),
                        "--cluster-secret",
                        "old",
                        "--cluster-alternate-secret",
                        "new"),
                LocalNode.startMember(
                        directory,
                        members,
                        members.get(1),
                        "--cluster-secret",
                        "new",
                        "--cluster-alternate-secret",
                        "old"));
        for (LocalNode node : nodes) {
            awaitReply(node, "any", "SET a b", "+OK");
        }
        awaitReply(nodes.getFirst(), "any", "CONFIG SET requirepass one", "+OK");
        awaitReply(nodes.getLast(), "one", "CONFIG GET requirepass", "one");
        for (LocalNode node : nodes) {
            node.stopAs("one");
        }
    }

    @Test
    void nodes_that_were_set_up_with_different_passwords_are_reported() throws Exception {
        List<ClusterMap.Node> members = LocalNode.members(2);
        List<LocalNode> nodes = members.stream()
                .map(self -> LocalNode.startMember(
                        directory, members, self, "--cluster-secret", "secret", "--requirepass", self.id()))
                .toList();
        awaitReply(nodes.getLast(), members.getLast().id(), "BALSA HEALTH", "requirepass differs: 'fingerprint ");
        awaitReply(nodes.getLast(), members.getLast().id(), "CONFIG SET requirepass one", "+OK");
        for (LocalNode node : nodes) {
            node.stopAs("one");
        }
    }

    @Test
    void the_cluster_secret_resets_a_lost_password() throws Exception {
        String port = Integer.toString(Ports.free());
        LocalNode node = LocalNode.start(directory, "--requirepass", "first");
        awaitReply(node, "first", "SET a kept", "+OK");
        awaitReply(node, "first", "ACL SETUSER default resetpass >lost -get", "+OK");
        node.stopAs("lost");
        node = LocalNode.start(directory, "--cluster-port", port, "--cluster-secret", "secret");
        awaitReply(node, "lost", "DBSIZE", ":1");

        assertThat(Tool.run("reset-password", "--cluster-port", port)).contains("has no cluster-secret");
        assertThat(Tool.run("reset-password", "--cluster-port", port, "--cluster-secret", "wrong"))
                .startsWith("balsa: ");
        assertThat(call(node.port(), "lost", "PING")).isEqualTo("+PONG");
        String password = Tool.run("reset-password", "--cluster-port", port, "--cluster-secret", "secret")
                .strip();

        assertThat(password).matches("[0-9a-f]{64}");
        assertThat(call(node.port(), password, "GET a")).contains("kept");
        assertThat(call(node.port(), "lost", "PING")).startsWith("-WRONGPASS");
        node.stopAs(password);
    }
}

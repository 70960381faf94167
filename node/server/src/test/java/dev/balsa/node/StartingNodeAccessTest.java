package dev.balsa.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.proxy.transport.LinkSecret;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The logins at a node that has missed a change of the users. */
@Integration
class StartingNodeAccessTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int NODES = 3;

    private final List<Member> members =
            IntStream.range(0, NODES).mapToObj(Member::new).toList();

    @TempDir
    private Path directory;

    private final class Member {
        final int port = Ports.free();
        final int clusterPort = Ports.free();
        final int raftPort = Ports.free();
        final String id;
        int disk;

        @Nullable
        Node node;

        Member(int number) {
            id = Integer.toString(number + 1).repeat(40);
        }

        RawClient start(String requirepass) throws IOException {
            List<String> lines = new ArrayList<>(List.of(
                    "dir " + directory.resolve(id + disk),
                    "node-id " + id,
                    "port " + port,
                    "cluster-port " + clusterPort,
                    "raft-port " + raftPort,
                    "bind 127.0.0.1",
                    "cluster-secret marker",
                    "requirepass \"" + requirepass + "\"",
                    "bootstrap-delay-millis 0",
                    "shutdown-timeout 0"));
            members.forEach(one -> lines.add(
                    "cluster-node " + one.id + " 127.0.0.1 " + one.port + " " + one.clusterPort + " " + one.raftPort));
            node = NodeBuilder.start(NodeConfig.load(Files.write(directory.resolve(id + ".conf"), lines), List.of()));
            return new RawClient(port);
        }

        void stop() {
            if (node != null) {
                node.close();
                node = null;
            }
        }
    }

    @AfterEach
    void stop() {
        members.forEach(Member::stop);
    }

    /** Repeats a request while the cluster has no leader. */
    private static String served(RawClient client, String request) {
        return await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .until(() -> client.call(request), reply -> !reply.matches("-(CLUSTERDOWN|TRYAGAIN) .*"));
    }

    @Test
    void a_revoked_password_gives_no_access_at_a_node_that_was_down_or_has_lost_its_disk() throws Exception {
        Member late = members.getLast();
        for (Member member : members) {
            member.start("leaked").close();
        }
        try (RawClient admin = new RawClient(members.getFirst().port)) {
            assertThat(served(admin, "AUTH leaked")).isEqualTo("+OK");
            assertThat(served(admin, "SET key value")).isEqualTo("+OK");
            late.stop();
            assertThat(served(admin, "GET key")).endsWith("value");
            assertThat(served(admin, "ACL SETUSER default resetpass >current")).isEqualTo("+OK");
        }
        stop();

        try (RawClient old = late.start("leaked");
                RawClient link = new RawClient(late.clusterPort)) {
            assertThat(old.call("AUTH leaked")).isEqualTo("+OK");
            assertThat(old.call("BALSA STATUS")).contains(late.id);
            assertThat(old.call("CONFIG GET cluster-secret")).contains("(redacted)");
            for (String request : List.of(
                    "SUBSCRIBE news",
                    "MONITOR",
                    "PSYNC ? -1",
                    "ACL LIST",
                    "BALSA USERS",
                    "BALSA AT * BALSA USERS",
                    "CONFIG SET maxclients 9",
                    "GET key")) {
                assertThat(old.call(request)).as(request).startsWith("-CLUSTERDOWN");
            }
            link.send("AUTH", LinkSecret.USER, new String(LinkSecret.proof("marker"), StandardCharsets.US_ASCII));
            assertThat(link.reply()).isEqualTo("+OK");
            assertThat(link.call("BALSA USERS 0"))
                    .as("the question of a starting proxy")
                    .startsWith("-");

            members.get(0).start("leaked").close();
            members.get(1).start("leaked").close();
            await().atMost(LIMIT).ignoreException(SocketTimeoutException.class).until(old::isClosedByServer);
        }

        for (String requirepass : List.of("leaked", "")) {
            late.stop();
            late.disk++;
            try (RawClient client = late.start(requirepass)) {
                assertThat(served(client, "GET key")).startsWith("-NOAUTH");
                assertThat(served(client, "AUTH leaked")).startsWith("-WRONGPASS");
                assertThat(served(client, "AUTH current")).isEqualTo("+OK");
                assertThat(served(client, "GET key")).endsWith("value");
            }
        }
    }
}

package dev.balsa.node.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.bootstrap.StartMap;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.cluster.MetadataMessages;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.node.testkit.LocalServer;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.testkit.Integration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Integration
class MembershipReconcilerTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void removed_members_start_again_while_their_successor_has_no_data(int count, @TempDir Path directory)
            throws Exception {
        List<ClusterMap.Node> nodes = LocalNode.members(count + 1);
        List<ClusterMap.Node> members = nodes.subList(0, count);
        List<LocalNode> running = LocalNode.startCluster(directory, members);
        try (RespClient client = running.getFirst().connect()) {
            await().atMost(PATIENCE)
                    .until(() -> LocalServer.ask(client, "SET", "k", "v").equals("OK"));
        }
        await().atMost(PATIENCE).ignoreExceptions().until(() -> replaceAll(members, nodes.getLast()));
        stop(running, members);
        for (ClusterMap.Node member : members) {
            ClusterMap saved = StartMap.kept(directory.resolve(member.id()));
            assertThat(saved == null || saved.node(member.id()) != null)
                    .as("the saved map lets the node start")
                    .isTrue();
        }

        List<LocalNode> restarted = LocalNode.startCluster(directory, members);

        await().atMost(PATIENCE).ignoreExceptions().until(() -> values(members).contains("\"v\""));
        stop(restarted, members);
    }

    private static void stop(List<LocalNode> nodes, List<ClusterMap.Node> members) throws Exception {
        for (int i = 0; i < nodes.size(); i++) {
            try (RespClient client = connect(members.get(i))) {
                nodes.get(i).stop(client);
            }
        }
    }

    /** Unlike {@link LocalNode#connect}, does not require that the node can reach a leader. */
    private static RespClient connect(ClusterMap.Node member) throws IOException {
        return new RespClient(member.host(), member.port(), 60_000);
    }

    /** Proposes the new map at each member that lacks it, and returns whether all had it already. */
    private static boolean replaceAll(List<ClusterMap.Node> members, ClusterMap.Node successor) throws IOException {
        boolean replaced = true;
        for (ClusterMap.Node member : members) {
            try (RespClient peer = new RespClient(member.host(), member.clusterPort(), 60_000)) {
                ClusterMap map = map(peer);
                if (map.node(member.id()) != null) {
                    replaced = false;
                    ClusterMap next = map.with(successor);
                    for (ClusterMap.Node removed : members) {
                        next = next.without(removed.id());
                    }
                    ask(peer, InternalCommand.GROUP.args(0, MetadataMessages.setMap(next)));
                }
            }
        }
        return replaced;
    }

    private static List<String> values(List<ClusterMap.Node> members) throws IOException {
        List<String> values = new ArrayList<>();
        for (ClusterMap.Node member : members) {
            try (RespClient client = connect(member)) {
                values.add(LocalServer.ask(client, "GET", "k"));
            }
        }
        return values;
    }

    private static ClusterMap map(RespClient peer) throws IOException {
        return ClusterMapCodec.decode(((RespReply.Bulk) ask(peer, InternalCommand.MAP.args())).bytes());
    }

    /** Also returns errors, such as the redirection from a follower. */
    private static RespReply ask(RespClient peer, Args args) throws IOException {
        peer.send(RequestBytes.words(args).toArray(byte[][]::new));
        return peer.receive();
    }
}

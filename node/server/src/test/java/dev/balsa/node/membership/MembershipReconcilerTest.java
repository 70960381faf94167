package dev.balsa.node.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.bootstrap.StartMap;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.cluster.MetadataMessages;
import dev.balsa.node.testkit.LocalNode;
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
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Integration
class MembershipReconcilerTest {
    @Test
    void the_only_member_starts_again_while_its_successor_has_no_data(@TempDir Path directory) throws Exception {
        List<ClusterMap.Node> nodes = LocalNode.members(2);
        ClusterMap.Node self = nodes.getFirst();
        LocalNode node = LocalNode.startMember(directory, List.of(self), self);
        RespReply value;
        try (RespClient client = node.connect();
                RespClient peer = new RespClient(self.host(), self.clusterPort(), 60_000)) {
            client.ask("SET", "k", "v");
            value = client.ask("GET", "k");
            ClusterMap replaced = map(peer).with(nodes.getLast()).without(self.id());
            ask(peer, InternalCommand.GROUP.args(0, MetadataMessages.setMap(replaced)));
            await().atMost(Duration.ofMinutes(1)).until(() -> map(peer).node(self.id()) == null);
            node.stop(client);
        }
        ClusterMap saved = StartMap.kept(directory.resolve(self.id()));
        assertThat(saved == null || saved.node(self.id()) != null)
                .as("the saved map lets the node start")
                .isTrue();

        node = LocalNode.startMember(directory, List.of(self), self);

        try (RespClient client = node.connect()) {
            assertThat(client.ask("GET", "k"))
                    .isInstanceOf(RespReply.Bulk.class)
                    .usingRecursiveComparison()
                    .isEqualTo(value);
            node.stop(client);
        }
    }

    private static ClusterMap map(RespClient peer) throws IOException {
        return ClusterMapCodec.decode(((RespReply.Bulk) ask(peer, InternalCommand.MAP.args())).bytes());
    }

    private static RespReply ask(RespClient peer, Args args) throws IOException {
        return peer.ask(RequestBytes.words(args).toArray(byte[][]::new));
    }
}

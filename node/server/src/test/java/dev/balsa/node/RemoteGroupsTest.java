package dev.balsa.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.cluster.LeaderUpdates;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.SlotRange;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteGroupsTest {
    private static final ClusterMap MAP = new ClusterMap(
            1,
            List.of(
                    new ClusterMap.Node("a", "127.0.0.1", 1, 2, 3),
                    new ClusterMap.Node("b", "127.0.0.1", 4, 5, 6),
                    new ClusterMap.Node("c", "127.0.0.1", 7, 8, 9)),
            List.of(new ClusterMap.Group(0, List.of(new SlotRange(0, 16_383)), List.of("a", "b", "c"))));

    @ParameterizedTest
    @CsvSource({"3, c", "1, a"})
    void a_refusal_finds_the_later_leader_of_a_group_whose_local_replica_is_stalled(long termOfC, String expected) {
        LeaderTable known = new LeaderTable(MAP);
        known.onLeader(0, 2, "127.0.0.1:3");
        LeaderTable ofOthers = new LeaderTable(MAP);
        ofOthers.onLeader(0, termOfC, "127.0.0.1:9");
        EmbeddedChannel clock = new EmbeddedChannel();
        RemoteGroups groups = new RemoteGroups(
                "b",
                known,
                (address, question) -> {
                    RespWriter reply = new RespWriter(64);
                    LeaderUpdates.answer(question, ofOthers, address.equals("127.0.0.1:8") ? "c" : "a", reply);
                    return CompletableFuture.completedFuture(reply.copy());
                },
                clock.eventLoop());

        groups.wanted(0, "127.0.0.1:2");
        clock.advanceTimeBy(1, TimeUnit.SECONDS);
        clock.runPendingTasks();

        assertThat(known.leader(0)).isEqualTo(MAP.node(expected));
    }
}

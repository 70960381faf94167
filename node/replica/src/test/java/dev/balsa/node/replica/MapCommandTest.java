package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.SlotRange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** BALSA SETMAP: of two concurrent changes to the cluster map, one has to be retried. */
final class MapCommandTest {
    private static final String ONE = "1".repeat(40);
    private static final String TWO = "2".repeat(40);

    @RegisterExtension
    final AppliedLog log = new AppliedLog(1);

    @TempDir
    Path directory = Path.of("");

    private void set(byte[] map) {
        log.apply(
                1_000,
                Args.of(
                        "BALSA".getBytes(StandardCharsets.US_ASCII),
                        "SETMAP".getBytes(StandardCharsets.US_ASCII),
                        map));
    }

    private static ClusterMap map(long epoch, String... nodes) {
        return new ClusterMap(
                epoch,
                List.of(nodes).stream()
                        .map(id -> new ClusterMap.Node(id, "host" + id.charAt(0), 6379, 6479, 16379))
                        .toList(),
                List.of(new ClusterMap.Group(0, List.of(new SlotRange(0, 16_383)), List.of(nodes))));
    }

    private ClusterMap inForce() {
        return ClusterMapCodec.decode(log.state().cluster().map().bytes());
    }

    @Test
    void only_the_next_map_counts() {
        // The map from the configuration files has epoch 1.
        set(ClusterMapCodec.encode(map(3, ONE)));
        assertThat(log.state().cluster().map().epoch()).isZero();
        set(ClusterMapCodec.encode(map(2, ONE, TWO)));
        set(ClusterMapCodec.encode(map(2, TWO)));
        assertThat(inForce()).isEqualTo(map(2, ONE, TWO));
        set(ClusterMapCodec.encode(map(3, TWO)));
        assertThat(inForce()).isEqualTo(map(3, TWO));
        set("nonsense".getBytes(StandardCharsets.US_ASCII));
        assertThat(inForce()).isEqualTo(map(3, TWO));
    }

    @Test
    void a_replica_that_was_restored_knows_it() throws IOException {
        set(ClusterMapCodec.encode(map(2, ONE, TWO)));
        log.restart(directory);
        assertThat(inForce()).isEqualTo(map(2, ONE, TWO));
    }
}

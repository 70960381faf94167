package dev.balsa.node.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.engine.rdb.RdbSaveOptions;
import dev.balsa.node.engine.rdb.RdbWriter;
import dev.balsa.node.export.SlotsUsed;
import dev.balsa.node.replica.SnapshotFiles;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.node.testkit.ReleasedDirectory;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.raft.log.LogListener;
import dev.balsa.raft.log.SegmentLog;
import dev.balsa.raft.log.SegmentLogConfig;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A data directory starts only with the groups that it was bootstrapped with. */
class InitialMapTest {
    private static final String ID = "a".repeat(40);

    @TempDir
    private Path directory;

    @Test
    void a_new_directory_takes_any_number_and_keeps_it() throws Exception {
        InitialMap founded = check(3, Map.of());
        makeGroups(3);
        founded.keep();
        check(3, Map.of());
        refused(1, "bootstrapped with 3 groups", "groups 1", "'groups 3'", "import");
        refused(4, "bootstrapped with 3 groups");
        Files.delete(directory.resolve("map"));
        Files.createFile(directory.resolve("map"));
        refused(3, "map is not a valid cluster map");
    }

    @Test
    void a_missing_group_is_an_error_of_a_server_alone_and_comes_back_in_a_cluster() throws Exception {
        InitialMap founded = check(3, Map.of());
        makeGroups(3);
        founded.keep();
        Files.delete(directory.resolve("g1"));
        refused(3, "g1 is missing");
        assertThat(InitialMap.check(directory, cluster(3), group -> new BitSet())
                        .isLost(1))
                .isTrue();
        assertThat(InitialMap.check(directory, cluster(3), group -> new BitSet())
                        .isLost(0))
                .isFalse();
        Files.createDirectory(directory.resolve("g1"));
        check(3, Map.of());
    }

    @Test
    void without_a_map_the_keys_report() throws Exception {
        makeGroups(3);
        // A directory that was never written to accepts any configuration.
        check(3, Map.of());
        check(1, Map.of());
        check(5, Map.of());
        Map<Integer, List<Integer>> three = Map.of(0, List.of(0, 5460), 1, List.of(5461), 2, List.of(16383));
        check(3, three);
        refused(1, three, "bootstrapped with 3 groups");
        refused(4, three, "bootstrapped with 3 groups");
        // An operator tried three groups and reverted, so the other two are empty.
        Map<Integer, List<Integer>> tried = Map.of(0, List.of(0, 16383));
        check(1, tried);
        refused(3, tried, "bootstrapped with one group");
    }

    @Test
    void without_a_map_a_missing_group_is_missed() throws Exception {
        makeGroups(3);
        Files.delete(directory.resolve("g1"));
        refused(3, Map.of(0, List.of(1), 2, List.of(16383)), "g1 is missing");
    }

    @Test
    void a_first_start_that_was_killed_while_it_made_the_groups_goes_on() throws Exception {
        makeGroups(2);
        Path log = Files.createDirectory(directory.resolve("g1").resolve("log"));
        Files.createFile(log.resolve("lock"));
        Files.createFile(log.resolve("meta.tmp"));
        assertThat(InitialMap.check(directory, alone(3), group -> SlotsUsed.of(group, 16))
                        .isLost(2))
                .isFalse();
    }

    @Test
    void a_node_that_has_received_migrated_slots_before_its_map_starts() throws Exception {
        makeGroups(2);
        try (ReplicaState state = new ReplicaState(16, 1 << 30)) {
            // The initial map assigns this key to group 1.
            byte[] key = {'a'};
            state.keyspace().database(0).setString(key, 0, 1, key, 0, 1, 0);
            state.slots().begin(Slots.parse("0-16383"));
            Path file = Files.createDirectories(directory.resolve("g0/snapshots/snapshot_1"))
                    .resolve(SnapshotFiles.FILE);
            try (StateSnapshot view = state.snapshot();
                    FileChannel out = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                RdbWriter.write(view.data(), out, RdbSaveOptions.plain(0, 0).withFields(view));
            }
        }
        SegmentLog.open(directory.resolve("g0/log"), SegmentLogConfig.defaults(), LogListener.NONE)
                .close();

        assertThat(InitialMap.check(directory, cluster(2), group -> SlotsUsed.of(group, 16))
                        .isLost(1))
                .isFalse();
    }

    @Test
    void directories_of_the_first_release_know_their_groups() throws Exception {
        Path one = ReleasedDirectory.oneGroup(directory.resolve("one"));
        Path three = ReleasedDirectory.threeGroups(directory.resolve("three"));
        InitialMap.SlotsSeen seen = group -> SlotsUsed.of(group, 16);
        InitialMap.check(one, alone(1), seen).keep();
        InitialMap.check(three, alone(3), seen).keep();
        for (int again = 0; again < 2; again++) {
            for (int groups : List.of(2, 3, 5)) {
                assertThatThrownBy(() -> InitialMap.check(one, alone(groups), seen))
                        .isInstanceOf(ConfigFile.ConfigException.class)
                        .hasMessageContaining("with one group");
            }
            for (int groups : List.of(1, 2, 5)) {
                assertThatThrownBy(() -> InitialMap.check(three, alone(groups), seen))
                        .isInstanceOf(ConfigFile.ConfigException.class)
                        .hasMessageContaining("with 3 groups");
            }
            Files.deleteIfExists(one.resolve("map"));
            Files.deleteIfExists(three.resolve("map"));
        }
    }

    private void makeGroups(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            Files.createDirectories(directory.resolve("g" + i));
        }
    }

    private InitialMap check(int groups, Map<Integer, List<Integer>> used) throws IOException {
        return InitialMap.check(directory, alone(groups), group -> slots(used, group));
    }

    private void refused(int groups, String... words) {
        refused(groups, Map.of(), words);
    }

    private void refused(int groups, Map<Integer, List<Integer>> used, String... words) {
        assertThatThrownBy(() -> check(groups, used))
                .isInstanceOf(ConfigFile.ConfigException.class)
                .hasMessageContainingAll(words);
    }

    private static BitSet slots(Map<Integer, List<Integer>> used, Path group) {
        BitSet slots = new BitSet();
        used.getOrDefault(Integer.parseInt(group.getFileName().toString().substring(1)), List.of())
                .forEach(slots::set);
        return slots;
    }

    private static ClusterMap alone(int groups) {
        return StaticMap.of(NodeConfig.load(null, List.of("--groups", "" + groups)), ID);
    }

    private static ClusterMap cluster(int groups) {
        List<String> arguments = new ArrayList<>(List.of("--groups", "" + groups, "--node-id", ID));
        for (String id : List.of("a", "b", "c")) {
            arguments.addAll(List.of("--cluster-node", id.repeat(40), "127.0.0.1", "1", "2", "3"));
        }
        return StaticMap.of(NodeConfig.load(null, arguments), ID);
    }
}

package dev.balsa.node.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberStateTest {

    private static final String A = "a".repeat(40);
    private static final String B = "b".repeat(40);
    private static final String C = "c".repeat(40);
    private static final Recovery FIRST = Recovery.NONE.next(4, List.of(A, B), new TreeMap<>(Map.of(0, A, 1, B)));

    @ParameterizedTest
    @CsvSource({
        // node, has data, epoch; then the epoch of a survivor
        "b, true, 4, 4, RECOVER", "b, true, 4, 5, RECOVER", "b, false, 1, 4, RECOVER", "b, false, 1, 5, JOIN",
        "c, true, 4, 4, FENCE", "c, true, 9, 5, FENCE", "c, false, 1, 4, NONE", "c, false, 1, 5, JOIN"
    })
    void a_node_that_has_missed_a_recovery(
            String node, boolean hasData, long epoch, long peerEpoch, MemberState.Action action) {
        MemberState late = new MemberState(node.repeat(40), hasData, epoch, Recovery.NONE);
        MemberState survivor = new MemberState(A, true, peerEpoch, FIRST);

        assertThat(late.upon(survivor)).isEqualTo(action);
        assertThat(survivor.upon(late)).isEqualTo(MemberState.Action.NONE);
    }

    @ParameterizedTest
    @CsvSource({"false, 1, 2, JOIN", "false, 1, 1, NONE", "false, 2, 3, NONE", "true, 1, 2, NONE"})
    void only_a_node_without_data_and_map_restarts_to_join(
            boolean hasData, long epoch, long peerEpoch, MemberState.Action action) {
        assertThat(new MemberState(C, hasData, epoch, Recovery.NONE)
                        .upon(new MemberState(A, true, peerEpoch, Recovery.NONE)))
                .isEqualTo(action);
    }

    @Test
    void a_recovery_survives_its_file_and_separates_the_raft_connections(@TempDir Path directory) throws IOException {
        new RecoveryFile(FIRST, RecoveryFile.Stage.REQUESTED).write(directory);

        assertThat(RecoveryFile.prepare(directory, A)).isEqualTo(new RecoveryFile(FIRST, RecoveryFile.Stage.PREPARED));
        assertThat(Stream.of(Recovery.NONE, FIRST, FIRST.next(5, List.of(A), FIRST.seeds()))
                        .map(Recovery::clusterName))
                .doesNotHaveDuplicates()
                .startsWith("balsa");
        assertThatThrownBy(() -> Recovery.parse("1 x")).isInstanceOf(IllegalArgumentException.class);
    }
}

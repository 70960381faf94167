package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.resp.Args;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** BALSA SETGROUPS, which sets the desired state of the groups. */
final class ClusterSpecTest {
    @RegisterExtension
    final AppliedLog log = new AppliedLog(1);

    @TempDir
    Path directory = Path.of("");

    private void set(ClusterSpec plan) {
        log.apply(
                1_000,
                Args.of(
                        "BALSA".getBytes(StandardCharsets.US_ASCII),
                        "SETGROUPS".getBytes(StandardCharsets.US_ASCII),
                        plan.toBytes()));
    }

    private ClusterSpec inForce() {
        return log.state().cluster().groups();
    }

    @Test
    void one_of_two_concurrent_changes_must_retry_and_the_result_survives_a_restart() throws IOException {
        ClusterSpec first = ClusterSpec.NONE.withGroupCount(3, List.of(0));
        set(first);
        set(ClusterSpec.NONE.withGroupCount(5, List.of(0)));
        assertThat(inForce()).isEqualTo(first);
        ClusterSpec bootstrapping = first.bootstrap(List.of(0), List.of(List.of("a", "b"), List.of("b", "c")));
        set(bootstrapping);
        log.restart(directory);
        assertThat(inForce()).isEqualTo(bootstrapping);
        assertThat(bootstrapping.bootstrapping().keySet()).containsExactly(1, 2);
    }

    @Test
    void preferences_for_nodes_persist_until_their_removal() throws IOException {
        PlacementPolicy policy = PlacementPolicy.NONE
                .drain("a", true)
                .lead(1, "b")
                .with(new PlacementPolicy.Spread(3, "b"))
                .with(PlacementPolicy.Balance.OFF)
                .choose(0, "b");
        set(ClusterSpec.NONE.withGroupCount(3, List.of(0)).with(policy));
        assertThat(inForce()).isEqualTo(ClusterSpec.NONE);
        set(ClusterSpec.NONE.with(policy));
        log.restart(directory);
        assertThat(inForce().policy()).isEqualTo(policy).isEqualTo(PlacementPolicy.of(policy.text()));
        assertThat(policy.about(List.of("a", "c"), List.of(0, 1)).text())
                .isEqualTo("drained=a replicas=3: balance=OFF");
        assertThat(policy.drain("a", false)
                        .lead(1, null)
                        .with(PlacementPolicy.Spread.ALL)
                        .with(PlacementPolicy.Balance.ON))
                .isEqualTo(PlacementPolicy.NONE.choose(0, "b"));
    }

    @Test
    void no_group_ever_gets_the_number_of_another_one() {
        ClusterSpec fewer = ClusterSpec.NONE.withGroupCount(1, List.of(0, 1, 2)).withGroupCount(0, List.of(0));
        List<List<String>> two = List.of(List.of("a"), List.of("a"));
        assertThat(fewer.bootstrap(List.of(0), two).bootstrapping().keySet()).containsExactly(3, 4);
        ClusterSpec canceled = fewer.bootstrap(List.of(0), two).canceled();
        assertThat(canceled.isDone()).isTrue();
        assertThat(canceled.bootstrap(List.of(0), two.subList(0, 1))
                        .bootstrapping()
                        .keySet())
                .containsExactly(5);
    }
}

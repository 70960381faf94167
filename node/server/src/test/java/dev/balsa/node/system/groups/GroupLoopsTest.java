package dev.balsa.node.system.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.StatusQuery;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Integration
class GroupLoopsTest {

    @Test
    void the_groups_of_a_node_spread_over_all_event_loops(@TempDir Path directory) throws Exception {
        LocalNode node = LocalNode.start(directory, "--groups", "4", "--io-threads", "2");
        try (RawClient client = RawClient.connect(node.port())) {
            await().until(() -> client.call("DBSIZE").equals(":0"));

            ClusterReport report = StatusQuery.ask("127.0.0.1:" + node.port(), new ConnectOptions("", "", null));
            assertThat(report.leads().stream()
                            .map(lead -> Objects.requireNonNull(lead.report()))
                            .collect(Collectors.groupingBy(group -> group.loop(), Collectors.counting()))
                            .values())
                    .containsExactly(2L, 2L);
        } finally {
            node.stop();
        }
    }
}

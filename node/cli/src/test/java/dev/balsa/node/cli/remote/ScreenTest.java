package dev.balsa.node.cli.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.health.Health;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.Statuses;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.SlotRange;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The content and layout of {@code balsa top} and {@code balsa status --watch}. */
class ScreenTest {
    private static final int COLUMNS = 80;

    private final StringWriter out = new StringWriter();

    private static ClusterReport report() {
        ClusterMap.Node one = new ClusterMap.Node("1".repeat(40), "127.0.0.1", 6380, 6480, 16380);
        ClusterMap.Node two = new ClusterMap.Node("2".repeat(40), "127.0.0.1", 6381, 6481, 16381);
        NodeStatus leader = Statuses.of(Map.of(
                "version",
                "1.0",
                "clients",
                12L,
                "used-bytes",
                5L << 30,
                "resident-bytes",
                6L << 30,
                "uptime-millis",
                90_000_000L,
                "groups",
                List.of(Map.of(
                        "id",
                        0L,
                        "role",
                        "leader",
                        "term",
                        7L,
                        "keys",
                        41_203_118L,
                        "used-bytes",
                        5L << 30,
                        "followers",
                        List.of(Map.of("id", two.id(), "lag", 81_000L, "alive", 0L))))));
        List<Object> more = List.of(
                Map.of(
                        "step",
                        5L,
                        "last",
                        1_000L,
                        "figures",
                        Map.of(
                                "requests",
                                List.of(-1L, 10L, 18_400L),
                                "request-micros",
                                List.of(-1L, 100L, 1_840_000L),
                                "used-bytes",
                                List.of(1L, 2L, 5L << 30))),
                Map.of(
                        "prefixes",
                        List.of(List.of("session:", 900L, 5L << 20, 0L), List.of("\u001b[2J:", 1L, 70L, 0L))),
                List.of(List.of(
                        1_000L, 41_000L, Map.of("queue", 1_000L, "sync", 40_000L), List.of("SET", "x".repeat(200)))),
                List.of(List.of(2_000L, "leader", "this node leads group 0 (term 7)")));
        return new ClusterReport(
                new ClusterMap(
                        1,
                        List.of(one, two),
                        List.of(new ClusterMap.Group(
                                0, List.of(new SlotRange(0, 16_383)), List.of(one.id(), two.id())))),
                List.of(
                        new ClusterReport.Answer(one, leader, "", Map.of(), more),
                        new ClusterReport.Answer(two, null, "no route")));
    }

    @Test
    void top_reports_what_is_asked_what_takes_memory_what_was_slow_and_what_happened() {
        String shown = TopTable.of(report(), new Screen(new PrintWriter(out), false).columnsOrDefault());
        assertThat(shown)
                .contains(
                        "✕ unhealthy",
                        "✕ no route",
                        "127.0.0.1:6380  41,203,118   5.0GB",
                        "127.0.0.1:6381 (down)",
                        "session:",
                        "41 ms",
                        "sync 40 ms",
                        "SET xxx",
                        "127.0.0.1:6380 leads group 0")
                .doesNotContain("\u001b");
        assertThat(shown.lines()).allMatch(line -> line.length() <= COLUMNS);
    }

    @Test
    void a_table_leaves_out_what_matters_least_where_there_is_no_space() {
        assertThat(StatusTable.of(report(), 1_000)).contains("CLUSTER", "COMMITTED", "SNAPSHOT", "41203118");
        String narrow = StatusTable.of(report(), COLUMNS);
        assertThat(narrow)
                .contains("STATE", "LEADS", "LEADER", "FOLLOWERS", "down")
                .doesNotContain("COMMITTED", "CLUSTER");
        assertThat(narrow.lines()).allMatch(line -> line.length() <= COLUMNS);
    }

    /** Returns a report in which the first node has 5 GB in memory and 20 GB in its tier, and the second has no tier. */
    private static ClusterReport reportWithTier() {
        ClusterMap map = report().map();
        Map<String, Object> tier = Map.of(
                "state",
                "stalled",
                "problem",
                "",
                "used-bytes",
                20L << 30,
                "max-bytes",
                40L << 30,
                "free-bytes",
                20L << 30,
                "disk-bytes",
                12L << 30,
                "evicts",
                0L);
        Map<String, Object> fields = Map.of("used-bytes", 5L << 30, "health", Map.of("tier", tier));
        return new ClusterReport(
                map,
                List.of(
                        new ClusterReport.Answer(map.nodes().getFirst(), Statuses.of(fields), "", fields, List.of()),
                        new ClusterReport.Answer(map.nodes().getLast(), Statuses.of(Map.of()), "")));
    }

    @Test
    void status_lists_the_nodes_that_have_a_disk_tier_and_counts_their_cold_values_as_data() {
        assertThat(StatusTable.of(report(), 1_000)).doesNotContain("TIER");
        assertThat(StatusTable.of(reportWithTier(), COLUMNS).replaceAll(" +", " "))
                .contains(" up 0 0 25.0GB ")
                .contains("""

                        NODE TIER IN-MEMORY IN-TIER LIMIT DISK
                        127.0.0.1:6380 stalled 5.0GB 20.0GB 40.0GB 12.0GB

                        """);
    }

    @Test
    void status_has_the_disk_tier_in_its_json() {
        ClusterReport report = reportWithTier();
        assertThat(StatusJson.of(report, Health.of(report)))
                .containsOnlyOnce("\"tier\": {")
                .contains("\"state\": \"stalled\"", "\"max-bytes\": " + (40L << 30));
    }

    @Test
    void top_does_not_call_the_data_of_a_group_memory_if_a_part_is_on_disk() {
        assertThat(TopTable.of(report(), COLUMNS)).containsPattern("KEYS +MEMORY +(LOG +)?FOLLOWERS");
        assertThat(TopTable.of(reportWithTier(), COLUMNS)).containsPattern("KEYS +DATA +(LOG +)?FOLLOWERS");
    }

    @Test
    void top_lists_a_change_of_the_cluster_once() {
        ClusterReport report = report();
        List<Object> more =
                List.of(Map.of(), Map.of(), List.of(), List.of(List.of(1L, "cluster", "group 1 was added")));
        List<ClusterReport.Answer> answers = report.map().nodes().stream()
                .map(node -> new ClusterReport.Answer(
                        node, report.answers().getFirst().report(), "", Map.of(), more))
                .toList();
        assertThat(TopTable.of(new ClusterReport(report.map(), answers), COLUMNS))
                .containsOnlyOnce("was added");
    }

    @Test
    void a_terminal_is_painted_over_and_a_file_gets_one_text_after_the_other() throws Exception {
        new Screen(new PrintWriter(out), false).watch(0, 2, () -> "a\n");
        assertThat(out.toString()).isEqualTo("a\n\na\n");
        out.getBuffer().setLength(0);
        new Screen(new PrintWriter(out), true).show("a\nb\n");
        assertThat(out.toString()).isEqualTo("\033[2J\033[Ha\033[K\nb\033[K\n\033[J");
    }
}

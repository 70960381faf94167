package dev.balsa.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cli.remote.VerdictText;
import dev.balsa.node.client.Json;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.Statuses;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.log.ClusterVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The checks on synthetic reports. {@code BrokenClusterTest} breaks real nodes. */
class HealthTest {

    private static final long HOUR = 3_600_000;
    private static final List<String> IDS = List.of("a".repeat(40), "b".repeat(40), "c".repeat(40));

    private final List<Map<String, Object>> nodes = new ArrayList<>();
    private final List<Map<String, Object>> facts = new ArrayList<>();
    private final List<Map<String, Object>> replicas = new ArrayList<>();
    private final List<Map<String, Object>> followers = new ArrayList<>();
    private final Set<Integer> down = new HashSet<>();
    private int size = IDS.size();

    HealthTest() {
        for (String id : IDS) {
            followers.add(Json.object("id", id, "alive", 1L, "lag", 0L));
        }
        for (String id : IDS) {
            boolean leads = id.equals(IDS.getFirst());
            facts.add(Json.object("disk-free-bytes", 1L << 30, "disk-reserve-bytes", 1L << 20));
            replicas.add(Json.object(
                    "id",
                    0L,
                    "role",
                    leads ? "leader" : "follower",
                    "members",
                    String.join(",", IDS),
                    "followers",
                    leads ? followers.subList(1, 3) : List.of()));
            nodes.add(Json.object(
                    "id",
                    id,
                    "version",
                    "1",
                    "level",
                    (long) ClusterVersion.NEWEST.number(),
                    "uptime-millis",
                    2 * HOUR,
                    "used-bytes",
                    950_000L,
                    "settings",
                    "",
                    "health",
                    facts.getLast(),
                    "groups",
                    List.of(replicas.getLast())));
        }
    }

    private Verdict verdict() {
        List<ClusterMap.Node> members = IntStream.range(0, size)
                .mapToObj(i -> new ClusterMap.Node(IDS.get(i), "db" + (i + 1), 6379, 6479, 16379))
                .toList();
        ClusterMap map = new ClusterMap(1, members, List.of(new ClusterMap.Group(0, List.of(), IDS.subList(0, size))));
        return Health.of(new ClusterReport(
                map,
                IntStream.range(0, size)
                        .mapToObj(i -> new ClusterReport.Answer(
                                members.get(i), down.contains(i) ? null : Statuses.of(nodes.get(i)), "timeout"))
                        .toList()));
    }

    private void cause(Check check) {
        Object _ = switch (check) {
            case NO_LEADER -> down.add(0);
            case WRITES_REFUSED -> replicas.get(0).put("problem", "disk full");
            case OUT_OF_MEMORY -> facts.get(0).put("memory-limit-bytes", 950_000L);
            case HEAP_FULL -> facts.get(0).put("heap-full", 1L);
            case SCRIPT_BUSY -> facts.get(0).put("script-busy", 1L);
            case REPLICAS_DIFFER -> {
                replicas.get(0).put("skipped-commands", "g0:5:1");
                replicas.get(1).put("applied-index", 5L);
                yield replicas.get(1).put("skipped-commands", "");
            }
            case WRITES_PAUSED -> facts.get(0).put("paused-millis", HOUR);
            case MIGRATION_UNFINISHED -> facts.get(0).put("follows-source", 1L);
            case NODE_DOWN, NO_TOLERANCE -> down.add(2);
            case REPLICA_FAILED -> replicas.get(1).put("problem", "disk full");
            case REPLICA_BEHIND -> followers.get(1).put("lag", 5_000L);
            case SLOW_DISK -> facts.get(1).put("delays", delays(100, 0));
            case PROCESS_STARVED -> facts.get(1).put("delays", delays(0, 90));
            case DISK_LOW -> facts.get(1).put("disk-free-bytes", 3L << 19);
            case MEMORY_LOW -> facts.get(1).put("memory-limit-bytes", 1_000_000L);
            case DATABASE_FULL -> facts.get(1).put("full-databases", "database 2 uses 1 MB of its limit of 1 MB");
            case TIER_FULL -> facts.get(0).put("tier", tier("", 0));
            case TIER_LOW -> facts.get(1).put("tier", tier("", 1_000));
            case TIER_FAILING -> facts.get(1).put("tier", tier("cannot write to the disk tier", 500_000));
            case BACKUP_FAILING -> nodes.get(0).put("backup-trouble", "access denied");
            case BACKUP_GAP -> facts.get(0).put("backup-gap", "the change log ends");
            case BACKUP_OLD -> facts.get(0).put("backup-log-age-millis", HOUR);
            case BACKUP_MISSING -> facts.get(0).put("backup-every-millis", HOUR);
            case SNAPSHOT_FAILING -> facts.get(2).put("snapshot-failed", 1L);
            case OPERATION_STUCK -> facts.get(0).put("stuck", "slot migration keeps failing");
            case BACKGROUND_FAILURE -> nodes.get(1).put("background-failure", "eviction: bug");
            case CLOCK_WRONG -> facts.get(1).put("clock-error-millis", -HOUR);
            case LOG_TIME_AHEAD -> facts.get(0).put("log-lead-millis", HOUR);
            case CERTIFICATE_EXPIRING -> facts.get(1).put("certificate-millis", HOUR);
            case VERSIONS_DIFFER -> nodes.get(1).put("version", "2");
            case SETTINGS_DIFFER -> nodes.get(1).put("settings", "maxmemory-policy allkeys-lru");
        };
    }

    private static Map<String, Object> delays(long syncMillis, long starvedMillis) {
        return Json.object(
                "sync-millis",
                syncMillis,
                "starved-millis",
                starvedMillis,
                "round-trip-millis",
                0L,
                "extra-wait-millis",
                0L);
    }

    private static Map<String, Object> tier(String problem, long freeBytes) {
        return Json.object(
                "state",
                "ok",
                "problem",
                problem,
                "used-bytes",
                1_000_000 - freeBytes,
                "max-bytes",
                1_000_000L,
                "free-bytes",
                freeBytes,
                "disk-bytes",
                1_000_000L,
                "evicts",
                0L);
    }

    private List<Check> checks() {
        return verdict().problems().stream().map(Verdict.Problem::check).toList();
    }

    @Test
    void a_sound_cluster_has_no_problem_and_tolerates_a_failure() {
        assertThat(verdict().summary()).isEqualTo("all groups accept writes; 1 node may fail");
        assertThat(verdict().severity()).isEqualTo(Check.Severity.OK);
    }

    @ParameterizedTest
    @EnumSource(Check.class)
    void each_check_finds_its_problem(Check check) {
        cause(check);

        assertThat(checks()).contains(check).isSubsetOf(check, Check.NODE_DOWN, Check.NO_TOLERANCE);
        assertThat(verdict().severity()).isEqualTo(check.severity());
        assertThat(VerdictText.of(verdict(), 80).replaceAll("\\s+", " ")).contains(check.remedy());
    }

    @Test
    void nodes_may_differ_during_a_rollout_unless_a_command_has_changed_one() {
        cause(Check.VERSIONS_DIFFER);
        cause(Check.SETTINGS_DIFFER);
        nodes.get(1).put("uptime-millis", 1_000L);
        assertThat(checks()).isEmpty();
        assertThat(verdict().notes()).hasSize(2);

        facts.get(1).put("changed-settings", "maxmemory-policy");

        assertThat(checks()).containsExactly(Check.SETTINGS_DIFFER);
    }

    @Test
    void the_age_of_a_backup_counts_against_its_interval() {
        facts.get(0).putAll(Map.of("backup-every-millis", 6 * HOUR, "backup-age-millis", 11 * HOUR));
        assertThat(checks()).isEmpty();

        facts.get(0).put("backup-age-millis", 13 * HOUR);

        assertThat(checks()).containsExactly(Check.BACKUP_OLD);
    }

    @Test
    void nodes_of_an_older_release_are_not_taken_for_broken() {
        nodes.forEach(node -> node.keySet().removeAll(List.of("health", "settings")));

        assertThat(checks()).isEmpty();
    }

    private void shrinkTo(int count) {
        size = count;
        replicas.getFirst().put("members", String.join(",", IDS.subList(0, count)));
    }

    @Test
    void fewer_than_three_nodes_are_a_problem_except_for_a_standalone_server() {
        shrinkTo(2);
        assertThat(checks()).containsExactly(Check.NO_TOLERANCE);
        shrinkTo(1);
        assertThat(checks()).isEmpty();
        nodes.getFirst().put("recovery", "1 %1$s 1 %1$s 0=%1$s".formatted(IDS.getFirst()));
        assertThat(checks()).containsExactly(Check.NO_TOLERANCE);
    }

    @Test
    void safeguards_are_compared_among_the_nodes_that_report_them() {
        facts.get(0).put("safeguards", "requirepass set");
        assertThat(checks()).isEmpty();
        facts.get(1).put("safeguards", "");
        assertThat(verdict().summary()).isEqualTo("requirepass differs: 'set' on db1, the default on db2");
    }
}

package dev.balsa.node.health;

import dev.balsa.node.bootstrap.Recovery;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.DelayFacts;
import dev.balsa.node.status.NodeFacts;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.ReplicaStatus;
import dev.balsa.node.status.TierFacts;
import dev.balsa.node.status.Units;
import dev.balsa.proto.log.ClusterVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Computes the {@link Verdict} from the status of all nodes. A pure function; an instance is used once. */
public final class Health {

    /** Normal load keeps fewer entries than this in flight. */
    private static final long LAG_MAX = 1_000;

    /** Nodes may differ while a rollout restarts them, so that a script can wait for a healthy status in between. */
    private static final long ROLLOUT_MILLIS = Duration.ofHours(1).toMillis();

    private static final long FAILURE_MILLIS = Duration.ofMinutes(15).toMillis();
    private static final long BACKUP_LOG_MILLIS = Duration.ofMinutes(15).toMillis();
    private static final long FIRST_BACKUP_MILLIS = Duration.ofHours(1).toMillis();
    private static final long CERTIFICATE_MILLIS = Duration.ofDays(14).toMillis();

    /** A node reckons with this much memory beside its keys. */
    private static final long EMPTY_BYTES = 1024;

    private final ClusterReport report;
    private final List<Up> up;
    private final List<Verdict.Problem> problems = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /** A node that responds. */
    private record Up(String id, String name, NodeStatus status, NodeFacts facts) {}

    private Health(ClusterReport report) {
        this.report = report;
        List<Up> responding = new ArrayList<>();
        for (ClusterReport.Answer answer : report.answers()) {
            String name = report.map().name(answer.node().id());
            NodeStatus status = answer.report();
            if (status == null) {
                add(Check.NODE_DOWN, name, name + " is down: " + answer.problem());
            } else {
                responding.add(
                        new Up(answer.node().id(), name, status, status.health().orElse(NodeFacts.NONE)));
            }
        }
        up = responding;
    }

    public static Verdict of(ClusterReport report) {
        Health health = new Health(report);
        int tolerance =
                report.leads().stream().mapToInt(health::checkGroup).min().orElse(0);
        health.up.forEach(health::checkNode);
        health.checkSize();
        health.checkBackups();
        health.checkAgreement();
        return new Verdict(health.problems, health.notes, tolerance);
    }

    private void add(Check check, String subject, String message) {
        problems.add(new Verdict.Problem(check, subject, message));
    }

    // -- groups -----------------------------------------------------------------------------------------------------

    /** Returns the number of further members that may fail. */
    private int checkGroup(ClusterReport.Lead lead) {
        int id = lead.group().id();
        String group = "group " + id;
        List<String> members = lead.group().members();
        List<Up> responding =
                up.stream().filter(node -> members.contains(node.id)).toList();
        checkSkippedCommands(id, responding);
        ReplicaStatus leader = lead.report();
        if (leader == null) {
            add(
                    Check.NO_LEADER,
                    group,
                    group + " has no leader, so its keys are unavailable: " + responding.size() + " of "
                            + members.size() + " members respond");
        } else if (!leader.problem().isEmpty()) {
            add(Check.WRITES_REFUSED, group, group + " refuses writes: " + leader.problem());
        }
        Set<String> sound = new HashSet<>();
        for (Up node : responding) {
            if (lead.leader() != null && lead.leader().id().equals(node.id) || isSoundFollower(node, id, leader)) {
                sound.add(node.id);
            }
        }
        if (leader == null) {
            return 0;
        }
        // A new member counts only once it votes.
        List<String> voters = leader.members().isEmpty() ? members : leader.members();
        sound.addAll(leader.followers().stream()
                .filter(follower -> follower.alive())
                .map(follower -> follower.id())
                .filter(leaving -> !members.contains(leaving))
                .toList());
        sound.retainAll(voters);
        int tolerance = sound.size() - (voters.size() / 2 + 1);
        if (tolerance <= 0 && sound.size() < voters.size()) {
            add(
                    Check.NO_TOLERANCE,
                    group,
                    group + " has only " + sound.size() + " of " + voters.size()
                            + " members in service: one more failure stops it");
        }
        return Math.max(0, tolerance);
    }

    private void checkSkippedCommands(int group, List<Up> members) {
        List<String> skipped = members.stream()
                .flatMap(node -> node.status.replica(group).stream())
                .flatMap(replica -> replica.skipped().stream())
                .distinct()
                .toList();
        for (Up node : members) {
            // A replica that is behind has received entries which it has not applied yet.
            node.status
                    .replica(group)
                    .filter(_ -> !node.status.behind())
                    .flatMap(replica ->
                            skipped.stream().filter(replica::hasExecuted).findFirst())
                    .ifPresent(position -> add(
                            Check.REPLICAS_DIFFER,
                            node.name,
                            node.name + " has executed the command at " + position
                                    + ", which other replicas have skipped, so their data differs"));
        }
    }

    /** A single node is a standalone server, unless it is the remainder of a cluster that lost its quorum. */
    private void checkSize() {
        int nodes = report.map().nodes().size();
        if (nodes == 2
                || nodes == 1
                        && up.stream().anyMatch(node -> Recovery.of(node.status).generation() > 0)) {
            add(Check.NO_TOLERANCE, "cluster", "the cluster has fewer than three nodes, so no node may fail");
        }
    }

    private boolean isSoundFollower(Up node, int group, @Nullable ReplicaStatus leader) {
        ReplicaStatus replica = node.status.replica(group).orElse(null);
        String problem = replica == null ? "" : replica.problem();
        boolean receiving = replica != null && replica.isReceivingSnapshot();
        if (!problem.isEmpty() && !receiving) {
            add(Check.REPLICA_FAILED, node.name, node.name + " accepts no entries of group " + group + ": " + problem);
            return false;
        }
        if (leader == null) {
            return false;
        }
        ReplicaStatus.Follower progress = leader.follower(node.id).orElse(null);
        String reason = receiving
                ? problem
                : replica == null || replica.isWaiting() || progress == null
                        ? "it cannot vote yet"
                        : !progress.alive()
                                ? "the leader cannot reach it"
                                : progress.lag() > LAG_MAX
                                        ? "it lacks " + progress.lag() + " entries"
                                        : node.status.behind()
                                                ? "it is still applying its log or rebuilding its indexes"
                                                : "";
        if (!reason.isEmpty()) {
            add(Check.REPLICA_BEHIND, node.name, node.name + " is behind in group " + group + ": " + reason);
        }
        return reason.isEmpty();
    }

    // -- nodes ------------------------------------------------------------------------------------------------------

    private void checkNode(Up node) {
        checkSpace(node);
        checkClock(node.name, node.facts);
        node.facts.delays().ifPresent(delays -> checkDelays(node.name, delays));
        node.facts.tier().ifPresent(tier -> checkTier(node.name, tier));
        String name = node.name;
        NodeFacts facts = node.facts;
        if (facts.scriptBusy()) {
            add(Check.SCRIPT_BUSY, name, "a script on " + name + " has passed busy-reply-threshold: clients get BUSY");
        }
        if (facts.pausedMillis() > 0) {
            add(
                    Check.WRITES_PAUSED,
                    name,
                    "CLIENT PAUSE holds the writes on " + name + " for another "
                            + Units.duration(facts.pausedMillis()));
        }
        if (facts.followsSource()) {
            add(Check.MIGRATION_UNFINISHED, "cluster", "a migration from Redis is not finished: writes get READONLY");
        }
        if (facts.snapshotFailed()) {
            add(Check.SNAPSHOT_FAILING, name, name + " could not write its last snapshot or dump");
        }
        facts.stuck().lines().forEach(line -> add(Check.OPERATION_STUCK, name, line + " (on " + name + ")"));
        if (facts.certificateMillis() != 0 && facts.certificateMillis() < CERTIFICATE_MILLIS) {
            add(
                    Check.CERTIFICATE_EXPIRING,
                    name,
                    "the certificate of " + name
                            + (facts.certificateMillis() < 0
                                    ? " has expired"
                                    : " expires in " + Units.duration(facts.certificateMillis())));
        }
        String failure = node.status.backgroundFailure();
        if (!failure.isEmpty() && facts.failureAgeMillis() < FAILURE_MILLIS) {
            add(Check.BACKGROUND_FAILURE, name, "a background task failed on " + name + ": " + failure);
        } else if (!failure.isEmpty()) {
            notes.add("failure: " + name + ", " + Units.duration(facts.failureAgeMillis()) + " ago: " + failure);
        }
        if (node.status.policy().drained().contains(node.id)) {
            notes.add("drained: " + name + " leads no group");
        }
        node.status.moving().lines().forEach(line -> notes.add("moving: " + line));
    }

    private void checkClock(String name, NodeFacts facts) {
        long error = facts.clockErrorMillis();
        if (error != 0) {
            add(
                    Check.CLOCK_WRONG,
                    name,
                    "the clock of " + name + " is " + Units.duration(Math.abs(error))
                            + (error > 0 ? " ahead of" : " behind") + " the time of the cluster");
        }
        if (facts.logLeadMillis() > 0) {
            add(
                    Check.LOG_TIME_AHEAD,
                    name,
                    "a wrong clock has left the log time on " + name + " " + Units.duration(facts.logLeadMillis())
                            + " ahead: keys with an absolute expiry time expire early");
        }
    }

    private void checkSpace(Up node) {
        String name = node.name;
        NodeFacts facts = node.facts;
        if (facts.diskFreeBytes() < 2 * facts.diskReserveBytes()) {
            add(
                    Check.DISK_LOW,
                    name,
                    name + " has only " + Units.size(facts.diskFreeBytes()) + " of free disk space; writes need "
                            + Units.size(facts.diskReserveBytes()));
        }
        long used = node.status.usedBytes();
        long limit = facts.memoryLimitBytes();
        String usage = name + " uses " + Units.size(used) + " of its limit of " + Units.size(limit);
        if (limit > 0 && used + EMPTY_BYTES > limit) {
            add(Check.OUT_OF_MEMORY, name, usage + " and cannot evict: writes get OOM");
        } else if (limit > 0 && used > limit / 10 * 9) {
            add(Check.MEMORY_LOW, name, usage + " and cannot evict");
        }
        facts.fullDatabases().lines().forEach(line -> add(Check.DATABASE_FULL, name, "on " + name + ", " + line));
        if (facts.heapFull()) {
            add(Check.HEAP_FULL, name, "the metadata of values fills the Java heap of " + name + ": writes get OOM");
        }
    }

    private void checkDelays(String name, DelayFacts delays) {
        if (delays.hasSlowDisk()) {
            add(Check.SLOW_DISK, name, name + " has a slow disk: each fsync takes " + delays.syncMillis() + " ms");
        }
        if (delays.isStarved()) {
            add(
                    Check.PROCESS_STARVED,
                    name,
                    name + " is starved of CPU time: its threads wait " + delays.starvedMillis() + " ms to run");
        }
        if (delays.isDistant()) {
            notes.add(
                    "network: a round trip from " + name + " to a follower takes " + delays.roundTripMillis() + " ms");
        }
    }

    private void checkTier(String name, TierFacts tier) {
        if (!tier.problem().isEmpty()) {
            add(Check.TIER_FAILING, name, "on " + name + ", " + tier.problem());
        }
        String usage = name + " has " + Units.size(tier.usedBytes()) + " in its disk tier";
        String limited = tier.maxBytes() == 0
                ? usage + ", which is disabled, and cannot fit that in memory"
                : usage + ", whose limit is " + Units.size(tier.maxBytes()) + ", and cannot evict";
        if (!tier.evicts() && tier.freeBytes() == 0) {
            add(Check.TIER_FULL, name, limited + ": writes get OOM");
        } else if (!tier.evicts() && tier.freeBytes() < tier.maxBytes() / 10) {
            add(Check.TIER_LOW, name, limited);
        } else if (tier.maxBytes() == 0) {
            notes.add("tier: " + usage + ", which is disabled and returns its values to memory");
        }
    }

    private void checkBackups() {
        for (Up node : up) {
            NodeFacts facts = node.facts;
            if (!node.status.backupError().isEmpty()) {
                add(Check.BACKUP_FAILING, node.name, "backups fail on " + node.name + ": " + node.status.backupError());
            }
            if (!facts.backupGap().isEmpty()) {
                add(Check.BACKUP_GAP, "change log", "the backups have a gap: " + facts.backupGap());
            }
            if (facts.backupAgeMillis() > 2 * facts.backupEveryMillis()) {
                add(
                        Check.BACKUP_OLD,
                        "full backup",
                        "the newest full backup is "
                                + Units.duration(facts.backupAgeMillis()) + " old, but backup-every is "
                                + Units.duration(facts.backupEveryMillis()));
            }
            if (facts.backupLogAgeMillis() > BACKUP_LOG_MILLIS) {
                add(
                        Check.BACKUP_OLD,
                        "change log",
                        "no change has been archived for " + Units.duration(facts.backupLogAgeMillis()));
            }
        }
        if (up.stream().allMatch(node -> node.facts.backupAgeMillis() == 0)
                && up.stream()
                        .anyMatch(node -> node.facts.backupEveryMillis() > 0
                                && node.status.uptimeMillis() > FIRST_BACKUP_MILLIS)) {
            add(Check.BACKUP_MISSING, "cluster", "backup-to is set, but no node knows of a full backup");
        }
    }

    // -- differences between nodes ----------------------------------------------------------------------------------

    private void checkAgreement() {
        boolean rollout = up.stream().anyMatch(node -> node.status.uptimeMillis() < ROLLOUT_MILLIS);
        String versions = differences(up, node -> node.status.version());
        if (!versions.isEmpty() && rollout) {
            notes.add("versions: " + versions);
        } else if (!versions.isEmpty()) {
            add(Check.VERSIONS_DIFFER, "cluster", "the nodes run different releases: " + versions);
        }
        if (report.lowestVersion() != ClusterVersion.NEWEST) {
            notes.add("upgrade: " + report.lowestVersion().unfinalizedReason());
        }
        checkSettings(node -> node.status.settings(), rollout);
        checkSettings(node -> node.facts.safeguards(), rollout);
    }

    /** @param source returns the settings of a node, unless its release does not report them */
    private void checkSettings(Function<Up, Optional<String>> source, boolean rollout) {
        List<Up> reporting =
                up.stream().filter(node -> source.apply(node).isPresent()).toList();
        for (String name : reporting.stream()
                .flatMap(node -> settings(source.apply(node)).keySet().stream())
                .distinct()
                .sorted()
                .toList()) {
            String values =
                    differences(reporting, node -> settings(source.apply(node)).getOrDefault(name, "the default"));
            boolean configured = reporting.stream()
                    .noneMatch(node ->
                            List.of(node.facts.changedSettings().split(" ", -1)).contains(name));
            if (!values.isEmpty() && rollout && configured) {
                notes.add("settings: " + name + " differs: " + values);
            } else if (!values.isEmpty()) {
                add(Check.SETTINGS_DIFFER, name, name + " differs: " + values);
            }
        }
    }

    /** Parses one name and value per line. Settings that have their default are absent. */
    private static Map<String, String> settings(Optional<String> lines) {
        return lines.orElse("")
                .lines()
                .map(line -> line.split(" ", 2))
                .filter(words -> words.length == 2)
                .collect(Collectors.toMap(words -> words[0], words -> "'" + words[1] + "'", (first, _) -> first));
    }

    /** Lists the value of each node, or returns an empty string if all agree. */
    private static String differences(List<Up> nodes, Function<Up, String> value) {
        return nodes.stream().map(value).distinct().count() < 2
                ? ""
                : nodes.stream()
                        .map(node -> value.apply(node) + " on " + node.name)
                        .collect(Collectors.joining(", "));
    }
}

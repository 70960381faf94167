package dev.balsa.node.bootstrap;

import dev.balsa.node.replica.Replica;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.ReplicaStatus;
import dev.balsa.node.status.Units;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.raft.jraft.ForcedMembership;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The plan of a recovery from a lost quorum. Every node that responds is a survivor. A group without a quorum continues
 * from the most up-to-date log among them, by the rule of a Raft election. Immutable.
 *
 * @param lines the plan and the possible losses, for the operator
 */
public record RecoveryPlan(Recovery recovery, List<String> lines) {

    private static final String SHARED_RISKS = "A cross-group command of that last moment may be applied in some"
            + " groups only, and writes that were never acknowledged may take effect.";

    private record Candidate(ClusterMap.Node node, ReplicaStatus replica) {}

    /** @throws UserError if a recovery is impossible, or not what the cluster needs */
    public static RecoveryPlan of(ClusterReport report, Instant now) {
        ClusterMap map = report.map();
        Map<ClusterMap.Node, NodeStatus> survivors = new LinkedHashMap<>();
        for (ClusterReport.Answer answer : report.answers()) {
            if (answer.report() != null) {
                survivors.put(answer.node(), answer.report());
            }
        }
        Recovery last = commonRecovery(map, survivors);
        List<String> lines = new ArrayList<>();
        List<String> staying = new ArrayList<>(
                survivors.keySet().stream().map(ClusterMap.Node::id).toList());
        List<String> lost = map.nodes().stream()
                .map(ClusterMap.Node::id)
                .filter(id -> !staying.contains(id))
                .toList();
        lines.add("survivors: " + map.names(staying));
        lines.add("to be removed and fenced: " + (lost.isEmpty() ? "none" : map.names(lost)));
        TreeMap<Integer, String> seeds = new TreeMap<>();
        for (ClusterReport.Lead lead : report.leads()) {
            int group = lead.group().id();
            String source;
            if (lead.leader() == null) {
                Candidate seed = seed(lead.group(), survivors);
                source = seed.node.id();
                seeds.put(group, source);
                lines.add(loss(group, map.name(source), seed.replica, now));
            } else {
                source = lead.leader().id();
                lines.add("group " + group + " has a quorum, and loses nothing");
            }
            if (group == 0 && staying.remove(source)) {
                staying.addFirst(source);
            }
        }
        lines.add(SHARED_RISKS);
        long epoch = survivors.values().stream()
                .mapToLong(status -> status.mapEpoch())
                .max()
                .orElse(1);
        return new RecoveryPlan(last.next(epoch, staying, seeds), lines);
    }

    private static Recovery commonRecovery(ClusterMap map, Map<ClusterMap.Node, NodeStatus> survivors) {
        survivors.forEach((node, status) -> {
            if (status.predates(ClusterVersion.V3)) {
                throw new UserError(map.name(node.id()) + " runs an older release: upgrade it first");
            }
            if (status.mapEpoch() > map.epoch()) {
                throw new UserError(map.name(node.id()) + " has a newer cluster map: repeat the command with --addr "
                        + ClusterReport.addressOf(node));
            }
        });
        List<Recovery> known =
                survivors.values().stream().map(Recovery::of).distinct().toList();
        if (known.size() != 1) {
            throw new UserError(
                    known.isEmpty()
                            ? "no node responds: start the survivors first"
                            : "a recovery is in progress: wait, and check 'balsa status'");
        }
        return known.getFirst();
    }

    private static Candidate seed(ClusterMap.Group group, Map<ClusterMap.Node, NodeStatus> survivors) {
        List<Candidate> candidates = new ArrayList<>();
        survivors.forEach((node, status) -> status.groups().stream()
                .filter(replica -> replica.id() == group.id() && replica.lastIndex() > 0)
                .forEach(replica -> candidates.add(new Candidate(node, replica))));
        Candidate best = candidates.stream()
                .max(Comparator.comparing(Candidate::replica, RecoveryCheck.LOG_ORDER))
                .orElseThrow(() -> new UserError("no responding node has data of group " + group.id()
                        + ": start one that has, or restore a backup into a new cluster"));
        List<String> voters = best.replica.members();
        if (candidates.stream()
                        .filter(one -> voters.contains(one.node.id()) && !one.replica.isOutdated())
                        .count()
                > voters.size() / 2) {
            throw new UserError("a quorum of group " + group.id() + " responds, but has no leader yet: wait until the"
                    + " nodes have applied their logs, and check the network between their Raft ports");
        }
        return best;
    }

    private static String loss(int group, String name, ReplicaStatus replica, Instant now) {
        long millis = replica.logMillis();
        return "group " + group + " continues from " + name + " at log index " + replica.lastIndex()
                + ": acknowledged writes "
                + (millis == 0
                        ? "after that index"
                        : "since "
                                + Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS) + " ("
                                + Units.duration(Math.max(0, now.toEpochMilli() - millis)) + " ago)")
                + " may be lost";
    }

    /**
     * Plans to make a stopped node the only survivor.
     *
     * @throws UserError if the node is running, is fenced, or lacks a group
     */
    public static RecoveryPlan of(Path directory) throws IOException {
        if (!RecoveryFile.hasData(directory)) {
            throw new UserError(directory + " is not the data directory of a node that has data");
        }
        RecoveryFile known = RecoveryFile.read(directory);
        if (known.stage() == RecoveryFile.Stage.FENCED) {
            throw new FencedError(directory);
        }
        String id = NodeIdentity.loadOrCreate(directory, "");
        List<String> lines = new ArrayList<>(
                List.of("survivor: the node in " + directory, "to be removed and fenced: all other nodes"));
        TreeMap<Integer, String> seeds = new TreeMap<>();
        for (int group : StartMap.groups(directory)) {
            Path replica = directory.resolve(Replica.name(group));
            if (!ForcedMembership.hasLog(replica)) {
                throw new UserError(directory + " has no data of group " + group + ": start all survivors and repeat"
                        + " the command with --addr, or restore a backup into a new cluster");
            }
            seeds.put(group, id);
            lines.add("group " + group + " continues from the local log: acknowledged writes that this node has not"
                    + " received are lost");
        }
        lines.add(SHARED_RISKS);
        ClusterMap kept = StartMap.kept(directory);
        return new RecoveryPlan(
                known.stage() == RecoveryFile.Stage.REQUESTED
                        ? known.recovery()
                        : known.recovery().next(kept == null ? 1 : kept.epoch(), List.of(id), seeds),
                lines);
    }
}

package dev.balsa.node.change;

import dev.balsa.node.change.Refusal.Code;
import dev.balsa.node.cluster.MetadataMessages;
import dev.balsa.node.cluster.SlotReport;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.PlainValues;
import dev.balsa.proto.internal.SlotMessages;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One attempt to validate and store a change. It stores by compare-and-set against the state that it has read, and
 * writes the resulting state rather than the change, because every release must be able to apply the entry.
 */
record Attempt(ClusterAccess access, boolean dryRun) {

    /** The state has changed since it was validated, so the attempt must be repeated. */
    static final class Superseded extends RuntimeException {}

    /**
     * Must precede the other reads of an attempt that stores the spec, so that a change after them raises its version.
     */
    ClusterSpec spec() throws IOException, InterruptedException {
        return access.spec();
    }

    /** @param ability completes "an older release, which cannot" */
    ClusterReport reportIfAble(String ability) throws IOException, InterruptedException {
        ClusterReport report = access.report();
        for (ClusterReport.Answer answer : report.answers()) {
            if (answer.report() != null && answer.report().predates(ClusterVersion.V2)) {
                String name = report.map().name(answer.node());
                throw new Refusal(
                        Code.UPGRADE_NEEDED,
                        name,
                        name + " runs an older release, which cannot " + ability + ": upgrade it first");
            }
        }
        if (!report.lowestVersion().supports(Feature.CLUSTER_CHANGES)) {
            throw new Refusal(Code.UPGRADE_NEEDED, report.lowestVersion().unfinalizedReason());
        }
        report.map().nodes().forEach(ClusterReport::requireClusterPort);
        return report;
    }

    ClusterReport report() throws IOException, InterruptedException {
        return access.report();
    }

    /** Returns false if the spec already has this policy. */
    boolean store(ClusterSpec seen, PlacementPolicy policy) throws IOException, InterruptedException {
        if (policy.equals(seen.policy())) {
            return false;
        }
        store(seen.with(policy));
        return true;
    }

    void store(ClusterSpec next) throws IOException, InterruptedException {
        compareAndSet(MetadataMessages.setSpec(next));
    }

    void store(ClusterMap changed) throws IOException, InterruptedException {
        compareAndSet(MetadataMessages.setMap(changed));
    }

    private void compareAndSet(List<byte[]> message) throws IOException, InterruptedException {
        if (!dryRun
                && !MetadataMessages.Result.of(call(ReplicaRegistry.METADATA_GROUP, message))
                        .stored()) {
            throw new Superseded();
        }
    }

    /** Reads the slots and requests of one group after the other. */
    SortedMap<Integer, SlotReport> slots(ClusterMap map) throws IOException, InterruptedException {
        SortedMap<Integer, SlotReport> all = new TreeMap<>();
        for (ClusterMap.Group group : map.groups()) {
            all.put(group.id(), SlotReport.of(group, call(group.id(), SlotMessages.show())));
        }
        return all;
    }

    /** Returns the value of a directive on a node, or an empty string if its release has no such directive. */
    String setting(ClusterMap.Node node, String name) throws IOException, InterruptedException {
        return PlainValues.map(PlainValues.of(ask(node, RequestBytes.words("CONFIG", "GET", name))))
                .getOrDefault(name, "")
                .toString();
    }

    RespReply call(int group, List<byte[]> words) throws IOException, InterruptedException {
        return Refusal.unlessRejected(access.call(group, words));
    }

    RespReply ask(ClusterMap.Node node, List<byte[]> words) throws IOException, InterruptedException {
        return Refusal.unlessRejected(access.ask(node, words));
    }
}

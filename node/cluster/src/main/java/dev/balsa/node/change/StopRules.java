package dev.balsa.node.change;

import dev.balsa.node.change.Outcome.Plan;
import dev.balsa.node.change.Refusal.Code;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.List;

/**
 * Decides whether a node may stop. It first acquires the cluster's single restart lease through the log of the metadata
 * group, and then checks the replicas. The result stays valid because no other node is allowed to stop while the lease
 * is held. A dry run checks only the replicas.
 */
record StopRules(Attempt attempt) {
    private static final int LEASE_MILLIS = 60_000;
    private static final long NO_HOLDER = -1;

    /** The reply of BALSA LEASE; all times are log time. */
    private record Lease(boolean granted, String holder, long since, long until, long now) {
        static Lease of(RespReply reply) throws IOException {
            if (reply instanceof RespReply.Array(List<RespReply> items)
                    && items.size() == 5
                    && items.get(0) instanceof RespReply.Int(long granted)
                    && items.get(1) instanceof RespReply.Bulk holder
                    && items.get(2) instanceof RespReply.Int(long since)
                    && items.get(3) instanceof RespReply.Int(long until)
                    && items.get(4) instanceof RespReply.Int(long now)) {
                return new Lease(granted == 1, holder.text(), since, until, now);
            }
            throw new IOException("unexpected reply to the restart lease request: " + reply);
        }
    }

    Plan allow(Change.AllowStop change) throws IOException, InterruptedException {
        ClusterReport report = attempt.report();
        ClusterMap.Node node = report.node(change.node());
        boolean hasLeases = report.metadataLeader()
                .filter(leader -> leader.predates(ClusterVersion.V2))
                .isEmpty();
        boolean needsLease = report.map().nodes().size() > 1 && !attempt.dryRun();
        if (needsLease && hasLeases) {
            acquire(node);
            report = attempt.report();
        }
        Refusal objection = Quorum.objection(report, node);
        if (objection != null) {
            if (needsLease && hasLeases) {
                var _ = lease(node, 0, NO_HOLDER);
            }
            throw objection;
        }
        return new Plan(
                needsLease && hasLeases,
                List.of(report.map().name(node) + " may stop"),
                !needsLease || hasLeases
                        ? List.of()
                        : List.of(
                                "the leader of group 0 runs an older release without restart leases: make sure to stop"
                                        + " only one node at a time."));
    }

    private void acquire(ClusterMap.Node node) throws IOException, InterruptedException {
        Lease held = lease(node, LEASE_MILLIS, NO_HOLDER);
        if (held.granted) {
            return;
        }
        ClusterReport report = attempt.report();
        if (!isBack(report, held)) {
            throw new Refusal(
                    Code.CONFLICT,
                    report.map().name(held.holder) + " was granted the restart lease " + (held.now - held.since) / 1000
                            + " s ago. Retry when it is back and up to date, or in "
                            + Math.max(1, Math.ceilDiv(held.until - held.now, 1000)) + " s");
        }
        Lease next = lease(node, LEASE_MILLIS, held.since);
        if (!next.granted) {
            throw new Refusal(Code.CONFLICT, report.map().name(next.holder) + " was just granted the restart lease");
        }
    }

    /** Returns whether the lease holder has restarted and caught up. */
    private static boolean isBack(ClusterReport report, Lease lease) {
        ClusterMap.Node holder = report.map().node(lease.holder);
        NodeStatus status = report.statusOf(lease.holder);
        return holder != null
                && status != null
                && status.uptimeMillis() < lease.now - lease.since
                && report.isUpToDate(holder);
    }

    /** @param ended the start of a lease whose holder is back */
    private Lease lease(ClusterMap.Node node, int millis, long ended) throws IOException, InterruptedException {
        return Lease.of(attempt.call(
                ReplicaRegistry.METADATA_GROUP, InternalCommand.RESTART_LEASE.words(node.id(), millis, ended)));
    }
}

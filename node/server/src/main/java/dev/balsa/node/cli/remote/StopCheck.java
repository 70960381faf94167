package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.GroupLeader;
import dev.balsa.node.client.ReplicaHealth;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.NodeReport;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node may stop. It first acquires the cluster's single restart lease through the log of the metadata
 * group, and then checks the replicas. The result stays valid because no other node is allowed to stop while the lease
 * is held. Used by one thread.
 */
public final class StopCheck {
    private static final int LEASE_MILLIS = 60_000;

    private final Supplier<ClusterReport> reports;
    private final GroupLeader first;
    private final Consumer<String> notes;

    public StopCheck(Supplier<ClusterReport> reports, ConnectOptions access, Consumer<String> notes) {
        this.reports = reports;
        this.first = new GroupLeader(0, reports, access);
        this.notes = notes;
    }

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

    /**
     * @param timeoutSeconds how long to retry while the answer is no
     * @return null if the node may stop within the next minute, otherwise the reason why not
     */
    public @Nullable String ask(String name, int timeoutSeconds) throws IOException, InterruptedException {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
        while (true) {
            boolean last = System.nanoTime() - until >= 0;
            try {
                String objection = ask(name);
                if (objection == null || last) {
                    return objection;
                }
            } catch (GroupLeader.NoAnswer silence) {
                if (last) {
                    throw silence;
                }
            }
            Thread.sleep(GroupLeader.PAUSE_MILLIS);
        }
    }

    private @Nullable String ask(String name) throws IOException, InterruptedException {
        ClusterReport report = reports.get();
        ClusterMap.Node node = report.node(name);
        if (report.map().nodes().size() == 1) {
            return null;
        }
        Lease lease = lease(node, LEASE_MILLIS, -1);
        if (lease != null && !lease.granted()) {
            report = reports.get();
            if (!isBack(report, lease)) {
                return report.map().name(lease.holder()) + " was granted the restart lease "
                        + (lease.now() - lease.since()) / 1000
                        + " s ago. Retry when it is back and up to date, or in "
                        + Math.max(1, (lease.until() - lease.now() + 999) / 1000) + " s";
            }
            lease = lease(node, LEASE_MILLIS, lease.since());
            if (lease != null && !lease.granted()) {
                return report.map().name(lease.holder()) + " was just granted the restart lease";
            }
        }
        String objection = ReplicaHealth.objection(reports.get(), node);
        if (objection != null && lease != null) {
            var _ = lease(node, 0, -1);
        }
        return objection;
    }

    /** Returns whether the lease holder has restarted and caught up. */
    private static boolean isBack(ClusterReport report, Lease lease) {
        for (ClusterReport.Answer answer : report.answers()) {
            if (answer.node().id().equals(lease.holder())) {
                NodeReport status = answer.report();
                return status != null
                        && status.number("uptime-millis") < lease.now() - lease.since()
                        && ReplicaHealth.isUpToDate(report, answer.node());
            }
        }
        return false;
    }

    /** @return null if the metadata group's leader runs an older release without restart leases */
    private @Nullable Lease lease(ClusterMap.Node node, int millis, long over)
            throws IOException, InterruptedException {
        try {
            return Lease.of(first.ask(InternalCommand.RESTART_LEASE.array(node.id(), millis, over)));
        } catch (UserError e) {
            if (!String.valueOf(e.getMessage()).startsWith("ERR unknown")) {
                throw e;
            }
            notes.accept("the leader of group 0 runs an older release without restart leases: make sure to stop only"
                    + " one node at a time.");
            return null;
        }
    }
}

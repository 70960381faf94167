package dev.balsa.node.health;

import dev.balsa.proto.internal.NodeReport;
import dev.balsa.proto.resp.RespWriter;
import java.util.List;

/**
 * The facts about one node that the health checks need beyond its replicas. They are the field {@code health} of BALSA
 * STATUS. Times are durations by the node's own clock. A node of an older release reports none, which reads as healthy.
 *
 * @param memoryLimitBytes {@code maxmemory} or the machine's limit; 0 if the node can evict
 * @param pausedMillis the rest of a CLIENT PAUSE
 * @param backupEveryMillis 0 if the node has no {@code backup-to}
 * @param backupAgeMillis the age of the newest full backup; 0 if this node knows of none
 * @param backupLogAgeMillis the age of the newest archived change; 0 if this node archives none
 * @param stuck one line for each operation that keeps failing
 * @param failureAgeMillis the time since the last background failure
 * @param certificateMillis the remaining validity of the TLS certificate; 0 if there is none
 * @param changedSettings the directives that differ from this node's configuration, separated by spaces
 */
public record NodeFacts(
        long diskFreeBytes,
        long diskReserveBytes,
        long memoryLimitBytes,
        boolean heapFull,
        boolean scriptBusy,
        long pausedMillis,
        boolean followsSource,
        boolean snapshotFailed,
        long backupEveryMillis,
        long backupAgeMillis,
        long backupLogAgeMillis,
        String stuck,
        long failureAgeMillis,
        long certificateMillis,
        String changedSettings) {

    public static final String FIELD = "health";

    public static NodeFacts of(NodeReport status) {
        NodeReport facts = new NodeReport(NodeReport.map(status.fields().getOrDefault(FIELD, List.of())));
        return new NodeFacts(
                facts.number("disk-free-bytes"),
                facts.number("disk-reserve-bytes"),
                facts.number("memory-limit-bytes"),
                facts.number("heap-full") != 0,
                facts.number("script-busy") != 0,
                facts.number("paused-millis"),
                facts.number("follows-source") != 0,
                facts.number("snapshot-failed") != 0,
                facts.number("backup-every-millis"),
                facts.number("backup-age-millis"),
                facts.number("backup-log-age-millis"),
                facts.text("stuck"),
                facts.number("failure-age-millis"),
                facts.number("certificate-millis"),
                facts.text("changed-settings"));
    }

    public void write(RespWriter reply) {
        reply.map(15);
        reply.entry("disk-free-bytes", diskFreeBytes);
        reply.entry("disk-reserve-bytes", diskReserveBytes);
        reply.entry("memory-limit-bytes", memoryLimitBytes);
        reply.entry("heap-full", heapFull ? 1 : 0);
        reply.entry("script-busy", scriptBusy ? 1 : 0);
        reply.entry("paused-millis", pausedMillis);
        reply.entry("follows-source", followsSource ? 1 : 0);
        reply.entry("snapshot-failed", snapshotFailed ? 1 : 0);
        reply.entry("backup-every-millis", backupEveryMillis);
        reply.entry("backup-age-millis", backupAgeMillis);
        reply.entry("backup-log-age-millis", backupLogAgeMillis);
        reply.entry("stuck", stuck);
        reply.entry("failure-age-millis", failureAgeMillis);
        reply.entry("certificate-millis", certificateMillis);
        reply.entry("changed-settings", changedSettings);
    }
}

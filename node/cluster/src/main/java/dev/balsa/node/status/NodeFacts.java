package dev.balsa.node.status;

import dev.balsa.proto.internal.RecordCodec.Added;
import java.util.Optional;

/**
 * The facts about one node that the health checks need beyond its replicas. They are the field {@code health} of BALSA
 * STATUS. Times are durations by the node's own clock. A node of an older release reports none, which reads as healthy.
 *
 * @param memoryLimitBytes {@code maxmemory} or the machine's limit; 0 if the node can evict, or move values to disk
 * @param pausedMillis the rest of a CLIENT PAUSE
 * @param backupEveryMillis 0 if the node has no {@code backup-to}
 * @param backupAgeMillis the age of the newest full backup; 0 if this node knows of none
 * @param backupLogAgeMillis the age of the newest archived change; 0 if this node archives none
 * @param stuck one line for each operation that keeps failing
 * @param failureAgeMillis the time since the last background failure
 * @param certificateMillis the remaining validity of the TLS certificate; 0 if there is none
 * @param changedSettings the directives that differ from this node's configuration, separated by spaces
 * @param safeguards the settings of the process that protect the cluster only if all nodes agree, one per line
 * @param backupGap why the change log has recently lost changes; empty if it has not
 * @param fullDatabases one line for each database that nears its limit and cannot evict
 * @param clockErrorMillis how far the wall clock is ahead of the cluster's time, or behind it if negative
 * @param logLeadMillis how far the log time of a group that this node leads is ahead of the cluster's time
 * @param delays absent if the node runs an older release
 * @param tier absent while the disk tier is disabled and empty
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
        String changedSettings,
        Optional<String> safeguards,
        @Added String backupGap,
        @Added long backupBufferBytes,
        @Added String fullDatabases,
        @Added long clockErrorMillis,
        @Added long logLeadMillis,
        Optional<DelayFacts> delays,
        Optional<TierFacts> tier) {

    public static final NodeFacts NONE = new NodeFacts(
            0,
            0,
            0,
            false,
            false,
            0,
            false,
            false,
            0,
            0,
            0,
            "",
            0,
            0,
            "",
            Optional.empty(),
            "",
            0,
            "",
            0,
            0,
            Optional.empty(),
            Optional.empty());
}

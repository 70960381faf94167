package dev.balsa.node.health;

import java.util.Locale;

/** A kind of problem, with its severity, its alert and the operator's next step. The most urgent come first. */
public enum Check {
    NO_LEADER(
            Severity.CRITICAL,
            "BalsaGroupWithoutLeader",
            "Start the members that are down, and check the network between them. If a majority is lost permanently,"
                    + " run 'balsa cluster recover'."),
    WRITES_REFUSED(
            Severity.CRITICAL,
            "BalsaWritesRefused",
            "Free disk space or repair the disks of these nodes. Writes resume without a restart."),
    OUT_OF_MEMORY(
            Severity.CRITICAL,
            "BalsaOutOfMemory",
            "Delete keys, raise maxmemory, or set a maxmemory-policy that evicts."),
    HEAP_FULL(
            Severity.CRITICAL,
            "BalsaHeapFull",
            "Delete keys, or raise -Xmx in BALSA_JAVA_OPTS and restart one node at a time."),
    TIER_FULL(
            Severity.CRITICAL,
            "BalsaTierFull",
            "Delete keys, raise tier-max-bytes, or set a maxmemory-policy that evicts."),
    SCRIPT_BUSY(Severity.CRITICAL, "BalsaScriptBusy", "Stop the script with SCRIPT KILL or FUNCTION KILL."),
    REPLICAS_DIFFER(
            Severity.CRITICAL,
            "BalsaReplicasDiffer",
            "Start the nodes that have executed the command with empty directories, one at a time."),
    WRITES_PAUSED(Severity.WARNING, "BalsaWritesPaused", "Run CLIENT UNPAUSE, or wait until the pause ends."),
    MIGRATION_UNFINISHED(
            Severity.WARNING,
            "BalsaMigrationUnfinished",
            "Keep 'balsa migrate' running until 'balsa migrate finish', or run 'balsa migrate abort'."),
    NODE_DOWN(
            Severity.WARNING,
            "BalsaMemberMissing",
            "Start the node. If its machine is gone, run 'balsa cluster replace' or 'balsa cluster remove'."),
    REPLICA_FAILED(Severity.WARNING, "BalsaReplicaIll", "Check the disk and the log of this node."),
    REPLICA_BEHIND(
            Severity.WARNING,
            "BalsaFollowerBehind",
            "Wait until the node has caught up. If it makes no progress, check its log, its disk and its Raft port."),
    NO_TOLERANCE(
            Severity.WARNING,
            "BalsaOneFailureFromStop",
            "Restore the other members or add nodes, and stop no node meanwhile."),
    SLOW_DISK(
            Severity.WARNING,
            "BalsaSlowDisk",
            "Look for other users of the disk, and for an exhausted IOPS quota. Writes and elections wait for it."),
    PROCESS_STARVED(
            Severity.WARNING,
            "BalsaProcessStarved",
            "Raise the CPU limit of the process, or move other work off its machine. Check that it does not swap."),
    DISK_LOW(Severity.WARNING, "BalsaDiskFull", "Free disk space, or enlarge the volume."),
    MEMORY_LOW(
            Severity.WARNING,
            "BalsaMemoryFull",
            "Delete keys, raise maxmemory, or set a maxmemory-policy that evicts."),
    TIER_FAILING(
            Severity.WARNING,
            "BalsaTierFails",
            "Free space on the disk of the tier, or repair it. If the problem remains, restart the node."),
    TIER_LOW(
            Severity.WARNING,
            "BalsaTierLow",
            "Delete keys, raise tier-max-bytes, or set a maxmemory-policy that evicts."),
    DATABASE_FULL(
            Severity.WARNING,
            "BalsaDatabaseFull",
            "Delete keys of the database, or change its limit in database-memory."),
    BACKUP_FAILING(
            Severity.WARNING,
            "BalsaBackupFails",
            "Check backup-to and its credentials. The nodes buffer up to backup-buffer-bytes of changes meanwhile."),
    BACKUP_GAP(
            Severity.WARNING,
            "BalsaBackupGap",
            "A new full backup starts by itself. 'balsa backup list' shows the moments that cannot be restored."),
    BACKUP_OLD(
            Severity.WARNING,
            "BalsaBackupOld",
            "Check the log of the node that writes the backups, and start one there with BALSA BACKUP."),
    BACKUP_MISSING(
            Severity.WARNING,
            "BalsaBackupMissing",
            "Check backup-to, and the log of the leader of the metadata group."),
    SNAPSHOT_FAILING(
            Severity.WARNING,
            "BalsaSnapshotFails",
            "Check the node's log and disk, then run BGREWRITEAOF or BGSAVE there."),
    OPERATION_STUCK(
            Severity.WARNING,
            "BalsaOperationStuck",
            "Remove the cause, or stop a slot migration with 'balsa cluster cancel'."),
    BACKGROUND_FAILURE(
            Severity.WARNING,
            "BalsaBackgroundFailure",
            "Read the stack trace in the node's log, and report it if it is a bug."),
    CLOCK_WRONG(Severity.WARNING, "BalsaClockWrong", "Synchronize the clock of this node, for example with NTP."),
    LOG_TIME_AHEAD(
            Severity.WARNING,
            "BalsaLogTimeAhead",
            "Run 'balsa cluster finalize-upgrade', after which the leaders set the log time back."),
    CERTIFICATE_EXPIRING(
            Severity.WARNING,
            "BalsaCertificateEnds",
            "Replace the certificate files. They are reloaded without a restart."),
    VERSIONS_DIFFER(Severity.WARNING, "BalsaVersionsDiffer", "Finish the rolling upgrade, or roll it back."),
    SETTINGS_DIFFER(
            Severity.WARNING,
            "BalsaSettingsDiffer",
            "Set one value for all nodes with CONFIG SET, or correct the configuration files.");

    /** A critical problem makes commands fail now. A warning is a risk, or a state that must not last. */
    public enum Severity {
        OK,
        WARNING,
        CRITICAL;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Severity severity;
    private final String alert;
    private final String remedy;

    Check(Severity severity, String alert, String remedy) {
        this.severity = severity;
        this.alert = alert;
        this.remedy = remedy;
    }

    /** Returns the name in JSON and in metric labels. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public Severity severity() {
        return severity;
    }

    /** Returns the name of the Prometheus alert, which is also the title of the runbook entry. */
    public String alert() {
        return alert;
    }

    public String remedy() {
        return remedy;
    }
}

package dev.balsa.node.backup;

import java.util.List;

/**
 * The state of a node's automatic backups.
 *
 * @param place the destination; empty if this node does not write backups
 * @param backups the oldest first
 * @param periods the moments that can be restored, apart from those in the log of an earlier release
 * @param logMillis the time up to which all changes are archived; 0 = none
 * @param copying whether a full backup is in progress
 * @param error what is failing; empty if nothing is
 * @param gap why the log has recently lost changes; empty if it has not
 */
public record BackupStatus(
        String place,
        List<Backup> backups,
        List<Period> periods,
        long logMillis,
        boolean copying,
        String error,
        String gap) {
    public static final BackupStatus NONE = failing("", "");

    public static BackupStatus failing(String place, String error) {
        return new BackupStatus(place, List.of(), List.of(), 0, false, error, "");
    }

    /** Returns the recovery point of the newest backup in milliseconds since the epoch, or 0 if there is none. */
    public long newestMillis() {
        return backups.isEmpty() ? 0 : backups.getLast().recoveryPoint().toEpochMilli();
    }

    /** Returns this status with another error, unless it has one. */
    public BackupStatus orError(String other) {
        return error.isEmpty() ? new BackupStatus(place, backups, periods, logMillis, copying, other, gap) : this;
    }
}

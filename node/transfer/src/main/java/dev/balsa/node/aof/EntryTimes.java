package dev.balsa.node.aof;

import java.util.Map;
import java.util.NavigableMap;

/**
 * Estimates when the commands of a backup's log ran, from its recovery points. Logs of backup format 1 need this: they
 * give the TTLs of hash fields as durations and do not record that a field expired. A node writes a recovery point
 * within a second of each change, so the estimate is good to about a second, and it errs towards keeping a field.
 *
 * @param points the time of each recovery point, by its offset in the file
 */
public record EntryTimes(NavigableMap<Long, Long> points) {
    private static final long INTERVAL_MILLIS = 1_000;

    /** Returns the latest time at which the command at an offset can have run. */
    long latest(long offset) {
        Map.Entry<Long, Long> next = points.ceilingEntry(offset);
        Map.Entry<Long, Long> last = points.lastEntry();
        return next != null ? next.getValue() : last != null ? last.getValue() + INTERVAL_MILLIS : 0;
    }

    /** Returns the earliest time at which the command at an offset can have run. */
    long earliest(long offset) {
        Map.Entry<Long, Long> previous = points.lowerEntry(offset);
        return Math.max(previous == null ? 0 : previous.getValue(), latest(offset) - INTERVAL_MILLIS);
    }
}

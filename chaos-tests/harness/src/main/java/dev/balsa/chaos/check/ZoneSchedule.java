package dev.balsa.chaos.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Places the clusters of {@link UniqueWrites}, deletions and reads of nil in time. Nothing may take effect within a
 * forward zone, and a read of nil needs a deletion after the preceding cluster.
 *
 * <p>The schedule is greedy. A deletion or a cluster that would change whether the register is nil waits for its
 * deadline, because a later deletion serves more reads and hides more clusters. A read that reaches its deadline
 * consumes the deletion with the earliest deadline. Owned by one thread.
 */
final class ZoneSchedule {
    /** Deadlines at the same index are met in this order. */
    private enum Kind {
        DELETION,
        NIL_READ,
        BACKWARD_ZONE,
        FORWARD_ZONE
    }

    /** A step that takes effect at one point between two indexes of the history. */
    private record Task(Kind kind, long release, long deadline) {}

    private static final Comparator<Task> BY_DEADLINE =
            Comparator.comparingLong(Task::deadline).thenComparing(Task::kind).thenComparingLong(Task::release);

    private final List<Task> tasks = new ArrayList<>();
    /** Maps the start of each forward zone to its end. */
    private final TreeMap<Long, Long> forwardZones = new TreeMap<>();

    void addDeletion(long start, long end) {
        tasks.add(new Task(Kind.DELETION, start, end));
    }

    void addNilRead(long start, long end) {
        tasks.add(new Task(Kind.NIL_READ, start, end));
    }

    void addCluster(long lastStart, long firstEnd) {
        if (firstEnd < lastStart) {
            forwardZones.put(firstEnd, lastStart);
        } else {
            tasks.add(new Task(Kind.BACKWARD_ZONE, lastStart, firstEnd));
        }
    }

    boolean isFeasible() {
        List<Task> all = new ArrayList<>();
        long occupiedUntil = Long.MIN_VALUE;
        for (Map.Entry<Long, Long> zone : forwardZones.entrySet()) {
            if (zone.getKey() < occupiedUntil) {
                return false;
            }
            occupiedUntil = zone.getValue();
            all.add(new Task(Kind.FORWARD_ZONE, zone.getKey(), zone.getKey()));
        }
        for (Task task : tasks) {
            // A task whose deadline lies within a forward zone must precede that zone.
            Map.Entry<Long, Long> zone = forwardZones.floorEntry(task.deadline);
            long deadline = zone != null && task.deadline < zone.getValue() ? zone.getKey() : task.deadline;
            if (deadline < task.release) {
                return false;
            }
            all.add(new Task(task.kind, task.release, deadline));
        }
        return servesEveryRead(all);
    }

    private static boolean servesEveryRead(List<Task> tasks) {
        Queue<Task> unreleased = new PriorityQueue<>(Comparator.comparingLong(Task::release));
        unreleased.addAll(tasks);
        TreeSet<Task> deletions = new TreeSet<>(BY_DEADLINE);
        // The waiting tasks are clusters while the register is nil, and reads of nil otherwise. A deletion completes
        // both: the clusters take effect just before it, and the reads just after it.
        Set<Task> waiting = new HashSet<>();
        boolean nil = true;
        for (Task due : tasks.stream().sorted(BY_DEADLINE).toList()) {
            while (!unreleased.isEmpty() && unreleased.element().release <= due.deadline) {
                Task task = unreleased.remove();
                if (task.kind == Kind.DELETION) {
                    deletions.add(task);
                } else if (task.kind == (nil ? Kind.BACKWARD_ZONE : Kind.NIL_READ)) {
                    waiting.add(task);
                }
            }
            boolean takesEffect = switch (due.kind) {
                case DELETION -> deletions.remove(due);
                case NIL_READ, BACKWARD_ZONE -> waiting.contains(due);
                case FORWARD_ZONE -> nil;
            };
            if (takesEffect) {
                if (due.kind == Kind.NIL_READ && deletions.pollFirst() == null) {
                    return false;
                }
                nil = due.kind == Kind.DELETION || due.kind == Kind.NIL_READ;
                waiting = new HashSet<>();
            }
        }
        return true;
    }
}

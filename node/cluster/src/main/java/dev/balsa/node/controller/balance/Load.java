package dev.balsa.node.controller.balance;

import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.ReplicaStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The load of a group.
 *
 * @param leader the leader's node ID
 * @param busy the group's share of the CPU time of the thread that runs its commands; 1 is a whole core
 * @param bytes the memory used by its keys
 */
record Load(String leader, double busy, long bytes) {
    /**
     * Caps the loop time attributed to a group. Time spent on other groups' entries or on a frontend is not this
     * group's load; time spent waiting for a CPU during its commands is.
     */
    private static final int LOOP_TO_WORK_MAX = 20;

    /**
     * Returns the loads, by group ID, of the groups that had the same leader in two successive BALSA STATUS reports.
     *
     * @param before the earlier reports by node ID, like {@code now}
     */
    static Map<Integer, Load> between(Map<String, NodeStatus> before, Map<String, NodeStatus> now) {
        Map<Integer, Load> loads = new TreeMap<>();
        now.forEach((node, status) -> {
            NodeStatus earlier = before.get(node);
            if (earlier != null && status.uptimeMillis() > earlier.uptimeMillis()) {
                loads.putAll(between(node, earlier, status));
            }
        });
        return loads;
    }

    private static Map<Integer, Load> between(String node, NodeStatus before, NodeStatus now) {
        Map<Integer, ReplicaStatus> earlier = new HashMap<>();
        before.groups().forEach(group -> earlier.put(group.id(), group));
        Map<ReplicaStatus, ReplicaStatus> led = new HashMap<>();
        Map<Long, Long> workOfLoops = new HashMap<>();
        for (ReplicaStatus group : now.groups()) {
            ReplicaStatus then = earlier.get(group.id());
            if (then != null && group.isLeader() && then.term() == group.term()) {
                led.put(group, then);
                workOfLoops.merge(group.loop(), grown(then.workNanos(), group.workNanos()), Long::sum);
            }
        }
        double nanos = grown(before.uptimeMillis(), now.uptimeMillis()) * 1e6;
        Map<Integer, Load> loads = new HashMap<>();
        led.forEach((group, then) -> {
            double perWork = (double) grown(then.loopNanos(), group.loopNanos())
                    / Math.max(1, workOfLoops.getOrDefault(group.loop(), 0L));
            double busy = Math.clamp(perWork, 1, LOOP_TO_WORK_MAX) * grown(then.workNanos(), group.workNanos()) / nanos;
            loads.put(group.id(), new Load(node, busy, group.usedBytes()));
        });
        return loads;
    }

    private static long grown(long before, long now) {
        return Math.max(0, now - before);
    }
}

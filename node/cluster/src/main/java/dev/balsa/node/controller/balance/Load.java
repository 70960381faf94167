package dev.balsa.node.controller.balance;

import dev.balsa.proto.internal.NodeReport;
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
    static Map<Integer, Load> between(Map<String, NodeReport> before, Map<String, NodeReport> now) {
        Map<Integer, Load> loads = new TreeMap<>();
        now.forEach((node, status) -> {
            NodeReport earlier = before.get(node);
            if (earlier != null && status.number("uptime-millis") > earlier.number("uptime-millis")) {
                loads.putAll(between(node, earlier, status));
            }
        });
        return loads;
    }

    private static Map<Integer, Load> between(String node, NodeReport before, NodeReport now) {
        Map<Long, NodeReport> earlier = new HashMap<>();
        before.list("groups").forEach(group -> earlier.put(group.number("id"), group));
        Map<NodeReport, NodeReport> led = new HashMap<>();
        Map<Long, Long> workOfLoops = new HashMap<>();
        for (NodeReport group : now.list("groups")) {
            NodeReport then = earlier.get(group.number("id"));
            if (then != null && group.text("role").equals("leader") && then.number("term") == group.number("term")) {
                led.put(group, then);
                workOfLoops.merge(group.number("loop"), grown("work-nanos", then, group), Long::sum);
            }
        }
        double nanos = grown("uptime-millis", before, now) * 1e6;
        Map<Integer, Load> loads = new HashMap<>();
        led.forEach((group, then) -> {
            double perWork = (double) grown("loop-nanos", then, group)
                    / Math.max(1, workOfLoops.getOrDefault(group.number("loop"), 0L));
            double busy = Math.clamp(perWork, 1, LOOP_TO_WORK_MAX) * grown("work-nanos", then, group) / nanos;
            loads.put((int) group.number("id"), new Load(node, busy, group.number("used-bytes")));
        });
        return loads;
    }

    private static long grown(String field, NodeReport before, NodeReport now) {
        return Math.max(0, now.number(field) - before.number(field));
    }
}

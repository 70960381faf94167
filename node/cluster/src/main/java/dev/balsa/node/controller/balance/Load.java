package dev.balsa.node.controller.balance;

import dev.balsa.proto.internal.NodeReport;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a group has to do.
 *
 * @param leader a node's id
 * @param busy its share of the processor time of the thread that runs its commands: 1 is a whole core
 * @param bytes that its keys take
 */
record Load(String leader, double busy, long bytes) {
    /**
     * A loop that only takes entries of other groups, or serves a front, is not busy with this one. One that waits for
     * a processor in the middle of its commands is.
     */
    private static final int LOOP_TO_WORK_MAX = 20;

    /**
     * Of the groups that one node has led from one BALSA STATUS to the next, by their ids.
     *
     * @param before by the nodes' ids, as is {@code now}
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

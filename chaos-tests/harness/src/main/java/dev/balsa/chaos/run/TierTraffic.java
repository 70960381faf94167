package dev.balsa.chaos.run;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Sums the counters of the disk tiers over all processes of a run. It asks each node every second, and therefore misses
 * the last moment of a process that is killed. Thread-safe.
 */
final class TierTraffic {
    private final TestCluster cluster;
    private final Map<Long, Result.TierUse> byProcess = new HashMap<>();
    private final ScheduledExecutorService poller = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("tier-traffic").factory());

    private TierTraffic(TestCluster cluster) {
        this.cluster = cluster;
    }

    static TierTraffic start(TestCluster cluster) {
        TierTraffic traffic = new TierTraffic(cluster);
        var _ = traffic.poller.scheduleWithFixedDelay(traffic::poll, 0, 1, TimeUnit.SECONDS);
        return traffic;
    }

    private synchronized void poll() {
        for (NodeProcess node : cluster.nodes()) {
            try {
                Map<String, String> info = TestCluster.info(node, "server", "tier");
                byProcess.put(
                        number(info, "process_id"),
                        new Result.TierUse(number(info, "tier_writes"), number(info, "tier_reads")));
            } catch (IOException down) {
                // The next poll may reach the node.
            }
        }
    }

    private static long number(Map<String, String> info, String field) throws IOException {
        String value = info.get(field);
        if (value == null) {
            throw new IOException("INFO lacks " + field);
        }
        return Long.parseLong(value);
    }

    /** Ends the polling, and returns the sums. */
    synchronized Result.TierUse finish() {
        poller.shutdown();
        poll();
        return new Result.TierUse(
                byProcess.values().stream().mapToLong(Result.TierUse::moved).sum(),
                byProcess.values().stream().mapToLong(Result.TierUse::read).sum());
    }
}

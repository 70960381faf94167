package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.Simulator;
import dev.balsa.chaos.workload.Workload;
import dev.balsa.chaos.workload.Workloads;
import dev.balsa.proxy.config.ConnectionDirectives;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * What a seed chooses: a topology, and numbered parts, which are settings, workloads and faults. Each seed uses only a
 * few kinds of faults and settings (swarm testing), because some bugs hide from a mixture of all.
 */
final class Scenario {
    /** Each row is a directive and its values. Small limits and short times bring rare paths within reach. */
    private static final List<List<String>> SETTINGS = Stream.of(
            "read-consistency leader-lease replica-lease replica-lease",
            "read-consistency leader-lease replica-lease replica-lease",
            "lease-millis 50 1000",
            "election-timeout-millis 100 200",
            "io-threads 2 3",
            "snapshot-log-bytes 1mb",
            "batch-max-commands 1 2",
            "entries-in-flight-max 1 2",
            "spread-leaders-after-millis 500",
            "route-timeout-millis 300 1500",
            "write-recovery-timeout-millis 0 500 2000",
            "cross-group-atomicity atomic",
            "balance-after-seconds 1 3",
            "zone $ZONE")
            .map(row -> List.of(row.split(" ", -1))).toList();

    private static final List<String> WORKLOADS = List.of("register", "register", "counter", "counter", "append",
            "bank", "set", "queue", "stream", "expiry", "lock", "pubsub", "pubsub", "multi", "append-groups",
            "append-groups", "bank-groups", "pair-groups", "queue-groups", "commands");

    private static final long SLACK_MILLIS = 10;

    private final Simulator.Run run;
    private final Random random;
    private final int nodes;
    private final int groups;
    private final int proxies;
    private final int millis;
    private final long latencyNanos;
    private final long syncNanos;
    private final int windowBytes;
    private final boolean drifts;
    private final int preemptionInterval;
    private final long preemptionNanos;
    private final SortedMap<Integer, String> parts = new TreeMap<>();
    private final List<String> directives = new ArrayList<>();
    private final List<Load> loads = new ArrayList<>();
    private final List<Injection> injections = new ArrayList<>();
    private int partCount;

    /** @param pauseMicros the mean time between two operations of a client */
    record Load(String name, Workload workload, int clients, long pauseMicros, long seed) {}

    /** @param seed chooses the victim and the details */
    record Injection(int atMillis, Fault fault, int forMillis, long seed) {}

    Scenario(Simulator.Run run) {
        this.run = run;
        // Consecutive seeds of Random begin with similar numbers.
        random = new Random(new SplittableRandom(run.seed()).split().nextLong());
        nodes = pick(1, 3, 3, 3, 3, 3, 3, 4, 5);
        groups = pick(1, 2, 2, 2, 3, 3);
        proxies = pick(0, 1, 1, 2);
        millis = pick(1_000, 2_000, 2_000, 4_000);
        latencyNanos = pick(50_000, 500_000, 2_000_000, 8_000_000);
        syncNanos = pick(50_000, 1_000_000, 8_000_000);
        windowBytes = pick(4 << 10, 64 << 10, 1 << 20);
        drifts = random.nextBoolean();
        preemptionInterval = pick(Integer.MAX_VALUE, 1_000, 100);
        preemptionNanos = pick(100_000, 3_000_000, preemptionInterval * 100_000);
        List<Fault> kinds = Fault.some(random);
        chooseSettings();
        chooseLoads(kinds.contains(Fault.CLOCK_JUMP));
        chooseInjections(kinds);
    }

    private int pick(int... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Numbers a part, and returns whether the run has it. */
    private boolean includes(String description) {
        boolean included = !run.without().contains(++partCount);
        if (included) {
            parts.put(partCount, description);
        }
        return included;
    }

    private void chooseSettings() {
        for (List<String> row : SETTINGS) {
            String line = row.getFirst() + " " + row.get(random.nextInt(1, row.size()));
            if (random.nextInt(4) == 0 && includes(line)) {
                directives.add(line);
            }
        }
    }

    private void chooseLoads(boolean clocksJump) {
        Workloads.Limits limits = new Workloads.Limits(clocksJump ? TimeUnit.DAYS.toMillis(1) : SLACK_MILLIS, 1);
        Set<String> names = new TreeSet<>();
        for (int i = pick(1, 1, 2, 3); i > 0; i--) {
            names.add(WORKLOADS.get(random.nextInt(WORKLOADS.size())));
        }
        for (String name : names) {
            int clients = pick(2, 3, 5, 5);
            // The operations of a run stay few enough to check, and some runs still have concurrent ones.
            long pauseMicros = 1_000L * millis * clients * names.size() / pick(100, 200, 400);
            Load load = new Load(name, Workloads.named(name).make(limits), clients, pauseMicros, random.nextLong());
            if (includes(clients + " clients of the workload " + name)) {
                loads.add(load);
                directives.addAll(load.workload.directives());
            }
        }
    }

    private void chooseInjections(List<Fault> kinds) {
        for (int at : random.ints(pick(1, 2, 4, 8), 0, millis).sorted().toArray()) {
            Injection injection = new Injection(at, kinds.get(random.nextInt(kinds.size())),
                    random.nextInt(1, pick(100, 1_000, 1_000, 3_000, 7_000)), random.nextLong());
            if (includes(injection.fault + " at " + at + " ms, for " + injection.forMillis + " ms")) {
                injections.add(injection);
            }
        }
    }

    String topology() {
        return "nodes " + nodes + ", groups " + groups + ", proxies " + proxies + ", latency "
                + TimeUnit.NANOSECONDS.toMicros(latencyNanos) + " us, fsync " + TimeUnit.NANOSECONDS.toMicros(syncNanos)
                + " us" + (drifts ? ", drifting clocks" : "")
                + (preemptionInterval == Integer.MAX_VALUE ? "" : ", preempted threads");
    }

    SortedMap<Integer, String> parts() {
        return parts;
    }

    List<String> nodeDirectives() {
        return directives;
    }

    List<String> proxyDirectives() {
        return directives.stream().filter(line -> ConnectionDirectives.ALL.stream()
                .anyMatch(shared -> line.startsWith(shared.name() + " "))).toList();
    }

    List<Load> loads() {
        return loads;
    }

    List<Injection> injections() {
        return injections;
    }

    int nodes() {
        return nodes;
    }

    int groups() {
        return groups;
    }

    int proxies() {
        return proxies;
    }

    int millis() {
        return millis;
    }

    long latencyNanos() {
        return latencyNanos;
    }

    long syncNanos() {
        return syncNanos;
    }

    int windowBytes() {
        return windowBytes;
    }

    boolean drifts() {
        return drifts;
    }

    int preemptionInterval() {
        return preemptionInterval;
    }

    long preemptionNanos() {
        return preemptionNanos;
    }
}

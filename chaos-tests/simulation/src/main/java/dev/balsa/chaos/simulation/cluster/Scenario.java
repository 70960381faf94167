package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.RareState;
import dev.balsa.chaos.simulation.Simulator;
import dev.balsa.chaos.workload.Workload;
import dev.balsa.chaos.workload.Workloads;
import dev.balsa.proto.log.ClusterVersion;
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
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a seed chooses: a topology, and numbered parts, which are settings, workloads and faults. Each seed uses only a
 * few kinds of faults and settings (swarm testing), because some bugs hide from a mixture of all.
 */
final class Scenario {
    /** Each row is a directive and its values. Small limits and short times bring rare paths within reach. */
    private static final List<List<String>> SETTINGS = rows(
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
            "busy-reply-threshold 60",
            "feed-max-bytes 1mb");

    private static final List<List<String>> PLACEMENT_SETTINGS =
            rows("balance-after-seconds 1 3", "replace-dead-after-seconds 1", "zone $ZONE");

    /** The settings under which a cluster loses keys by design. */
    private static final List<List<String>> MEMORY_SETTINGS = rows(
            "maxmemory 20kb 100kb 400kb 2mb",
            "maxmemory-policy allkeys-lru allkeys-lfu allkeys-random volatile-ttl volatile-lru volatile-random");

    /** The settings under which a cluster refuses commands by design. */
    private static final List<List<String>> LIMITS = rows(
            "cross-group-commands no",
            "cross-group-max-bytes 100 2mb",
            "blocked-clients-max 1",
            "waiting-max-bytes 1mb",
            "apply-queue-max-bytes 1mb",
            "command-max-bytes 1mb",
            "batch-max-bytes 1kb",
            "notify-keyspace-events KEA KEAm");

    /** The workloads of the chaos harness, and those of the simulation. Repeated names are chosen more often. */
    private static final List<String> WORKLOADS = List.of(
            "register",
            "register",
            "counter",
            "counter",
            "append",
            "bank",
            "set",
            "queue",
            "stream",
            "expiry",
            "lock",
            "pubsub",
            "pubsub",
            "multi",
            "append-groups",
            "append-groups",
            "bank-groups",
            "pair-groups",
            "queue-groups",
            "differential",
            "differential",
            "differential",
            "differential",
            "pipeline",
            "pipeline",
            "pipeline",
            "pipeline",
            "pipeline",
            "arbitrary",
            "arbitrary",
            "backup",
            "backup");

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
    /** Whether the scenario begins with a slot migration, so that the other faults meet it. */
    private final boolean migrates;
    /** Whether the scenario begins with fewer replicas than nodes, so that the controllers place them. */
    private final boolean places;
    /** Whether the scenario begins by cutting off a leader for longer than an election, while clients read from it. */
    private final boolean deposes;

    private final boolean tinyPieces;
    private final int clusterVersion;
    private final int preemptionInterval;
    private final long preemptionNanos;
    private final SortedMap<Integer, String> parts = new TreeMap<>();
    private final List<String> directives = new ArrayList<>();
    private final List<Function<Cluster, Load>> loads = new ArrayList<>();
    private final List<Injection> injections = new ArrayList<>();
    private int partCount;

    /**
     * A fault of the scenario.
     *
     * @param trigger the state that the fault waits for after its time has come; null for none
     * @param seed chooses the victim and the details
     */
    record Injection(int atMillis, @Nullable RareState trigger, Fault fault, int forMillis, long seed) {}

    Scenario(Simulator.Run run) {
        this.run = run;
        // Consecutive seeds of Random begin with similar numbers.
        random = new Random(new SplittableRandom(run.seed()).split().nextLong());
        places = random.nextInt(16) == 0;
        deposes = !places && random.nextInt(8) == 0;
        nodes = places ? pick(4, 4, 5) : deposes ? pick(3, 3, 3, 5) : pick(1, 3, 3, 3, 3, 3, 3, 3, 4, 5);
        groups = places ? pick(2, 3, 4) : deposes ? 1 : pick(1, 2, 2, 2, 3, 3);
        proxies = pick(0, 1, 1, 2);
        millis = pick(1_000, 1_000, 2_000, 2_000, 3_000);
        latencyNanos = pick(50_000, 500_000, 2_000_000, 8_000_000);
        syncNanos = pick(50_000, 1_000_000, 8_000_000);
        windowBytes = pick(4 << 10, 64 << 10, 1 << 20);
        drifts = random.nextBoolean();
        preemptionInterval = pick(Integer.MAX_VALUE, 1_000, 100);
        preemptionNanos = pick(100_000, 3_000_000, preemptionInterval * 100_000);
        migrates = !deposes && random.nextInt(5) == 0;
        tinyPieces = random.nextInt(4) < (migrates ? 3 : 1);
        boolean destructive = !deposes && random.nextInt(10) == 0;
        clusterVersion = destructive ? pick(1, 2, 3, 4, 4) : ClusterVersion.NEWEST.number();
        List<Fault> kinds = chooseKinds();
        if (deposes) {
            chooseSettings(rows("election-timeout-millis 100 200"), 1);
        }
        chooseSettings(SETTINGS, 4);
        chooseSettings(PLACEMENT_SETTINGS, places ? 2 : 8);
        if (destructive) {
            chooseSettings(MEMORY_SETTINGS, 2);
            chooseSettings(LIMITS, 4);
        }
        Set<String> workloads = chooseLoads(destructive, kinds.contains(Fault.CLOCK_JUMP));
        chooseInjections(kinds);
        boolean commits = groups > 1 && workloads.stream().anyMatch(name -> name.endsWith("-groups"));
        if (commits && nodes > 1 && random.nextInt(3) == 0) {
            loseCommitReplies();
        }
    }

    private static List<List<String>> rows(String... rows) {
        return Stream.of(rows).map(row -> List.of(row.split(" ", -1))).toList();
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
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

    private List<Fault> chooseKinds() {
        List<Fault> kinds = new ArrayList<>();
        Stream.generate(() -> any(Fault.FAILURES)).limit(pick(1, 1, 2, 3, 5)).forEach(kinds::add);
        Stream.generate(() -> any(Fault.COMMANDS)).limit(pick(0, 0, 0, 1, 1, 2)).forEach(kinds::add);
        if (places) {
            kinds.replaceAll(kind -> kind == Fault.WIPE ? Fault.JOIN : kind);
        } else if (kinds.contains(Fault.WIPE)) {
            kinds.removeAll(Fault.SHRINKING);
        }
        return kinds;
    }

    private void chooseSettings(List<List<String>> rows, int oneIn) {
        for (List<String> row : rows) {
            String line = row.getFirst() + " " + any(row.subList(1, row.size()));
            if (random.nextInt(oneIn) == 0 && includes(line)) {
                directives.add(line);
            }
        }
    }

    private Set<String> chooseLoads(boolean destructive, boolean clocksJump) {
        Set<String> names = new TreeSet<>();
        for (int i = pick(1, 1, 2, 3); i > 0; i--) {
            names.add(
                    destructive
                            ? "destructive"
                            : deposes
                                    ? "pipeline"
                                    : migrates && random.nextBoolean() ? "differential" : any(WORKLOADS));
        }
        for (String name : names) {
            int clients = name.matches("register|pipeline|pubsub") ? pick(5, 7) : pick(2, 3, 5);
            long pauseMicros = 1_000L * millis * clients * names.size() / pick(60, 120, 240);
            Load.Plan plan = new Load.Plan(name, clients, pauseMicros, random.nextLong());
            if (includes(clients + " clients of the workload " + name)) {
                loads.add(load(plan, clocksJump ? TimeUnit.DAYS.toMillis(1) : SLACK_MILLIS));
            }
        }
        return names;
    }

    /** Adds the directives that a workload needs, and returns its factory. */
    private Function<Cluster, Load> load(Load.Plan plan, long slackMillis) {
        switch (plan.name()) {
            case "arbitrary", "destructive" -> {
                return cluster -> new ArbitraryLoad(plan, cluster, plan.name().equals("destructive"));
            }
            case "differential" -> {
                return cluster -> new DifferentialLoad(plan, cluster);
            }
            case "pipeline" -> {
                return cluster -> new PipelineLoad(plan, cluster);
            }
            case "backup" -> {
                directives.addAll(BackupLoad.directives());
                return cluster -> new BackupLoad(plan, cluster);
            }
            default -> {
                Workload workload = Workloads.named(plan.name()).make(new Workloads.Limits(slackMillis, 1));
                directives.addAll(workload.directives());
                return cluster -> new Clients(plan, workload, cluster);
            }
        }
    }

    private void chooseInjections(List<Fault> kinds) {
        if (places) {
            inject(0, null, Fault.REPLICAS);
        }
        if (deposes) {
            inject(random.nextInt(millis / 2), null, any(Fault.DEPOSING));
        }
        if (migrates) {
            inject(random.nextInt(millis / 2), null, groups == 1 ? Fault.RESHARD : any(Fault.MIGRATIONS));
        }
        List<RareState> triggers = migrates ? RareState.MIGRATION_STEPS : RareState.COMMIT_STEPS;
        for (int at : random.ints(pick(1, 2, 4, 8), 0, places ? 3 * millis : millis)
                .sorted()
                .toArray()) {
            Fault fault = any(kinds);
            inject(at, random.nextInt(migrates ? 2 : 8) == 0 ? any(triggers) : null, fault);
        }
    }

    /** A frontend has to query the outcome of a commit only if session recovery does not supply it. */
    private void loseCommitReplies() {
        chooseSettings(rows("write-recovery-timeout-millis 0"), 1);
        injectThrice(2 * millis, null, Fault.KILL);
        injectThrice(millis, RareState.TRANSACTION_COMMITTING, Fault.LOSE_REPLIES);
    }

    private void injectThrice(int withinMillis, @Nullable RareState trigger, Fault fault) {
        for (int at : random.ints(3, 0, withinMillis).sorted().toArray()) {
            inject(at, trigger, fault);
        }
    }

    private void inject(int atMillis, @Nullable RareState trigger, Fault fault) {
        boolean outlastsTimeouts = random.nextInt(trigger == null ? 25 : 5) == 0;
        int forMillis = deposes && Fault.DEPOSING.contains(fault)
                ? random.nextInt(500, 1_500)
                : random.nextInt(1, outlastsTimeouts ? 14_000 : pick(100, 1_000, 2_000, 3_000));
        Injection injection = new Injection(atMillis, trigger, fault, forMillis, random.nextLong());
        if (includes(fault + " at " + atMillis + " ms" + (trigger == null ? "" : " and then at '" + trigger + "'")
                + (Fault.FAILURES.contains(fault) ? ", for " + forMillis + " ms" : ""))) {
            injections.add(injection);
        }
    }

    String topology() {
        return "nodes " + nodes + ", groups " + groups + ", proxies " + proxies + ", latency "
                + TimeUnit.NANOSECONDS.toMicros(latencyNanos) + " us, fsync " + TimeUnit.NANOSECONDS.toMicros(syncNanos)
                + " us" + (drifts ? ", drifting clocks" : "")
                + (preemptionInterval == Integer.MAX_VALUE ? "" : ", preempted threads")
                + (tinyPieces ? ", tiny pieces" : "")
                + (clusterVersion == ClusterVersion.NEWEST.number() ? "" : ", cluster version " + clusterVersion);
    }

    SortedMap<Integer, String> parts() {
        return parts;
    }

    List<String> nodeDirectives() {
        return directives;
    }

    List<String> proxyDirectives() {
        return directives.stream()
                .filter(line ->
                        ConnectionDirectives.ALL.stream().anyMatch(shared -> line.startsWith(shared.name() + " ")))
                .toList();
    }

    List<Function<Cluster, Load>> loads() {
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

    boolean tinyPieces() {
        return tinyPieces;
    }

    int clusterVersion() {
        return clusterVersion;
    }
}

package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.RareState;
import dev.balsa.chaos.simulation.trial.Choices;
import dev.balsa.chaos.simulation.trial.Episode;
import dev.balsa.chaos.simulation.trial.Failure;
import dev.balsa.chaos.simulation.trial.Fault;
import dev.balsa.chaos.workload.Workload;
import dev.balsa.chaos.workload.Workloads;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proxy.config.ConnectionDirectives;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a seed chooses: a topology, settings, workloads, and the faults of each episode. Each seed uses only a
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
            "log-memory-max-bytes 1mb",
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
            "arbitrary",
            "arbitrary",
            "backup",
            "backup",
            "search",
            "search",
            "events",
            "events",
            "handoff",
            "login");

    private static final Pattern WITHOUT_TTLS =
            Pattern.compile("register|counter|append|bank|set|queue|stream|pubsub|multi|backup|search|login|.*-groups");

    private static final long SLACK_MILLIS = 10;
    private static final long FILLER_PAUSE_MICROS = 40_000;

    private final Choices choices;
    private final int nodes;
    private final int groups;
    private final int proxies;
    /** Whether the episodes begin with a slot migration, so that the other faults meet it. */
    private final boolean migrates;
    /** Whether the scenario begins with fewer replicas than nodes, so that the controllers place them. */
    private final boolean places;
    /** Whether the episodes begin by cutting off a leader for longer than an election, while clients read from it. */
    private final boolean deposes;

    /** Whether some episodes lose the quorum. Only a few workloads can tell which writes a recovery may drop. */
    private final boolean recovers;

    /** Whether the links between servers break in each episode, with writes and blocked commands in flight. */
    private final boolean breaksLinks;

    private final boolean tinyPieces;
    private final int clusterVersion;
    private final boolean destructive;
    /** Whether the workloads commit across groups, and whether the episodes then lose the replies of commits. */
    private final boolean commits;

    private final boolean losesCommitReplies;
    private final boolean flushes;
    /** Null if no node has a disk tier. */
    private final @Nullable TierLayout tier;

    private final List<Fault<? super Cluster>> kinds = new ArrayList<>();
    private final List<String> directives = new ArrayList<>();
    private final List<Function<Cluster, Load>> loads = new ArrayList<>();

    Scenario(Choices choices) {
        this.choices = choices;
        places = choices.oneIn(16);
        deposes = !places && choices.oneIn(8);
        recovers = !places && !deposes && choices.oneIn(12);
        nodes = places
                ? choices.pick(4, 4, 5)
                : recovers
                        ? choices.pick(3, 3, 4, 5)
                        : deposes ? choices.pick(3, 3, 3, 5) : choices.pick(1, 3, 3, 3, 3, 3, 3, 3, 4, 5);
        groups = places ? choices.pick(2, 3, 4) : deposes ? choices.pick(1, 1, 2) : choices.pick(1, 2, 2, 2, 3, 3);
        proxies = recovers ? choices.pick(1, 2) : choices.pick(0, 1, 1, 2);
        migrates = !recovers && choices.oneIn(deposes ? 3 : 4);
        tinyPieces = choices.random.nextInt(4) < (migrates ? 3 : 1);
        destructive = !deposes && !recovers && choices.oneIn(10);
        clusterVersion = destructive || deposes && !migrates && choices.oneIn(3)
                ? choices.pick(1, 2, 3, 4, 5)
                : ClusterVersion.NEWEST.number();
        breaksLinks = !destructive && !deposes && !recovers && !migrates && choices.oneIn(3);
        chooseKinds();
        if (deposes) {
            chooseSettings(rows("election-timeout-millis 100 200"), 1);
        }
        chooseSettings(SETTINGS, 4);
        chooseSettings(PLACEMENT_SETTINGS, places ? 2 : 8);
        if (destructive) {
            chooseSettings(MEMORY_SETTINGS, 2);
            chooseSettings(LIMITS, 4);
        }
        Set<String> workloads = chooseLoads();
        flushes = workloads.stream().anyMatch(name -> name.matches("differential|arbitrary|destructive"));
        commits = groups > 1 && workloads.stream().anyMatch(name -> name.matches(".*-groups|differential"));
        losesCommitReplies = commits && nodes > 1 && choices.oneIn(3);
        if (losesCommitReplies) {
            // A frontend has to query the outcome of a commit only if session recovery does not supply it.
            chooseSettings(rows("write-recovery-timeout-millis 0"), 1);
        }
        tier = mayHaveTier() ? chooseTier(workloads) : null;
    }

    private @Nullable TierLayout chooseTier(Set<String> workloads) {
        // The many databases of the differential workload would fill a small node with tables, which cannot move.
        TierLayout layout = TierLayout.choose(choices, nodes, !tinyPieces && !workloads.contains("differential"));
        Load.Plan plan = new Load.Plan("filler", 2, FILLER_PAUSE_MICROS, choices.random.nextLong());
        if (!choices.includes(layout.toString())) {
            return null;
        }
        loads.addFirst(cluster -> new FillerLoad(plan, cluster, layout));
        return layout;
    }

    private static List<List<String>> rows(String... rows) {
        return Stream.of(rows).map(row -> List.of(row.split(" ", -1))).toList();
    }

    private void chooseKinds() {
        List<Fault<? super Cluster>> failures = new ArrayList<>(List.of(Failure.values()));
        failures.addAll(Operation.FAILURES);
        Stream.generate(() -> choices.any(failures))
                .limit(choices.pick(1, 2, 3, 5))
                .forEach(kinds::add);
        Stream.generate(() -> choices.any(Operation.COMMANDS))
                .limit(choices.pick(0, 0, 1, 1, 2))
                .forEach(kinds::add);
        if (recovers) {
            kinds.removeIf(kind -> kind instanceof Operation);
            kinds.add(Failure.KILL);
        } else if (places) {
            kinds.replaceAll(kind -> kind.equals(Operation.WIPE) ? Operation.JOIN : kind);
        } else if (kinds.contains(Operation.WIPE)) {
            kinds.removeAll(Operation.SHRINKING);
        }
        if (clusterVersion != ClusterVersion.NEWEST.number() && choices.oneIn(2)) {
            kinds.add(Operation.FINALIZE_UPGRADE);
        }
    }

    private void chooseSettings(List<List<String>> rows, int oneIn) {
        for (List<String> row : rows) {
            String line = row.getFirst() + " " + choices.any(row.subList(1, row.size()));
            if (choices.oneIn(oneIn) && choices.includes(line)) {
                directives.add(line);
            }
        }
    }

    private Set<String> chooseLoads() {
        Set<String> names = new TreeSet<>();
        for (int i = migrates ? 1 : choices.pick(1, 1, 2, 3); i > 0; i--) {
            names.add(anyWorkload());
        }
        if (!destructive && (recovers || choices.oneIn(2))) {
            names.add("pipeline");
        }
        if (!destructive && kinds.contains(Operation.WIPE) && clusterVersion == ClusterVersion.NEWEST.number()) {
            names.add("login");
        }
        if (names.stream().anyMatch(WITHOUT_TTLS.asMatchPredicate()) && !recovers && choices.oneIn(2)) {
            names.add("ttls");
        }
        if (migrates && !destructive) {
            // A key from a group whose clock was ahead expires late.
            names.add(tinyPieces || clocksJump() ? "churn" : "feed");
        }
        if (names.contains("pubsub") || names.contains("ttls")) {
            // They need other settings, or cause further events.
            names.remove("events");
        }
        for (String name : names) {
            int clients = name.equals("ttls")
                    ? 1
                    : name.matches("register|pipeline|pubsub") ? choices.pick(5, 7) : choices.pick(2, 3, 5);
            long pauseMicros = 1_000_000L * clients * names.size() / choices.pick(40, 80, 160);
            Load.Plan plan = new Load.Plan(name, clients, pauseMicros, choices.random.nextLong());
            if (choices.includes(clients + " clients of the workload " + name)) {
                loads.add(load(plan, clocksJump() ? TimeUnit.DAYS.toMillis(1) : SLACK_MILLIS));
            }
        }
        return names;
    }

    private String anyWorkload() {
        if (destructive || deposes || recovers) {
            return destructive ? "destructive" : deposes ? "pipeline" : "pubsub";
        }
        if (breaksLinks && choices.oneIn(2)) {
            return choices.any(List.of("handoff", "differential"));
        }
        return migrates && choices.oneIn(3) ? "differential" : choices.any(WORKLOADS);
    }

    /** Adds the directives that a workload needs, and returns its factory. */
    private Function<Cluster, Load> load(Load.Plan plan, long slackMillis) {
        switch (plan.name()) {
            case "arbitrary", "destructive" -> {
                return cluster -> new ArbitraryLoad(plan, cluster, plan.name().equals("destructive"));
            }
            case "differential" -> {
                directives.add("databases " + DifferentialLoad.DATABASES);
                return cluster -> new DifferentialLoad(plan, cluster);
            }
            case "pipeline" -> {
                return cluster -> new PipelineLoad(plan, cluster);
            }
            case "ttls" -> {
                return cluster -> new TtlLoad(plan, cluster);
            }
            case "churn" -> {
                return cluster -> new ChurnLoad(plan, cluster);
            }
            case "events" -> {
                directives.addAll(EventLoad.directives());
                return cluster -> new EventLoad(plan, cluster);
            }
            case "handoff" -> {
                return cluster -> new HandoffLoad(plan, cluster);
            }
            case "feed" -> {
                directives.addAll(FeedLoad.directives());
                return cluster -> new FeedLoad(plan, cluster);
            }
            case "search" -> {
                return cluster -> new SearchLoad(plan, cluster);
            }
            case "login" -> {
                directives.addAll(LoginLoad.directives());
                return cluster -> new LoginLoad(plan, cluster);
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

    void plan(Episode<Cluster> episode) {
        Random random = choices.random;
        int millis = episode.millis();
        if (recovers && episode.followsCalm() && choices.oneIn(2)) {
            episode.add(0, null, choices.oneIn(3) ? Operation.RECOVER_TOO_LATE : Operation.RECOVER);
            return;
        }
        if (clocksJump() && hasAllFeatures() && episode.followsCalm() && choices.oneIn(2)) {
            episode.add(0, null, Operation.STEP_CLOCKS);
            if (migrates) {
                episode.add(random.nextInt(6_000, 8_000), null, Operation.MOVE_SLOTS);
            }
            return;
        }
        if (deposes && episode.followsCalm() && clusterVersion == ClusterVersion.NEWEST.number() && choices.oneIn(2)) {
            episode.add(0, null, choices.any(List.of(Operation.OUTRUN_FOLLOWER, Operation.HIDE_COMMIT)));
            return;
        }
        if (!destructive && episode.followsCalm() && choices.oneIn(12)) {
            episode.add(0, null, Operation.LOSE_MINORITY);
            return;
        }
        if (isPatient() && episode.followsCalm() && choices.oneIn(4)) {
            episode.add(0, null, Operation.DISTURB_INVISIBLY);
            return;
        }
        if (tinyPieces
                && !migrates
                && groups > 1
                && !flushes
                && hasAllFeatures()
                && episode.followsCalm()
                && choices.oneIn(2)) {
            episode.add(0, null, Operation.MIGRATE_SLOWLY);
            return;
        }
        if (commits && hasAllFeatures() && !migrates && choices.oneIn(12)) {
            episode.add(0, null, Operation.OUTLAST_COMMIT);
        }
        if (directives.contains("read-consistency replica-lease")
                && hasAllFeatures()
                && !migrates
                && !recovers
                && choices.oneIn(3)) {
            episode.add(0, null, Operation.FLUSH);
        }
        if (places && choices.oneIn(2)) {
            episode.add(0, null, choices.oneIn(4) ? Operation.REMOVE_WHILE_DOWN : Operation.REPLICAS);
        }
        if (nodes == 1 && hasAllFeatures() && !migrates && !kinds.contains(Operation.WIPE) && choices.oneIn(3)) {
            // The only node is needed until its successor has committed its removal.
            episode.add(0, null, Operation.REPLACE);
            episode.add(
                    1_000,
                    RareState.REMOVED_NODE_LEAVING,
                    choices.any(List.of(Failure.KILL, Failure.MUTE)),
                    choices.pick(500, 13_000));
        }
        if (migrates) {
            planMigration(episode);
        }
        if (deposes) {
            planDeposition(episode);
        }
        if (breaksLinks) {
            episode.addSome(Operation.BROKEN_LINKS, RareState.BUSY_STEPS, 2);
        }
        if (losesCommitReplies) {
            episode.add(random.nextInt(millis), null, Failure.KILL);
            episode.add(
                    random.nextInt(millis),
                    RareState.TRANSACTION_COMMITTING,
                    choices.any(List.of(Operation.LOSE_REPLIES, Operation.LATE_REQUESTS)));
        }
        if (mayHaveTier() && choices.oneIn(2)) {
            episode.add(random.nextInt(millis), null, choices.any(List.of(TierFailure.values())));
        }
        if (migrates && choices.oneIn(2)) {
            episode.addSome(kinds, RareState.MIGRATION_STEPS, 2);
        } else {
            episode.addSome(kinds, commits && choices.oneIn(2) ? RareState.COMMIT_STEPS : RareState.REQUEST_STEPS, 3);
        }
    }

    private void planMigration(Episode<Cluster> episode) {
        if (groups > 1 && nodes > 1 && choices.oneIn(2)) {
            episode.add(
                    0,
                    null,
                    choices.oneIn(4)
                            ? Operation.ABANDON_MIGRATION
                            : groups > 2 && choices.oneIn(3) ? Operation.OVERTAKE_MIGRATION : Operation.RACE_MIGRATION);
        } else {
            episode.add(choices.random.nextInt(episode.millis() / 2), null, choices.any(Operation.MIGRATIONS));
        }
    }

    private void planDeposition(Episode<Cluster> episode) {
        Random random = choices.random;
        int atMillis = random.nextInt(episode.millis());
        if (choices.oneIn(3)) {
            // The deposed leader catches up by snapshot. If it was only deaf, its last entries have committed.
            episode.add(atMillis, null, choices.any(List.of(Failure.DEAFEN, Failure.DEAFEN, Failure.ISOLATE)), 1_500);
            episode.add(atMillis + 800, null, Operation.SNAPSHOT);
            episode.add(atMillis + 1_100, null, Operation.SNAPSHOT);
        } else {
            episode.add(atMillis, null, choices.any(Failure.DEPOSING), random.nextInt(500, 1_500));
            if (!choices.oneIn(4)) {
                episode.add(
                        random.nextInt(episode.millis() / 2), null, Operation.STALL_APPLY, random.nextInt(500, 2_000));
            }
        }
    }

    /** Returns whether the servers wait for longer than a failover takes. */
    private boolean isPatient() {
        return hasAllFeatures()
                && directives.stream().noneMatch(line -> line.matches("(route|write-recovery)-timeout-millis .*"));
    }

    /** Returns whether no limit and no cluster version disables a feature. */
    boolean hasAllFeatures() {
        return !destructive && clusterVersion == ClusterVersion.NEWEST.number();
    }

    /** The filler must survive the run. Leaving the tier out does not change this, nor any other part of the seed. */
    private boolean mayHaveTier() {
        return TierLayout.isFor(choices.seed()) && hasAllFeatures() && !recovers;
    }

    boolean hasSmallNodes() {
        return tier != null && tier.hasSmallNodes();
    }

    boolean hasDiskTier() {
        return tier != null;
    }

    /** Returns the directives that give a node its disk tier; none if it has no tier. */
    List<String> tierDirectives(int node) {
        return tier == null ? List.of() : tier.directives(node);
    }

    boolean losesReplies() {
        return breaksLinks || losesCommitReplies;
    }

    boolean clocksJump() {
        return kinds.contains(Failure.CLOCK_JUMP);
    }

    String topology() {
        return "cluster tier, nodes " + nodes + ", groups " + groups + ", proxies " + proxies
                + (tinyPieces ? ", tiny pieces" : "")
                + (clusterVersion == ClusterVersion.NEWEST.number() ? "" : ", cluster version " + clusterVersion);
    }

    /** Returns whether the clients and the limits may destroy data, or keep the cluster from serving. */
    boolean isDestructive() {
        return destructive;
    }

    List<String> nodeDirectives() {
        return directives;
    }

    List<String> proxyDirectives() {
        return directives.stream()
                .filter(line -> line.startsWith("databases ")
                        || ConnectionDirectives.ALL.stream().anyMatch(shared -> line.startsWith(shared.name() + " ")))
                .toList();
    }

    List<Function<Cluster, Load>> loads() {
        return loads;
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

    boolean tinyPieces() {
        return tinyPieces;
    }

    int clusterVersion() {
        return clusterVersion;
    }
}

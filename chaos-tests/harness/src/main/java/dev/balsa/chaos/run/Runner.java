package dev.balsa.chaos.run;

import dev.balsa.chaos.bug.DriftingClock;
import dev.balsa.chaos.bug.NodeAgent;
import dev.balsa.chaos.bug.Tripwire;
import dev.balsa.chaos.check.Availability;
import dev.balsa.chaos.check.Checker;
import dev.balsa.chaos.check.NoErrors;
import dev.balsa.chaos.check.Verdict;
import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.BlockDisk;
import dev.balsa.chaos.cluster.Clocks;
import dev.balsa.chaos.cluster.ControlScript;
import dev.balsa.chaos.cluster.Namespaces;
import dev.balsa.chaos.cluster.Network;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.ProxyProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.cluster.Tiers;
import dev.balsa.chaos.history.Edn;
import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.Recorder;
import dev.balsa.chaos.nemesis.Arena;
import dev.balsa.chaos.nemesis.Fault;
import dev.balsa.chaos.nemesis.Journey;
import dev.balsa.chaos.workload.Worker;
import dev.balsa.chaos.workload.Workloads;
import dev.balsa.proxy.config.ConnectionDirectives;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Executes a {@link Plan}. Owned by one thread. */
public final class Runner {
    private static final int SERVE_MAX_SECONDS = 180;
    private static final int CALM_MILLIS = 5_000;
    private static final int DIGEST_MAX_SECONDS = 60;
    /** The size of a node's disk, which repeatedly has to hold a wiped or damaged log next to the new one. */
    private static final int DISK_MEBIBYTES = 4 << 10;
    /** The launcher's heap size, needed because large values pass through the heap. */
    private static final List<String> HEAP_OF_LARGE_VALUES = List.of("-Xmx1g", "-Xmn128m");
    /** The tolerated clock error. All nodes share one clock, and log time has millisecond resolution. */
    private static final long SLACK_MILLIS = 10;
    /**
     * The tolerance with skewed clocks, which leaves only order to check: expired keys stay expired, and tokens
     * increase.
     */
    private static final long NO_TIME_MILLIS = TimeUnit.DAYS.toMillis(30);

    private final Plan plan;
    private final Consumer<String> progress;

    /** @param progress receives progress messages */
    public Runner(Plan plan, Consumer<String> progress) {
        this.plan = plan;
        this.progress = progress;
    }

    /** Runs the plan and writes the histories, their verdicts, the logs and a report to its output directory. */
    public Result run() throws IOException, InterruptedException {
        Files.createDirectories(plan.out());
        Plan.Given given = plan.given();
        if (given != null) {
            return run(given);
        }
        if (!Namespaces.available()) {
            return run((Namespaces) null);
        }
        try (Namespaces network =
                Namespaces.create(plan.travel() == null ? plan.nodes() : Journey.nodesInAll(plan.nodes()))) {
            return run(network);
        }
    }

    private Result run(Plan.Given given) throws IOException, InterruptedException {
        ControlScript script = new ControlScript(given.control(), given.ports().size());
        Path data = Files.createDirectories(plan.out().resolve("data"));
        try (TestCluster cluster = TestCluster.given(data, given.ports(), script)) {
            cluster.startAll();
            awaitServing(cluster);
            // The checkers assume an empty initial state.
            try (RespSocket socket = cluster.node(1).ports().connect(10_000)) {
                if (!socket.call("FLUSHALL").equals("+OK")) {
                    throw new IllegalStateException("cannot empty the cluster: FLUSHALL failed");
                }
            }
            return drive(cluster, script, List.of(), null, null);
        }
    }

    private Result run(@Nullable Namespaces network) throws IOException, InterruptedException {
        Path data = Files.createDirectories(plan.out().resolve("data"));
        List<BlockDisk> disks = new ArrayList<>();
        TestCluster cluster;
        try {
            int count = plan.travel() == null && BlockDisk.available() ? plan.nodes() : 0;
            for (int i = 1; i <= count; i++) {
                disks.add(BlockDisk.mount(plan.out().resolve("disk" + i), data.resolve("node" + i), DISK_MEBIBYTES));
            }
            cluster = cluster(network, data);
        } catch (IOException e) {
            unmount(disks);
            throw e;
        }
        try (cluster;
                Tiers tiers = plan.tier() ? new Tiers(data) : null) {
            return run(cluster, network, disks, tiers);
        }
    }

    private static void unmount(List<BlockDisk> disks) throws IOException {
        for (BlockDisk disk : disks) {
            disk.close();
        }
    }

    private TestCluster cluster(@Nullable Namespaces network, Path data) throws IOException {
        List<String> lines = new ArrayList<>();
        Workloads.Limits limits = new Workloads.Limits(SLACK_MILLIS, plan.mebibytesMax());
        plan.workloads()
                .forEach(name -> lines.addAll(Workloads.named(name).make(limits).directives()));
        lines.addAll(BackupCheck.directives(plan));
        lines.addAll(plan.tier() ? Tiers.DIRECTIVES : List.of());
        lines.addAll(plan.directives());
        String[] directives = lines.toArray(String[]::new);
        return network == null
                ? TestCluster.create(data, plan.nodes(), plan.groups(), directives)
                : TestCluster.createInNamespaces(data, plan.nodes(), plan.groups(), directives);
    }

    private Result run(TestCluster cluster, @Nullable Namespaces network, List<BlockDisk> disks, @Nullable Tiers tiers)
            throws IOException, InterruptedException {
        try {
            List<String> shared = Stream.concat(
                            Stream.of("route-timeout-millis ", "busy-wait-millis "),
                            ConnectionDirectives.ALL.stream().map(directive -> directive.name() + ' '))
                    .toList();
            ProxyProcess _ = cluster.addProxy(plan.directives().stream()
                    .filter(line -> shared.stream().anyMatch(line::startsWith))
                    .toArray(String[]::new));
            if (plan.workloads().contains("large")) {
                cluster.jvmOptions(HEAP_OF_LARGE_VALUES);
            }
            Plan.Travel travel = plan.travel();
            cluster.nodes().forEach(node -> node.launcher(travel == null ? null : travel.from()));
            plantBug(cluster);
            if (tiers != null) {
                tiers.prepare(cluster.nodes(), plan.out());
            }
            Clocks clocks = plan.bendsTime() && Clocks.available() ? Clocks.of(plan.out(), cluster.nodes()) : null;
            for (BlockDisk disk : disks) {
                disk.sync();
            }
            cluster.startAll();
            awaitServing(cluster);
            return drive(cluster, network, disks, tiers, clocks);
        } finally {
            for (NodeProcess node : cluster.nodesEver()) {
                if (node.isAlive()) {
                    node.kill();
                }
                Files.copy(
                        node.log(),
                        plan.out().resolve("node" + node.number() + ".log"),
                        StandardCopyOption.REPLACE_EXISTING);
            }
            for (ProxyProcess proxy : cluster.proxies()) {
                if (proxy.isAlive()) {
                    proxy.kill();
                }
                if (Files.exists(proxy.log())) {
                    Files.copy(proxy.log(), plan.out().resolve("proxy.log"), StandardCopyOption.REPLACE_EXISTING);
                }
            }
            unmount(disks);
        }
    }

    private void plantBug(TestCluster cluster) throws IOException {
        List<String> options = new ArrayList<>();
        if (!plan.bug().isEmpty()) {
            options.addAll(NodeAgent.options(plan.bug(), plan.out()));
        }
        if (plan.travel() != null || plan.faults().stream().anyMatch(Fault::needsTripwires)) {
            options.addAll(NodeAgent.options(Tripwire.AGENT, plan.out()));
            options.add("-D" + Tripwire.DIRECTORY + "=" + tripwires());
        }
        if (plan.directives().stream().anyMatch(line -> line.matches("(?i)read-consistency\\s+\\S+-lease\\s*"))) {
            options.addAll(NodeAgent.options(DriftingClock.AGENT, plan.out()));
        }
        cluster.jvmOptions(options);
    }

    private Path tripwires() throws IOException {
        return Files.createDirectories(plan.out().toAbsolutePath().resolve("tripwires"));
    }

    private void awaitServing(TestCluster cluster) throws InterruptedException {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(SERVE_MAX_SECONDS);
        while (!cluster.nodes().stream().allMatch(TestCluster::serves)) {
            boolean ended =
                    cluster.nodes().stream().anyMatch(node -> !node.ended().isEmpty());
            if (ended || System.nanoTime() > until) {
                throw new IllegalStateException("the cluster did not become ready:\n" + cluster.logs());
            }
            Thread.sleep(100);
        }
    }

    private Result drive(
            TestCluster cluster,
            @Nullable Network network,
            List<BlockDisk> disks,
            @Nullable Tiers tiers,
            @Nullable Clocks clocks)
            throws IOException, InterruptedException {
        List<Clients> all = new ArrayList<>();
        Workloads.Limits limits =
                new Workloads.Limits(clocks == null ? SLACK_MILLIS : NO_TIME_MILLIS, plan.mebibytesMax());
        ReadWriteLock gate = new ReentrantReadWriteLock(true);
        for (Workloads.Row workload : workloads()) {
            all.add(new Clients(workload, limits, cluster, plan, new Recorder(System::nanoTime), gate.readLock()));
        }
        Arena arena = new Arena(cluster, network, disks, tiers, clocks, connections(all), tripwires());
        List<Fault> possible = possible(arena);
        for (Clients clients : all) {
            clients.first();
        }
        Coverage coverage = new Coverage(plan.everyFault() ? possible : List.of());
        BackupCheck backups = new BackupCheck(plan, arena, gate.writeLock(), progress);
        Nemesis nemesis = new Nemesis(
                arena,
                possible,
                coverage,
                backups,
                all.stream().map(Clients::recorder).toList(),
                plan.seed(),
                progress);
        TierTraffic traffic = plan.tier() ? TierTraffic.start(cluster) : null;
        long startNanos = System.nanoTime();
        all.forEach(Clients::start);
        Worker breaking = Worker.start(
                "nemesis",
                plan.travel() == null
                        ? nemesis
                        : () -> nemesis.travel(plan.groups(), plan.seconds(), Objects.requireNonNull(plan.travel())));
        Pressure pressure = new Pressure();
        work(
                all,
                pressure,
                second -> plan.travel() != null
                        ? breaking.isAlive()
                        : second <= plan.seconds()
                                || breaking.isAlive()
                                        && (backups.isPending()
                                                || !coverage.pending().isEmpty()));
        nemesis.stop();
        breaking.join();
        cluster.startAll();
        Thread.sleep(possible.isEmpty() ? 0 : CALM_MILLIS);
        for (Clients clients : all) {
            clients.stop();
        }
        List<Incident> incidents = new ArrayList<>();
        for (Clients clients : all) {
            int failed = clients.last();
            if (failed > 0) {
                incidents.add(Incident.unchecked(clients.kind().name(), failed));
            }
        }
        Result.TierUse tierUse = traffic == null ? null : traffic.finish();
        progress.accept("comparing the replicas");
        String digests = digests(cluster);
        pressure.tick();
        incidents.addAll(Incident.ends(cluster, startNanos));
        if (clocks == null && plan.given() == null) {
            incidents.addAll(Incident.leaders(cluster, nemesis.calm(), pressure));
        }
        return judge(all, digests, incidents, nemesis.troubles(), coverage.injected(), backups.verify(), tierUse);
    }

    private List<Workloads.Row> workloads() {
        return Stream.concat(
                        plan.workloads().stream().map(Workloads::named),
                        Stream.ofNullable(plan.tier() ? Workloads.FILLER : null))
                .toList();
    }

    private static Arena.Connections connections(List<Clients> all) {
        return new Arena.Connections() {
            @Override
            public void cut() {
                all.forEach(Clients::cut);
            }

            @Override
            public void cutWithinCommands() {
                all.forEach(Clients::cutWithinCommands);
            }
        };
    }

    private List<Fault> possible(Arena arena) {
        List<Fault> possible = new ArrayList<>();
        for (Fault fault : plan.faults()) {
            String why = fault.impossible(arena);
            if (why.isEmpty()) {
                possible.add(fault);
            } else {
                progress.accept("skipping " + fault.name() + ": " + why);
            }
        }
        return possible;
    }

    private void work(List<Clients> all, Pressure pressure, IntPredicate continues) throws InterruptedException {
        for (int second = 1; continues.test(second); second++) {
            Thread.sleep(1_000);
            pressure.tick();
            if (second % 10 == 0) {
                int ops = all.stream()
                                .mapToInt(clients -> clients.recorder().size())
                                .sum()
                        / 2;
                progress.accept(second + " s" + (second <= plan.seconds() ? " of " + plan.seconds() : "") + ", " + ops
                        + " operations");
            }
        }
    }

    /**
     * Waits until all replicas report the same digest.
     *
     * @return the digests if they still differ, otherwise an empty string
     */
    private static String digests(TestCluster cluster) throws InterruptedException {
        TreeSet<String> messages = new TreeSet<>();
        for (int i = 0; i < DIGEST_MAX_SECONDS * 2; i++) {
            messages.clear();
            for (NodeProcess node : cluster.nodes()) {
                try {
                    messages.add(TestCluster.digest(node));
                } catch (IOException e) {
                    messages.add("node " + node.number() + ": " + e.getMessage());
                }
            }
            if (messages.size() == 1) {
                return "";
            }
            Thread.sleep(500);
        }
        return String.join(" | ", messages);
    }

    private Result judge(
            List<Clients> all,
            String digests,
            List<Incident> incidents,
            List<String> troubles,
            Map<String, Integer> injected,
            List<Result.RecoveryPoint> recoveryPoints,
            Result.@Nullable TierUse tierUse)
            throws IOException {
        // The workloads share the logs, so all of them wait for the slowest replay.
        Availability availability = new Availability(all.stream()
                .mapToInt(clients -> clients.workload().recoveryMaxMillis())
                .max()
                .orElseThrow());
        List<Result.Part> parts = new ArrayList<>();
        for (Clients clients : all) {
            History history = clients.recorder().history();
            history.write(plan.out().resolve(clients.kind().name() + ".edn"));
            progress.accept("checking " + clients.kind().name());
            Checker checker = clients.workload().checker();
            Verdict verdict = (plan.travel() == null ? checker : new NoErrors(checker)).check(history);
            parts.add(new Result.Part(
                    clients.kind().name(),
                    clients.kind().promise(),
                    history,
                    verdict,
                    availability.check(history),
                    Availability.stats(history)));
        }
        Result result = new Result(plan, parts, digests, incidents, troubles, injected, recoveryPoints, tierUse);
        Files.writeString(plan.out().resolve("verdicts.edn"), Edn.write(result.verdicts()) + "\n");
        Files.writeString(plan.out().resolve("report.html"), ReportPage.of(result));
        return result;
    }
}

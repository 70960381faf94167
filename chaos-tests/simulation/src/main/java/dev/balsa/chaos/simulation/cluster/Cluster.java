package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.RareState;
import dev.balsa.chaos.simulation.disk.Disk;
import dev.balsa.chaos.simulation.disk.TierDisk;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.trial.Knobs;
import dev.balsa.chaos.simulation.trial.SimulatedLog;
import dev.balsa.chaos.simulation.trial.Testbed;
import dev.balsa.chaos.simulation.watch.MembershipWatch;
import dev.balsa.chaos.simulation.watch.ProxyWatch;
import dev.balsa.chaos.simulation.watch.RaftWatch;
import dev.balsa.chaos.simulation.watch.ReplicaWatch;
import dev.balsa.chaos.simulation.watch.SessionWatch;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.chaos.simulation.watch.WriteOrder;
import dev.balsa.node.replica.Replica;
import dev.balsa.raft.LeasePolicy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The nodes, proxies and clients of a run. */
final class Cluster {
    private static final int FIRST_PROXY = 101;
    /** A failover can refuse a read that was pipelined between two writes. */
    private static final String OVERTAKEN = "a later command of this connection has already been executed";

    /** An fsync takes this many times as long as a read or an unsynced write. */
    private static final int SYNC_TO_TIER_ACCESS = 4;

    private final Testbed testbed;
    private final Scenario scenario;
    private final SimulatedLog log;
    private final ReplicaWatch replicas = new ReplicaWatch();
    private final SessionWatch sessions = new SessionWatch();
    private final List<Server> servers = new ArrayList<>();
    private final List<Load> loads = new ArrayList<>();
    private final List<TierDisk> tierDisks = new ArrayList<>();
    private long phase;
    private long phaseOfLastGap;
    private boolean calm;
    private boolean disturbed;

    Cluster(Testbed testbed, Scenario scenario) {
        this.testbed = testbed;
        this.scenario = scenario;
        this.log = testbed.log();
        testbed.scheduler().provide(replicas);
        testbed.scheduler().provide(sessions);
    }

    RaftWatch raft() {
        return testbed.raft();
    }

    WriteOrder writes() {
        return replicas.writes();
    }

    SessionWatch sessions() {
        return sessions;
    }

    /** See {@link ReplicaWatch#leak}. */
    String leak() {
        return replicas.leak();
    }

    /** See {@link ReplicaWatch#hadOnlyGroup}. */
    boolean hadOnlyGroup() {
        return replicas.hadOnlyGroup();
    }

    Knobs knobs() {
        return testbed.knobs();
    }

    SimulatedLog log() {
        return log;
    }

    Scenario scenario() {
        return scenario;
    }

    List<Load> loads() {
        return loads;
    }

    /** Returns the disks of the tiers, also of the nodes that have left. */
    List<TierDisk> tierDisks() {
        return tierDisks;
    }

    /** Returns a number that rises with each episode, and with each period without faults. */
    long phase() {
        return phase;
    }

    void beginEpisode() {
        phase++;
        knobs().tinyPieces(scenario.tinyPieces());
    }

    /** Lets the clients run on the recovered cluster. */
    void stayCalm(int millis) throws InterruptedException {
        phase++;
        calm = true;
        log.trace("the cluster has recovered");
        Thread.sleep(millis);
        calm = false;
    }

    /** Returns whether {@link #stayCalmDuring} is running. */
    boolean isDisturbed() {
        return disturbed;
    }

    /** Runs faults that no client may notice. */
    void stayCalmDuring(int millis, SimulatedProcess.Body faults) throws InterruptedException {
        Thread thread = SimulatedProcess.current().spawn(faults);
        disturbed = true;
        stayCalm(millis);
        disturbed = false;
        thread.join();
    }

    /** Identifies the current period without faults; 0 if there is none. */
    long calmPeriod() {
        return calm ? phase : 0;
    }

    /** Returns whether a server has told its subscribers of a gap in a {@link #calmPeriod}. */
    boolean subscribersLostANodeIn(long period) {
        return phaseOfLastGap == period;
    }

    /**
     * Checks that a fault can explain an error.
     *
     * @param period the {@link #calmPeriod} in which the command was sent
     */
    void requireExcuse(long period, Object command, String error) {
        if (period != 0 && period == calmPeriod() && !(disturbed && error.contains(OVERTAKEN))) {
            throw new Violation(Session.shown(command) + " fails although no fault is active: " + error);
        }
    }

    /** Returns the number of nodes that the cluster has started with. */
    int configuredNodes() {
        return scenario.nodes();
    }

    Path backups() {
        return testbed.directory().resolve("backups");
    }

    /** Returns the nodes and proxies, without the nodes that have left. */
    List<Server> servers() {
        return servers.stream().filter(server -> !server.isRetired()).toList();
    }

    List<Server> nodes() {
        return servers().stream().filter(Server::isNode).toList();
    }

    List<Server> proxies() {
        return servers().stream().filter(server -> !server.isNode()).toList();
    }

    List<Replica> replicas(Server node) {
        SimulatedProcess process = node.process();
        return process == null ? List.of() : replicas.replicas(process);
    }

    void startNodes() throws IOException {
        SimulatedProcess.current().onDeath(RareState.SUBSCRIBERS_LOST_A_NODE.listen(() -> phaseOfLastGap = phase));
        List<Machine> machines = IntStream.rangeClosed(1, scenario.nodes())
                .mapToObj(testbed::addMachine)
                .toList();
        List<String> members = machines.stream()
                .map(machine -> String.join(
                        " ",
                        "cluster-node",
                        Server.id(machine),
                        machine.host(),
                        Server.PORT + " " + Server.CLUSTER_PORT + " " + Server.RAFT_PORT))
                .toList();
        for (Machine machine : machines) {
            // The boot outlasts the promise that a new process assumes it has made.
            addNode(
                            machine,
                            Stream.concat(members.stream(), Stream.of("groups " + scenario.groups()))
                                    .toList())
                    .start(LeasePolicy.MILLIS_MAX);
        }
    }

    void startProxies() {
        for (int i = 0; i < scenario.proxies(); i++) {
            List<String> directives = new ArrayList<>(List.of(
                    "port " + Server.PORT,
                    "bind *",
                    "protected-mode no",
                    "io-threads " + testbed.scheduler().random().nextInt(1, 3),
                    "masterauth secret",
                    "seeds " + Server.NODES));
            directives.addAll(scenario.proxyDirectives());
            add("proxy" + (i + 1), testbed.addMachine(FIRST_PROXY + i), directives)
                    .start(0);
        }
    }

    /** A proxy that has missed the replacement of all its nodes cannot find the cluster, and needs new seeds. */
    void restartStrandedProxies() {
        for (Server proxy : proxies()) {
            SimulatedProcess process = proxy.process();
            if (process != null && ProxyWatch.knowsNoneOf(process, clusterAddresses())) {
                log.trace(proxy + " knows no current node, and is restarted");
                process.kill();
                proxy.start(0);
            }
        }
    }

    /** A removed node that has missed the replacement of all others cannot learn that it is no longer needed. */
    void retireStrandedNodes() {
        for (Server node : nodes()) {
            SimulatedProcess process = node.process();
            List<String> others = clusterAddresses().stream()
                    .filter(address -> !address.equals(node.clusterAddress()))
                    .toList();
            if (process != null
                    && MembershipWatch.knowsNoneOf(process, others)
                    && Convergence.isRemoved(this, node)
                    && Convergence.incompleteGroup(this).isEmpty()) {
                log.trace(node + " was removed and knows no current node, and is stopped");
                node.retire();
            }
        }
    }

    /** Starts a standalone node that is no part of the cluster, and that no fault affects. */
    Server reference() {
        Machine machine = testbed.addMachine(Testbed.FIRST_RELIABLE);
        try {
            Path data = testbed.addDisk(machine, "reference").root();
            List<String> directives =
                    List.of("dir " + data, "bind *", "protected-mode no", "databases " + DifferentialLoad.DATABASES);
            Server reference = new Server("reference", machine, directives, this::clusterAddresses, log);
            reference.start(0);
            return reference;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a further node, which joins the cluster. */
    Server join() throws IOException {
        int number = (int) servers.stream().filter(Server::isNode).count() + 1;
        Server node = addNode(testbed.addMachine(number), List.of("join " + Server.NODES));
        node.start(0);
        return node;
    }

    private List<String> clusterAddresses() {
        return nodes().stream().map(Server::clusterAddress).toList();
    }

    private Server addNode(Machine machine, List<String> membership) throws IOException {
        String name = "node" + machine.number();
        Disk disk = testbed.addDisk(machine, name);
        disk.install("level", scenario.clusterVersion() + "\n");
        List<String> directives = new ArrayList<>(List.of(
                "dir " + disk.root(),
                "node-id " + Server.id(machine),
                "port " + Server.PORT,
                "cluster-port " + Server.CLUSTER_PORT,
                "raft-port " + Server.RAFT_PORT,
                "bind *",
                "protected-mode no",
                "cluster-secret secret",
                "bootstrap-delay-millis 1",
                "arena-max-bytes 256mb"));
        directives.addAll(membership);
        List<String> tier = scenario.tierDirectives(machine.number());
        if (!tier.isEmpty()) {
            directives.addAll(tier);
            tierDisks.add(new TierDisk(machine, testbed.environment().syncNanos() / SYNC_TO_TIER_ACCESS));
        }
        scenario.nodeDirectives()
                .forEach(line ->
                        directives.add(line.replace("$BACKUPS", backups().toString())
                                .replace("$ZONE", "zone" + machine.number() % 3)));
        return add(name, machine, directives);
    }

    private Server add(String name, Machine machine, List<String> directives) {
        servers.add(testbed.add(new Server(name, machine, directives, this::clusterAddresses, log)));
        return servers.getLast();
    }
}

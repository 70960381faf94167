package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.network.Network;
import dev.balsa.chaos.simulation.raft.RaftCluster;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.Scheduler;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.node.replica.Replica;
import dev.balsa.raft.LeasePolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The machines of a run, and what connects them. */
final class Cluster {
    private static final int FIRST_PROXY = 101;
    private static final int REFERENCE = 199;
    private static final int CLIENTS = 200;
    /** Leases tolerate a clock that runs at 90 % of the rate of another. */
    private static final double RATE_MIN = 0.95;

    private static final double RATE_MAX = 1.05;

    private final Scenario scenario;
    private final Path directory;
    private final SimulatedLog log;
    private final RandomGenerator random;
    private final Network network;
    private final RaftCluster raft;
    private final ReplicaWatch replicas = new ReplicaWatch();
    private final Knobs knobs;
    private final Machine clients;
    private final List<Server> servers = new ArrayList<>();

    Cluster(Scheduler scheduler, Scenario scenario, Path directory, SimulatedLog log) throws IOException {
        this.scenario = scenario;
        this.directory = directory;
        this.log = log;
        this.random = scheduler.random();
        this.knobs = new Knobs(scenario.tinyPieces());
        network = new Network(scheduler, scenario.latencyNanos(), scenario.windowBytes());
        raft = new RaftCluster(
                scheduler, network, Files.createDirectories(directory.resolve("snapshots")), scenario.syncNanos());
        clients = network.addMachine(CLIENTS);
        List.of(network, raft, replicas, knobs).forEach(scheduler::provide);
    }

    Network network() {
        return network;
    }

    RaftCluster raft() {
        return raft;
    }

    Knobs knobs() {
        return knobs;
    }

    SimulatedLog log() {
        return log;
    }

    /** Returns the number of nodes that the cluster has started with. */
    int configuredNodes() {
        return scenario.nodes();
    }

    Path backups() {
        return directory.resolve("backups");
    }

    /** Returns the machine of the clients and of the operator, which no fault affects. */
    Machine clientMachine() {
        return clients;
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
        List<Machine> machines = IntStream.rangeClosed(1, scenario.nodes())
                .mapToObj(this::addMachine)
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
                    "io-threads " + random.nextInt(1, 3),
                    "masterauth secret",
                    "seeds " + clusterAddresses()));
            directives.addAll(scenario.proxyDirectives());
            servers.add(new Server("proxy" + (i + 1), addMachine(FIRST_PROXY + i), null, directives, log));
            servers.getLast().start(0);
        }
    }

    /** Starts a standalone node that is no part of the cluster, and that no fault affects. */
    Server reference() {
        Machine machine = network.addMachine(REFERENCE);
        Path data = directory.resolve("reference");
        Server reference =
                new Server("reference", machine, data, List.of("dir " + data, "bind *", "protected-mode no"), log);
        reference.start(0);
        return reference;
    }

    /** Returns whether a machine belongs to the cluster, rather than to its clients. */
    static boolean isServer(Machine machine) {
        return machine.number() < REFERENCE;
    }

    /** Starts a further node, which joins the cluster. */
    Server join() throws IOException {
        int number = (int) servers.stream().filter(Server::isNode).count() + 1;
        Server node =
                addNode(addMachine(number), List.of("join " + clusterAddresses().replace(' ', ',')));
        node.start(0);
        return node;
    }

    private String clusterAddresses() {
        return nodes().stream()
                .map(node -> node.machine().host() + ":" + Server.CLUSTER_PORT)
                .collect(Collectors.joining(" "));
    }

    private Machine addMachine(int number) {
        Machine machine = network.addMachine(number);
        if (scenario.drifts()) {
            machine.drift(random.nextBoolean() ? RATE_MIN : RATE_MAX);
        }
        return machine;
    }

    private Server addNode(Machine machine, List<String> membership) throws IOException {
        String name = "node" + machine.number();
        Path data = Files.createDirectories(directory.resolve(name));
        Files.writeString(data.resolve("level"), scenario.clusterVersion() + "\n");
        List<String> directives = new ArrayList<>(List.of(
                "dir " + data,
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
        scenario.nodeDirectives()
                .forEach(line ->
                        directives.add(line.replace("$BACKUPS", backups().toString())
                                .replace("$ZONE", "zone" + machine.number() % 3)));
        servers.add(new Server(name, machine, data, directives, log));
        return servers.getLast();
    }

    /** Only clients get a connection reset, so a subscriber that stays connected must receive every message. */
    void powerOff(Server server) {
        server.machine().powerOff();
        network.keepAlive(clients);
    }

    /** Kills all processes, which releases their memory. */
    void close() {
        network.machines().forEach(Machine::powerOff);
    }
}

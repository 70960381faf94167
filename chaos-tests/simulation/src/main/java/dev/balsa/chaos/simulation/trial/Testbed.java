package dev.balsa.chaos.simulation.trial;

import dev.balsa.chaos.simulation.disk.Disk;
import dev.balsa.chaos.simulation.network.Network;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.Scheduler;
import dev.balsa.chaos.simulation.watch.RaftWatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The machines of a run, and what connects and observes them. */
public final class Testbed {
    /** The machines from this number on belong to the test, and no fault affects them. */
    public static final int FIRST_RELIABLE = 199;

    private static final int CLIENTS = 200;
    /** Leases tolerate a clock that runs at 90 % of the rate of another. */
    private static final double RATE_MIN = 0.95;

    private static final double RATE_MAX = 1.05;

    private final Scheduler scheduler;
    private final Environment environment;
    private final Path directory;
    private final SimulatedLog log;
    private final Network network;
    private final RaftWatch raft;
    private final Knobs knobs = new Knobs();
    private final Machine clients;
    private final List<Host> hosts = new ArrayList<>();

    Testbed(Scheduler scheduler, Environment environment, Path directory, SimulatedLog log) {
        this.scheduler = scheduler;
        this.environment = environment;
        this.directory = directory;
        this.log = log;
        network = new Network(scheduler, environment.latencyNanos(), environment.windowBytes());
        raft = new RaftWatch(environment.leasesLapse());
        clients = network.addMachine(CLIENTS);
        List.of(network, raft, knobs).forEach(scheduler::provide);
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    public Environment environment() {
        return environment;
    }

    public Path directory() {
        return directory;
    }

    public SimulatedLog log() {
        return log;
    }

    public Network network() {
        return network;
    }

    public RaftWatch raft() {
        return raft;
    }

    public Knobs knobs() {
        return knobs;
    }

    /** Returns the machine of the clients and of the operator. */
    Machine clientMachine() {
        return clients;
    }

    public Machine addMachine(int number) {
        Machine machine = network.addMachine(number);
        if (environment.drifts() && isFallible(machine)) {
            machine.drift(scheduler.random().nextBoolean() ? RATE_MIN : RATE_MAX);
        }
        return machine;
    }

    public Disk addDisk(Machine machine, String name) throws IOException {
        return new Disk(machine, directory.resolve(name), environment.syncNanos());
    }

    /** Exposes a host to the faults. */
    public <T extends Host> T add(T host) {
        hosts.add(host);
        return host;
    }

    /** Returns the hosts that have not retired. */
    public List<Host> hosts() {
        return hosts.stream().filter(host -> !host.isRetired()).toList();
    }

    Optional<Host> hostOf(Machine machine) {
        return hosts().stream().filter(host -> host.machine().equals(machine)).findAny();
    }

    public static boolean isFallible(Machine machine) {
        return machine.number() < FIRST_RELIABLE;
    }

    /** Only clients get a connection reset, so a subscriber that stays connected must receive every message. */
    public void powerOff(Host host) {
        host.machine().powerOff();
        Optional.ofNullable(host.disk()).ifPresent(Disk::losePower);
        network.keepAlive(clients);
    }

    /** Kills all processes, which releases their memory and their files. */
    void close() {
        network.machines().forEach(Machine::powerOff);
    }
}

package dev.balsa.chaos.simulation.network;

import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.Scheduler;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The links between machines, with their delays, losses and partitions. */
public final class Network {
    /** The retransmission timeout of TCP. */
    static final long RETRANSMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** A connection carries at least 10 MB/s. On a much slower one, Raft's largest requests would always time out. */
    public static final int NANOS_PER_BYTE_MAX = 100;

    private final Scheduler scheduler;
    private final long latencyNanos;
    private final int windowBytes;
    private final Map<String, Machine> machines = new HashMap<>();
    private final Map<InetSocketAddress, Consumer<TcpSocket>> listeners = new HashMap<>();
    private final List<TcpSocket> sockets = new ArrayList<>();
    private final List<BiPredicate<Machine, Machine>> partitions = new ArrayList<>();
    private double loss;
    private long distanceNanos;
    private int lastPort = 32_768;

    /**
     * @param latencyNanos the usual delay in one direction
     * @param windowBytes the bytes that a connection buffers in each direction
     */
    public Network(Scheduler scheduler, long latencyNanos, int windowBytes) {
        this.scheduler = scheduler;
        this.latencyNanos = latencyNanos;
        this.windowBytes = windowBytes;
    }

    static Network current() {
        return Scheduler.current().service(Network.class);
    }

    public Machine addMachine(int number) {
        Machine machine = new Machine(scheduler, number);
        machines.put(machine.host(), machine);
        return machine;
    }

    public Collection<Machine> machines() {
        return machines.values();
    }

    public @Nullable Machine machine(String host) {
        return machines.get(host);
    }

    Scheduler scheduler() {
        return scheduler;
    }

    int windowBytes() {
        // TCP grows its window with the round trip.
        return Math.max(windowBytes, (int) (2 * distanceNanos / NANOS_PER_BYTE_MAX));
    }

    // -- faults -----------------------------------------------------------------------------------------------------

    /** Drops the packets from one machine to another for which the predicate holds. Returns the action that heals. */
    public Runnable partition(BiPredicate<Machine, Machine> drops) {
        partitions.add(drops);
        return () -> partitions.remove(drops);
    }

    /** Sets the share of packets that are lost. */
    public void loss(double share) {
        loss = share;
    }

    /** Adds a delay in each direction to all packets. Returns the action that ends this. */
    public Runnable lengthen(long nanos) {
        distanceNanos = nanos;
        return () -> distanceNanos = 0;
    }

    /** Resets some connections at both ends, as a firewall does that has lost its state. */
    public void reset(Machine machine, double share) {
        for (TcpSocket socket : List.copyOf(sockets)) {
            if (socket.machine().equals(machine) && scheduler.random().nextDouble() < share) {
                socket.abort();
            }
        }
    }

    /** Resets all connections between a machine and some others. */
    public void reset(Machine machine, List<Machine> peers) {
        sockets.stream()
                .filter(socket ->
                        socket.machine().equals(machine) && peers.stream().anyMatch(socket::touches))
                .toList()
                .forEach(TcpSocket::abort);
    }

    /** Breaks the connections that a machine has opened to a port, whose last bytes then arrive late. */
    public void abandon(Machine machine, int port, long holdNanos, long lateNanos) {
        sockets.stream()
                .filter(socket -> socket.machine().equals(machine) && socket.leadsTo(port))
                .forEach(socket -> socket.abortAndDeliverLate(holdNanos, lateNanos));
    }

    /** Delays what some connections of a machine send, or what they receive. Returns the action that ends this. */
    public Runnable slowDown(Machine machine, double share, long delayNanos) {
        List<TcpSocket> slow = sockets.stream()
                .filter(socket -> socket.touches(machine) && scheduler.random().nextDouble() < share)
                .toList();
        slow.forEach(socket -> socket.delay(delayNanos));
        return () -> slow.forEach(socket -> socket.delay(0));
    }

    /** Resets the connections of a machine to peers without power, as TCP keepalive does in the end. */
    public void keepAlive(Machine machine) {
        sockets.stream()
                .filter(socket -> socket.machine().equals(machine) && socket.hasDeadPeer())
                .toList()
                .forEach(TcpSocket::abort);
    }

    // -- packets ----------------------------------------------------------------------------------------------------

    private boolean isReachable(Machine from, Machine to) {
        for (BiPredicate<Machine, Machine> partition : partitions) {
            if (!from.equals(to) && partition.test(from, to)) {
                return false;
            }
        }
        return to.isPowered();
    }

    /** Decides whether one packet arrives. */
    boolean passes(Machine from, Machine to) {
        return isReachable(from, to) && (loss == 0 || scheduler.random().nextDouble() >= loss);
    }

    long delayNanos() {
        return distanceNanos + latencyNanos / 2 + scheduler.random().nextLong(latencyNanos);
    }

    // -- ports ------------------------------------------------------------------------------------------------------

    /** Opens a port of the running process. Returns the action that closes it. */
    Runnable listen(int port, Consumer<TcpSocket> acceptor) throws BindException {
        SimulatedProcess process = SimulatedProcess.current();
        InetSocketAddress address = address(process.machine(), port);
        Consumer<TcpSocket> listener = socket -> {
            process.onDeath(socket::close);
            acceptor.accept(socket);
        };
        if (listeners.putIfAbsent(address, listener) != null) {
            throw new BindException("Address already in use");
        }
        Runnable close = () -> listeners.remove(address, listener);
        process.onDeath(close);
        return close;
    }

    @Nullable
    Consumer<TcpSocket> listener(InetSocketAddress address) {
        return listeners.get(address);
    }

    /** Returns an unconnected socket of the running process. */
    TcpSocket newSocket() {
        SimulatedProcess process = SimulatedProcess.current();
        lastPort = lastPort == 60_999 ? 32_768 : lastPort + 1;
        TcpSocket socket = newSocket(process.machine(), address(process.machine(), lastPort));
        process.onDeath(socket::close);
        return socket;
    }

    TcpSocket newSocket(Machine machine, InetSocketAddress local) {
        sockets.add(new TcpSocket(this, machine, local));
        return sockets.getLast();
    }

    void closed(TcpSocket socket) {
        sockets.remove(socket);
    }

    private static InetSocketAddress address(Machine machine, int port) {
        return new InetSocketAddress(InetAddress.ofLiteral(machine.host()), port);
    }
}

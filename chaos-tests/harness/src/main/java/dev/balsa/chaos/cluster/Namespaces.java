package dev.balsa.chaos.cluster;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * One network namespace per node, joined by a dedicated bridge, so that each node has its own address and partitions
 * are real. Requires root and iproute2, and iptables and tc for the faults of {@link Network}. Owned by the test's
 * thread.
 *
 * <pre>
 *   root namespace 10.77.0.254 ── bridge ─┬─ node 1  10.77.0.1
 *                                         ├─ node 2  10.77.0.2
 *                                         └─ node 3  10.77.0.3
 * </pre>
 */
public final class Namespaces implements Network, AutoCloseable {
    private static final String BRIDGE = "balsabr0";
    /** Locked by the run that owns the bridge. */
    private static final Path LOCK = Path.of("/run/balsa-chaos.lock");

    private static final String NETWORK = "10.77.0.";
    private static final int HOST = 254;

    private final int nodes;
    private final FileChannel lock;

    private Namespaces(int nodes, FileChannel lock) {
        this.nodes = nodes;
        this.lock = lock;
    }

    /** Another run on this machine is using the namespaces. */
    public static final class TakenException extends IOException {
        private static final long serialVersionUID = 1;

        TakenException() {
            super("another run on this machine is using the network " + NETWORK + "0: wait until it finishes");
        }
    }

    /** Returns whether this machine permits creating the namespaces. */
    public static boolean available() {
        String probe = "balsap" + ProcessHandle.current().pid();
        quietly("ip", "netns", "del", probe);
        try {
            Shell.run("ip", "netns", "add", probe);
            // A container may permit namespaces but not links.
            Shell.run("ip", "link", "add", probe + "v", "type", "veth", "peer", "name", "eth0", "netns", probe);
            Shell.run("ip", "link", "add", probe + "b", "type", "bridge");
            Shell.run("nsenter", "--net=/run/netns/" + probe, "ip", "link", "set", "lo", "up");
            return true;
        } catch (IOException no) {
            return false;
        } finally {
            quietly("ip", "link", "del", probe + "v");
            quietly("ip", "link", "del", probe + "b");
            quietly("ip", "netns", "del", probe);
        }
    }

    /**
     * Creates the bridge and the namespaces of nodes 1 to {@code nodes}; leftovers of a killed run are removed first.
     */
    public static Namespaces create(int nodes) throws IOException {
        FileChannel lock = FileChannel.open(LOCK, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (lock.tryLock() == null) {
            lock.close();
            throw new TakenException();
        }
        Namespaces made = new Namespaces(nodes, lock);
        try {
            made.remove();
            made.make();
        } catch (IOException e) {
            made.close();
            throw e;
        }
        return made;
    }

    private void make() throws IOException {
        Shell.run("ip", "link", "add", BRIDGE, "type", "bridge");
        Shell.run("ip", "addr", "add", NETWORK + HOST + "/24", "dev", BRIDGE);
        Shell.run("ip", "link", "set", BRIDGE, "up");
        for (int i = 1; i <= nodes; i++) {
            Shell.run("ip", "netns", "add", name(i));
            Shell.run("ip", "link", "add", "balsav" + i, "type", "veth", "peer", "name", "eth0", "netns", name(i));
            Shell.run("ip", "link", "set", "balsav" + i, "master", BRIDGE, "up");
            inside(i, "ip", "addr", "add", address(i) + "/24", "dev", "eth0");
            inside(i, "ip", "link", "set", "eth0", "up");
            inside(i, "ip", "link", "set", "lo", "up");
        }
    }

    /** Returns the address of the root namespace, in which proxies and clients run. */
    public static String hostAddress() {
        return NETWORK + HOST;
    }

    /** Address of node {@code number}. */
    public static String address(int number) {
        return NETWORK + number;
    }

    /**
     * Returns the command prefix that enters a node's namespace. {@code ip netns exec} is avoided because it also
     * creates a mount namespace, which would keep the disks of all nodes mounted.
     */
    static List<String> prefix(int number) {
        return List.of("nsenter", "--net=/run/netns/" + name(number));
    }

    /** Drops all packets from a node to other nodes. Clients can still reach it. */
    public void isolate(int number) throws IOException {
        for (int peer = 1; peer <= nodes; peer++) {
            if (peer != number) {
                inside(number, "ip", "route", "add", "blackhole", address(peer) + "/32");
            }
        }
    }

    public void heal(int number) throws IOException {
        for (int peer = 1; peer <= nodes; peer++) {
            if (peer != number) {
                inside(number, "ip", "route", "del", "blackhole", address(peer) + "/32");
            }
        }
    }

    @Override
    public void cut(int from, int to) throws IOException {
        inside(to, "iptables", "-A", "INPUT", "-s", address(from), "-j", "DROP");
    }

    @Override
    public void healAll() throws IOException {
        for (int i = 1; i <= nodes; i++) {
            inside(i, "iptables", "-F", "INPUT");
            try {
                inside(i, "tc", "qdisc", "del", "dev", "eth0", "root");
            } catch (IOException notSlow) {
                // There is nothing to remove.
            }
        }
    }

    @Override
    public void lose(int number, double probability) throws IOException {
        for (int peer = 1; peer <= nodes; peer++) {
            if (peer != number) {
                inside(
                        number,
                        "iptables",
                        "-A",
                        "INPUT",
                        "-s",
                        address(peer),
                        "-m",
                        "statistic",
                        "--mode",
                        "random",
                        "--probability",
                        Double.toString(probability),
                        "-j",
                        "DROP");
            }
        }
    }

    @Override
    public void slow(int number, int kilobitsPerSecond) throws IOException {
        inside(
                number,
                "tc",
                "qdisc",
                "replace",
                "dev",
                "eth0",
                "root",
                "tbf",
                "rate",
                kilobitsPerSecond + "kbit",
                "burst",
                "4kb",
                "latency",
                "400ms");
    }

    @Override
    public void close() throws IOException {
        remove();
        lock.close();
    }

    private void remove() {
        for (int i = 1; i <= nodes; i++) {
            quietly("ip", "netns", "del", name(i));
            quietly("ip", "link", "del", "balsav" + i);
        }
        quietly("ip", "link", "del", BRIDGE);
    }

    private static String name(int number) {
        return "balsa-node-" + number;
    }

    private static void inside(int number, String... command) throws IOException {
        List<String> whole = new ArrayList<>(prefix(number));
        whole.addAll(List.of(command));
        Shell.run(whole.toArray(String[]::new));
    }

    private static void quietly(String... command) {
        try {
            Shell.run(command);
        } catch (IOException notThere) {
            // There is nothing to remove.
        }
    }
}

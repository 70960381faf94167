package dev.balsa.testkit;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The ports of {@code balsa up}, which all derive from the proxy's port.
 *
 * @param frontend the proxy's port, as passed to the command
 */
public record UpPorts(int frontend) {
    public static final int NODES = 3;

    private static final int CLUSTER_DISTANCE = 100;
    private static final int RAFT_DISTANCE = 10_000;

    /** Reserves a free set of ports. */
    public static UpPorts free() {
        return new UpPorts(Ports.free(
                new UpPorts(0).all().stream().mapToInt(distance -> distance).toArray()));
    }

    /** Returns the non-cluster port of node {@code i}, counting from 1. */
    public int plain(int i) {
        return frontend + i;
    }

    public int cluster(int i) {
        return frontend + CLUSTER_DISTANCE + i;
    }

    public int raft(int i) {
        return frontend + RAFT_DISTANCE + i;
    }

    public Set<Integer> all() {
        Set<Integer> all = new TreeSet<>(Set.of(frontend));
        IntStream.rangeClosed(1, NODES).forEach(i -> all.addAll(Set.of(plain(i), cluster(i), raft(i))));
        return all;
    }
}

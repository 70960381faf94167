package dev.balsa.testkit;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Where {@code balsa up} listens: everything follows from the front's port.
 *
 * @param frontend the one that is given to it
 */
public record UpPorts(int frontend) {
    public static final int NODES = 3;

    private static final int CLUSTER_DISTANCE = 100;
    private static final int RAFT_DISTANCE = 10_000;

    /** Free ones. */
    public static UpPorts free() {
        return new UpPorts(Ports.free(new UpPorts(0).all().stream().mapToInt(distance -> distance).toArray()));
    }

    /** Of node {@code i}, from 1 on, for plain clients. */
    public int plain(int i) {
        return frontend + i;
    }

    public int cluster(int i) {
        return frontend + CLUSTER_DISTANCE + i;
    }

    public int raft(int i) {
        return frontend + RAFT_DISTANCE + i;
    }

    /** All of them. */
    public Set<Integer> all() {
        Set<Integer> all = new TreeSet<>(Set.of(frontend));
        IntStream.rangeClosed(1, NODES).forEach(i -> all.addAll(Set.of(plain(i), cluster(i), raft(i))));
        return all;
    }
}

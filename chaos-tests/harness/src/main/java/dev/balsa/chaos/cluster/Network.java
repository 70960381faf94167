package dev.balsa.chaos.cluster;

import java.io.IOException;

/**
 * The network between the nodes, into which faults can be injected. Clients can always reach every node. Nodes are
 * numbered from 1.
 */
public interface Network {
    /** Silently drops all packets from {@code from} to {@code to}. */
    void cut(int from, int to) throws IOException;

    /**
     * Drops a random share of the packets that other nodes send to a node.
     *
     * @param probability from 0 to 1
     */
    void lose(int number, double probability) throws IOException;

    /** Limits the outgoing bandwidth of a node. */
    void slow(int number, int kilobitsPerSecond) throws IOException;

    /** Removes all network faults. */
    void healAll() throws IOException;
}

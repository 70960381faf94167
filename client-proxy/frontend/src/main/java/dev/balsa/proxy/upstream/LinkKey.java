package dev.balsa.proxy.upstream;

/**
 * The destination and purpose of a link. Immutable.
 *
 * @param address the node's {@code host:port}
 * @param protocol 2 or 3
 * @param group the group with which the link has a session; {@link #NO_GROUP} for a link that serves all groups without
 *     sequence numbers
 */
record LinkKey(String address, int database, int protocol, Lane lane, int group) {
    static final int NO_GROUP = -1;

    /** Separate links prevent head-of-line blocking of fast requests by slow ones. */
    enum Lane {
        /** Writes, and reads that come after a write of the same client. */
        WRITES,
        /** Reads that do not depend on an earlier write. */
        READS,
        /** One command that may block for a long time and has exclusive use of the link. */
        BLOCKING,
        /** Messages that a transaction needs to end. They must not queue behind a command that waits for its locks. */
        TRANSACTIONS,
        /** Administrative commands of clients, which may be slow. */
        ADMIN,
        /** Session recovery queries about the outcome of writes, which wait for the log. */
        RESUMING,
        /** This process's own queries and PING, which a live node always answers promptly. */
        CONTROL
    }
}

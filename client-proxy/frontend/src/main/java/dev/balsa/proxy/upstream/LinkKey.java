package dev.balsa.proxy.upstream;

/**
 * What a link is for. Immutable.
 *
 * @param address of the node, {@code host:port}
 * @param protocol 2 or 3
 * @param group whose writes it numbers; {@link #NO_GROUP}: it is for all, and numbers none
 */
record LinkKey(String address, int database, int protocol, Lane lane, int group) {
    static final int NO_GROUP = -1;

    /** Links of their own keep what may be fast from waiting behind what is slow. */
    enum Lane {
        /** Writes, and reads that come after a write of the same client. */
        WRITES,
        /** Reads that wait for nothing. */
        READS,
        /** One command that may wait for long; the link is its own meanwhile. */
        BLOCKING,
        /** Messages that end a transaction. They must not queue behind a command that waits for its locks. */
        LOANS,
        /** Administration on behalf of clients; may take long. */
        ADMIN,
        /** Questions to groups what became of writes; they wait for the log. */
        RESUMING,
        /** Questions of this process itself, and PING: always answered soon by a node that lives. */
        CONTROL
    }
}

package dev.balsa.node.engine;

import dev.balsa.node.engine.state.ClusterMetadata;
import dev.balsa.node.engine.state.LongCommand;
import dev.balsa.node.engine.state.Scripts;
import dev.balsa.node.engine.state.WatchMarks;
import dev.balsa.node.engine.value.EncodingLimits;

/**
 * A view of a keyspace at one moment. Read by one background thread while the engine thread goes on; closed when done.
 */
public interface Snapshot extends AutoCloseable {
    /** Log time of the moment: keys dead by it are left out. */
    long logMillis();

    /** Up to which size values stay packed. */
    EncodingLimits limits();

    /** The keys watched at that moment, for {@link WatchMarks#restore}; empty if none ever was. */
    byte[] marks();

    /** Who waited at that moment, for {@link Waiters#restore}; empty if nobody ever did. */
    byte[] waiters();

    /** Whether nobody waited. */
    boolean hasNoWaiters();

    /** What is not about keys, at that moment. */
    ClusterMetadata cluster();

    /** How far another server was followed at that moment; empty: none was. */
    byte[] source();

    /** Which slots the group had; empty: none has ever moved. */
    byte[] slots();

    /** Who had numbered its writes, and what they were answered; empty: nobody. */
    byte[] sessions();

    /** What was lent to commands in other groups, and what became of those here; empty: there was never any. */
    byte[] transactions();

    /** Scripts and functions at that moment. */
    Scripts.View scripts();

    /** What had arrived of a long command at that moment. */
    LongCommand.View longCommand();

    /** Number of databases. */
    int databases();

    /**
     * Calls {@code visitor} for every live key, database by database, in the order of slot, hash and key. May be
     * called once: what was visited is let go.
     */
    void forEach(Visitor visitor);

    /** Number of keys in a database at that moment (dead ones that were not removed yet included). */
    long size(int database);

    /** Number of keys with a deadline at that moment. */
    long sizeWithExpiry(int database);

    @Override
    void close();

    /** Receives keys and values. */
    interface Visitor {
        /** @param entry positioned on the key; reused */
        void visit(int database, EntryView entry);
    }
}

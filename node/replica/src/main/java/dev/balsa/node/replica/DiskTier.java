package dev.balsa.node.replica;

import dev.balsa.node.engine.TierPolicy;
import dev.balsa.node.engine.TierSweep;
import dev.balsa.node.engine.tier.RecordStore;
import java.io.IOException;
import java.util.function.Consumer;

/** The disk tier that the groups of a node share, and the state of that node's memory. Thread-safe. */
public interface DiskTier {
    /** The consequences of the node's use of memory. Each level includes those before it. */
    enum Pressure {
        NONE,
        /** Values move to disk. */
        SPILL,
        /** Writes wait until enough values have moved. */
        DELAY
    }

    /** Returns an empty store, which does not touch the disk until it gets a record. */
    RecordStore newStore(Consumer<IOException> onFailure);

    /** Returns whether the tier is enabled or still has records. Cheap; the other methods matter only if so. */
    boolean isActive();

    Pressure pressure();

    /** Returns whether a follower must not apply entries, because that could exhaust the memory. */
    boolean delaysEntries();

    /** Returns whether values move back to memory, because the tier has been disabled. */
    boolean recalls();

    TierPolicy.Retention retention();

    TierSweep.Placement placement();

    /** Returns whether the stores take further records without growing their queue beyond its limit. */
    boolean hasRoom();

    /** Like {@link #hasRoom}, for deletions, which have precedence. */
    boolean hasRoomForDeletions();

    /** Blocks for a short time unless {@link #hasRoom} is true. */
    void awaitRoom();

    /** Returns whether a read or a write has been in progress for seconds. */
    boolean isStalled();

    /** Reports a change in the memory of a state that is being loaded, which no replica counts yet. */
    void loading(long moreBytes);
}

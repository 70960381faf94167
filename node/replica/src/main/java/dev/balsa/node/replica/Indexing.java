package dev.balsa.node.replica;

import dev.balsa.node.search.Indexes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the search indexes of a replica, and continues its long searches. Owned by the group's loop. */
final class Indexing implements BackgroundWork {
    private static final Logger LOG = LoggerFactory.getLogger(Indexing.class);
    private static final long ABANDONED_CHECK_MILLIS = 5_000;

    private final GroupContext group;
    private boolean paused;
    private @Nullable Indexes loaded;
    /** When the state was loaded. The other replicas have probably built the indexes that are older. */
    private long loadedMillis;

    Indexing(GroupContext group) {
        this.group = group;
        group.runner.onSearchPaused(group.background::wake);
    }

    private Indexes indexes() {
        return group.runner.state().indexes();
    }

    @Override
    public boolean hasWork() {
        Indexes indexes = indexes();
        if (!indexes.equals(loaded)) {
            loaded = indexes;
            loadedMillis = group.environment.wallMillis().getAsLong();
        }
        boolean hasWork = indexes.hasWork();
        boolean rebuilds = hasWork && indexes.areRebuilding(loadedMillis);
        if (rebuilds != group.rebuildsIndexes) {
            group.rebuildsIndexes = rebuilds;
        }
        return hasWork;
    }

    @Override
    public void step() {
        indexes().step();
    }

    @Override
    public boolean holdsBackWrites() {
        return indexes().holdsBackWrites();
    }

    @Override
    public void catchUp() {
        indexes().catchUp();
    }

    /** Returns the milliseconds until the next call is needed. */
    long onTimer() {
        boolean before = paused;
        paused = indexes().lacksMemory();
        if (paused && !before) {
            LOG.warn("group {}: indexing has paused, because arena-max-bytes is nearly used up", group.name);
        }
        return indexes().searches().dropAbandoned() ? ABANDONED_CHECK_MILLIS : HousekeepingTimer.NEVER;
    }
}

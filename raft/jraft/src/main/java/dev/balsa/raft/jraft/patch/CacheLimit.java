package dev.balsa.raft.jraft.patch;

import com.alipay.sofa.jraft.storage.LogManager;
import java.lang.reflect.Field;
import java.util.function.BooleanSupplier;

/*
 * The problem: JRaft keeps each entry in memory until it is applied, and refuses further entries while those exceed a
 * limit. If the leader fails at that moment, a follower's entries can commit, or be replaced, only through an entry of
 * the next leader, which the follower refuses. The group then stays unavailable until its members restart.
 *
 * The limit protects a follower that applies too slowly. One that has applied all committed entries gains nothing by
 * waiting, and the leader's window bounds what it receives.
 */
/** Raises the limit of a follower's log cache while only further entries can empty it. Owned by the host's clock. */
public final class CacheLimit {
    private final LogManager log;
    private final long configuredBytes;
    private final Field limit;
    private long bytes;

    public CacheLimit(LogManager log, long configuredBytes) {
        this.log = log;
        this.configuredBytes = configuredBytes;
        this.bytes = configuredBytes;
        try {
            limit = PrivateField.LOG_CACHE_LIMIT.field();
        } catch (ReflectiveOperationException e) {
            throw PrivateField.unsupported(e);
        }
    }

    /** @param awaitsLeader whether the replica does not lead, and has applied all entries that it knows as committed */
    public void adjust(BooleanSupplier awaitsLeader) {
        boolean full = !log.hasAvailableCapacityToAppendEntries(1);
        if (full || bytes != configuredBytes) {
            long raised = full ? Math.min(2 * bytes, Long.MAX_VALUE / 2) : bytes;
            bytes = awaitsLeader.getAsBoolean() ? raised : configuredBytes;
            try {
                limit.setLong(log, bytes);
            } catch (IllegalAccessException e) {
                throw PrivateField.unsupported(e);
            }
        }
    }
}

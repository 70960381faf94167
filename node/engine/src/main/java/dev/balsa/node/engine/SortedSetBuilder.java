package dev.balsa.node.engine;

import dev.balsa.node.engine.value.LargeSortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Builds a sorted set outside the keyspace from unvalidated members in any order. Nothing changes until {@link #store},
 * and {@link #discard} frees everything. An instance builds one set.
 */
public final class SortedSetBuilder {
    private final Database database;
    private final int fewMax;
    private final boolean asPacked;
    private ScoredMembers few = new ScoredMembers();
    private @Nullable LargeSortedSet large;

    /**
     * @param asLarge whether the set must be large regardless of the number of members
     * @param asPacked whether the set must be packed regardless of the limits, as it was stored when they were higher
     */
    public SortedSetBuilder(Database database, boolean asLarge, boolean asPacked) {
        this.asPacked = asPacked;
        this.database = database;
        fewMax = asPacked ? Integer.MAX_VALUE : database.keyspace.limits().zsetMaxListpackEntries();
        large = asLarge ? new LargeSortedSet(database.keyspace.space()) : null;
    }

    /** Adds a member; false if it is already known to be a duplicate. */
    public boolean add(byte[] name, int offset, int length, double score) {
        if (large != null) {
            return add(large, name, offset, length, score);
        }
        few.add(name, offset, length, score);
        return few.count() <= fewMax || enlarges();
    }

    private boolean enlarges() {
        LargeSortedSet set = new LargeSortedSet(database.keyspace.space());
        large = set;
        boolean distinct = true;
        for (int i = 0; i < few.count() && distinct; i++) {
            distinct = add(set, few.bytes(), few.offset(i), few.length(i), few.score(i));
        }
        few = new ScoredMembers();
        return distinct;
    }

    private static boolean add(LargeSortedSet set, byte[] name, int offset, int length, double score) {
        boolean isNew = set.find(name, offset, length) == 0;
        if (isNew) {
            set.insert(name, offset, length, score);
        }
        return isNew;
    }

    /**
     * Stores the set under a key, replacing any existing value. Returns false and changes nothing if a member occurs
     * twice.
     *
     * @param deadlineMillis the expiry time; 0 = none
     */
    public boolean store(byte[] key, long deadlineMillis) {
        if (large != null) {
            database.putLarge(key, 0, key.length, ValueType.ZSET, large, deadlineMillis);
            large = null;
            return true;
        }
        int[] byName = few.byName();
        for (int i = 1; i < few.count(); i++) {
            if (few.sameName(byName[i - 1], byName[i])) {
                return false;
            }
        }
        SortedSets sets = new SortedSets(database.keyspace);
        if (asPacked) {
            sets.storePacked(database, key, few, few.byScore());
        } else {
            sets.store(database, key, 0, key.length, few, few.byScore());
        }
        database.setExpiry(key, 0, key.length, deadlineMillis);
        return true;
    }

    public void discard() {
        if (large != null) {
            large.discard();
        }
        large = null;
    }
}

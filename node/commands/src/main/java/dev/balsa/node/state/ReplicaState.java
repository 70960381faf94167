package dev.balsa.node.state;

import dev.balsa.node.engine.KeyObserver;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.search.Indexes;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.search.Catalog;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of one group: a keyspace and the {@link StateSection}s beside it. Two replicas that have applied
 * the same entries have the same state. FLUSHALL affects only the keys and the indexes. The group's event loop owns the
 * state.
 */
public final class ReplicaState implements AutoCloseable {
    private final Keyspace keyspace;
    private final WatchMarks marks;
    private final Waiters waiters = new Waiters();
    private final Waiters readers = new Waiters();
    private final SlotStates slots = new SlotStates();
    private final SessionTable sessions = new SessionTable();
    private final TransactionTable transactions = new TransactionTable();
    private final Branches branches = new Branches();
    private final SourcePosition source = new SourcePosition();
    private final Rewinds rewinds = new Rewinds();
    private final Scripts scripts;
    private final UndeclaredKeyUses undeclaredKeyUses = new UndeclaredKeyUses();
    private final RecentWords withdrawnMigrations = new RecentWords();
    private final RecentWords skippedCommands = new RecentWords();
    private final LongCommand longCommand;
    private final Indexes indexes;
    private @Nullable ReplicaState scratch;
    private ClusterVersion version = ClusterVersion.V1;
    private ClusterMetadata cluster = ClusterMetadata.NONE;

    /** Takes ownership of the keyspace, which must not belong to another state. */
    public ReplicaState(Keyspace keyspace) {
        this.keyspace = keyspace;
        marks = new WatchMarks(bytes -> keyspace.account().fitsHeap(bytes));
        scripts = new Scripts(keyspace.libraries());
        longCommand = new LongCommand(keyspace.slabs());
        indexes = new Indexes(keyspace, slots);
        keyspace.attach(new Observer(), slots, source::isFollowed);
    }

    /** Creates an empty state; see {@link Keyspace#Keyspace(int, long)}. */
    public ReplicaState(int databases, long arenaMaxBytes) {
        this(new Keyspace(databases, arenaMaxBytes));
    }

    public Keyspace keyspace() {
        return keyspace;
    }

    public WatchMarks marks() {
        return marks;
    }

    /** Returns the blocked writes. */
    public Waiters waiters() {
        return waiters;
    }

    /** Returns the blocked stream reads of this replica, which are not replicated. */
    public Waiters readers() {
        return readers;
    }

    public SlotStates slots() {
        return slots;
    }

    public SessionTable sessions() {
        return sessions;
    }

    public TransactionTable transactions() {
        return transactions;
    }

    public Branches branches() {
        return branches;
    }

    public SourcePosition source() {
        return source;
    }

    public Rewinds rewinds() {
        return rewinds;
    }

    /** Returns the log time plus all its rewinds. It never decreases, so it measures the age of records. */
    public long steadyMillis() {
        return keyspace.logMillis() + rewinds.totalMillis();
    }

    /** Sets the log time back, between two entries. Whatever has expired stays expired. */
    public void rewind(long fromMillis, long toMillis) {
        keyspace.time(fromMillis, fromMillis);
        indexes.removeExpired();
        keyspace.rewind(toMillis);
        if (scratch != null) {
            scratch.keyspace.rewind(toMillis);
        }
        // An expiry removes no mark.
        marks.clear();
        waiters.shiftTimeouts(toMillis - fromMillis);
        // Imported keys may have expired here that their source still serves.
        slots.open().forEach(slots::refuse);
        rewinds.add(fromMillis - toMillis);
    }

    /** Returns the highest cluster version that an entry has stated. */
    public ClusterVersion version() {
        return version;
    }

    public void raiseVersion(ClusterVersion to) {
        version = version.max(to);
        indexes.version(version);
    }

    public boolean supports(Feature feature) {
        return version.supports(feature);
    }

    public Indexes indexes() {
        return indexes;
    }

    public Scripts scripts() {
        return scripts;
    }

    public UndeclaredKeyUses undeclaredKeyUses() {
        return undeclaredKeyUses;
    }

    /** Returns a second state for temporary copies of keys. It is not replicated, and its user leaves it empty. */
    public ReplicaState scratch() {
        if (scratch == null) {
            scratch = new ReplicaState(
                    keyspace.databases(), keyspace.slabs().memory().byteSize());
        }
        scratch.keyspace.time(keyspace.logMillis(), keyspace.nowMillis());
        scratch.keyspace.limits(keyspace.limits());
        for (int i = 0; i < keyspace.databases(); i++) {
            scratch.keyspace.database(i).accessPolicy(keyspace.database(i).accessPolicy());
        }
        return scratch;
    }

    /** Returns the IDs of the requests for slot migrations that were canceled. */
    public RecentWords withdrawnMigrations() {
        return withdrawnMigrations;
    }

    /** Returns the positions of the logged commands that an operator has skipped. Replicas must agree on them. */
    public RecentWords skippedCommands() {
        return skippedCommands;
    }

    public LongCommand longCommand() {
        return longCommand;
    }

    public ClusterMetadata cluster() {
        return cluster;
    }

    public void cluster(ClusterMetadata changed) {
        cluster = changed;
    }

    /** Adds a watcher to a key and returns the id of its mark in {@link WatchMarks}. */
    public long watch(int database, byte[] key, int offset, int length) {
        long expiryMillis = keyspace.nextExpiryMillis(database, key, offset, length);
        return marks.watch(database, key, offset, length, expiryMillis, keyspace.logMillis());
    }

    /** Records which keys the last command has made ready for blocked commands. */
    public void markReadyKeys() {
        waiters.markReady(keyspace);
        readers.markReady(keyspace);
    }

    /** Returns the bytes of keys, values, tables, scripts, functions and indexes. */
    public long usedBytes() {
        return keyspace.usedBytes() + scripts.bytes() + indexes.heapBytes();
    }

    /** Returns the part of the Java heap that grows with the state. */
    public long heapBytes() {
        return keyspace.space().heapBytes()
                + indexes.heapBytes()
                + scripts.heapBytes()
                + marks.heapBytes()
                + waiters.heapBytes()
                + readers.heapBytes();
    }

    /** Opens a view of the whole state; see {@link Keyspace#snapshot}. */
    public StateSnapshot snapshot() {
        return new StateSnapshot(this);
    }

    @Override
    public void close() {
        keyspace.close();
        if (scratch != null) {
            scratch.close();
        }
    }

    /** Invalidates watches, wakes blocked commands and records the writes of a cross-group command. */
    private final class Observer implements KeyObserver {
        /** Whether a flush or a swap under the open savepoint has yet to abort the imports of slots. */
        private boolean emptied;

        @Override
        public boolean isActive() {
            return !marks.isEmpty()
                    || !waiters.isEmpty()
                    || !readers.isEmpty()
                    || transactions.remoteKeys().areHere()
                    || indexes.isActive();
        }

        @Override
        public void changed(int database, byte[] key, int offset, int length) {
            marks.changed(database, key, offset, length);
            indexes.changed(database, key, offset, length);
            waiters.changed(database, key, offset, length);
            readers.changed(database, key, offset, length);
            transactions.remoteKeys().changed(database, key, offset, length);
        }

        @Override
        public void overwriting(int database, byte[] key, int offset, int length) {
            indexes.overwriting(database, key, offset, length);
        }

        @Override
        public boolean readsOldValues(int database) {
            return database == 0 && indexes.searches().hasWork();
        }

        @Override
        public void flushing(int database) {
            marks.changed(database, key -> exists(database, key));
            if (database == 0) {
                indexes.catalog(Catalog.EMPTY);
            }
            replaced(database);
        }

        @Override
        public void swapping(int first, int second) {
            for (int database : new int[] {first, second}) {
                if (first != second) {
                    marks.changed(database, key -> exists(first, key) || exists(second, key));
                }
                replaced(database);
            }
        }

        private void replaced(int database) {
            if (database == 0) {
                indexes.replaced();
            }
            emptied = keyspace.savepoint().isOpen();
            if (!emptied) {
                slots.emptied();
            }
            waiters.changed(database);
            readers.changed(database);
            transactions.remoteKeys().changed(database);
        }

        @Override
        public void savepoint() {
            emptied = false;
            marks.savepoint();
            waiters.savepoint();
            readers.savepoint();
            transactions.remoteKeys().savepoint();
        }

        @Override
        public void released() {
            marks.endSavepoint(false);
            if (emptied) {
                slots.emptied();
            }
        }

        @Override
        public void rolledBack(boolean replaced) {
            marks.endSavepoint(true);
            waiters.rollBack();
            readers.rollBack();
            transactions.remoteKeys().rollBack();
            // The catalog follows the restored definitions.
            var _ = indexes.catalog();
            if (replaced) {
                indexes.replaced();
            }
        }

        @Override
        public void restored(int database, byte[] key) {
            indexes.changed(database, key, 0, key.length);
        }

        private boolean exists(int database, byte[] key) {
            return keyspace.database(database).findKey(key, 0, key.length) != Keyspace.MISSING;
        }
    }
}

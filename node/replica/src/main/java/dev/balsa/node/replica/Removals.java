package dev.balsa.node.replica;

import dev.balsa.node.engine.KeyspaceListener;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and publishes expirations, evictions and internal errors. Owned by the group's loop. */
public final class Removals implements KeyspaceListener {
    private static final Logger LOG = LoggerFactory.getLogger(Removals.class);

    private final Set<String> failed = new HashSet<>();
    private final ApplyListeners listeners;
    private final CountByDatabase evictedKeys = new CountByDatabase();
    private boolean answers;
    private long expiredKeys;
    private long expiredFields;
    private long freedLater;
    private long failures;

    // The counts at the last savepoint.
    private long expiredKeysBefore;
    private long expiredFieldsBefore;

    Removals(ApplyListeners listeners) {
        this.listeners = listeners;
    }

    /** Sets whether this replica leads, and therefore sends the invalidations. */
    void answers(boolean value) {
        answers = value;
    }

    @Override
    public void expired(int database, byte[] key) {
        expiredKeys++;
        announce('x', "expired", database, key);
        invalidate(key);
        listeners.removed(database, key);
    }

    @Override
    public void lastFieldsExpired(int database, byte[] key, long fields, Supplier<List<byte[]>> names) {
        expiredFields += fields;
        announceExpired(database, key, names);
        announce('g', "del", database, key);
        invalidate(key);
        listeners.removed(database, key);
    }

    @Override
    public void fieldsExpired(int database, byte[] key, List<byte[]> fields) {
        expiredFields += fields.size();
        announceExpired(database, key, () -> fields);
        invalidate(key);
        listeners.fieldsExpired(database, key, fields);
    }

    @Override
    public void evicted(int database, byte[] key) {
        evictedKeys.add(database, 1);
        announce('e', "evicted", database, key);
        listeners.removed(database, key);
    }

    private void announce(char type, String event, int database, byte[] key) {
        if (listeners.events().wanted()) {
            listeners.events().event(type, event, database, key);
        }
    }

    private void announceExpired(int database, byte[] key, Supplier<List<byte[]>> fields) {
        announce('h', "hexpired", database, key);
        if (listeners.events().fieldsWanted()) {
            listeners.events().fieldEvent("hexpired", database, key, fields.get());
        }
    }

    private void invalidate(byte[] key) {
        if (answers && listeners.events().changesWanted()) {
            listeners.events().changed(List.of(key), 0);
        }
    }

    @Override
    public void savepoint() {
        expiredKeysBefore = expiredKeys;
        expiredFieldsBefore = expiredFields;
        listeners.savepoint();
    }

    @Override
    public void rolledBack() {
        expiredKeys = expiredKeysBefore;
        expiredFields = expiredFieldsBefore;
        listeners.rolledBack();
    }

    @Override
    public void freedLater(long objects) {
        freedLater += objects;
    }

    @Override
    public void failed(String command, RuntimeException why) {
        failures++;
        if (failed.add(command)) {
            LOG.error(
                    "command {} failed with an internal error; further failures of this command are counted but not"
                            + " logged",
                    command,
                    why);
        }
    }

    public long expiredKeys() {
        return expiredKeys;
    }

    public long expiredFields() {
        return expiredFields;
    }

    public long evictedKeys() {
        return evictedKeys.total();
    }

    long evictedKeys(int database) {
        return evictedKeys.of(database);
    }

    public long freedLater() {
        return freedLater;
    }

    /** Returns the number of commands that failed with an internal error. */
    public long failures() {
        return failures;
    }

    void resetCounts() {
        expiredKeys = 0;
        expiredFields = 0;
        evictedKeys.reset();
        freedLater = 0;
    }
}

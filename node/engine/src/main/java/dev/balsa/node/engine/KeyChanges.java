package dev.balsa.node.engine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The keys that the current command has changed or failed to find. Owned by the engine thread. */
public final class KeyChanges {
    private final Map<Name, Change> changed = new LinkedHashMap<>();
    private final Map<Name, Change> missed = new LinkedHashMap<>();
    /** Keys changed by completed commands, pending invalidation for client-side caching. */
    private final List<byte[]> reported = new ArrayList<>();
    /** The command's events that do not follow from its name, in order. */
    private final List<Side> sides = new ArrayList<>();

    private final List<byte[]> fields = new ArrayList<>();
    private final KeyEventSink sink;
    private final boolean named;
    private final boolean tracked;
    private final @Nullable Listener follower;
    private boolean emptied;
    private boolean quiet;
    private boolean looksUp;

    // The pending invalidations at the open savepoint.
    private int reportedBefore;
    private boolean emptiedBefore;

    /**
     * @param named whether keyspace events are generated
     * @param tracked whether changed keys are reported for client-side caching
     */
    public KeyChanges(KeyEventSink sink, boolean named, boolean tracked) {
        this(sink, named, tracked, null);
    }

    /** As the other constructor; {@code follower} is notified of every change immediately. */
    public KeyChanges(KeyEventSink sink, boolean named, boolean tracked, @Nullable Listener follower) {
        this.follower = follower;
        this.sink = sink;
        this.named = named;
        this.tracked = tracked;
    }

    /** Listener for the keys that log entries change. Called on the engine thread. */
    public interface Listener {
        void changed(int database, byte[] key, int offset, int length);

        /** Called when any key may have changed. */
        void allChanged();
    }

    /**
     * A key that was changed. Immutable.
     *
     * @param created whether the key is new
     * @param replaced the type of the value that the first change has replaced or removed, if any
     */
    @SuppressWarnings("ArrayRecordComponent") // each change has its own array
    public record Change(
            int database,
            byte[] key,
            boolean created,
            @Nullable ValueType replaced) {}

    /** An event of a command in addition to those that follow from its name. */
    @SuppressWarnings("ArrayRecordComponent") // only passed on, never compared
    public record Side(char eventClass, String event, int database, byte[] key) {}

    private record Name(int database, ByteBuffer key) {}

    /** True if keyspace events are generated. */
    public boolean named() {
        return named;
    }

    /** Called at the end of a command; the next {@link #publish} reports the keys that it changed. */
    public void endCommand() {
        if (tracked) {
            changed.values().forEach(change -> reported.add(change.key()));
        }
    }

    /** Reports the keys changed since the last call, for client-side caching; false if there are none. */
    public boolean publish(long origin) {
        boolean any = emptied || !reported.isEmpty();
        if (emptied) {
            sink.allChanged();
        } else if (any) {
            sink.changed(new ArrayList<>(reported), origin);
        }
        emptied = false;
        reported.clear();
        return any;
    }

    /** Called when all keys of a database are removed or replaced. */
    void emptied() {
        emptied = tracked;
        if (follower != null) {
            follower.allChanged();
        }
    }

    void savepoint() {
        reportedBefore = reported.size();
        emptiedBefore = emptied;
    }

    void rolledBack() {
        reported.subList(reportedBefore, reported.size()).clear();
        emptied = emptiedBefore;
    }

    /** Called for each key of a rollback. Clients have not seen its change, but the follower has. */
    void restored(int database, byte[] key) {
        if (follower != null) {
            follower.changed(database, key, 0, key.length);
        }
    }

    public KeyEventSink sink() {
        return sink;
    }

    void changed(int database, byte[] key, int offset, int length, boolean created, @Nullable ValueType replaced) {
        if (follower != null) {
            follower.changed(database, key, offset, length);
            if (!named && !tracked) {
                return;
            }
        }
        note(changed, database, Arrays.copyOfRange(key, offset, offset + length), created, replaced);
    }

    void missed(int database, byte[] key, int offset, int length) {
        note(missed, database, Arrays.copyOfRange(key, offset, offset + length), false, null);
    }

    private static void note(
            Map<Name, Change> all, int database, byte[] key, boolean created, @Nullable ValueType replaced) {
        all.putIfAbsent(new Name(database, ByteBuffer.wrap(key)), new Change(database, key, created, replaced));
    }

    /** Records an event of the current command that does not follow from its name. */
    public void also(char eventClass, String event, int database, byte[] key) {
        if (named) {
            sides.add(new Side(eventClass, event, database, key));
        }
    }

    /** Records a field of a hash that the current command has changed. */
    void field(byte[] name, int offset, int length) {
        if (named && sink.fieldsWanted()) {
            fields.add(Arrays.copyOfRange(name, offset, offset + length));
        }
    }

    public void forgetLastField() {
        if (fields.size() > 1) {
            fields.removeLast();
        }
    }

    /** The changed fields in order, once for each change. */
    public List<byte[]> fields() {
        return List.copyOf(fields);
    }

    /** Records that the current command left all keys unchanged, although it opened them for writing. */
    public void quiet() {
        quiet = true;
    }

    public boolean isQuiet() {
        return quiet;
    }

    /** Records that the current command looks up the keys it changes like a read: a missing key counts as a miss. */
    public void looksUp() {
        looksUp = true;
    }

    public boolean isLookingUp() {
        return looksUp;
    }

    /** The events recorded by {@link #also}. */
    public List<Side> sides() {
        return List.copyOf(sides);
    }

    /** Changed keys, in the order of their first change. */
    public List<Change> all() {
        return new ArrayList<>(changed.values());
    }

    /** True if the key was looked up and not found. */
    public boolean isMissed(int database, byte[] key) {
        return missed.containsKey(new Name(database, ByteBuffer.wrap(key)));
    }

    public boolean anyChanged() {
        return !changed.isEmpty();
    }

    public boolean isEmpty() {
        return changed.isEmpty() && missed.isEmpty() && sides.isEmpty();
    }

    public void clear() {
        changed.clear();
        missed.clear();
        sides.clear();
        fields.clear();
        quiet = false;
        looksUp = false;
    }
}

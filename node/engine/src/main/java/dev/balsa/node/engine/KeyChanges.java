package dev.balsa.node.engine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The keys that the command in execution has changed, or looked for in vain. Owned by the engine thread. */
public final class KeyChanges {
    private final Map<Name, Change> changed = new LinkedHashMap<>();
    private final Map<Name, Change> missed = new LinkedHashMap<>();
    /** Changed keys of commands that have run, which those who keep copies are to hear of. */
    private final List<byte[]> told = new ArrayList<>();
    /** What the command has done that its name does not say, in order. */
    private final List<Side> sides = new ArrayList<>();
    private final KeyEventSink sink;
    private final boolean named;
    private final boolean tracked;
    private final @Nullable Listener follower;
    private boolean emptied;
    private boolean quiet;
    private boolean looksUp;

    /**
     * @param named whether the events are to be named
     * @param tracked whether changed keys are to be told to those who keep copies
     */
    public KeyChanges(KeyEventSink sink, boolean named, boolean tracked) {
        this(sink, named, tracked, null);
    }

    /** As the other; {@code follower} hears of every change at once. */
    public KeyChanges(KeyEventSink sink, boolean named, boolean tracked, @Nullable Listener follower) {
        this.follower = follower;
        this.sink = sink;
        this.named = named;
        this.tracked = tracked;
    }

    /** Hears on the engine thread which keys entries change. */
    public interface Listener {
        void changed(int database, byte[] key, int offset, int length);

        /** Anything may be different from now on. */
        void allChanged();
    }

    /**
     * A key that was changed. Immutable.
     *
     * @param created whether it was not there before
     */
    @SuppressWarnings("ArrayRecordComponent") // each change has an array of its own
    public record Change(int database, byte[] key, boolean created) {}

    /** An event of a command beside those that follow from its name. */
    @SuppressWarnings("ArrayRecordComponent") // handed over, never compared
    public record Side(char eventClass, String event, int database, byte[] key) {}

    private record Name(int database, ByteBuffer key) {}

    /** Whether the events are to be named. */
    public boolean named() {
        return named;
    }

    /** The command has run: what it has changed is told with the next {@link #publish}. */
    public void endCommand() {
        if (tracked) {
            changed.values().forEach(change -> told.add(change.key()));
        }
    }

    /** Tells those who keep copies what commands have changed since the last call; false if that is nothing. */
    public boolean publish(long origin) {
        boolean any = emptied || !told.isEmpty();
        if (emptied) {
            sink.allChanged();
        } else if (any) {
            sink.changed(new ArrayList<>(told), origin);
        }
        emptied = false;
        told.clear();
        return any;
    }

    /** All keys of a database go, or become others. */
    void emptied() {
        emptied = tracked;
        if (follower != null) {
            follower.allChanged();
        }
    }

    /** Who hears of the events. */
    public KeyEventSink sink() {
        return sink;
    }

    void changed(int database, byte[] key, int offset, int length, boolean created) {
        if (follower != null) {
            follower.changed(database, key, offset, length);
            if (!named && !tracked) {
                return;
            }
        }
        note(changed, database, Arrays.copyOfRange(key, offset, offset + length), created);
    }

    void missed(int database, byte[] key, int offset, int length) {
        note(missed, database, Arrays.copyOfRange(key, offset, offset + length), false);
    }

    private static void note(Map<Name, Change> all, int database, byte[] key, boolean created) {
        all.putIfAbsent(new Name(database, ByteBuffer.wrap(key)), new Change(database, key, created));
    }

    /** The command in execution does more with a key than its name says. */
    public void also(char eventClass, String event, int database, byte[] key) {
        if (named) {
            sides.add(new Side(eventClass, event, database, key));
        }
    }

    /** The command in execution has left all keys as they were, although it opened them to change them. */
    public void quiet() {
        quiet = true;
    }

    public boolean isQuiet() {
        return quiet;
    }

    /** The command in execution looks for the keys that it changes as a read does: one that is not there is a miss. */
    public void looksUp() {
        looksUp = true;
    }

    public boolean isLookingUp() {
        return looksUp;
    }

    /** What {@link #also} was told. */
    public List<Side> sides() {
        return List.copyOf(sides);
    }

    /** Changed keys, in the order of their first change. */
    public List<Change> all() {
        return new ArrayList<>(changed.values());
    }

    /** Whether the key was looked for and was not there. */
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
        quiet = false;
        looksUp = false;
    }
}

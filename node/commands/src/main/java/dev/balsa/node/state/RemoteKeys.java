package dev.balsa.node.state;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The keys of other groups that are present while one command runs, and the local and remote keys that the command has
 * changed. Owned by the engine thread.
 */
public final class RemoteKeys {
    private final Map<ByteBuffer, Integer> participants = new LinkedHashMap<>();
    private final LinkedHashSet<Place> changed = new LinkedHashSet<>();
    private boolean noting;
    private long freeBytes;

    // The state at the open savepoint.
    private int changedBefore;
    private long freeBytesBefore;

    /** A key in one of the databases; equal by content. */
    public record Place(int database, ByteBuffer name) {
        public byte[] key() {
            byte[] bytes = new byte[name.remaining()];
            name.duplicate().get(bytes);
            return bytes;
        }
    }

    /** Returns whether changes are being recorded. */
    public boolean areHere() {
        return noting;
    }

    /** Starts recording changes. */
    public void begin() {
        changed.clear();
        noting = true;
    }

    /** Sets how many bytes of local values may be stored under remote keys. */
    public void limit(long bytes) {
        freeBytes = bytes;
    }

    public long freeBytes() {
        return freeBytes;
    }

    /** Registers a key of a participant. */
    public void add(byte[] key, int participant) {
        participants.put(ByteBuffer.wrap(key), participant);
    }

    /** Returns whether no key of a participant is registered. */
    public boolean isEmpty() {
        return participants.isEmpty();
    }

    /** Returns the participant that owns the key, or null for a local key. */
    public @Nullable Integer participant(ByteBuffer key) {
        return participants.get(key);
    }

    /** Returns whether the key belongs to a participant. */
    public boolean isOne(byte[] key, int offset, int length) {
        return noting && participants.containsKey(ByteBuffer.wrap(key, offset, length));
    }

    /** Records that a key has changed or is about to. */
    public void changed(int database, byte[] key, int offset, int length) {
        if (noting) {
            changed.add(new Place(database, ByteBuffer.wrap(Arrays.copyOfRange(key, offset, offset + length))));
        }
    }

    /** Records that all keys of a database are flushed or swapped. */
    public void changed(int database) {
        if (noting) {
            List.copyOf(changed).forEach(place -> changed.add(new Place(database, place.name)));
            participants.keySet().forEach(name -> changed.add(new Place(database, name)));
        }
    }

    void savepoint() {
        changedBefore = changed.size();
        freeBytesBefore = freeBytes;
    }

    void rollBack() {
        while (changed.size() > changedBefore) {
            changed.removeLast();
        }
        freeBytes = freeBytesBefore;
    }

    /** The keys changed since {@link #begin}, in order. After {@link #end}, only the local keys remain. */
    public Set<Place> changed() {
        return changed;
    }

    /** Ends the command, after its remote keys have been removed. */
    public void end() {
        noting = false;
        changed.removeIf(place -> participants.containsKey(place.name));
        participants.clear();
    }
}

package dev.balsa.node.moving;

import dev.balsa.node.engine.KeyChanges;
import dev.balsa.proto.slot.Slots;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keys that have changed since they were sent: they are sent again, as they are by then, so nothing piles up. Owned by
 * the loop of the group that they leave.
 */
final class ChangedKeys implements KeyChanges.Follower {
    /** Beyond that the copy is made anew. */
    private static final int KEYS_MAX = 1 << 20;

    private final BitSet slots;
    private final Set<Name> names = new LinkedHashSet<>();
    private boolean lost;

    /** Equal by content. */
    record Name(int database, ByteBuffer key) {}

    ChangedKeys(BitSet slots) {
        this.slots = slots;
    }

    @Override
    public void changed(int database, byte[] key, int offset, int length) {
        if (slots.get(Slots.slot(key, offset, length)) && !lost) {
            names.add(new Name(database, ByteBuffer.wrap(Arrays.copyOfRange(key, offset, offset + length))));
            lost = names.size() > KEYS_MAX;
        }
    }

    @Override
    public void allChanged() {
        lost = true;
    }

    /** Whether nobody knows any more what has changed. */
    boolean isLost() {
        return lost;
    }

    int size() {
        return names.size();
    }

    /** Those that are to be sent; not to be changed. */
    Set<Name> all() {
        return names;
    }

    /** The key is sent as it is now. */
    void sent(int database, byte[] key) {
        names.remove(new Name(database, ByteBuffer.wrap(key)));
    }

    /** Takes one out, null if there is none. */
    @Nullable Name take() {
        Iterator<Name> all = names.iterator();
        if (!all.hasNext()) {
            return null;
        }
        Name first = all.next();
        all.remove();
        return first;
    }
}

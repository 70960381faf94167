package dev.balsa.node.search;

import dev.balsa.proto.search.SearchException;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The valid documents that exceed a limit of an index, so that no search is complete. Owned by the engine thread. */
final class OversizedKeys {
    /** Sorted, because every replica must name the same key. */
    private final Map<String, Excess> byKey = new TreeMap<>();

    private BitSet held = new BitSet();

    private record Excess(int slot, String reason) {}

    /** @param reason null if the key is missing or within the limits */
    void put(String key, int slot, @Nullable String reason) {
        if (reason == null) {
            byKey.remove(key);
        } else {
            byKey.put(key, new Excess(slot, reason));
        }
    }

    /** Sets the slots that the searches of this group cover. */
    void show(BitSet heldSlots) {
        held = heldSlots;
    }

    void forget(BitSet emptied) {
        byKey.values().removeIf(excess -> emptied.get(excess.slot));
    }

    void requireNone() {
        byKey.forEach((key, excess) -> {
            if (held.get(excess.slot)) {
                throw SearchException.limit("ERR the index cannot hold the key '" + SearchException.shown(key) + "' ("
                        + excess.reason + "): shorten, rename or delete that key");
            }
        });
    }
}

package dev.balsa.node.migrate;

import dev.balsa.proto.slot.Slots;
import java.util.BitSet;

/**
 * One who takes writes at the source. Immutable.
 *
 * @param slots those of its keys, as {@link Slots} writes them; empty: the source is no cluster
 */
record SourceMaster(SourceAddress address, String slots) {
    private static final String OF = "@";

    /**
     * How the target calls its stream. The slots belong to it: after a failover another server has them and goes on,
     * and if they have moved, nobody does.
     */
    String name(String id) {
        return id + ending();
    }

    private String ending() {
        return slots.isEmpty() ? "" : OF + slots.replace(',', '+');
    }

    /** Whether a name is one of its streams'. */
    boolean has(String name) {
        return slots.isEmpty() ? !name.contains(OF) : name.endsWith(ending());
    }

    /** What the source calls a stream. */
    static String id(String name) {
        return name.split(OF, 2)[0];
    }

    boolean isAlone() {
        return slots.isEmpty();
    }

    /** Functions are the same on all masters of a cluster, so they come from one. */
    boolean suppliesFunctions() {
        BitSet own = slots.isEmpty() ? new BitSet() : Slots.parse(slots);
        return slots.isEmpty() || own.get(0);
    }
}

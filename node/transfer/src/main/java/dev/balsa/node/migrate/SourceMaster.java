package dev.balsa.node.migrate;

import dev.balsa.node.source.SourceAddress;
import dev.balsa.proto.slot.Slots;

/**
 * One master of the source. Immutable.
 *
 * @param slots its slots, in the format of {@link Slots}; empty if the source is not a cluster
 */
record SourceMaster(SourceAddress address, String slots) {
    private static final String OF = "@";

    /**
     * Returns the target's name for this master's stream. The name includes the slots: after a failover, another server
     * with the same slots continues the stream, and after a slot migration none does.
     */
    String name(String id) {
        return id + ending();
    }

    private String ending() {
        return slots.isEmpty() ? "" : OF + slots.replace(',', '+');
    }

    /** Returns whether a name belongs to one of this master's streams. */
    boolean has(String name) {
        return slots.isEmpty() ? !name.contains(OF) : name.endsWith(ending());
    }

    /** Returns the source's replication ID within a stream name. */
    static String id(String name) {
        return name.split(OF, 2)[0];
    }

    boolean isAlone() {
        return slots.isEmpty();
    }

    /** All masters of a cluster have the same functions, so only the owner of slot 0 supplies them. */
    boolean suppliesFunctions() {
        return slots.isEmpty() || Slots.parse(slots).get(0);
    }
}

package dev.balsa.node.aof;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.SlotRange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The marker for FLUSHALL or FLUSHDB of one group among several in a change stream: {@code PING
 * balsa-emptied:all:0-5460}. Immutable.
 *
 * @param database the database, or {@link #ALL}
 */
public record SlotsEmptied(int database, List<SlotRange> slots) {
    public static final int ALL = -1;
    private static final String BEGINNING = "balsa-emptied:";
    private static final String EVERY = "all";
    private static final int AT_ONCE = 1024;

    /** Returns the argument of the PING. */
    public static String text(int database, List<SlotRange> slots) {
        return BEGINNING + (database == ALL ? EVERY : database) + ":" + text(slots);
    }

    static String text(List<SlotRange> slots) {
        return slots.stream().map(range -> range.first() + "-" + range.last()).collect(Collectors.joining(","));
    }

    /** Parses the marker. Returns null if the command is not one. */
    public static @Nullable SlotsEmptied of(Args command) {
        if (command.count() != 2 || !command.is(0, "PING") || !command.text(1).startsWith(BEGINNING)) {
            return null;
        }
        String[] parts = command.text(1).split(":", -1);
        return new SlotsEmptied(parts[1].equals(EVERY) ? ALL : Integer.parseInt(parts[1]), ranges(parts[2]));
    }

    static List<SlotRange> ranges(String text) {
        List<SlotRange> slots = new ArrayList<>();
        // A group between its creation and its first slots has none.
        for (String range : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            String[] ends = range.split("-", -1);
            slots.add(new SlotRange(Integer.parseInt(ends[0]), Integer.parseInt(ends[1])));
        }
        return slots;
    }

    /** Deletes the flushed keys. */
    void run(Keyspace keyspace) {
        for (int i = 0; i < keyspace.databases(); i++) {
            Database of = keyspace.database(i);
            if (of.size() > 0 && (database == ALL || database == i)) {
                for (SlotRange range : slots) {
                    for (int slot = range.first(); slot <= range.last(); slot++) {
                        empty(of, slot);
                    }
                }
            }
        }
    }

    private static void empty(Database of, int slot) {
        while (of.sizeOfSlot(slot) > 0) {
            keys(of, slot, AT_ONCE).forEach(key -> of.remove(key, 0, key.length));
        }
    }

    static List<byte[]> keys(Database of, int slot, int most) {
        List<byte[]> keys = new ArrayList<>();
        of.scanSlot(slot, most, ref -> keys.add(of.key(ref)));
        return keys;
    }
}

package dev.balsa.proxy.route;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.KeyPositions;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.twophase.CrossGroupCommand;
import dev.balsa.proxy.twophase.SortPatterns;
import java.util.Arrays;
import java.util.stream.IntStream;

/** The slots of the keys that a request names, kept after its arguments are gone. Owned by one thread. */
public final class KeySlots {
    private static final int[] NONE = {};

    private int[] slots = NONE;
    private int count;
    private boolean all;

    /** @param firstSlot the slot of the first key, or {@link SlotMap#NONE} if the router has not computed it */
    public void record(Router router, CommandEntry entry, Args args, int firstSlot) {
        count = 0;
        all = false;
        if (entry.singleKeyAt() > 0) {
            add(firstSlot != SlotMap.NONE ? firstSlot : Slots.slot(args, entry.singleKeyAt()));
        } else if (!CrossGroupCommand.isTransaction(entry)) {
            all = entry.needsAllGroups() || SortPatterns.hasAny(entry, args);
            int _ = KeyPositions.find(entry.spec(), args, at -> add(Slots.slot(args, at)));
        } else if (router.map().groups().size() > 1) {
            CrossGroupCommand command = new CrossGroupCommand(router.commands(), 0, args);
            all = command.mayUseAnyKey();
            command.keys().forEach(key -> add(Slots.slot(key, 0, key.length)));
        } else {
            // Parsing a transaction is costly, and no slot migrates unless this map is outdated.
            all = true;
        }
    }

    /** Returns whether the request names some keys, and uses no others. */
    public boolean areKnown() {
        return count > 0 && !all;
    }

    public IntStream stream() {
        return Arrays.stream(slots, 0, count);
    }

    private void add(int slot) {
        slots = count < slots.length ? slots : Arrays.copyOf(slots, 2 * count + 2);
        slots[count++] = slot;
    }

    public boolean contains(int slot) {
        return all || stream().anyMatch(used -> used == slot);
    }
}

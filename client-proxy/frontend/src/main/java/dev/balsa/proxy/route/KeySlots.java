package dev.balsa.proxy.route;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.KeyPositions;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.twophase.CrossGroupCommand;
import java.util.Arrays;

/** The slots of the keys that a request names, kept after its arguments are gone. Reusable; owned by one thread. */
public final class KeySlots {
    private static final int[] NONE = {};
    private static final int KEPT_MAX = 16;

    private int[] slots = NONE;
    private int count;
    private boolean all;

    public void record(Router router, CommandEntry entry, Args args) {
        clear();
        if (entry.singleKeyAt() > 0) {
            add(Slots.slot(args, entry.singleKeyAt()));
        } else if (!CrossGroupCommand.isTransaction(entry)) {
            int _ = KeyPositions.find(entry.spec(), args, at -> add(Slots.slot(args, at)));
        } else if (router.map().groups().size() > 1) {
            new CrossGroupCommand(router.commands(), 0, args)
                    .keys()
                    .forEach(key -> add(Slots.slot(key, 0, key.length)));
        } else {
            // Parsing a transaction is costly, and no slot migrates unless this map is outdated.
            all = true;
        }
    }

    private void add(int slot) {
        slots = count < slots.length ? slots : Arrays.copyOf(slots, 2 * count + 2);
        slots[count++] = slot;
    }

    boolean contains(int slot) {
        return all || Arrays.stream(slots, 0, count).anyMatch(used -> used == slot);
    }

    void clear() {
        count = 0;
        all = false;
        slots = slots.length > KEPT_MAX ? NONE : slots;
    }
}

package dev.balsa.node.replica;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;

/** The parts of a replica that use the disk tier. Owned by the group's loop. */
record GroupTier(DiskTier disk, Tiering placement, TierGate gate, EntryFetch entries) {
    /** @param admit receives the requests that pass the gate */
    static GroupTier of(GroupContext group, DiskTier disk, BiConsumer<Request, Args> admit) {
        GroupTier tier =
                new GroupTier(disk, new Tiering(group, disk), new TierGate(group, disk, admit), new EntryFetch(group));
        tier.placement.onSpill(tier.gate::memoryChanged);
        group.background.add(tier.placement);
        return tier;
    }

    /** Returns whether a committed entry must wait for its cold values, or for memory. */
    boolean delays(GroupContext group, long index, ByteBuffer data, boolean isOwn, boolean isSaving) {
        if (!disk.isActive()) {
            return false;
        }
        if (!group.leads()) {
            // A view for another purpose lasts as long as its reader likes.
            boolean mayWait = isSaving || !group.runner.keyspace().snapshotOpen();
            if (mayWait && disk.delaysEntries()) {
                group.background.wake();
                return true;
            }
        } else if (disk.pressure() == DiskTier.Pressure.DELAY
                && group.environment.holdsTooMuch()
                && placement.isMoving()) {
            // The gate cannot see the writes that it has already passed.
            group.background.wake();
            return true;
        }
        return !isOwn && entries.isPending(index, data);
    }
}

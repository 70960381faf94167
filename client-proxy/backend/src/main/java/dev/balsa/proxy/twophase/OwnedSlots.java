package dev.balsa.proxy.twophase;

import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proxy.backend.SlotMap;

/** Reads the reply to BALSA HELD, with which a command on whole databases checks that it visits each slot once. */
public final class OwnedSlots {
    /** The error if the groups do not own each slot exactly once. */
    public static final String MIGRATING = "TRYAGAIN slots are migrating between groups";

    private OwnedSlots() {}

    /**
     * Returns how many slots a group owns. The map supplies it for a group whose slots have never migrated, so the
     * caller must prevent or detect a migration between the reply and the reading of the map.
     */
    public static long count(byte[] reply, int group, SlotMap map) {
        return reply[0] == '*' && ReplyBytes.number(reply, 0) > 0
                ? ReplyBytes.number(reply, ReplyBytes.lineEnd(reply, 0))
                : map.size(group);
    }
}

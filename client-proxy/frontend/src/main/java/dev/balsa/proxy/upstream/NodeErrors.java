package dev.balsa.proxy.upstream;

import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proxy.backend.LeaderSource;
import dev.balsa.proxy.backend.Request.Refusal;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Interprets the error replies of one node, and reports what they say about leaders. Owned by the link's loop. */
record NodeErrors(String address, LeaderSource leaders) {
    private static final int LINE_MAX_BYTES = 256;

    /** Returns the start of an error reply without its minus, or an empty string for any other reply. */
    static String line(byte[] reply, int from, int length) {
        return reply[from] == '-'
                ? new String(reply, from + 1, Math.min(length - 3, LINE_MAX_BYTES), StandardCharsets.ISO_8859_1)
                : "";
    }

    /** Returns whether the node has stepped down, and does not know whether the request will take effect. */
    static boolean isUnknownOutcome(String line) {
        return line.equals(ErrorCode.OUTCOME_UNKNOWN.line());
    }

    /** Converts a node's error reply to a refusal, or returns null if the error is the client's reply. */
    @Nullable
    Refusal refusal(int group, String line) {
        int slot = ErrorCode.migratingSlot(line);
        Refusal moving = slot < 0 ? null : new Refusal.Migrating(slot);
        if (moving != null || line.startsWith("MOVED ")) {
            leaders.slotsDiffer(address);
        }
        if (line.startsWith("MOVED ")) {
            String leader = line.substring(line.lastIndexOf(' ') + 1);
            leaders.moved(group, leader);
            return new Refusal.NotLeader(leader);
        }
        if (line.startsWith("CLUSTERDOWN") || line.startsWith("LOADING")) {
            leaders.suspect(group, address);
            return new Refusal.NotLeader("");
        }
        return moving != null || !line.startsWith("TRYAGAIN ")
                ? moving
                : new Refusal.Busy(line.substring("TRYAGAIN ".length()));
    }
}

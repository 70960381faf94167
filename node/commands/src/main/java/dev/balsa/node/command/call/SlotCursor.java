package dev.balsa.node.command.call;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A cursor of CLUSTERSCAN: {@code 0-{tag}-position}. The hash tag belongs to the slot, so that clients and proxies
 * route the cursor like a key. Immutable.
 */
record SlotCursor(int slot, long position) {
    private static final String PREFIX = "0-{";
    private static final int POSITION_DIGITS_MAX = 10;
    private static final long POSITION_MAX = 0xffff_ffffL;

    /** For each slot, the lowest number whose digits in base 36 are a tag of the slot. */
    private static final class Tags {
        static final int[] OF_SLOT = new int[Slots.COUNT];

        static {
            for (int number = 1, missing = Slots.COUNT; missing > 0; number++) {
                byte[] tag = Integer.toString(number, Character.MAX_RADIX).getBytes(StandardCharsets.US_ASCII);
                int slot = Slots.slot(tag, 0, tag.length);
                if (OF_SLOT[slot] == 0) {
                    OF_SLOT[slot] = number;
                    missing--;
                }
            }
        }
    }

    /** Returns null if the argument is not such a cursor. */
    static @Nullable SlotCursor of(Args args, int at) {
        String text = args.text(at);
        int end = text.indexOf("}-");
        String digits = text.substring(end + 1).replaceFirst("^-", "");
        boolean valid = text.startsWith(PREFIX)
                && end > PREFIX.length()
                && digits.matches("[0-9]{1," + POSITION_DIGITS_MAX + "}")
                && Long.parseLong(digits) <= POSITION_MAX;
        return valid ? new SlotCursor(Slots.slot(args, at), Long.parseLong(digits)) : null;
    }

    String text() {
        return PREFIX + Integer.toString(Tags.OF_SLOT[slot], Character.MAX_RADIX) + "}-" + position;
    }
}

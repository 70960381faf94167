package dev.balsa.node.backup;

import dev.balsa.proto.resp.Args;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The marker for a consistent cut in a change stream. It holds the time and the last log index of each group:
 * {@code PING balsa:1766239400123:0=18234,1=99120}.
 */
final class RecoveryPointMarker {
    static final long NONE = -1;
    private static final Pattern TEXT =
            Pattern.compile("balsa:([0-9]{1,18})(?::([0-9]{1,9}=[0-9]{1,18}(?:,[0-9]{1,9}=[0-9]{1,18})*))?");

    private RecoveryPointMarker() {}

    /** Returns the time in milliseconds since the epoch, or {@link #NONE} if the command is not a marker. */
    static long millis(Args command) {
        if (command.count() != 2 || !command.is(0, "PING")) {
            return NONE;
        }
        Matcher parts = TEXT.matcher(command.text(1));
        return parts.matches() ? Long.parseLong(parts.group(1)) : NONE;
    }

    /** Returns the last index of each group from the marker that ends the text; empty if it lists none. */
    static Map<Integer, Long> last(String changes) {
        String[] lines = changes.split("\r\n", -1);
        Matcher parts = TEXT.matcher(lines.length < 2 ? "" : lines[lines.length - 2]);
        Map<Integer, Long> last = new HashMap<>();
        if (parts.matches() && parts.group(2) != null) {
            for (String group : parts.group(2).split(",", -1)) {
                String[] words = group.split("=", -1);
                last.put(Integer.parseInt(words[0]), Long.parseLong(words[1]));
            }
        }
        return last;
    }
}

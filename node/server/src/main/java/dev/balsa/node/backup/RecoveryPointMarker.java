package dev.balsa.node.backup;

import dev.balsa.proto.resp.Args;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What stands in a stream of changes where it is the state of a moment, with the time and the last entry of each
 * group: {@code PING balsa:1766239400123:0=18234,1=99120}.
 */
final class RecoveryPointMarker {
    static final long NONE = -1;
    private static final Pattern TEXT =
            Pattern.compile("balsa:([0-9]{1,18})(?::([0-9]{1,9}=[0-9]{1,18}(?:,[0-9]{1,9}=[0-9]{1,18})*))?");

    private RecoveryPointMarker() {}

    /** Milliseconds since 1970, or {@link #NONE}: the command is no mark. */
    static long millis(Args command) {
        if (command.count() != 2 || !command.is(0, "PING")) {
            return NONE;
        }
        Matcher parts = TEXT.matcher(command.text(1));
        return parts.matches() ? Long.parseLong(parts.group(1)) : NONE;
    }

    /** The last entry of each group, by what ends with a mark; empty: it does not say. */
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

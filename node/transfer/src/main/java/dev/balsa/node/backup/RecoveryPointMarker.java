package dev.balsa.node.backup;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The marker for a consistent cut in a change stream. It holds the time and the last log index of each group:
 * {@code PING balsa:1766239400123:0=18234,1=99120}.
 */
public final class RecoveryPointMarker {
    public static final long NONE = -1;
    private static final Pattern TEXT =
            Pattern.compile("balsa:([0-9]{1,18})(?::([0-9]{1,9}=[0-9]{1,18}(?:,[0-9]{1,9}=[0-9]{1,18})*))?");

    private RecoveryPointMarker() {}

    /** Returns the time in milliseconds since the epoch, or {@link #NONE} if the command is not a marker. */
    public static long millis(Args command) {
        if (command.count() != 2 || !command.is(0, "PING")) {
            return NONE;
        }
        Matcher parts = TEXT.matcher(command.text(1));
        return parts.matches() ? Long.parseLong(parts.group(1)) : NONE;
    }

    public static byte[] encode(Instant time) {
        RespWriter text = new RespWriter(64);
        text.array(2);
        text.bulk("PING");
        text.bulk("balsa:" + time.toEpochMilli());
        return text.copy();
    }
}

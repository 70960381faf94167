package dev.balsa.proxy.script;

import dev.balsa.proto.command.ScriptKeys;
import dev.balsa.proxy.route.ForwardingReplySink;
import dev.balsa.proxy.route.KnownScripts;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Removes a transaction's scripts from {@link KnownScripts} if its reply outdates them. Single use. */
public final class ScriptReplies extends ForwardingReplySink {
    private static final byte[] MISSING = "-NOSCRIPT".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NON_LOCAL = ("-ERR " + ScriptKeys.NON_LOCAL).getBytes(StandardCharsets.US_ASCII);

    private final List<Long> scripts;
    private final KnownScripts known;

    public ScriptReplies(ReplySink to, List<Long> scripts, KnownScripts known) {
        super(to);
        this.scripts = List.copyOf(scripts);
        this.known = known;
    }

    @Override
    public void replied(Pending pending, byte[] bytes, int offset, int length) {
        if (outdates(bytes, offset, length)) {
            scripts.forEach(known::forget);
        }
        super.replied(pending, bytes, offset, length);
    }

    /** Returns whether a reply shows that a script is missing, or that a replaced function now builds key names. */
    public static boolean outdates(byte[] bytes, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            if (bytes[i] == '-'
                    && (startsWith(bytes, i, offset + length, MISSING)
                            || startsWith(bytes, i, offset + length, NON_LOCAL))) {
                return true;
            }
        }
        return false;
    }

    private static boolean startsWith(byte[] bytes, int from, int to, byte[] text) {
        return Arrays.equals(bytes, from, Math.min(to, from + text.length), text, 0, text.length);
    }
}

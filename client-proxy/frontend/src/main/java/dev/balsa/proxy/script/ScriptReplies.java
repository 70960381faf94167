package dev.balsa.proxy.script;

import dev.balsa.proxy.route.ForwardingReplySink;
import dev.balsa.proxy.route.KnownScripts;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Removes a transaction's scripts from {@link KnownScripts} if its reply contains NOSCRIPT. Single use. */
public final class ScriptReplies extends ForwardingReplySink {
    private static final byte[] MISSING = "\r\n-NOSCRIPT".getBytes(StandardCharsets.US_ASCII);

    private final List<Long> scripts;
    private final KnownScripts known;

    public ScriptReplies(ReplySink to, List<Long> scripts, KnownScripts known) {
        super(to);
        this.scripts = List.copyOf(scripts);
        this.known = known;
    }

    @Override
    public void replied(Pending pending, byte[] bytes, int offset, int length) {
        if (isMissing(bytes, offset, offset + length)) {
            scripts.forEach(known::forget);
        }
        super.replied(pending, bytes, offset, length);
    }

    private static boolean isMissing(byte[] bytes, int from, int to) {
        for (int i = from; i + MISSING.length <= to; i++) {
            if (Arrays.equals(bytes, i, i + MISSING.length, MISSING, 0, MISSING.length)) {
                return true;
            }
        }
        return false;
    }
}

package dev.balsa.proxy.backend;

import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;

/**
 * Identifies writes that are large enough to cause head-of-line blocking. Each gets a dedicated link, and its client's
 * later commands wait for its reply. Pure functions.
 */
public final class LongCommands {
    private static final int SHORT_MAX_BYTES = 1 << 20;

    private LongCommands() {}

    public static boolean isOne(CommandSpec spec, Args args) {
        return spec.isWrite() && bytes(args) > SHORT_MAX_BYTES;
    }

    /** Returns the size of a request in bytes. */
    public static long bytes(Args args) {
        if (args.isRespArray()) {
            return (long) args.end() - args.start();
        }
        long bytes = 0;
        for (int i = 0; i < args.count(); i++) {
            bytes += args.length(i);
        }
        return bytes;
    }
}

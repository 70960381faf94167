package dev.balsa.proxy.backend;

import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;

/**
 * Writes so long that others must not stand behind them: each has a link of its own, and its client's later commands
 * wait until it is answered. Pure functions.
 */
public final class LongCommands {
    private static final int SHORT_MAX_BYTES = 1 << 20;

    private LongCommands() {}

    public static boolean isOne(CommandSpec spec, Args args) {
        return spec.isWrite() && bytes(args) > SHORT_MAX_BYTES;
    }

    /** How long a request is. */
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

package dev.balsa.proto.internal;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;

/**
 * What fronts put around commands for nodes: {@code BALSA GROUP <id> <command...>} is for one group,
 * {@code BALSA FROM <origin> <command...>} comes from a client that does not want to hear of its own changes.
 * Stateless.
 */
public final class GroupEnvelope {
    private static final int WORDS = 3;

    private GroupEnvelope() {}

    public static boolean isOne(Args args) {
        return args.count() > WORDS && InternalCommand.GROUP.is(args);
    }

    public static boolean hasOrigin(Args args) {
        return args.count() > WORDS && InternalCommand.FROM.is(args);
    }

    /** Whose command it is, 0 if nobody can tell. */
    public static long origin(Args args) {
        return Math.max(0, args.number(2));
    }

    /** The command inside, as a request of its own. */
    public static Args inner(Args args) {
        return RequestBytes.tail(args, WORDS);
    }

    /** The group's id, -1 if it is none. */
    public static int group(Args args) {
        try {
            return Math.max(-1, Integer.parseInt(args.text(2)));
        } catch (NumberFormatException _) {
            return -1;
        }
    }
}

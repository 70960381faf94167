package dev.balsa.proto.internal;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;

/**
 * The envelopes in which frontends wrap commands for nodes. {@code BALSA GROUP <id> <command...>} addresses one group;
 * {@code BALSA FROM <origin> <command...>} identifies a client that does not want invalidations for its own changes.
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

    /** Returns the tracking id of the client that sent the command, or 0 if it is unknown. */
    public static long origin(Args args) {
        return Math.max(0, args.number(2));
    }

    /** Returns the enclosed command as a separate request. */
    public static Args inner(Args args) {
        return RequestBytes.tail(args, WORDS);
    }

    /** Encodes the id of a group that the sender takes for the only one. Earlier releases ignore the sign. */
    public static String onlyGroup(int group) {
        return "+" + group;
    }

    /** Returns whether the id has the form of {@link #onlyGroup}. */
    public static boolean assumesOneGroup(Args args) {
        return args.length(2) > 0 && args.array()[args.offset(2)] == '+';
    }

    /** Returns the group id, or -1 if the argument is not a valid id. */
    public static int group(Args args) {
        try {
            return Math.max(-1, Integer.parseInt(args.text(2)));
        } catch (NumberFormatException _) {
            return -1;
        }
    }
}

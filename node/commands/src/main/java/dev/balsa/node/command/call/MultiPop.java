package dev.balsa.node.command.call;

import static dev.balsa.node.command.call.CommandError.SYNTAX;

import dev.balsa.proto.resp.Args;

/** Parses the arguments that LMPOP, ZMPOP and their blocking forms share. Pure functions. */
public final class MultiPop {
    private MultiPop() {}

    /**
     * Parses {@code numkeys key [key ...] <end | otherEnd> [COUNT count]}, with the count into {@link Call#number()}.
     * Returns the index of the argument that names the end, or -1 after an error reply.
     */
    public static int read(Call call, int numkeysAt, String end, String otherEnd) {
        Args args = call.args();
        if (!call.readsRange(numkeysAt, 1, Long.MAX_VALUE, CommandError.NUMKEYS)) {
            return -1;
        }
        int endAt = numkeysAt + 1 + (int) Math.min(call.number(), args.count());
        boolean namesEnd = endAt < args.count() && (args.is(endAt, end) || args.is(endAt, otherEnd));
        boolean counted = namesEnd && endAt + 2 < args.count() && args.is(endAt + 1, "COUNT");
        call.number(1);
        // An invalid count takes precedence over errors after it.
        if (counted && !call.readsRange(endAt + 2, 1, Long.MAX_VALUE, CommandError.COUNT)) {
            return -1;
        }
        if (!namesEnd || args.count() != endAt + (counted ? 3 : 1)) {
            call.reply().error(SYNTAX);
            return -1;
        }
        return endAt;
    }
}

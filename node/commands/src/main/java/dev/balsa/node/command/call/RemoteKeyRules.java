package dev.balsa.node.command.call;

import dev.balsa.node.state.RemoteKeys;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.TransactionTable;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import java.nio.charset.StandardCharsets;

/** Rules for commands that run with remote keys, which belong to other groups. Stateless. */
public final class RemoteKeyRules {
    private static final int NAME_MAX_BYTES = 128;

    private RemoteKeyRules() {}

    /** Returns the error text for a value that is too large to transfer to another group. */
    public static String tooLarge(Call call, byte[] key, long mostBytes) {
        String directive = call.supports(Feature.TRANSACTION_BRANCHES) ? "cross-group-max-bytes" : "loan-max-bytes";
        String name = new String(key, 0, Math.min(key.length, NAME_MAX_BYTES), StandardCharsets.ISO_8859_1);
        return "the value of '" + name.replaceAll("[\r\n]", " ") + "' would have to go to another group, and is larger"
                + " than the " + mostBytes + " bytes that " + directive + " leaves for it: give keys that are"
                + " used together a hash tag, as in {user1}:name";
    }

    /** Replies with an error and returns true if the value of argument 1 is too large to be renamed to argument 2. */
    public static boolean refusesRename(Call call, long ref) {
        Args args = call.args();
        RemoteKeys remoteKeys = call.state().transactions().remoteKeys();
        if (!remoteKeys.isOne(args.array(), args.offset(2), args.length(2))
                || remoteKeys.isOne(args.array(), args.offset(1), args.length(1))) {
            return false;
        }
        byte[] value = ValueCopies.encode(call, call.db(), ref, (int) remoteKeys.freeBytes());
        if (value == null || value.length > remoteKeys.freeBytes()) {
            call.reply().error("ERR " + tooLarge(call, args.copy(1), remoteKeys.freeBytes()));
            return true;
        }
        remoteKeys.limit(remoteKeys.freeBytes() - value.length);
        return false;
    }

    /** Returns whether a key is local and unlocked, or is a remote key of the running transaction. */
    public static boolean isHere(ReplicaState state, CommandContext context, byte[] key, int offset, int length) {
        int slot = Slots.slot(key, offset, length);
        TransactionTable transactions = state.transactions();
        return !transactions.isLocked(slot)
                && state.branches().allows(slot)
                && (context.owns(slot) || transactions.remoteKeys().isOne(key, offset, length));
    }
}

package dev.balsa.node.command.server;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandSlots;
import dev.balsa.node.command.call.Execution;
import dev.balsa.node.state.Branches;
import dev.balsa.node.state.TransactionTable;
import dev.balsa.proto.internal.TransactionMessages.Prepare;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/** Executes a participant's own commands of a cross-group transaction; see {@link Branches}. Stateless. */
final class BranchExecution {
    private BranchExecution() {}

    /** Returns the watched keys of a valid prepare that have a TTL, or a field with one. */
    static List<Branches.ExpiringKey> expiringWatches(Call prepare) {
        Args args = prepare.args();
        List<Branches.ExpiringKey> keys = new ArrayList<>();
        for (int at = Prepare.MARKS_AT, end = Prepare.firstKey(args); at < end; at += 3) {
            int database = (int) args.number(at);
            byte[] key = args.copy(at + 1);
            long dueMillis = prepare.keyspace().nextExpiryMillis(database, key, 0, key.length);
            if (dueMillis != 0) {
                keys.add(new Branches.ExpiringKey(database, key, dueMillis));
            }
        }
        return keys;
    }

    /** Executes a committed branch, whose slots have just been unlocked, and keeps its reply. */
    static void run(Call release, long id, Branches.Branch branch) {
        Branches branches = release.state().branches();
        RespWriter reply = release.reply().protocol(branch.protocol());
        int from = reply.length();
        Command exec = Objects.requireNonNull(release.context().commands().find(branch.commands()));
        BitSet slots = CommandSlots.named(release.context().commands(), branch.commands());
        branches.runWithin(slots, () -> Execution.run(exec, release.with(branch.commands())));
        byte[] kept = TransactionTable.replyToKeep(reply, from);
        if (kept != null) {
            branches.keepReply(id, kept);
        }
    }

    /** Answers a repeated release with the reply of the branch, or with 0 if none is kept. */
    static void replyAgain(Call release, long id) {
        byte[] kept = release.state().branches().reply(id);
        if (kept == null) {
            release.reply().integer(0);
        } else {
            release.reply().raw(kept, 0, kept.length);
        }
    }
}

package dev.balsa.node.command.call;

import dev.balsa.proto.internal.CommitRequest;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.TransactionMessages.BranchPrepare;
import dev.balsa.proto.resp.Args;
import java.util.function.ObjIntConsumer;

/** Unwraps the commands that the internal commands of transactions contain. Deterministic and stateless. */
final class NestedCommands {
    private NestedCommands() {}

    /**
     * Passes each contained command and its database to a visitor. A malformed transaction contains none.
     *
     * @return false if the wrapper is not a command of a transaction
     */
    static boolean tryVisit(InternalCommand wrapper, Args args, int selected, ObjIntConsumer<Args> visitor) {
        switch (wrapper) {
            case EXEC, EXEC_FREE, EXEC_READ -> ofTransaction(args, visitor);
            case BRANCH_PREPARE, BRANCH_PREPARE_FREE -> {
                BranchPrepare message = BranchPrepare.decode(args);
                if (message != null) {
                    ofTransaction(message.commands(), visitor);
                }
            }
            case TXN_COMMIT, TXN_COMMIT_FREE, BRANCH_COMMIT, BRANCH_COMMIT_FREE -> ofCommit(args, selected, visitor);
            default -> {
                return false;
            }
        }
        return true;
    }

    private static void ofTransaction(Args args, ObjIntConsumer<Args> visitor) {
        Transaction transaction = new Transaction();
        if (transaction.open(args, Integer.MAX_VALUE)) {
            for (Args inner = new Args(); transaction.next(inner); ) {
                visitor.accept(inner, transaction.database());
            }
        }
    }

    private static void ofCommit(Args args, int selected, ObjIntConsumer<Args> visitor) {
        Args command;
        try {
            command = CommitRequest.of(args, Integer.MAX_VALUE).command();
        } catch (IllegalArgumentException malformed) {
            return;
        }
        visitor.accept(command, selected);
    }
}

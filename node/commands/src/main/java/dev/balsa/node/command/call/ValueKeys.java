package dev.balsa.node.command.call;

import dev.balsa.proto.command.KeyPositions;
import dev.balsa.proto.internal.CommitRequest;
import dev.balsa.proto.internal.FullMemory;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.TransactionMessages.BranchPrepare;
import dev.balsa.proto.internal.TransactionMessages.Prepare;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;

/**
 * Finds the named keys whose values a command is likely to read, also within transactions, so that they can be read
 * from the disk tier in advance. No result depends on it. Stateless.
 */
public final class ValueKeys {
    private ValueKeys() {}

    /** Receives the keys. The number of the database may be too high. */
    @FunctionalInterface
    public interface Sink {
        void key(int database, Args args, int at);
    }

    public static void find(CommandTable commands, Args args, int selected, Sink to) {
        Command command = commands.find(args);
        if (command == null || !command.spec().accepts(args.count())) {
            return;
        }
        switch (InternalCommand.named(command.spec().name())) {
            case WITHOUT_MEMORY ->
                find(commands, RequestBytes.slice(args, FullMemory.commandAt(args), args.count()), selected, to);
            case STREAM_IDS -> find(commands, RequestBytes.slice(args, 2, args.count()), selected, to);
            case EXEC, EXEC_FREE, EXEC_READ -> ofTransaction(commands, args, to);
            case TXN_PREPARE -> {
                for (int i = Prepare.firstKey(args); i > 0 && i < args.count(); i++) {
                    to.key(selected, args, i);
                }
            }
            case BRANCH_PREPARE, BRANCH_PREPARE_FREE -> {
                BranchPrepare message = BranchPrepare.decode(args);
                if (message != null) {
                    ofTransaction(commands, message.commands(), to);
                }
            }
            case TXN_COMMIT, TXN_COMMIT_FREE, BRANCH_COMMIT, BRANCH_COMMIT_FREE ->
                ofCommit(commands, args, selected, to);
            case null, default -> ofCommand(command, args, selected, to);
        }
    }

    private static void ofCommand(Command command, Args args, int selected, Sink to) {
        if (command.readsValues().test(args)) {
            var _ = KeyPositions.find(command.spec(), args, at -> {
                if (at < args.count()) {
                    to.key(selected, args, at);
                }
            });
        }
    }

    private static void ofTransaction(CommandTable commands, Args args, Sink to) {
        Transaction transaction = new Transaction();
        if (transaction.open(args, Integer.MAX_VALUE)) {
            for (Args inner = new Args(); transaction.next(inner); ) {
                find(commands, inner, transaction.database(), to);
            }
        }
    }

    private static void ofCommit(CommandTable commands, Args args, int selected, Sink to) {
        Args command;
        try {
            command = CommitRequest.of(args, Integer.MAX_VALUE).command();
        } catch (IllegalArgumentException malformed) {
            return;
        }
        find(commands, command, selected, to);
    }
}

package dev.balsa.node.metrics;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Transaction;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;

/** Visits the commands of a transaction, for statistics. Only its totals are known, so each gets an equal share. */
final class TransactionCommands {
    @FunctionalInterface
    interface Visitor {
        /** @param count the number of commands in the transaction */
        void visit(CommandSpec spec, Args args, int count);
    }

    private TransactionCommands() {}

    static void forEach(Args transaction, Visitor visitor) {
        Transaction queue = new Transaction();
        boolean open = queue.open(transaction, Integer.MAX_VALUE);
        for (Args args = new Args(); open && queue.next(args); ) {
            Command command = Commands.TABLE.find(args);
            if (command != null) {
                visitor.visit(command.spec(), args, queue.commands());
            }
        }
    }
}

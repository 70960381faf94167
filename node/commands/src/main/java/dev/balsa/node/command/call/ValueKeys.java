package dev.balsa.node.command.call;

import dev.balsa.proto.command.KeyPositions;
import dev.balsa.proto.internal.FullMemory;
import dev.balsa.proto.internal.InternalCommand;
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

        default Sink and(Sink other) {
            return (database, args, at) -> {
                key(database, args, at);
                other.key(database, args, at);
            };
        }
    }

    public static void find(CommandTable commands, Args args, int selected, Sink to) {
        Command command = commands.find(args);
        if (command == null || !command.spec().accepts(args.count())) {
            return;
        }
        InternalCommand internal = InternalCommand.named(command.spec().name());
        switch (internal) {
            case null -> ofCommand(command, args, selected, to);
            case WITHOUT_MEMORY ->
                find(commands, RequestBytes.slice(args, FullMemory.commandAt(args), args.count()), selected, to);
            case STREAM_IDS -> find(commands, RequestBytes.slice(args, 2, args.count()), selected, to);
            case TXN_PREPARE -> {
                for (int i = Prepare.firstKey(args); i > 0 && i < args.count(); i++) {
                    to.key(selected, args, i);
                }
            }
            default -> {
                if (!NestedCommands.tryVisit(internal, args, selected, (inner, db) -> find(commands, inner, db, to))) {
                    ofCommand(command, args, selected, to);
                }
            }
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
}

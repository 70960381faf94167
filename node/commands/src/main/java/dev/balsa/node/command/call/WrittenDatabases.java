package dev.balsa.node.command.call;

import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.DatabasePositions;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;

/** Determines the databases to which a command may add data, also within transactions. Deterministic and stateless. */
public final class WrittenDatabases {
    private WrittenDatabases() {}

    /** Receives the databases. Their numbers are not negative, but may be too high. */
    public interface Sink {
        void grows(int database);

        default void swaps(int first, int second) {}
    }

    /**
     * Reports the databases of a command. A script counts for the database in which it starts. The internal commands
     * of slot migrations and replication report none, because they must not fail halfway.
     */
    public static void find(CommandTable commands, Args args, int selected, Sink to) {
        Command command = commands.find(args);
        if (command == null || !command.spec().accepts(args.count())) {
            return;
        }
        InternalCommand internal = InternalCommand.named(command.spec().name());
        if (internal == null
                || !NestedCommands.tryVisit(internal, args, selected, (inner, db) -> find(commands, inner, db, to))) {
            ofCommand(command, args, selected, to);
        }
    }

    private static void ofCommand(Command command, Args args, int selected, Sink to) {
        CommandSpec spec = command.spec();
        switch (spec.name()) {
            case "swapdb" -> to.swaps(database(args, 1, selected), database(args, 2, selected));
            case "move", "copy" -> {
                int target = selected;
                for (int at : DatabasePositions.find(spec, args).toArray()) {
                    target = database(args, at, selected);
                }
                to.grows(target);
            }
            default -> {
                boolean addsKeys = spec.has(CommandFlag.DENYOOM)
                        && !InternalCommand.isInternal(spec.name())
                        && !spec.name().startsWith("function|");
                if (addsKeys || command.runsScript() && !spec.isReadOnly()) {
                    to.grows(selected);
                }
            }
        }
    }

    /** A number that is not valid gets the error of the command. */
    private static int database(Args args, int at, int otherwise) {
        long number = args.number(at);
        return number < 0 || number > Integer.MAX_VALUE ? otherwise : (int) number;
    }
}

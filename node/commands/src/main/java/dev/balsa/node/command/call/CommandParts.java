package dev.balsa.node.command.call;

import dev.balsa.node.state.LongCommand;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespArrays;
import org.jspecify.annotations.Nullable;

/**
 * How a {@link LongCommand} comes in entries of the log: the words that no client may send and that are no commands
 * of the table.
 *
 * <pre>
 *   BALSA PART id total offset bytes      offset 0 begins a new one
 *   BALSA RUN id
 * </pre>
 *
 * Stateless.
 */
public final class CommandParts {
    private CommandParts() {}

    /**
     * Takes a command of an entry that may hold parts.
     *
     * @return true: {@code args} is to be run, and is the long command where that was asked for; false: it was a
     *     part, or what is to be run is not there, because the leader changed in between
     */
    public static boolean take(LongCommand state, Args args) {
        if (args.count() < 3 || !args.is(0, InternalCommand.CONTAINER)) {
            return true;
        }
        if (InternalCommand.PART.is(args)) {
            long id = Long.parseLong(args.text(2));
            int offset = Integer.parseInt(args.text(4));
            if (offset == 0) {
                state.begin(id, Integer.parseInt(args.text(3)));
            }
            state.add(id, offset, args.array(), args.offset(5), args.length(5));
            return false;
        }
        return !InternalCommand.RUN_PARTS.is(args) || whole(state.take(Long.parseLong(args.text(2))), args);
    }

    private static boolean whole(LongCommand.@Nullable Bytes text, Args args) {
        if (text == null) {
            return false;
        }
        if (RespArrays.decode(text.array(), text.start(), text.start() + text.length(), args) != text.length()) {
            throw new IllegalStateException("what came in parts is no command");
        }
        return true;
    }

    /** The command that runs what has come in parts. */
    public static Args lastWord(long id) {
        return InternalCommand.RUN_PARTS.args(id);
    }
}

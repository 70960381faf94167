package dev.balsa.node.command.call;

import dev.balsa.node.state.LongCommand;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespArrays;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of a {@link LongCommand} in log entries. Clients cannot send these commands, and they are not in the
 * command table.
 *
 * <pre>
 *   BALSA PART id total offset bytes      offset 0 starts a new command
 *   BALSA RUN id
 * </pre>
 *
 * Stateless.
 */
public final class CommandParts {
    private CommandParts() {}

    /**
     * Processes a command of an entry that may contain parts.
     *
     * @return true if {@code args} is to be run; for BALSA RUN it then holds the reassembled command. False if the
     *     command was a part, or if the parts are missing because the leader changed in between.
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
            throw new IllegalStateException("the reassembled parts are not a valid command");
        }
        return true;
    }

    /** Returns the command that runs the reassembled parts. */
    public static Args lastWord(long id) {
        return InternalCommand.RUN_PARTS.args(id);
    }
}

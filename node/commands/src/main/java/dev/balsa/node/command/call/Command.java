package dev.balsa.node.command.call;

import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.Feature;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A row of the command table. Immutable.
 *
 * @param word the name in upper case; of a subcommand the part behind the bar
 * @param body runs against a keyspace; {@link #ELSEWHERE} for commands that the frontend or the node's
 *     administration serves
 * @param subcommands empty for a command that is no container; {@code spec.subcommands()} with their bodies
 * @param refusal the error line (without the minus) of a command that is never carried out, else null
 * @param events what it announces (keyspace notifications)
 * @param export how it is written into an appendonly file for redis-server
 * @param runsScript whether it runs a script or a function
 * @param requires what all members must support before the command enters the log
 */
public record Command(
        CommandSpec spec, String word, Body body, List<Command> subcommands, @Nullable String refusal,
        KeyspaceEvents.Rule events, Export export, boolean runsScript, @Nullable Feature requires) {
    /** Runs it; what it does to keys is told to those who want to know. */
    public void run(Call call) {
        ChangeRecorder recorder = call.context().recorder();
        if (recorder == null) {
            body.run(call);
        } else {
            recorder.run(this, call);
        }
        KeyspaceEvents.publish(call, this);
    }

    /** Whether it runs a script or a function that may write. */
    public boolean writesByScript() {
        return runsScript && spec.isWrite();
    }

    /** Whether it is a client's command that changes whole databases, scripts or functions. */
    public boolean writesWithoutKeys() {
        return spec.isWrite() && spec.keySpecs().isEmpty() && !InternalCommand.isInternal(spec.name());
    }

    /** The body of commands that are not run against a keyspace. */
    public static final Body ELSEWHERE =
            call -> call.reply().error("ERR '" + call.args().text(0) + "' is not run against a keyspace");

    /** Whether the frontend or the node's administration serves or refuses the command. */
    public boolean isServedElsewhere() {
        return body.equals(ELSEWHERE);
    }

    /** Runs a command: reads the arguments, changes the keyspace, writes exactly one reply. */
    @FunctionalInterface
    public interface Body {
        void run(Call call);
    }
}

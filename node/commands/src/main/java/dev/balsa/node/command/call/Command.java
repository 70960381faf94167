package dev.balsa.node.command.call;

import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A row of the command table. Immutable.
 *
 * @param word the name in upper case; for a subcommand, the part after the bar
 * @param body runs against a keyspace; {@link #ELSEWHERE} for commands that the frontend or the node's admin backend
 *     serves
 * @param subcommands {@code spec.subcommands()} with their bodies; empty unless the command is a container
 * @param refusal the error line (without the minus) of an unsupported command, otherwise null
 * @param events the keyspace notifications that it emits
 * @param export the form in which it is written to an append-only file for redis-server
 * @param runsScript whether it runs a script or a function
 * @param requires the feature that all members must support before the command enters the log
 * @param localState the unreplicated state that its reply, or its cost in a script, depends on
 * @param readsValues whether a call reads the values of its keys, which may be in the disk tier
 */
public record Command(
        CommandSpec spec,
        String word,
        Body body,
        List<Command> subcommands,
        @Nullable String refusal,
        KeyspaceEvents.Rule events,
        Export export,
        boolean runsScript,
        @Nullable Feature requires,
        LocalState localState,
        Predicate<Args> readsValues) {
    /** Runs the command, and reports its changes to the recorder and as keyspace notifications. */
    public void run(Call call) {
        ChangeRecorder recorder = call.context().recorder();
        if (recorder == null) {
            body.run(call);
        } else {
            recorder.run(this, call);
        }
        KeyspaceEvents.publish(call, this);
    }

    /** Returns whether the command runs a script or a function that may write. */
    public boolean writesByScript() {
        return runsScript && spec.isWrite();
    }

    /** Returns whether this is a client command that changes whole databases, scripts or functions. */
    public boolean writesWithoutKeys() {
        return spec.isWrite() && spec.keySpecs().isEmpty() && !InternalCommand.isInternal(spec.name());
    }

    /** The body of commands that are not run against a keyspace. */
    public static final Body ELSEWHERE =
            call -> call.reply().error("ERR '" + call.args().text(0) + "' is not run against a keyspace");

    /** Returns whether the frontend or the node's admin backend serves or rejects the command. */
    public boolean isServedElsewhere() {
        return body.equals(ELSEWHERE);
    }

    /** Runs a command: reads the arguments, changes the keyspace, writes exactly one reply. */
    @FunctionalInterface
    public interface Body {
        void run(Call call);
    }

    /** Returns the lowest cluster version that has the command. */
    public ClusterVersion since() {
        return requires == null ? ClusterVersion.V1 : requires.since();
    }
}

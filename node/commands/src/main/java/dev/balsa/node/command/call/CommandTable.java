package dev.balsa.node.command.call;

import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Commands by name. Immutable. */
public final class CommandTable {
    private final List<Command> all;
    private final SpecTable specs;
    private final ClusterVersion since;
    /** The table without the newest commands; null if the first version has all commands. */
    private final @Nullable CommandTable previous;

    /** @param families the tables of the command families, in order */
    public CommandTable(List<List<Command>> families) {
        all = families.stream().flatMap(List::stream).toList();
        specs = new SpecTable(all.stream().map(Command::spec).toList());
        since = all.stream().map(Command::since).reduce(ClusterVersion.V1, ClusterVersion::max);
        previous = since == ClusterVersion.V1
                ? null
                : new CommandTable(List.of(
                        all.stream().filter(command -> command.since() != since).toList()));
    }

    /** Returns the lowest cluster version that has all commands. */
    public ClusterVersion since() {
        return since;
    }

    /** Returns the table without the commands that need a higher cluster version. Subcommands are not removed. */
    public CommandTable at(ClusterVersion version) {
        return previous != null && version.isBelow(since) ? previous.at(version) : this;
    }

    /** Every row of every family, in the order of the families. */
    public List<Command> all() {
        return all;
    }

    /** The specifications of all commands in the order of {@link #all}, for the frontend's lookups and for COMMAND. */
    public SpecTable specs() {
        return specs;
    }

    /**
     * Returns the command that the request names, ignoring case. For a container, returns the subcommand in argument 1,
     * or the container itself if there is no argument 1. Returns null for an unknown command or subcommand. Does not
     * allocate.
     */
    public @Nullable Command find(Args args) {
        int index = specs.indexOf(args);
        if (index < 0) {
            return null;
        }
        Command command = all.get(index);
        return command.subcommands().isEmpty() || args.count() == 1 ? command : subcommand(command, args);
    }

    /** Returns the error line (without the minus) for a known but unsupported command, otherwise null. */
    public @Nullable String refusal(Args args) {
        Command command = find(args);
        return command == null ? null : command.refusal();
    }

    /** Writes the reply to {@code <container> HELP}: the subcommands in the table, each with its summary. */
    public void help(String container, RespWriter reply) {
        CommandSpec command = specs.find(container);
        if (command == null) {
            throw new IllegalArgumentException(container);
        }
        help(container, command.subcommands(), reply);
    }

    /** Writes the reply to {@code <container> HELP} for the given subcommands. */
    public static void help(String container, List<CommandSpec> subcommands, RespWriter reply) {
        reply.array(1 + 2L * subcommands.size());
        reply.simple(container.toUpperCase(Locale.ROOT) + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
        for (CommandSpec sub : subcommands) {
            reply.simple(sub.name().substring(container.length() + 1).toUpperCase(Locale.ROOT));
            reply.simple("    " + sub.doc().summary());
        }
    }

    private static @Nullable Command subcommand(Command container, Args args) {
        List<Command> subs = container.subcommands();
        for (int i = 0; i < subs.size(); i++) {
            if (args.is(1, subs.get(i).word())) {
                return subs.get(i);
            }
        }
        return null;
    }
}

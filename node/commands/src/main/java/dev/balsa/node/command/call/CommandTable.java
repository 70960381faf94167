package dev.balsa.node.command.call;

import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Commands by name. Immutable. */
public final class CommandTable {
    private final List<Command> all;
    private final SpecTable specs;
    private final @Nullable CommandTable belowLevel3;

    /** @param families the tables of the families, one after the other */
    public CommandTable(List<List<Command>> families) {
        all = families.stream().flatMap(List::stream).toList();
        specs = new SpecTable(all.stream().map(Command::spec).toList());
        List<Command> older = all.stream().filter(command -> command.requires() != Feature.LEVEL_3).toList();
        belowLevel3 = older.size() == all.size() ? null : new CommandTable(List.of(older));
    }

    /** Returns the table without the commands that need cluster level 3. */
    public CommandTable belowLevel3() {
        return belowLevel3 == null ? this : belowLevel3;
    }

    /** Every row of every family, in the order of the families. */
    public List<Command> all() {
        return all;
    }

    /** What is known of every command, in the order of {@link #all}: for the frontend's lookups and for COMMAND. */
    public SpecTable specs() {
        return specs;
    }

    /**
     * The command that the request names, whatever its case: of a container the subcommand that argument 1 names.
     * Null for an unknown command or subcommand; the container itself if there is no argument 1. Allocates nothing.
     */
    public @Nullable Command find(Args args) {
        int index = specs.indexOf(args);
        if (index < 0) {
            return null;
        }
        Command command = all.get(index);
        return command.subcommands().isEmpty() || args.count() == 1 ? command : subcommand(command, args);
    }

    /** The error line (without the minus) for a request whose command is known but never carried out, else null. */
    public @Nullable String refusal(Args args) {
        Command command = find(args);
        return command == null ? null : command.refusal();
    }

    /** Replies what {@code <container> HELP} shows: the subcommands of the table, each with its summary. */
    public void help(String container, RespWriter reply) {
        CommandSpec command = specs.find(container);
        if (command == null) {
            throw new IllegalArgumentException(container);
        }
        help(container, command.subcommands(), reply);
    }

    /** As the other, for a container that has these. */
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

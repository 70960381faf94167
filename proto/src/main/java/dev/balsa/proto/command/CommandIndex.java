package dev.balsa.proto.command;

import dev.balsa.proto.resp.Args;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The commands that a frontend supports. Immutable. */
public final class CommandIndex {
    private final SpecTable table;
    private final List<CommandEntry> entries = new ArrayList<>();
    /** By position in the table. */
    private final Row[] rows;

    private final Map<String, CommandEntry> byName = new TreeMap<>();

    private record Row(CommandEntry command, List<CommandEntry> subcommands) {}

    public CommandIndex(List<CommandSpec> specs) {
        table = new SpecTable(specs);
        rows = new Row[specs.size()];
        for (int i = 0; i < rows.length; i++) {
            CommandEntry command = enter(specs.get(i));
            List<CommandEntry> subcommands = new ArrayList<>();
            for (CommandSpec subcommand : specs.get(i).subcommands()) {
                subcommands.add(enter(subcommand));
            }
            rows[i] = new Row(command, subcommands);
        }
    }

    private CommandEntry enter(CommandSpec spec) {
        CommandEntry entry = CommandEntry.of(spec, entries.size());
        entries.add(entry);
        byName.put(entry.name(), entry);
        return entry;
    }

    /** All entries, subcommands included; entry {@code i} has index {@code i}. */
    public List<CommandEntry> entries() {
        return List.copyOf(entries);
    }

    /** Returns the entry with this {@linkplain CommandEntry#index index}. */
    public CommandEntry entry(int index) {
        return entries.get(index);
    }

    /** The specs, as they were given. */
    public List<CommandSpec> specs() {
        return table.all();
    }

    /**
     * Returns the command that the request names, or the subcommand of a container with a second argument. Returns null
     * if there is none; {@link #container} then shows whether the command or the subcommand is unknown.
     */
    public @Nullable CommandEntry find(Args args) {
        int at = table.indexOf(args);
        if (at < 0) {
            return null;
        }
        Row row = rows[at];
        if (row.subcommands.isEmpty() || args.count() < 2) {
            return row.command;
        }
        CommandSpec subcommand = SpecTable.sub(row.command.spec(), args);
        for (int i = 0; i < row.subcommands.size() && subcommand != null; i++) {
            if (row.subcommands.get(i).name().equals(subcommand.name())) {
                return row.subcommands.get(i);
            }
        }
        return null;
    }

    /** Looks up a command by name, ignoring case; a subcommand is {@code container|sub}. */
    public @Nullable CommandEntry find(String name) {
        return byName.get(name.toLowerCase(Locale.ROOT));
    }

    /** The command that argument 0 alone names. */
    public @Nullable CommandEntry container(Args args) {
        int at = table.indexOf(args);
        return at < 0 ? null : rows[at].command;
    }
}

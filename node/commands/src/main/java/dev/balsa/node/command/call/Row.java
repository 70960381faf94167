package dev.balsa.node.command.call;

import dev.balsa.proto.acl.Categories;
import dev.balsa.proto.command.BuiltInModule;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.KeySpec;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builder for one row of a command table: the fields of {@link CommandSpec} and the command's body. Redundant fields
 * are derived: ACL categories from flags and group, the legacy first/last/step triple from the key specifications, and
 * the full name of a subcommand from its container. Used only during class initialization.
 */
public final class Row {
    private static final Command.Body HELP = _ -> {
        throw new IllegalStateException("the container must replace this HELP placeholder");
    };

    private final String name;
    private final int arity;
    private final Command.Body body;
    private final @Nullable String refusal;
    private final Set<CommandFlag> flags = new TreeSet<>();
    private final Set<String> categories = new TreeSet<>();
    private final List<KeySpec> keySpecs = new ArrayList<>();
    private List<Row> subcommands = List.of();
    private List<String> tips = List.of();
    private CommandSpec.@Nullable Deprecation deprecation;
    private boolean internal;
    private KeyspaceEvents.@Nullable Rule events;
    private Export export = Export.AS_SENT;
    private boolean runsScript;
    private @Nullable Feature requires;
    private LocalState localState = LocalState.NONE;
    private Predicate<Args> readsValues = _ -> true;
    private String group = "";
    private String since = "";
    private String complexity = "";
    private String summary = "";
    private String syntax = "";

    private Row(String name, int arity, Command.Body body, @Nullable String refusal, CommandFlag... flags) {
        this.name = name;
        this.arity = arity;
        this.body = body;
        this.refusal = refusal;
        this.flags.addAll(List.of(flags));
    }

    /** A command that changes the keyspace: it goes through the log. */
    public static Row write(String name, int arity, Command.Body body, CommandFlag... flags) {
        return new Row(name, arity, body, null, flags).flag(CommandFlag.WRITE);
    }

    /** A command that reads the keyspace and changes nothing in it. */
    public static Row read(String name, int arity, Command.Body body, CommandFlag... flags) {
        return new Row(name, arity, body, null, flags).flag(CommandFlag.READONLY);
    }

    /** A command that needs no keyspace but is implemented in this module. */
    public static Row plain(String name, int arity, Command.Body body, CommandFlag... flags) {
        return new Row(name, arity, body, null, flags);
    }

    /** A command that the frontend or the node's admin backend serves. */
    public static Row elsewhere(String name, int arity, CommandFlag... flags) {
        return new Row(name, arity, Command.ELSEWHERE, null, flags);
    }

    /**
     * The HELP subcommand of a container, which lists the names and summaries of its subcommands. A script can store
     * this reply, so those summaries must be the same in all releases that share a cluster.
     */
    public static Row help(String since) {
        return new Row("help", 2, HELP, null, CommandFlag.LOADING, CommandFlag.STALE)
                .doc(since, "O(1)", "Lists the subcommands.");
    }

    /** A command that only groups subcommands. */
    public static Row container(String name, int arity, CommandFlag... flags) {
        return elsewhere(name, arity, flags);
    }

    /** An unsupported Redis command. The error reply gives the reason and the alternative. */
    public static Row refused(String name, int arity, String why, CommandFlag... flags) {
        return new Row(name, arity, Command.ELSEWHERE, " is not supported: " + why + ".", flags);
    }

    /** Builds the commands from the rows, in order. */
    public static List<Command> table(Row... rows) {
        List<Command> commands = new ArrayList<>();
        for (Row row : rows) {
            commands.add(row.command("", List.of()));
        }
        return List.copyOf(commands);
    }

    /** Sets the command group, and the corresponding ACL category if there is one. */
    public Row of(String group) {
        switch (group) {
            case "string", "connection", "list", "set", "hash", "stream", "bitmap", "hyperloglog", "geo", "array" ->
                categories.add(group);
            case "bf" -> categories.add("bloom");
            case "cf" -> categories.add("cuckoo");
            case "sorted-set" -> categories.add("sortedset");
            case "generic" -> categories.add("keyspace");
            default -> categories.addAll(BuiltInModule.hasGroup(group) ? List.of(group) : List.of());
        }
        return group(group);
    }

    /** Sets the command group without its ACL category. */
    public Row group(String group) {
        this.group = group;
        return this;
    }

    public Row acl(String... more) {
        categories.addAll(List.of(more));
        return this;
    }

    /** One key at argument {@code index}. */
    public Row key(String keyFlags, int index) {
        return keys(keyFlags, index, index, 1);
    }

    /** Keys at {@code first} to {@code last} (negative: from the end), every {@code step}-th argument. */
    public Row keys(String keyFlags, int first, int last, int step) {
        keySpecs.add(KeySpec.range(keyFlags, first, last, step));
        return this;
    }

    /** Keys preceded by their count, which is argument {@code countAt}. Requires {@link CommandFlag#MOVABLEKEYS}. */
    public Row countedKeys(String keyFlags, int countAt) {
        return keys(new KeySpec(keyFlags, null, countAt, new KeySpec.Count(0, 1, 1)));
    }

    /** Keys with a custom specification. */
    public Row keys(KeySpec spec) {
        keySpecs.add(spec);
        return this;
    }

    /** Keys in the first half of the arguments after a keyword, which is searched for from argument {@code from} on. */
    public Row keysAfter(String keyFlags, String keyword, int from) {
        keySpecs.add(new KeySpec(keyFlags, keyword, from, new KeySpec.Range(-1, 1, 2)));
        return flag(CommandFlag.MOVABLEKEYS);
    }

    /** Adds a note to the last key specification. */
    public Row notes(String remark) {
        KeySpec keys = keySpecs.removeLast();
        keySpecs.add(new KeySpec(keys.flags(), keys.keyword(), keys.begin(), keys.find(), remark));
        return this;
    }

    public Row tips(String... hints) {
        tips = List.of(hints);
        return this;
    }

    public Row replaced(String sinceVersion, String by) {
        deprecation = new CommandSpec.Deprecation(sinceVersion, by);
        return this;
    }

    /** Marks a command as internal to servers, not meant for users. */
    public Row internal() {
        internal = true;
        return this;
    }

    /**
     * Sets the keyspace event emitted for each changed key. Call it after setting the group, which determines the event
     * class.
     */
    public Row event(String event) {
        char eventClass = KeyspaceEvents.classOf(group);
        return events(changed -> changed.each(eventClass, event));
    }

    /** Like {@link #event}, for a command that may delete the key, in which case only {@code del} is emitted. */
    public Row eventOrDel(String event) {
        char eventClass = KeyspaceEvents.classOf(group);
        return events(changed -> changed.eachOrDel(eventClass, event));
    }

    /** Sets the rule for a command that emits more than one event. */
    public Row events(KeyspaceEvents.Rule rule) {
        events = rule;
        return this;
    }

    /** Suppresses all keyspace events of the command. */
    public Row silent() {
        return events(KeyspaceEvents.SILENT);
    }

    /** Sets the form in which an export for redis-server writes the command. The default is as sent. */
    public Row export(Export form) {
        export = form;
        return this;
    }

    /** Older releases do not have the command, so it enters the log only after all members support the feature. */
    public Row requires(Feature feature) {
        requires = feature;
        return this;
    }

    /** Declares that the reply, or the cost in a script, depends on state that differs between replicas. */
    public Row observes(LocalState state) {
        localState = state;
        return this;
    }

    /** Declares that the command needs only the names, types and TTLs of its keys, so it reads nothing from disk. */
    public Row ignoresValues() {
        return readsValuesIf(_ -> false);
    }

    /** Like {@link #ignoresValues}, except for some calls. */
    public Row readsValuesIf(Predicate<Args> condition) {
        readsValues = condition;
        return this;
    }

    public Row runsScript() {
        runsScript = true;
        return this;
    }

    /** Sets the arguments, in the notation of {@link Syntax}. */
    public Row syntax(String line) {
        syntax = line;
        return this;
    }

    public Row doc(String version, String cost, String sentence) {
        complexity = cost;
        summary = sentence;
        return since(version);
    }

    public Row since(String version) {
        since = version;
        return this;
    }

    public Row subs(Row... rows) {
        subcommands = List.of(rows);
        return this;
    }

    public Row flag(CommandFlag flag) {
        flags.add(flag);
        return this;
    }

    /** @param siblings all subcommands of the container, including this one; complete only after all rows are built */
    private Command command(String container, List<CommandSpec> siblings) {
        String fullName = container.isEmpty() ? name : container + "|" + name;
        List<Command> subs = new ArrayList<>();
        List<CommandSpec> subSpecs = new ArrayList<>();
        for (Row row : subcommands) {
            Command sub = row.command(name, subSpecs);
            subs.add(sub);
            subSpecs.add(sub.spec());
        }
        long flagBits = 0;
        for (CommandFlag flag : flags) {
            flagBits |= flag.bit();
        }
        int first = 0;
        int last = 0;
        int step = 0;
        for (KeySpec keys : keySpecs) {
            if (!(keys.find() instanceof KeySpec.Range range) || keys.keyword() != null) {
                continue;
            }
            int end = range.last() < 0 ? range.last() : keys.begin() + range.last();
            if (first == 0) {
                first = keys.begin();
                step = range.step();
            }
            last = end;
        }
        String spoken = fullName.replace('|', ' ').toUpperCase(Locale.ROOT);
        String description = refusal == null ? summary : "Refused: it" + refusal;
        var doc =
                new CommandSpec.Doc(description, since, group, complexity, deprecation, internal, Syntax.parse(syntax));
        var spec = new CommandSpec(
                fullName, arity, flagBits, first, last, step, keySpecs, shownCategories(), subSpecs, doc, tips);
        String error = refusal == null ? null : "ERR " + spoken + refusal;
        Command.Body runs = body.equals(HELP) ? call -> CommandTable.help(container, siblings, call.reply()) : body;
        return new Command(
                spec,
                name.toUpperCase(Locale.ROOT),
                runs,
                List.copyOf(subs),
                error,
                announced(),
                export,
                runsScript,
                requires,
                localState,
                readsValues);
    }

    private KeyspaceEvents.Rule announced() {
        if (events != null) {
            return events;
        }
        if (flags.contains(CommandFlag.WRITE) && !keySpecs.isEmpty()) {
            throw new IllegalStateException(
                    "the row of " + name + " declares no keyspace events: call event() or silent()");
        }
        return KeyspaceEvents.READS;
    }

    private List<String> shownCategories() {
        Set<String> all = new TreeSet<>(categories);
        all.add(flags.contains(CommandFlag.FAST) ? "fast" : "slow");
        for (CommandFlag flag : flags) {
            switch (flag) {
                case WRITE -> all.add("write");
                case READONLY -> all.addAll(categories.contains("scripting") ? List.of() : List.of("read"));
                case PUBSUB -> all.add("pubsub");
                case BLOCKING -> all.addAll(name.startsWith("wait") ? List.of() : List.of("blocking"));
                case ADMIN -> all.addAll(List.of("admin", "dangerous"));
                default -> {}
            }
        }
        List<String> shown = new ArrayList<>();
        for (String category : Categories.ALL) {
            if (all.remove(category)) {
                shown.add(category);
            }
        }
        if (!all.isEmpty()) {
            throw new IllegalStateException("unknown ACL categories " + all + " of " + name);
        }
        return shown;
    }
}

package dev.balsa.proto.command;

import dev.balsa.proto.resp.Args;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The static metadata of a command. Immutable.
 *
 * @param name lower case; a subcommand is {@code container|sub}
 * @param arity number of arguments including the name; negative: at least that many
 * @param flagBits union of {@link CommandFlag#bit()}
 * @param firstKey index of the first key, 0 = none (or only by {@code keySpecs})
 * @param lastKey index of the last key, negative counts from the end
 * @param keyStep distance between keys
 * @param keySpecs the complete key specifications
 * @param categories ACL categories without the at sign, e.g. {@code write string slow}
 * @param subcommands empty unless the command is a container
 * @param doc for COMMAND DOCS
 * @param tips hints for clients and proxies, e.g. {@code request_policy:all_shards}
 */
public record CommandSpec(
        String name,
        int arity,
        long flagBits,
        int firstKey,
        int lastKey,
        int keyStep,
        List<KeySpec> keySpecs,
        List<String> categories,
        List<CommandSpec> subcommands,
        Doc doc,
        List<String> tips) {
    public CommandSpec {
        keySpecs = List.copyOf(keySpecs);
        categories = List.copyOf(categories);
        subcommands = List.copyOf(subcommands);
        tips = List.copyOf(tips);
    }

    /** Creates a spec without tips. */
    public CommandSpec(
            String name,
            int arity,
            long flagBits,
            int firstKey,
            int lastKey,
            int keyStep,
            List<KeySpec> keySpecs,
            List<String> categories,
            List<CommandSpec> subcommands,
            Doc doc) {
        this(name, arity, flagBits, firstKey, lastKey, keyStep, keySpecs, categories, subcommands, doc, List.of());
    }

    /**
     * The documentation of a command.
     *
     * @param group as Redis names it, e.g. {@code string}
     * @param since the Redis version that introduced it
     * @param deprecation null for a command that is not deprecated
     * @param internal whether COMMAND DOCS marks it as a system command
     * @param arguments in order; empty if the command has none or they are undocumented
     */
    public record Doc(
            String summary,
            String since,
            String group,
            String complexity,
            @Nullable Deprecation deprecation,
            boolean internal,
            List<Argument> arguments) {
        public static final Doc NONE = new Doc("", "", "", "");

        public Doc {
            arguments = List.copyOf(arguments);
        }

        /** Creates the documentation of a command that is neither deprecated nor internal, without arguments. */
        public Doc(String summary, String since, String group, String complexity) {
            this(summary, since, group, complexity, null, false, List.of());
        }
    }

    /**
     * The deprecation notice of a command.
     *
     * @param since the Redis version that deprecated it
     * @param replacedBy the recommended replacement
     */
    public record Deprecation(String since, String replacedBy) {}

    /** Returns the value of a tip, e.g. {@code all_shards} for {@code request_policy}; empty if there is none. */
    public String tip(String about) {
        for (String tip : tips) {
            if (tip.startsWith(about) && tip.indexOf(':') == about.length()) {
                return tip.substring(about.length() + 1);
            }
        }
        return "";
    }

    public boolean has(CommandFlag flag) {
        return (flagBits & flag.bit()) != 0;
    }

    /** Returns whether the command may change state and therefore goes through the log. This includes scripts. */
    public boolean isWrite() {
        return has(CommandFlag.WRITE) || has(CommandFlag.MAY_REPLICATE) && !isReadOnly();
    }

    public boolean isReadOnly() {
        return has(CommandFlag.READONLY);
    }

    /**
     * Returns whether a follower with a lease gives the same reply as the leader: the command reads the keys that it
     * names, and depends neither on the leader's clock nor on its access statistics.
     */
    public boolean isLeasable() {
        return isReadOnly()
                && !keySpecs.isEmpty()
                && !has(CommandFlag.BLOCKING)
                && !has(CommandFlag.NOSCRIPT)
                && !has(CommandFlag.PUBSUB)
                && !tips.contains("nondeterministic_output")
                && !name.equals("touch");
    }

    /** Returns whether the command selects time series by their labels. */
    public boolean queriesLabels() {
        return keySpecs.isEmpty() && doc.group().equals("timeseries");
    }

    /** Returns whether this is SCRIPT KILL or FUNCTION KILL, which must never queue behind a script. */
    public boolean killsScript() {
        return has(CommandFlag.ALLOW_BUSY) && name.endsWith("|kill");
    }

    /** Returns whether a request may block, waiting for another client. */
    public boolean mayWait(Args args) {
        return has(CommandFlag.BLOCKING) && (!name.startsWith("xread") || hasBlock(args));
    }

    /** Returns whether XREAD or XREADGROUP has the BLOCK option, without which it never blocks. */
    private static boolean hasBlock(Args args) {
        for (int i = 1; i < args.count() && !args.is(i, "STREAMS"); i++) {
            if (args.is(i, "BLOCK")) {
                return true;
            }
            if (args.is(i, "GROUP")) {
                i += 2;
            }
        }
        return false;
    }

    /** Returns whether {@code count} arguments, including the name, satisfy the arity. */
    public boolean accepts(int count) {
        return arity >= 0 ? count == arity : count >= -arity;
    }
}

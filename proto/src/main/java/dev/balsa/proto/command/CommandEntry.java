package dev.balsa.proto.command;

import dev.balsa.proto.internal.InternalCommand;
import java.util.stream.Stream;

/**
 * A command and its routing properties, precomputed because a frontend needs them for each request. Immutable.
 *
 * @param index dense, for tables of counters
 * @param singleKeyAt index of the only key, if the command has exactly one at a fixed position; otherwise 0
 * @param debug whether it is DEBUG or one of its subcommands, which {@code enable-debug-command} controls
 * @param runsScript whether it runs a script or a function, whose commands are unknown in advance
 * @param isPlain whether it can be part of a run: a short write, or a short read of one key, that never blocks and uses
 *     only the keys at its fixed positions
 */
public record CommandEntry(
        CommandSpec spec, Kind kind, int index, int singleKeyAt, boolean debug, boolean runsScript, boolean isPlain) {
    /** The component that serves a command. */
    public enum Kind {
        /** The frontend itself. */
        SESSION,
        /** The frontend, which replicates the change to the cluster. */
        USERS,
        /** The frontend, which queues commands and sends them to their group as one request. */
        TRANSACTION,
        /** The frontend, which tracks channel subscriptions. */
        PUBSUB,
        /** The group of its keys. */
        KEYED,
        /** The group of its keys; with keys in several groups, each group executes its part. */
        SPLIT,
        /** Every group; the frontend merges the replies. */
        ALL_GROUPS,
        /** Any group, since all would give the same reply. */
        ANY_GROUP,
        /** The only group; refused if there are several. */
        ONLY_GROUP,
        /** The frontend, which merges the parts of all groups. In a transaction, the only group. */
        SEARCH,
        /** As {@link #SEARCH}, for a label query over the time series of the selected database. */
        LABELS,
        /** The administrative backend of the process. */
        ADMIN
    }

    public String name() {
        return spec.name();
    }

    /** True if the command must be treated as a write, which applies to every command not flagged read-only. */
    public boolean writes() {
        return !spec.isReadOnly();
    }

    /** Returns whether the command concerns whole databases, or state that every group stores. */
    public boolean needsAllGroups() {
        return kind == Kind.ALL_GROUPS || kind == Kind.ONLY_GROUP || kind == Kind.LABELS;
    }

    static CommandEntry of(CommandSpec spec, int index) {
        boolean debug = spec.name().equals("debug") || spec.name().startsWith("debug|");
        return new CommandEntry(spec, kindOf(spec), index, singleKeyAt(spec), debug, runsScript(spec), isPlain(spec));
    }

    /** Returns an entry that is sent as another command but counted as this one. */
    public CommandEntry as(CommandSpec other) {
        return new CommandEntry(other, kind, index, singleKeyAt, debug, runsScript, false);
    }

    /** Of the commands that scripts may not call, only script and function calls have a key count argument. */
    public static boolean runsScript(CommandSpec spec) {
        return spec.has(CommandFlag.NOSCRIPT)
                && spec.has(CommandFlag.MOVABLEKEYS)
                && !InternalCommand.isInternal(spec.name());
    }

    private static boolean isPlain(CommandSpec spec) {
        boolean isSpecial = Stream.of(
                        CommandFlag.BLOCKING,
                        CommandFlag.COSTLY,
                        CommandFlag.MOVABLEKEYS,
                        CommandFlag.NOSCRIPT,
                        CommandFlag.NO_MULTI,
                        CommandFlag.PUBSUB)
                .anyMatch(spec::has);
        return !isSpecial
                && (kindOf(spec) == Kind.KEYED || kindOf(spec) == Kind.SPLIT)
                && !InternalCommand.isInternal(spec.name())
                && (spec.isReadOnly() ? singleKeyAt(spec) > 0 && spec.isLeasable() : spec.isWrite());
    }

    private static int singleKeyAt(CommandSpec spec) {
        if (spec.firstKey() <= 0
                || spec.firstKey() != spec.lastKey()
                || spec.keySpecs().size() > 1) {
            return 0;
        }
        for (KeySpec keys : spec.keySpecs()) {
            boolean same = keys.keyword() == null
                    && keys.begin() == spec.firstKey()
                    && keys.find() instanceof KeySpec.Range range
                    && range.last() == 0;
            if (!same) {
                return 0;
            }
        }
        return spec.firstKey();
    }

    private static boolean changesUsers(String name) {
        return switch (name) {
            case "acl|setuser", "acl|deluser", "acl|load", "acl|save" -> true;
            default -> false;
        };
    }

    /** All groups have the functions and loaded scripts; only some have a script that EVAL cached or that runs. */
    private static Kind kindOfScripts(String name) {
        return switch (name) {
            case "script|exists",
                    "script|flush",
                    "script|kill",
                    "script|load",
                    "script|show",
                    "function|delete",
                    "function|flush",
                    "function|kill",
                    "function|load",
                    "function|restore",
                    "function|stats" -> Kind.ALL_GROUPS;
            case "script|help", "function|dump", "function|help", "function|list" -> Kind.ANY_GROUP;
            default -> Kind.ADMIN;
        };
    }

    private static Kind kindOf(CommandSpec spec) {
        String name = spec.name();
        if (InternalCommand.TRACK.is(name)) {
            return Kind.SESSION;
        }
        if (InternalCommand.PEER.is(name)) {
            return Kind.PUBSUB;
        }
        if (name.startsWith("ft.") && !name.startsWith("ft.sug")) {
            return Kind.SEARCH;
        }
        if (spec.queriesLabels()) {
            return Kind.LABELS;
        }
        int bar = name.indexOf('|');
        return switch (bar < 0 ? name : name.substring(0, bar)) {
            case "ping",
                    "echo",
                    "hello",
                    "auth",
                    "select",
                    "reset",
                    "quit",
                    "monitor",
                    "readonly",
                    "readwrite",
                    "asking",
                    "client" -> Kind.SESSION;
            case "acl" -> changesUsers(name) ? Kind.USERS : Kind.SESSION;
            case "multi", "exec", "discard", "watch", "unwatch" -> Kind.TRANSACTION;
            case "subscribe",
                    "unsubscribe",
                    "psubscribe",
                    "punsubscribe",
                    "ssubscribe",
                    "sunsubscribe",
                    "publish",
                    "spublish",
                    "pubsub" -> Kind.PUBSUB;
            case "script", "function" -> kindOfScripts(name);
            case "swapdb" -> Kind.ONLY_GROUP;
            // Refused, whatever their keys are.
            case "migrate", "restore-asking" -> Kind.ADMIN;
            default -> spec.firstKey() != 0 || !spec.keySpecs().isEmpty() ? kindOfKeyed(spec) : kindOfKeyless(spec);
        };
    }

    /** The same tip makes Redis Cluster clients split a request. Atomic commands (MSETNX) are not split. */
    private static Kind kindOfKeyed(CommandSpec spec) {
        boolean splits = spec.tip("request_policy").equals("multi_shard");
        return splits && !spec.tip("response_policy").equals("agg_min") ? Kind.SPLIT : Kind.KEYED;
    }

    /** Among keyspace commands without keys, a request policy marks those that must go to every group. */
    private static Kind kindOfKeyless(CommandSpec spec) {
        boolean all = spec.categories().contains("keyspace")
                && !spec.tip("request_policy").isEmpty();
        return all ? Kind.ALL_GROUPS : Kind.ADMIN;
    }
}

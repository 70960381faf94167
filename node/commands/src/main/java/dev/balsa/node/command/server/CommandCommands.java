package dev.balsa.node.command.server;

import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.CommandTable;
import dev.balsa.node.command.call.Comparison;
import dev.balsa.proto.command.BuiltInModule;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.Glob;
import dev.balsa.proto.command.KeyPositions;
import dev.balsa.proto.command.KeySpec;
import dev.balsa.proto.command.SpecReply;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * COMMAND and its subcommands, served from a table of specs in the reply formats of Redis 7.2. Commands are listed in
 * table order, whereas Redis uses hash table order. Stateless and thread-safe.
 */
public final class CommandCommands {
    private final SpecTable table;

    public CommandCommands(SpecTable table) {
        this.table = table;
    }

    /** Replies to {@code COMMAND [subcommand ...]}; the arity of the subcommand is checked here too. */
    public void run(Args args, RespWriter reply) {
        if (args.count() == 1) {
            info(table.all(), reply);
            return;
        }
        CommandSpec command = Objects.requireNonNull(table.find("command"));
        CommandSpec sub = SpecTable.sub(command, args);
        if (sub == null) {
            reply.error(CommandError.unknownSubcommand(args.text(1), "command"));
        } else if (!sub.accepts(args.count())) {
            reply.error(CommandError.arity(sub.name()));
        } else {
            switch (sub.name()) {
                case "command|count" -> reply.integer(table.all().size());
                case "command|docs" -> docs(args, reply);
                case "command|getkeys" -> keys(args, reply, false);
                case "command|getkeysandflags" -> keys(args, reply, true);
                case "command|help" -> CommandTable.help("command", command.subcommands(), reply);
                case "command|info" -> info(args, reply);
                case "command|list" -> list(args, reply);
                default -> throw new IllegalStateException(sub.name());
            }
        }
    }

    // COMMAND INFO [name ...]
    private void info(Args args, RespWriter reply) {
        if (args.count() == 2) {
            info(table.all(), reply);
            return;
        }
        reply.array(args.count() - 2);
        for (int i = 2; i < args.count(); i++) {
            CommandSpec spec = table.find(args.text(i));
            if (spec == null) {
                reply.nil();
            } else {
                SpecReply.write(spec, reply);
            }
        }
    }

    private static void info(List<CommandSpec> specs, RespWriter reply) {
        reply.array(specs.size());
        for (CommandSpec spec : specs) {
            SpecReply.write(spec, reply);
        }
    }

    private static void keyFlags(String[] flags, RespWriter reply) {
        reply.set(flags.length);
        for (String flag : flags) {
            reply.simple(flag.length() == 2 ? flag : flag.toLowerCase(Locale.ROOT));
        }
    }

    // COMMAND DOCS [name ...]
    private void docs(Args args, RespWriter reply) {
        List<CommandSpec> specs = new ArrayList<>();
        for (int i = 2; i < args.count(); i++) {
            CommandSpec spec = table.find(args.text(i));
            if (spec != null) {
                specs.add(spec);
            }
        }
        CommandDocs.write(args.count() == 2 ? table.all() : specs, reply);
    }

    // COMMAND GETKEYS name [argument ...], COMMAND GETKEYSANDFLAGS name [argument ...]
    private void keys(Args args, RespWriter reply, boolean withFlags) {
        Args request = behind(args);
        CommandSpec spec = table.find(request);
        if (spec != null && !spec.subcommands().isEmpty() && request.count() > 1) {
            spec = SpecTable.sub(spec, request);
        }
        if (spec == null) {
            reply.error(CommandError.INVALID_COMMAND);
            return;
        }
        if (spec.keySpecs().stream().allMatch(keys -> keys.flags().equals("NOT_KEY"))) {
            reply.error(CommandError.NO_KEY_ARGUMENTS);
            return;
        }
        if (!spec.accepts(request.count())) {
            reply.error(CommandError.INVALID_ARGUMENT_COUNT);
            return;
        }
        List<Integer> positions = new ArrayList<>();
        boolean script = spec.categories().contains("scripting");
        int found = KeyPositions.find(spec, request, positions::add);
        if (found == KeyPositions.MALFORMED && script) {
            // A script may have no keys, so an invalid key count is treated as 0.
            positions.clear();
        } else if (found == KeyPositions.MALFORMED || !script && lacksKeys(spec, request)) {
            reply.error(CommandError.INVALID_ARGUMENTS);
            return;
        }
        reply.array(positions.size());
        for (int position : positions) {
            if (withFlags) {
                reply.array(2);
                reply.bulk(request, position);
                keyFlags(flagsOf(spec, request, position).split(" "), reply);
            } else {
                reply.bulk(request, position);
            }
        }
    }

    /** Returns whether a command that takes counted keys, or keys after a keyword, has none. */
    private static boolean lacksKeys(CommandSpec spec, Args request) {
        for (KeySpec keys : spec.keySpecs()) {
            if (keys.find() instanceof KeySpec.Count && KeyPositions.find(keys, request, _ -> {}) == 0) {
                return true;
            }
        }
        return spec.name().startsWith("xread") && KeyPositions.find(spec, request, _ -> {}) == 0;
    }

    /** Returns the request that follows COMMAND GETKEYS. */
    private static Args behind(Args args) {
        Args request = new Args();
        request.reset(args.array());
        for (int i = 2; i < args.count(); i++) {
            request.add(args.offset(i), args.length(i));
        }
        return request;
    }

    private static boolean has(Args request, int from, String word) {
        for (int i = from; i < request.count(); i++) {
            if (request.is(i, word)) {
                return true;
            }
        }
        return false;
    }

    private static boolean compares(Args request, int from) {
        return IntStream.range(from, request.count()).anyMatch(i -> Comparison.of(request, i) != null);
    }

    private static String flagsOf(CommandSpec spec, Args request, int position) {
        // The key flags of these commands depend on their options.
        if (spec.name().equals("set")) {
            return has(request, 3, "GET") ? "RW ACCESS UPDATE" : compares(request, 3) ? "RW UPDATE" : "OW UPDATE";
        }
        if (spec.name().equals("delex")) {
            return compares(request, 2) ? "RW DELETE" : "RM DELETE";
        }
        if (spec.name().equals("bitfield")) {
            return has(request, 2, "SET") || has(request, 2, "INCRBY") || request.count() % 3 != 2
                    ? "RW ACCESS UPDATE"
                    : "RO ACCESS";
        }
        for (KeySpec keys : spec.keySpecs()) {
            CommandSpec one = new CommandSpec(
                    spec.name(),
                    spec.arity(),
                    spec.flagBits() | CommandFlag.MOVABLEKEYS.bit(),
                    0,
                    0,
                    0,
                    List.of(keys),
                    List.of(),
                    List.of(),
                    CommandSpec.Doc.NONE,
                    List.of());
            boolean[] found = new boolean[1];
            KeyPositions.find(one, request, at -> found[0] |= at == position);
            if (found[0]) {
                return keys.flags();
            }
        }
        throw new IllegalStateException(spec.name() + " has no key at " + position);
    }

    // COMMAND LIST [FILTERBY MODULE module | ACLCAT category | PATTERN pattern]
    private void list(Args args, RespWriter reply) {
        boolean filtered = args.count() == 5 && args.is(2, "FILTERBY");
        if (args.count() != 2
                && !(filtered && (args.is(3, "MODULE") || args.is(3, "ACLCAT") || args.is(3, "PATTERN")))) {
            reply.error(CommandError.SYNTAX);
            return;
        }
        List<String> names = new ArrayList<>();
        for (CommandSpec spec : table.all()) {
            addIfListed(spec, args, names);
            for (CommandSpec sub : spec.subcommands()) {
                addIfListed(sub, args, names);
            }
        }
        reply.array(names.size());
        for (String name : names) {
            reply.bulk(name);
        }
    }

    private static void addIfListed(CommandSpec spec, Args args, List<String> names) {
        if (args.count() == 2 || passes(spec, args)) {
            names.add(spec.name());
        }
    }

    private static boolean passes(CommandSpec spec, Args args) {
        if (args.is(3, "ACLCAT")) {
            return spec.categories().contains(args.text(4).toLowerCase(Locale.ROOT));
        }
        if (args.is(3, "PATTERN")) {
            byte[] name = spec.name().getBytes(StandardCharsets.US_ASCII);
            byte[] pattern = args.text(4).toLowerCase(Locale.ROOT).getBytes(StandardCharsets.ISO_8859_1);
            return Glob.matches(pattern, 0, pattern.length, name, 0, name.length);
        }
        return args.length(4) > 0 && BuiltInModule.of(spec).equals(args.text(4));
    }
}

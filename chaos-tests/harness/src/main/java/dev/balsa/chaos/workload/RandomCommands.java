package dev.balsa.chaos.workload;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.proto.command.Argument;
import dev.balsa.proto.command.CommandSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;

/**
 * Generates every data command from its argument description in COMMAND DOCS, so new commands are covered
 * automatically. All types share a few keys, so most commands find a value, often one of the wrong type. The commands
 * touch no other workload's keys, and none is administrative. Deterministic for a given {@code Random}.
 */
public final class RandomCommands {
    /** The hash tag of the keys of scripts and transactions. */
    static final String TAG = "{any}";

    private static final int KEYS = 14;
    private static final int MANY = 200;
    private static final Set<String> GROUPS_WITHOUT_KEYS =
            Set.of("cluster", "connection", "pubsub", "scripting", "search", "server", "transactions");
    /** Commands that contact or wait for other servers, or that are self-tests. */
    private static final Set<String> LEFT_OUT =
            Set.of("migrate", "restore-asking", "waitaof", "pfdebug", "pfselftest", "help");
    /**
     * Templates for commands whose arguments COMMAND DOCS does not describe: {@code K} is a key, {@code N} a number and
     * {@code M} a string.
     */
    private static final List<String> OTHERS = List.of(
            "HEXPIRE K N FIELDS 1 M",
            "HPEXPIRE K N GT FIELDS 2 M M",
            "HEXPIREAT K N FIELDS 1 M",
            "HPEXPIREAT K 1 FIELDS 1 M",
            "HTTL K FIELDS 1 M",
            "HPTTL K FIELDS N M",
            "HEXPIRETIME K FIELDS 1 M",
            "HPEXPIRETIME K FIELDS 1 M",
            "HPERSIST K FIELDS 2 M M",
            "HGETDEL K FIELDS 1 M",
            "HGETEX K PX N FIELDS 1 M",
            "HSETEX K FNX PX N FIELDS 1 M M",
            "DELEX K IFEQ M",
            "MSETEX 2 K M K M PX N",
            "XDELEX K KEEPREF IDS 1 M",
            "XACKDEL K g1 ACKED IDS 1 M",
            "SET K M IFEQ M GET");

    private final Random random;
    private final Set<String> without;
    private final OddWords odd;
    private final List<CommandSpec> specs = new ArrayList<>();

    RandomCommands(Random random) {
        this(random, Set.of());
    }

    /** @param without the upper-case names of commands to exclude */
    public RandomCommands(Random random, Set<String> without) {
        this.random = random;
        this.without = without;
        this.odd = new OddWords(random);
        for (Command command : Commands.TABLE.all()) {
            CommandSpec spec = command.spec();
            if (!GROUPS_WITHOUT_KEYS.contains(spec.doc().group())) {
                specs.addAll(spec.subcommands());
                specs.add(spec);
            }
        }
        specs.removeIf(spec -> spec.doc().arguments().isEmpty()
                || LEFT_OUT.contains(spec.name().substring(spec.name().indexOf('|') + 1)));
    }

    /** Returns the next command, name first. A subcommand is a separate word. */
    public List<String> next() {
        List<String> words = any();
        while (without.contains(words.getFirst())) {
            words = any();
        }
        return words;
    }

    private List<String> any() {
        if (random.nextInt(specs.size() + OTHERS.size()) < OTHERS.size()) {
            return other(OTHERS.get(random.nextInt(OTHERS.size())));
        }
        CommandSpec spec = specs.get(random.nextInt(specs.size()));
        List<String> words =
                new ArrayList<>(List.of(spec.name().toUpperCase(Locale.ROOT).split("\\|", -1)));
        add(spec.doc().arguments(), words);
        if (random.nextInt(40) == 0) {
            words.removeLast();
        } else if (random.nextInt(40) == 0) {
            words.add("odd");
        }
        return words;
    }

    private List<String> other(String form) {
        List<String> words = new ArrayList<>();
        for (String word : form.split(" ", -1)) {
            words.add(
                    switch (word) {
                        case "K" -> key();
                        case "N" -> odd.integer("");
                        case "M" -> odd.text("");
                        default -> word;
                    });
        }
        return words;
    }

    private void add(List<Argument> arguments, List<String> words) {
        int keys = 0;
        for (Argument argument : arguments) {
            if (argument.name().equals("numkeys")) {
                keys = 1 + random.nextInt(3);
                words.add(Integer.toString(random.nextInt(30) == 0 ? random.nextInt(6) - 1 : keys));
            } else if (keys > 0 && argument.type() == Argument.Type.KEY) {
                for (; keys > 0; keys--) {
                    words.add(key());
                }
            } else {
                add(argument, words);
            }
        }
    }

    private void add(Argument argument, List<String> words) {
        if (argument.optional() && random.nextInt(3) > 0) {
            return;
        }
        int times = !argument.multiple() ? 1 : random.nextInt(50) == 0 ? MANY : 1 + random.nextInt(3);
        for (int i = 0; i < times; i++) {
            boolean named = !argument.token().isEmpty() && argument.type() != Argument.Type.PURE_TOKEN;
            if (named && (i == 0 || argument.multipleToken())) {
                words.add(argument.token());
            }
            switch (argument.type()) {
                case STRING -> words.add(odd.text(argument.name()));
                case INTEGER -> words.add(odd.integer(argument.name()));
                case DOUBLE -> words.add(odd.real(argument.name()));
                case KEY -> words.add(key());
                case PATTERN -> words.add(odd.pattern());
                case UNIX_TIME -> words.add(odd.time());
                case PURE_TOKEN -> words.add(argument.token());
                case BLOCK -> add(argument.arguments(), words);
                case ONEOF ->
                    add(
                            argument.arguments()
                                    .get(random.nextInt(argument.arguments().size())),
                            words);
            }
        }
    }

    /**
     * Returns a key, occasionally one without the hash tag, which may make a multi-key command span groups and be
     * rejected.
     */
    private String key() {
        return (random.nextInt(12) == 0 ? "any:" : TAG) + random.nextInt(KEYS);
    }
}

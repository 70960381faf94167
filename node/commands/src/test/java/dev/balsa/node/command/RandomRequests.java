package dev.balsa.node.command;

import dev.balsa.node.command.call.Command;
import dev.balsa.proto.command.Argument;
import dev.balsa.proto.command.BuiltInModule;
import dev.balsa.proto.command.CommandSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Requests for every command that runs against a keyspace, generated from the syntax in COMMAND DOCS. Most are valid
 * and use keys of the right type; some have unexpected arguments. The sequence depends only on the seed.
 */
public final class RandomRequests {
    /** The keys are these words with a number below 4. */
    static final List<String> TYPES = List.of(
            "list",
            "set",
            "zset",
            "hash",
            "stream",
            "string",
            "json",
            "array",
            "timeseries",
            "bf",
            "cf",
            "cms",
            "topk",
            "tdigest",
            "vectorset");

    private static final List<String> PATHS = List.of(
            "$",
            "$",
            "$",
            ".",
            "$.a",
            ".a",
            "$.b",
            "$..a",
            "$..*",
            "$.*",
            "$.b[0]",
            "$.b[-1]",
            "$.b[1:]",
            "$.c.a",
            "$..[?@ > 1]",
            "$..[?@.a || @ =~ 'x']",
            "$[",
            "..b");
    private static final List<String> DOCUMENTS = List.of(
            "1",
            "2.5",
            "null",
            "true",
            "\"x\"",
            "[]",
            "{}",
            "{\"a\":1,\"b\":[1,\"x\",[2]],\"c\":{\"a\":false}}",
            "{\"a\":\"y\",\"b\":[{\"a\":[]}],\"c\":null}",
            "{\"a\":\"" + "long ".repeat(2_000) + "\",\"b\":[7]}");
    private static final List<String> ODD = List.of(
            "",
            "x",
            "-1",
            "1.5",
            "nan",
            "inf",
            "-inf",
            "9223372036854775807",
            "-9223372036854775808",
            "4294967296",
            "2147483647",
            "-2147483648",
            "18446744073709551615",
            "1e400",
            " 1",
            "+1",
            "(",
            "[",
            "$",
            ">",
            "*",
            "1-1-1",
            "\0",
            "\u00ff",
            "list1",
            "set1",
            "zset1",
            "hash1",
            "stream1",
            "string1");
    private static final List<String> IDS = List.of(
            "*",
            "0",
            "1-1",
            "1-2",
            "2-0",
            "5-5",
            "7",
            "-",
            "+",
            "$",
            ">",
            "(1-1",
            "9-*",
            "18446744073709551615-18446744073709551615");
    private static final List<Command> COMMANDS = commands();

    private final Random random;
    private final List<CommandSpec> commands;
    private final boolean longTimes;
    private final boolean modules;
    private int countAt;

    public RandomRequests(long seed) {
        this(seed, COMMANDS.stream().map(Command::spec).toList(), false);
    }

    /** @param longTimes whether TTLs and idle times are so long that two servers agree on them */
    public RandomRequests(long seed, List<CommandSpec> commands, boolean longTimes) {
        random = new Random(seed);
        this.commands = commands;
        this.longTimes = longTimes;
        modules = commands.stream().anyMatch(spec -> !BuiltInModule.of(spec).isEmpty());
    }

    /** Returns requests for the commands of module types, and for some that work on keys of any type. */
    static RandomRequests ofModules(long seed) {
        return new RandomRequests(
                seed,
                COMMANDS.stream()
                        .map(Command::spec)
                        .filter(spec -> isOfModuleType(spec) || spec.name().matches("del|copy|rename|dump|type"))
                        .toList(),
                false);
    }

    static boolean isOfModuleType(CommandSpec spec) {
        return !BuiltInModule.of(spec).isEmpty() && !spec.keySpecs().isEmpty()
                || spec.doc().group().equals("array");
    }

    private static List<Command> commands() {
        List<Command> all = new ArrayList<>();
        for (Command command : Commands.TABLE.all()) {
            all.addAll(command.subcommands().isEmpty() ? List.of(command) : command.subcommands());
        }
        all.removeIf(command -> command.isServedElsewhere()
                || command.refusal() != null
                || command.spec().name().matches("command.*|config.*|flush.*|swapdb"));
        return all;
    }

    /** Returns the number of commands. */
    static int count() {
        return COMMANDS.size();
    }

    public List<String> next() {
        CommandSpec spec = commands.get(random.nextInt(commands.size()));
        List<String> words = new ArrayList<>(List.of(spec.name().split("\\|", 2)));
        int named = words.size();
        countAt = -1;
        add(spec, spec.doc().arguments(), words);
        while (words.size() < Math.abs(spec.arity())) {
            words.add(word(spec));
        }
        if (random.nextInt(12) == 0 && words.size() > named) {
            int place = named + random.nextInt(words.size() - named);
            if (random.nextInt(3) == 0 && words.size() > Math.abs(spec.arity())) {
                words.remove(place);
            } else {
                words.set(place, odd(spec));
            }
        }
        return words;
    }

    private void add(CommandSpec spec, List<Argument> arguments, List<String> words) {
        for (Argument argument : arguments) {
            if (argument.optional() && random.nextInt(5) < 3) {
                continue;
            }
            int times = argument.multiple() ? 1 + random.nextInt(random.nextInt(8) == 0 ? 12 : 3) : 1;
            if (argument.multiple() && countAt >= 0) {
                words.set(countAt, random.nextInt(10) == 0 ? odd(spec) : String.valueOf(times));
                countAt = -1;
            }
            for (int i = 0; i < times; i++) {
                boolean token = !argument.token().isEmpty() && argument.type() != Argument.Type.PURE_TOKEN;
                if (token && (i == 0 || argument.multipleToken())) {
                    words.add(argument.token());
                }
                addOne(spec, argument, words);
            }
        }
    }

    private void addOne(CommandSpec spec, Argument argument, List<String> words) {
        if (longTimes && argument.name().matches("seconds|milliseconds|ttl|ms|min-idle-time")) {
            words.add(one("0", "-1", "x", "1000000", "2000000", "3000000", "4000000", "5000000"));
            return;
        }
        if (argument.name().equals("blob")) {
            words.add(one("abcAdefB", "abcBdefA", "xyzAxyzA", "abc"));
            return;
        }
        if (argument.name().matches("path|json")) {
            words.add(one((argument.name().equals("path") ? PATHS : DOCUMENTS).toArray(String[]::new)));
            return;
        }
        switch (argument.type()) {
            case PURE_TOKEN -> words.add(argument.token());
            case ONEOF ->
                add(
                        spec,
                        List.of(argument.arguments()
                                .get(random.nextInt(argument.arguments().size()))),
                        words);
            case BLOCK -> add(spec, argument.arguments(), words);
            case KEY -> words.add(key(spec));
            case INTEGER -> {
                if (argument.name().startsWith("num")) {
                    countAt = words.size();
                }
                words.add(number(spec));
            }
            case DOUBLE ->
                words.add(random.nextInt(20) == 0 ? odd(spec) : one("0", "1.5", "-2", "3e2", "0.1", "0.5", "15", "38"));
            case UNIX_TIME -> words.add(one("1", "99999999999", "4102444800000"));
            case PATTERN -> words.add(one("*", "a*", "[a-", "?", "\\"));
            case STRING ->
                words.add(
                        argument.name().matches(".*(id|start|end).*")
                                        && spec.name().startsWith("x")
                                ? IDS.get(random.nextInt(IDS.size()))
                                : argument.name().matches("min|max|start|stop|end")
                                        ? one("-", "+", "[a", "(c", "-inf", "+inf", "(2", "0", "-1")
                                        : word(spec));
        }
    }

    private String key(CommandSpec spec) {
        String type = random.nextInt(12) == 0
                ? ""
                : switch (spec.doc().group()) {
                    case "list" -> "list";
                    case "set" -> "set";
                    case "sorted-set", "geo" -> "zset";
                    case "hash" -> "hash";
                    case "stream" -> "stream";
                    case "string", "bitmap", "hyperloglog" -> "string";
                    default -> TYPES.contains(spec.doc().group()) ? spec.doc().group() : "";
                };
        return (type.isEmpty() ? TYPES.get(random.nextInt(modules ? TYPES.size() : TYPES.indexOf("json"))) : type)
                + random.nextInt(4);
    }

    private String number(CommandSpec spec) {
        return random.nextInt(12) == 0
                ? odd(spec)
                : String.valueOf(random.nextInt(14) - (random.nextInt(4) == 0 ? 10 : 0));
    }

    private String word(CommandSpec spec) {
        return switch (random.nextInt(12)) {
            case 0 -> odd(spec);
            case 1 -> "long ".repeat(1 + random.nextInt(40));
            case 2, 3 -> String.valueOf(random.nextInt(300) - 20);
            default -> String.valueOf((char) ('a' + random.nextInt(12)));
        };
    }

    /** Avoids arguments that would need gigabytes: a large string offset, or billions of random elements. */
    private String odd(CommandSpec spec) {
        String odd = ODD.get(random.nextInt(ODD.size()));
        return spec.name().matches("set(range|bit)|bitfield|.*rand.*") && odd.matches("-?[0-9]{6,}") ? "-1" : odd;
    }

    private String one(String... of) {
        return of[random.nextInt(of.length)];
    }
}

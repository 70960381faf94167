package dev.balsa.proto.command;

import dev.balsa.proto.command.LuaTokens.Span;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/*
 * The check reads tokens and ignores scopes. A key argument is declared if it is KEYS[...], unpack(KEYS), or a variable
 * that receives only such values wherever its name is bound. Anything that the check cannot follow, such as a key that
 * is passed to a helper function, counts as a built key. Such a script is slower with several groups, but correct.
 *
 * The result decides whether replicas make a dry run, so a change of these rules needs a new cluster version.
 */
/** Determines whether a script may access keys that it does not declare. */
public final class ScriptKeys {

    /** Redis' error for a key that a script cannot reach. */
    public static final String NON_LOCAL = "Script attempted to access a non local key in a cluster node";

    private static final int SOURCE_MAX_BYTES = 1 << 20;
    private static final int KEY_SHOWN_BYTES = 128;
    /** The number of arguments that stand for an expression with any number of values. */
    private static final int EXPANDED = 4;

    private static final List<String> REFLECTIVE = List.of("_G", "load", "loadstring");

    private final LuaTokens tokens;
    private final boolean library;
    private final Function<Args, @Nullable CommandSpec> specs;
    /** For each variable, whether it only receives declared keys. */
    private final Map<String, Boolean> holdsKeys = new TreeMap<>();
    /** The variables that receive {@code redis.call} or {@code redis.pcall}. */
    private final Set<String> callers = new TreeSet<>();
    /** The named functions whose first parameter is the table of keys. */
    private final Set<String> callbacks = new TreeSet<>();
    /** The positions of the tokens that bind these names, which are not uses. */
    private final BitSet bindings = new BitSet();

    private ScriptKeys(String source, boolean library, Function<Args, @Nullable CommandSpec> specs) {
        this.tokens = new LuaTokens(source);
        this.library = library;
        this.specs = specs;
    }

    /**
     * Returns false if the source shows that the script uses only declared keys.
     *
     * @param library whether the source is a function library, whose callbacks name their first parameter {@code keys}
     * @param specs finds the command or subcommand of a request
     */
    public static boolean mayBuildKeys(byte[] source, boolean library, Function<Args, @Nullable CommandSpec> specs) {
        return source.length > SOURCE_MAX_BYTES
                || !new ScriptKeys(new String(source, StandardCharsets.ISO_8859_1), library, specs).usesOnlyDeclared();
    }

    /**
     * Returns whether EVAL, FCALL or a related command declares keys, and all have the same hash tag. The keys that
     * such a script builds are assumed to have that tag too.
     */
    public static boolean shareHashTag(Args args) {
        long keys = args.count() > 3 ? args.number(2) : 0;
        if (keys < 1 || keys > args.count() - 3) {
            return false;
        }
        int slot = Slots.slot(args, 3);
        for (int i = 3; i < 3 + keys; i++) {
            if (!Slots.hasHashTag(args, i) || i > 3 && Slots.slot(args, i) != slot) {
                return false;
            }
        }
        return true;
    }

    /** Returns the error, without a code, for a key that a script cannot reach. */
    public static String nonLocal(byte[] key) {
        return nonLocal(key, "is not declared and belongs to another group");
    }

    /** @param problem continues a sentence about the key */
    public static String nonLocal(byte[] key, String problem) {
        return NON_LOCAL + ": '" + shown(key) + "' " + problem
                + ". Give all keys of the script the same hash tag, as in {queue}:1";
    }

    /** Returns the start of a key as one line of text. */
    public static String shown(byte[] key) {
        return new String(key, 0, Math.min(key.length, KEY_SHOWN_BYTES), StandardCharsets.ISO_8859_1)
                .replace('\r', ' ')
                .replace('\n', ' ');
    }

    private boolean usesOnlyDeclared() {
        for (int at = 0; at < tokens.size(); at++) {
            if (tokens.are(at, "function")) {
                bindParameters(at);
            } else if (tokens.are(at, "in")) {
                bindLoopVariables(at);
            } else if (tokens.are(at, "=") && !bindTargets(at)) {
                return false;
            }
        }
        for (int at = 0; at < tokens.size(); at++) {
            if (!bindings.get(at) && !tokens.isField(at) && !isSafeUse(at)) {
                return false;
            }
        }
        return true;
    }

    // -- bindings -----------------------------------------------------------------------------------------------------

    private void bind(int at, boolean key) {
        holdsKeys.merge(tokens.get(at), key, Boolean::logicalAnd);
    }

    private void bindParameters(int function) {
        int open = tokens.are(function + 1, "(") ? function + 1 : function + 2;
        while (tokens.isField(open + 1)) {
            open += 2;
        }
        for (int at = open + 1; at < tokens.skip(open); at++) {
            bind(at, false);
        }
        if (library && isKeyTable(open + 1)) {
            bindings.set(open - 1, open + 2);
            if (open > function + 1) {
                callbacks.add(tokens.get(open - 1));
            }
        }
    }

    private void bindLoopVariables(int in) {
        boolean overKeys = isCallOnKeys(in + 1, "ipairs") || isCallOnKeys(in + 1, "pairs");
        List<Span> variables = tokens.variablesBefore(in);
        for (int i = 0; i < variables.size(); i++) {
            bind(variables.get(i).from(), overKeys && i == 1);
        }
    }

    /** Returns false if the assignment changes the table of keys. */
    private boolean bindTargets(int equals) {
        List<Span> targets = tokens.variablesBefore(equals);
        List<Span> values = tokens.expressions(equals + 1);
        for (int i = 0; i < targets.size(); i++) {
            Span target = targets.get(i);
            Span value = values.get(Math.min(i, values.size() - 1));
            if (target.length() > 1) {
                if (isKeyTable(target.from())) {
                    return false;
                }
            } else if (value.length() == 3 && isRedisCall(value.from()) && isVariable(target.from())) {
                callers.add(tokens.get(target.from()));
                bindings.set(target.from());
                bindings.set(value.from());
            } else {
                bind(target.from(), isElementOfKeys(value));
            }
        }
        return true;
    }

    /** Distinguishes the target of an assignment from a field in a table constructor. */
    private boolean isVariable(int at) {
        return at >= 0 && !tokens.isInTable(at);
    }

    // -- uses ---------------------------------------------------------------------------------------------------------

    private boolean isSafeUse(int at) {
        String name = tokens.get(at);
        if (isKeyTable(at)) {
            return tokens.are(at + 1, "[")
                    || tokens.are(at - 1, "#")
                    || isCallOnKeys(at - 2, "unpack")
                    || isCallOnKeys(at - 2, "ipairs")
                    || isCallOnKeys(at - 2, "pairs");
        }
        if (isRedis(at)) {
            return isRedisCall(at) ? passesOnlyDeclared(at + 3) : tokens.are(at + 1, ".");
        }
        if (callers.contains(name)) {
            return passesOnlyDeclared(at + 1);
        }
        return !REFLECTIVE.contains(name) && !(callbacks.contains(name) && tokens.are(at + 1, "("));
    }

    /** Checks the arguments of a call of a command. */
    private boolean passesOnlyDeclared(int open) {
        List<Span> arguments = new ArrayList<>(tokens.expressions(open + 1));
        Span last = arguments.getLast();
        if (!tokens.are(open, "(") || last.to() != tokens.skip(open) - 1) {
            return false;
        }
        boolean expands = tokens.are(last.to() - 1, ")") || tokens.are(last.to() - 1, "...");
        arguments.addAll(Collections.nCopies(expands ? EXPANDED : 0, last));
        Args args = Args.of(arguments.stream().map(this::literal).toArray(String[]::new));
        CommandSpec spec = specs.apply(args);
        if (spec == null
                || !spec.subcommands().isEmpty()
                || expands && spec.has(CommandFlag.MOVABLEKEYS) && !isDeclared(last)) {
            return false;
        }
        boolean[] declared = {true};
        return KeyPositions.find(spec, args, at -> declared[0] &= isDeclared(arguments.get(at))) >= 0 && declared[0];
    }

    /** Returns the text of a string or number literal, and a placeholder for any other expression. */
    private String literal(Span argument) {
        String token = argument.length() == 1 ? tokens.get(argument.from()) : "";
        return token.startsWith("\"") ? token.substring(1) : token.matches("[0-9]+") ? token : "?";
    }

    private boolean isDeclared(Span argument) {
        return isElementOfKeys(argument)
                || argument.length() == 1 && holdsKeys.getOrDefault(tokens.get(argument.from()), false);
    }

    private boolean isElementOfKeys(Span value) {
        int at = value.from();
        return (isKeyTable(at) && tokens.are(at + 1, "[") || isCallOnKeys(at, "unpack"))
                && tokens.skip(at + 1) == value.to();
    }

    private boolean isCallOnKeys(int at, String function) {
        return tokens.are(at, function, "(")
                && isKeyTable(at + 2)
                && (tokens.are(at + 3, ")") || tokens.are(at + 3, ","));
    }

    private boolean isKeyTable(int at) {
        return tokens.are(at, "KEYS") || library && tokens.are(at, "keys");
    }

    private boolean isRedis(int at) {
        return tokens.are(at, "redis") || tokens.are(at, "server");
    }

    private boolean isRedisCall(int at) {
        return isRedis(at) && (tokens.are(at + 1, ".", "call") || tokens.are(at + 1, ".", "pcall"));
    }
}

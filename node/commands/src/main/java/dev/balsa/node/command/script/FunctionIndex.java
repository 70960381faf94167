package dev.balsa.node.command.script;

import dev.balsa.node.lua.Chunk;
import dev.balsa.node.lua.LimitExceeded;
import dev.balsa.node.lua.Limits;
import dev.balsa.node.lua.LuaError;
import dev.balsa.node.lua.LuaFunction;
import dev.balsa.node.lua.LuaState;
import dev.balsa.node.lua.LuaTable;
import dev.balsa.node.state.Scripts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/*
 * A library is opened by running its code, which registers its functions. This happens for FUNCTION LOAD and again for
 * every function call. A replica that started from a snapshot would not have the values that a function
 * leaves in the variables of its library, so ScriptRun refuses a call that leaves any.
 */

/** The index of opened function libraries. Owned by the engine thread. */
final class FunctionIndex {
    private static final int OPEN_INSTRUCTIONS = 10_000_000;
    private static final long OPEN_BYTES = 64L << 20;
    static final String NAME_RULE = "Library names can only contain letters, numbers, or underscores(_) and"
            + " must be at least one character long";

    private SortedMap<String, byte[]> followed = new TreeMap<>();
    private final Map<String, Library> libraries = new LinkedHashMap<>();
    private final Map<String, Function> functions = new LinkedHashMap<>();
    /** The cached results of {@link #mayBuildKeys}, by function. */
    private final Map<String, Boolean> buildsKeys = new LinkedHashMap<>();

    /** A library with its functions, keyed by lower-case name, in registration order. Immutable. */
    @SuppressWarnings("ArrayRecordComponent") // libraries are never compared
    record Library(String name, byte[] code, Map<String, Function> functions) {}

    /** A function, with the compiled code of its library. Immutable. */
    record Function(String name, @Nullable String description, ScriptFlags flags, Chunk code) {
        /** Opens the library within a run and returns the function's body. */
        LuaFunction open(ScriptGlobals globals, LuaState x) {
            Opening opening = new Opening();
            globals.opening(opening);
            x.run(code);
            globals.opening(null);
            return Objects.requireNonNull(opening.bodies.get(key(name)));
        }
    }

    /** Thrown if a library cannot be opened. The message is Redis' error line. */
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Refused(String line) {
            super(line, null, false, false);
        }
    }

    /** Updates the index if the libraries have changed. */
    @SuppressWarnings("ReferenceEquality") // every change creates a new map
    void follow(Scripts scripts, ScriptGlobals globals) {
        SortedMap<String, byte[]> now = scripts.libraries();
        if (now == followed) {
            return;
        }
        Map<String, Library> before = new LinkedHashMap<>(libraries);
        libraries.clear();
        functions.clear();
        buildsKeys.clear();
        now.forEach((name, code) -> {
            Library known = before.get(name);
            try {
                Library library = known != null && java.util.Arrays.equals(known.code(), code)
                        ? known
                        : open(code, globals, OPEN_BYTES);
                libraries.put(name, library);
                functions.putAll(library.functions());
            } catch (Refused e) {
                // A library imported from a Redis file may fail to open. Its functions are then unavailable.
                libraries.put(name, new Library(name, code, new TreeMap<>()));
            }
        });
        followed = now;
    }

    /** Returns the library with that code, opening it if necessary. */
    Library library(String name, byte[] code, ScriptGlobals globals) {
        Library known = libraries.get(name);
        return known != null && java.util.Arrays.equals(known.code(), code) ? known : open(code, globals, OPEN_BYTES);
    }

    Map<String, Library> libraries() {
        return libraries;
    }

    @Nullable
    Function find(String name) {
        return functions.get(key(name));
    }

    /** Returns whether the library of a function may access keys that a call does not declare. */
    boolean mayBuildKeys(Function function, Scripting scripting) {
        return buildsKeys.computeIfAbsent(
                function.name(),
                name -> libraries.values().stream()
                        .anyMatch(library -> library.functions().containsKey(key(name))
                                && scripting.mayBuildKeys(library.code(), true)));
    }

    int size() {
        return functions.size();
    }

    /**
     * Opens a library.
     *
     * @param heapBytes the most that its code may allocate, if that is below the fixed limit
     * @throws Refused if its code is invalid
     */
    static Library open(byte[] code, ScriptGlobals globals, long heapBytes) {
        String name = name(code);
        int end = firstLine(code);
        Chunk chunk;
        try {
            chunk = CompiledScript.chunk(code, end, "@user_function");
        } catch (LuaError e) {
            throw new Refused("ERR Error compiling function: " + e.getMessage());
        } catch (LimitExceeded e) {
            throw new Refused("ERR Error compiling function: the library is too long");
        }
        Opening opening = new Opening();
        Limits limits = new Limits(OPEN_INSTRUCTIONS, Math.min(OPEN_BYTES, heapBytes), 200, 32 << 20);
        LuaState x = new LuaState(globals.environment(), limits, 0, () -> 0);
        // Replicas load a library at different times, and must all compute the same constants.
        x.useLegacyPower();
        globals.opening(opening);
        try {
            x.run(chunk);
        } catch (LuaError e) {
            throw new Refused("ERR Error registering functions: " + ScriptRun.message(e.value()));
        } catch (LimitExceeded e) {
            throw new Refused("ERR Error registering functions: "
                    + (x.budget().used() >= OPEN_INSTRUCTIONS ? "ERR FUNCTION LOAD timeout" : e.getMessage()));
        } finally {
            globals.opening(null);
        }
        if (opening.bodies.isEmpty()) {
            throw new Refused("ERR No functions registered");
        }
        Map<String, Function> functions = new LinkedHashMap<>();
        opening.functions.forEach(
                (key, one) -> functions.put(key, new Function(one.name(), one.description(), one.flags(), chunk)));
        return new Library(name, code, functions);
    }

    private static int firstLine(byte[] code) {
        int end = 0;
        while (end < code.length && code[end] != '\n') {
            end++;
        }
        return end;
    }

    /**
     * Returns the name declared in the first line of a library.
     *
     * @throws Refused if there is no valid name
     */
    static String name(byte[] code) {
        int end = firstLine(code);
        if (code.length < 2 || code[0] != '#' || code[1] != '!') {
            throw new Refused("ERR Missing library metadata");
        }
        if (end == code.length) {
            throw new Refused("ERR Invalid library metadata");
        }
        String[] words = Shebang.words(code, end);
        if (words == null || words.length == 0) {
            throw new Refused("ERR Invalid library metadata");
        }
        @Nullable String name = null;
        for (int i = 1; i < words.length; i++) {
            if (!words[i].toLowerCase(Locale.ROOT).startsWith("name=")) {
                throw new Refused("ERR Invalid metadata value given: " + words[i]);
            }
            if (name != null) {
                throw new Refused("ERR Invalid metadata value, name argument was given multiple times");
            }
            name = words[i].substring("name=".length());
        }
        if (name == null) {
            throw new Refused("ERR Library name was not given");
        }
        if (!isName(name)) {
            throw new Refused("ERR " + NAME_RULE);
        }
        String engine = words[0].substring(2);
        if (!engine.equalsIgnoreCase("lua")) {
            throw new Refused("ERR Engine '" + engine + "' not found");
        }
        return name;
    }

    /** Function names are case-insensitive. */
    private static String key(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    private static boolean isName(String name) {
        return name.matches("[a-zA-Z0-9_]+");
    }

    /** Collects the functions that a library registers while it is opened. */
    static final class Opening {
        private final Map<String, LuaFunction> bodies = new LinkedHashMap<>();
        private final Map<String, Registered> functions = new LinkedHashMap<>();

        private record Registered(String name, @Nullable String description, ScriptFlags flags) {}

        /** Registers a function. Returns the error, or an empty string on success. */
        String positional(Object name, Object body) {
            if (!LuaReply.isText(name)) {
                return "first argument to redis.register_function must be a string";
            }
            if (!(body instanceof LuaFunction function)) {
                return "second argument to redis.register_function must be a function";
            }
            return add(LuaReply.text(name), null, Objects.requireNonNull(ScriptFlags.of(List.of())), function);
        }

        /** Like {@link #positional}, with a table of named arguments. */
        String named(Object given) {
            if (!(given instanceof LuaTable table)) {
                return "calling redis.register_function with a single argument is only applicable to Lua table"
                        + " (representing named arguments).";
            }
            @Nullable String name = null;
            @Nullable String description = null;
            @Nullable LuaFunction body = null;
            @Nullable ScriptFlags declared = ScriptFlags.of(List.of());
            for (int at = table.next(0); at != 0; at = table.next(at)) {
                if (!LuaReply.isText(table.keyAt(at))) {
                    return "named argument key given to redis.register_function is not a string";
                }
                Object value = table.valueAt(at);
                switch (LuaReply.text(table.keyAt(at)).toLowerCase(Locale.ROOT)) {
                    case "function_name" -> {
                        if (!LuaReply.isText(value)) {
                            return "function_name argument given to redis.register_function must be a string";
                        }
                        name = LuaReply.text(value);
                    }
                    case "description" -> {
                        if (!LuaReply.isText(value)) {
                            return "description argument given to redis.register_function must be a string";
                        }
                        description = LuaReply.text(value);
                    }
                    case "callback" -> {
                        if (!(value instanceof LuaFunction function)) {
                            return "callback argument given to redis.register_function must be a function";
                        }
                        body = function;
                    }
                    case "flags" -> {
                        if (!(value instanceof LuaTable words)) {
                            return "flags argument to redis.register_function must be a table representing function"
                                    + " flags";
                        }
                        declared = flags(words);
                        if (declared == null) {
                            return "unknown flag given";
                        }
                    }
                    default -> {
                        return "unknown argument given to redis.register_function";
                    }
                }
            }
            if (name == null) {
                return "redis.register_function must get a function name argument";
            }
            return body == null || declared == null
                    ? "redis.register_function must get a callback argument"
                    : add(name, description, declared, body);
        }

        private static @Nullable ScriptFlags flags(LuaTable words) {
            List<String> texts = new ArrayList<>();
            for (int i = 1; words.get(i) != dev.balsa.node.lua.value.Nil.NIL; i++) {
                if (!LuaReply.isText(words.get(i))) {
                    return null;
                }
                texts.add(LuaReply.text(words.get(i)));
            }
            return ScriptFlags.of(texts);
        }

        private String add(String name, @Nullable String description, ScriptFlags declared, LuaFunction body) {
            if (!isName(name)) {
                return NAME_RULE;
            }
            if (bodies.containsKey(key(name))) {
                return "Function already exists in the library";
            }
            bodies.put(key(name), body);
            functions.put(key(name), new Registered(name, description, declared));
            return "";
        }
    }
}

package dev.balsa.node.command.script;

import dev.balsa.node.lua.Arguments;
import dev.balsa.node.lua.Budget;
import dev.balsa.node.lua.Builtin;
import dev.balsa.node.lua.Limits;
import dev.balsa.node.lua.LuaFunction;
import dev.balsa.node.lua.LuaState;
import dev.balsa.node.lua.LuaTable;
import dev.balsa.node.lua.library.Library;
import dev.balsa.node.lua.library.StandardLibrary;
import dev.balsa.node.lua.value.LuaString;
import dev.balsa.node.lua.value.Nil;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import org.jspecify.annotations.Nullable;

/**
 * The read-only global environment of scripts. For scripts, KEYS and ARGV are globals that are set for each run. For
 * functions, the globals depend on whether their library is being opened. Owned by the engine thread.
 */
final class ScriptGlobals {
    private static final LuaString KEYS = LuaString.of("KEYS");
    private static final LuaString ARGV = LuaString.of("ARGV");
    private static final LuaString INDEX = LuaString.of("__index");
    private static final Object UNSET = Nil.NIL;

    private final Budget budget = new Budget(Limits.DEFAULT);
    private final Library library;
    private final ClusterVersion version;
    private LuaState.Environment environment;
    private @Nullable ScriptRun run;
    /** For functions: the metatable whose {@code __index} selects the visible globals, and its two possible values. */
    private @Nullable LuaTable switching;

    private Object whileRunning = UNSET;
    private Object whileOpening = UNSET;
    private FunctionIndex.@Nullable Opening opening;

    private ScriptGlobals(ClusterVersion version) {
        this.version = version;
        library = StandardLibrary.openWithRedis(supports(Feature.REDIS_7_2));
        LuaTable globals = library.table();
        globals.set(budget, "getfenv", Nil.NIL);
        globals.set(budget, "setfenv", Nil.NIL);
        library.set("pcall", caught((LuaFunction) library.get("pcall")));
        library.function("__redis__err__handler", (x, args) -> {
            Object error = Arguments.value(args, 1);
            return error instanceof LuaTable ? error : ReplyValues.failure(x, "-" + ScriptRun.message(error));
        });
        environment = found(library.environment());
    }

    private LuaState.Environment found(LuaState.Environment now) {
        return new LuaState.Environment(
                now.globals(), now.stringMetatable(), now.lastId(), !supports(Feature.REDIS_7_2));
    }

    /** The globals of EVAL. */
    static ScriptGlobals forScripts(ClusterVersion version) {
        ScriptGlobals made = new ScriptGlobals(version);
        new RedisLibrary(made).open(made.library.library("redis"), true);
        made.library.set("KEYS", new LuaTable(made.budget));
        made.library.set("ARGV", new LuaTable(made.budget));
        made.environment = made.found(made.library.environment());
        made.protectAll(made.library.table());
        return made;
    }

    /** The globals of FCALL. */
    static ScriptGlobals forFunctions(ClusterVersion version) {
        ScriptGlobals made = new ScriptGlobals(version);
        new RedisLibrary(made).open(made.library.library("redis"), false);
        Library outer = made.library.library("functions");
        Library opened = outer.library("opened");
        new RedisLibrary(made).openForLibraries(opened.library("redis"));
        made.protectAll((LuaTable) opened.get("redis"));
        made.protectAll(opened.table());
        LuaTable globals = outer.library("globals").table();
        LuaTable switching = outer.library("switching").table();
        made.environment = made.found(made.library.environment());
        made.library.table().set(made.budget, "functions", Nil.NIL);
        made.protectAll(made.library.table());
        globals.metatable(switching);
        globals.protect();
        switching.protect();
        made.switching = switching;
        made.whileOpening = opened.table();
        made.whileRunning = made.library.table();
        made.environment = new LuaState.Environment(
                globals,
                made.environment.stringMetatable(),
                made.environment.lastId(),
                !made.supports(Feature.REDIS_7_2));
        made.opening(null);
        return made;
    }

    boolean supports(Feature feature) {
        return version.supports(feature);
    }

    LuaState.Environment environment() {
        return environment;
    }

    ScriptRun run() {
        ScriptRun now = run;
        if (now == null) {
            throw new IllegalStateException("no script is running");
        }
        return now;
    }

    void begin(ScriptRun of) {
        run = of;
    }

    void end() {
        run = null;
        opening(null);
    }

    /** Sets KEYS and ARGV. */
    void arguments(LuaTable keys, LuaTable argv, LuaState x) {
        environment.globals().set(x.budget(), KEYS, keys);
        environment.globals().set(x.budget(), ARGV, argv);
    }

    /** Sets the library that is being opened; null when it is done. */
    void opening(FunctionIndex.@Nullable Opening of) {
        opening = of;
        if (switching != null) {
            switching.set(budget, INDEX, of == null ? whileRunning : whileOpening);
        }
    }

    /** The library that is being opened. */
    FunctionIndex.@Nullable Opening opening() {
        return opening;
    }

    Budget budget() {
        return budget;
    }

    private void protectAll(LuaTable globals) {
        LuaTable missing = new LuaTable(budget);
        missing.set(budget, INDEX, new Builtin("__index", this::missing));
        missing.protect();
        globals.metatable(missing);
        LuaTable strings = environment.stringMetatable();
        if (strings != null) {
            strings.protect();
        }
        protect(globals);
    }

    private void protect(LuaTable table) {
        if (table.isReadOnly()) {
            return;
        }
        if (supports(Feature.REDIS_7_2)) {
            // Arrange it now. Otherwise the first script to iterate over it would be charged, on some replicas only.
            table.arrange(budget);
        }
        table.protect();
        for (int at = table.next(0); at != 0; at = table.next(at)) {
            if (table.valueAt(at) instanceof LuaTable inner) {
                protect(inner);
            }
        }
    }

    /** Valkey's name {@code server} is resolved here, so that the globals are the same at every cluster version. */
    private Object missing(LuaState x, Object[] args) {
        if (args.length != 2) {
            throw x.error("Wrong number of arguments to luaProtectedTableError");
        }
        if (!LuaReply.isText(args[1])) {
            throw x.error("Second argument to luaProtectedTableError must be a string or number");
        }
        if (supports(Feature.REDIS_8)
                && args[0] instanceof LuaTable globals
                && LuaReply.text(args[1]).equals("server")) {
            return globals.get(LuaString.of("redis"));
        }
        throw x.error("Script attempted to access nonexistent global variable '" + LuaReply.text(args[1]) + "'");
    }

    /** Wraps pcall so that it returns command errors as strings, as Redis did before it had error tables. */
    private static Builtin caught(LuaFunction pcall) {
        return new Builtin("pcall", (x, args) -> {
            Object[] results = LuaState.several(pcall.call(x, args));
            if (results.length == 2
                    && Boolean.FALSE.equals(results[0])
                    && results[1] instanceof LuaTable table
                    && LuaReply.isText(table.get(ReplyValues.ERR))) {
                results[1] = table.get(ReplyValues.ERR);
            }
            return results;
        });
    }
}

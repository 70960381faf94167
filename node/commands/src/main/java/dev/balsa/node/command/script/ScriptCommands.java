package dev.balsa.node.command.script;

import static dev.balsa.node.command.call.Row.container;
import static dev.balsa.node.command.call.Row.help;
import static dev.balsa.node.command.call.Row.plain;
import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.refused;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.proto.command.CommandFlag.ALLOW_BUSY;
import static dev.balsa.proto.command.CommandFlag.MAY_REPLICATE;
import static dev.balsa.proto.command.CommandFlag.MOVABLEKEYS;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MANDATORY_KEYS;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;
import static dev.balsa.proto.command.CommandFlag.SKIP_MONITOR;
import static dev.balsa.proto.command.CommandFlag.STALE;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.state.Scripts;
import dev.balsa.node.state.UndeclaredKeyUses;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.internal.FullMemory;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.internal.ScriptRequests;
import dev.balsa.proto.internal.UndeclaredKey;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** EVAL, SCRIPT and related commands. The methods are in the order of the table. */
public final class ScriptCommands {
    static final String KEYS_UNKNOWN = "We cannot tell how the keys will be used so we assume the worst, RW and UPDATE";
    static final String KEYS_ONLY_READ =
            "We cannot tell how the keys will be used so we assume the worst, RO and ACCESS";
    private static final String OVER_GROUPS =
            " The values of keys in other groups must fit the cross-group size limit.";
    static final String NOT_BUSY = "NOTBUSY No scripts in execution right now.";

    public static final List<Command> TABLE = table(
            writing("eval", call -> eval(call, false), "2.6.0", "Runs a Lua script.")
                    .notes(KEYS_UNKNOWN)
                    .syntax("script numkeys:integer [key...] [arg...]"),
            writing("evalsha", call -> evalSha(call, false), "2.6.0", "Runs a cached Lua script by its SHA-1 digest.")
                    .syntax("sha1 numkeys:integer [key...] [arg...]"),
            reading("eval_ro", call -> eval(call, true), "Runs a read-only Lua script.")
                    .notes(KEYS_ONLY_READ)
                    .syntax("script numkeys:integer [key...] [arg...]"),
            reading(
                            "evalsha_ro",
                            call -> evalSha(call, true),
                            "Runs a cached read-only Lua script by its SHA-1 digest.")
                    .syntax("sha1 numkeys:integer [key...] [arg...]"),
            container("script", -2)
                    .group("scripting")
                    .doc("2.6.0", "depends on the subcommand", "Manages the script cache.")
                    .subs(
                            refused(
                                            "debug",
                                            3,
                                            "a debugger would hold every replica up. Use redis.log, or EVAL with less",
                                            NOSCRIPT)
                                    .group("scripting")
                                    .acl("scripting")
                                    .since("3.2.0"),
                            plain("exists", -3, ScriptCommands::exists, NOSCRIPT)
                                    .group("scripting")
                                    .acl("scripting")
                                    .tips("request_policy:all_shards", "response_policy:agg_logical_and")
                                    .syntax("sha1...")
                                    .doc("2.6.0", "O(N), N = scripts checked", "Tells which scripts are known."),
                            logged("flush", -2, ScriptCommands::flush, NOSCRIPT)
                                    .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                                    .syntax("[flush-type=(ASYNC | SYNC)^6.2.0]")
                                    .doc("2.6.0", "O(N), N = scripts", "Forgets all scripts."),
                            help("5.0.0").group("scripting").acl("scripting"),
                            plain("kill", 2, call -> call.reply().error(NOT_BUSY), NOSCRIPT, ALLOW_BUSY)
                                    .group("scripting")
                                    .acl("scripting")
                                    .tips("request_policy:all_shards", "response_policy:one_succeeded")
                                    .doc("2.6.0", "O(1)", "Ends the script that runs if it has not written yet."),
                            logged("load", 3, ScriptCommands::load, NOSCRIPT, STALE)
                                    .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                                    .syntax("script")
                                    .doc("2.6.0", "O(N), N = bytes", "Keeps a script and replies with its SHA-1."),
                            plain("show", 3, ScriptCommands::show, NOSCRIPT)
                                    .group("scripting")
                                    .acl("scripting")
                                    .syntax("sha1")
                                    .doc("7.2.0", "O(1)", "Replies with the text of a script.")));

    // Internal subcommands of BALSA, sent by frontends to groups.
    public static final Row AS = logged("as", -7, call -> as(call, false), NOSCRIPT, NO_MULTI, MOVABLEKEYS)
            .internal()
            .runsScript()
            .countedKeys("RW ACCESS UPDATE", 6)
            .doc("7.2.0", "depends on the script", "Runs a script with the ACL permissions of its user.");
    public static final Row ASREAD = read("asread", -7, call -> as(call, true), NOSCRIPT, NO_MULTI, MOVABLEKEYS)
            .group("scripting")
            .acl("scripting")
            .internal()
            .countedKeys("RO ACCESS", 6)
            .doc("7.2.0", "depends on the script", "Runs a read-only script with the ACL permissions of its user.");
    public static final Row FULL = logged("full", -5, ScriptCommands::full, NOSCRIPT, NO_MULTI)
            .internal()
            .runsScript()
            .doc("7.2.0", "depends on the script", "Runs a script while the leader is out of memory.");

    public static final Row VERDICT = logged("verdict", -4, call -> call.reply().ok(), NOSCRIPT, NO_MULTI)
            .internal()
            .doc("7.2.0", "O(1)", "Replicates the leader's decision or reply for a running script.");

    public static final Row KEEP = logged("keep", 3, ScriptCommands::keep, NOSCRIPT, NO_MULTI)
            .internal()
            .doc("7.2.0", "O(N), N = bytes", "Caches a script from another group as if it had been evaluated.");
    public static final Row SCRIPT = read("script", -3, ScriptCommands::about, NOSCRIPT, NO_MULTI)
            .group("scripting")
            .acl("scripting")
            .internal()
            .doc("7.2.0", "O(1)", "Returns the status of a script or function, or lists those with undeclared keys.");

    private static final String NO_SCRIPT = "NOSCRIPT No matching script. Please use EVAL.";
    private static final String NEGATIVE_KEYS = "ERR Number of keys can't be negative";
    private static final int SHA_LENGTH = 40;

    private ScriptCommands() {}

    /** Builds the row of a command that runs a script that may write. */
    static Row writing(String name, Command.Body body, String since, String summary) {
        return logged(name, -3, body, NOSCRIPT, SKIP_MONITOR, NO_MANDATORY_KEYS, STALE, MOVABLEKEYS)
                .runsScript()
                .countedKeys("RW ACCESS UPDATE", 2)
                .doc(since, "depends on the script", summary + OVER_GROUPS);
    }

    /** Builds the row of a command that runs a read-only script. */
    static Row reading(String name, Command.Body body, String summary) {
        return read(name, -3, body, NOSCRIPT, SKIP_MONITOR, NO_MANDATORY_KEYS, STALE, MOVABLEKEYS)
                .group("scripting")
                .acl("scripting")
                .runsScript()
                .countedKeys("RO ACCESS", 2)
                .doc("7.0.0", "depends on the script", summary + OVER_GROUPS);
    }

    /** Builds the row of a command that goes through the log although it lacks the write flag. */
    private static Row logged(String name, int arity, Command.Body body, CommandFlag... flags) {
        CommandFlag[] all = java.util.Arrays.copyOf(flags, flags.length + 1);
        all[flags.length] = MAY_REPLICATE;
        return plain(name, arity, body, all).group("scripting").acl("scripting");
    }

    // BALSA AS user rights command [arg ...]
    private static void as(Call call, boolean reads) {
        Args args = call.args();
        Args words = tail(args, 4);
        Command command = call.context().commands().find(words);
        if (command == null
                || !isOfClient(command)
                || command.spec().isReadOnly() != reads
                || !command.spec().accepts(words.count())) {
            call.reply().error(CommandError.SYNTAX);
            return;
        }
        Scripting scripting = Scripting.of(call);
        scripting.rights(scripting.surroundings().rights(args.text(2), args.text(3)));
        try {
            command.body().run(call.with(words));
        } finally {
            scripting.rights(null);
        }
    }

    // BALSA FULL [DB databases] command [arg ...]
    private static void full(Call call) {
        BitSet databases = call.supports(Feature.TENANT_LIMITS) ? FullMemory.databases(call.args()) : null;
        Args words = tail(call.args(), databases == null ? 2 : FullMemory.commandAt(call.args()));
        Command command = call.context().commands().find(words);
        if (command == null
                || !command.runsScript()
                || command.equals(call.context().commands().find(call.args()))
                || !command.spec().accepts(words.count())) {
            call.reply().error(CommandError.SYNTAX);
            return;
        }
        Scripting.of(call).memoryFull(databases == null, databases);
        try {
            command.body().run(call.with(words));
        } finally {
            Scripting.of(call).memoryFull(false, null);
        }
    }

    // BALSA KEEP script
    private static void keep(Call call) {
        byte[] body = call.args().copy(2);
        Scripts scripts = call.state().scripts();
        String sha = Scripts.shaOf(body, 0, body.length);
        Scripts.Script known = scripts.find(sha);
        Scripts.Script script = known == null ? new Scripts.Script(sha, body) : known;
        if (Scripting.compiled(call, script).error().isEmpty()) {
            scripts.evaluated(script, call.keyspace().account());
        }
        call.reply().integer(about(call, sha));
    }

    // BALSA SCRIPT sha1 | FUNCTION name | UNDECLARED
    private static void about(Call call) {
        Args args = call.args();
        if (args.count() == 4 && args.is(2, ScriptRequests.FUNCTION)) {
            call.reply().integer(aboutFunction(call, args.text(3)));
        } else if (args.count() > 3) {
            call.reply().error(CommandError.SYNTAX);
        } else if (args.is(2, ScriptRequests.UNDECLARED)) {
            listUndeclared(call);
        } else {
            call.reply().integer(about(call, sha(args, 2)));
        }
    }

    private static int about(Call call, String sha) {
        Scripts.Script text = text(call, sha);
        if (text == null) {
            return 0;
        }
        CompiledScript compiled = Scripting.compiled(call, text);
        return ScriptRequests.CACHED
                | (call.state().scripts().find(sha) == null ? 0 : ScriptRequests.REPLICATED)
                | (compiled.flags().noWrites() ? ScriptRequests.READ_ONLY : 0)
                | (compiled.buildsKeys() ? ScriptRequests.BUILDS_KEYS : 0);
    }

    private static int aboutFunction(Call call, String name) {
        Scripting scripting = Scripting.of(call);
        FunctionIndex index = scripting.functions(call.state().scripts());
        FunctionIndex.Function function = index.find(name);
        return function == null
                ? 0
                : ScriptRequests.REPLICATED
                        | (index.mayBuildKeys(function, scripting) ? ScriptRequests.BUILDS_KEYS : 0);
    }

    private static void listUndeclared(Call call) {
        long now = call.nowMillis() + call.state().rewinds().totalMillis();
        List<UndeclaredKeyUses.Use> uses = call.state().undeclaredKeyUses().recent(now);
        call.reply().array(uses.size());
        for (UndeclaredKeyUses.Use use : uses) {
            RecordCodec.write(call.reply(), new UndeclaredKey(use.script(), use.key(), now - use.logMillis()));
        }
    }

    private static boolean isOfClient(Command command) {
        return command.runsScript()
                && !InternalCommand.isInternal(command.spec().name());
    }

    private static Args tail(Args args, int from) {
        Args words = new Args();
        words.reset(args.array());
        for (int i = from; i < args.count(); i++) {
            words.add(args.offset(i), args.length(i));
        }
        return words;
    }

    // EVAL script numkeys [key ...] [arg ...]
    private static void eval(Call call, boolean reads) {
        if (!readsKeyCount(call, CommandError.NOT_AN_INTEGER)) {
            return;
        }
        int keys = (int) call.number();
        Args args = call.args();
        String sha = Scripts.shaOf(args.array(), args.offset(1), args.length(1));
        Scripts scripts = call.state().scripts();
        Scripts.Script known = scripts.find(sha);
        Scripts.Script script = known == null ? new Scripts.Script(sha, args.copy(1)) : known;
        CompiledScript compiled = Scripting.compiled(call, script);
        if (!compiled.error().isEmpty()) {
            call.reply().error(compiled.error());
            return;
        }
        if (!reads) {
            scripts.evaluated(script, call.keyspace().account());
        } else if (known == null) {
            Scripting.of(call).read(script, call.keyspace().account());
        }
        run(call, script, keys, reads);
    }

    // EVALSHA sha1 numkeys [key ...] [arg ...]
    private static void evalSha(Call call, boolean reads) {
        if (call.args().length(1) != SHA_LENGTH) {
            call.reply().error(NO_SCRIPT);
            return;
        }
        if (!readsKeyCount(call, CommandError.NOT_AN_INTEGER)) {
            return;
        }
        int keys = (int) call.number();
        Scripts scripts = call.state().scripts();
        String sha = Scripting.of(call).digest(call.args(), 1);
        Scripts.Script script = scripts.find(sha);
        if (script == null && reads) {
            script = Scripting.of(call).read(sha);
        }
        if (script == null) {
            call.reply().error(NO_SCRIPT);
            return;
        }
        if (!reads) {
            scripts.evaluated(script, call.keyspace().account());
        }
        run(call, script, keys, reads);
    }

    private static void run(Call call, Scripts.Script script, int keys, boolean reads) {
        CompiledScript compiled = Scripting.compiled(call, script);
        if (!call.supports(Feature.REDIS_7_2) && Shebang.isQuoted(script.body())) {
            call.reply().error("ERR Unknown lua shebang option");
            return;
        }
        String refusal =
                compiled.error().isEmpty() ? ScriptRun.refusal(call, compiled.flags(), reads) : compiled.error();
        if (refusal != null) {
            call.reply().error(refusal);
            return;
        }
        if (reads || compiled.flags().noWrites() || !compiled.buildsKeys() || !DryRun.rejectIfKeyUnavailable(call)) {
            Scripting.of(call).run(call, script.sha(), compiled.flags(), reads).script(compiled, keys);
        }
    }

    /** Returns the name of the replicated script or function that a request calls if it may build keys, or null. */
    static @Nullable String nameIfBuildsKeys(Call call, Args request) {
        Scripting scripting = Scripting.of(call);
        if (request.is(0, "FCALL") || request.is(0, "FCALL_RO")) {
            FunctionIndex index = scripting.functions(call.state().scripts());
            FunctionIndex.Function function = index.find(request.text(1));
            return function != null && index.mayBuildKeys(function, scripting) ? function.name() : null;
        }
        Scripts.Script script = request.is(0, "EVAL") || request.is(0, "EVAL_RO")
                ? new Scripts.Script(
                        Scripts.shaOf(request.array(), request.offset(1), request.length(1)), request.copy(1))
                : call.state().scripts().find(sha(request, 1));
        return script != null && Scripting.compiled(call, script).buildsKeys() ? script.sha() : null;
    }

    /** Parses the number of keys in argument 2 into {@link Call#number()}; returns false after an error reply. */
    static boolean readsKeyCount(Call call, String notANumber) {
        if (!call.readsInteger(2, notANumber)) {
            return false;
        }
        if (call.number() > call.args().count() - 3) {
            call.reply().error(CommandError.NUMKEYS_TOO_MANY);
            return false;
        }
        if (call.number() < 0) {
            call.reply().error(NEGATIVE_KEYS);
            return false;
        }
        return true;
    }

    static String sha(Args args, int i) {
        return args.text(i).toLowerCase(Locale.ROOT);
    }

    // SCRIPT EXISTS sha1 [sha1 ...]
    private static void exists(Call call) {
        Args args = call.args();
        call.reply().array(args.count() - 2L);
        for (int i = 2; i < args.count(); i++) {
            call.reply().integer(text(call, sha(args, i)) == null ? 0 : 1);
        }
    }

    /** Finds a script in the replicated state, or in this replica's cache of read-only scripts. */
    private static Scripts.@Nullable Script text(Call call, String sha) {
        Scripts.Script script = call.state().scripts().find(sha);
        return script == null ? Scripting.of(call).read(sha) : script;
    }

    // SCRIPT FLUSH [ASYNC | SYNC]
    private static void flush(Call call) {
        if (refusesFlushMode(call, "ERR SCRIPT FLUSH only support SYNC|ASYNC option")) {
            return;
        }
        call.state().scripts().flush();
        call.state().undeclaredKeyUses().clear();
        Scripting.of(call).forgetRead();
        call.reply().ok();
    }

    static boolean refusesFlushMode(Call call, String error) {
        Args args = call.args();
        if (args.count() > 3 || args.count() == 3 && !args.is(2, "SYNC") && !args.is(2, "ASYNC")) {
            call.reply().error(error);
            return true;
        }
        return false;
    }

    // SCRIPT LOAD script
    private static void load(Call call) {
        byte[] body = call.args().copy(2);
        Scripts.Script script = new Scripts.Script(Scripts.shaOf(body, 0, body.length), body);
        CompiledScript compiled = Scripting.compiled(call, script);
        if (!compiled.error().isEmpty()) {
            call.reply().error(compiled.error());
            return;
        }
        if (call.state().scripts().tryLoad(script, call.keyspace().account())) {
            call.reply().bulk(script.sha());
        } else {
            call.reply()
                    .error("OOM command not allowed when the loaded scripts fill their share of the Java heap: run"
                            + " SCRIPT FLUSH, pass changing values as arguments, or raise -Xmx");
        }
    }

    // SCRIPT SHOW sha1
    private static void show(Call call) {
        Scripts.Script script = text(call, sha(call.args(), 2));
        if (script == null) {
            call.reply().error("NOSCRIPT No matching script.");
        } else {
            call.reply().bulk(script.body());
        }
    }
}

package dev.balsa.node.command.script;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ChangeRecorder;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandContext;
import dev.balsa.node.command.call.CommandTable;
import dev.balsa.node.state.Scripts;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What the scripts of one replica share: their compiled forms, the globals, and what they reach outside. Owned by the
 * engine thread.
 */
public final class Scripting implements CommandContext {
    private static final int COMPILED_MAX = 1024;
    private static final long COMPILED_BYTES_MAX = 16L << 20;
    private static final int READ_MAX = 500;

    private final CommandTable commands;
    private final Surroundings surroundings;
    private final LinkedHashMap<String, CompiledScript> compiled = new LinkedHashMap<>();
    private final FunctionIndex functions = new FunctionIndex();
    private final @Nullable ScriptGlobals[] globals = new ScriptGlobals[2];
    private final @Nullable ScriptGlobals[] functionGlobals = new ScriptGlobals[2];
    private final LinkedHashMap<String, Scripts.Script> readScripts = new LinkedHashMap<>();
    private @Nullable ScriptRun run;
    private long compiledBytes;
    private long readBytes;
    private boolean memoryFull;
    private boolean as72 = true;
    private boolean level3 = true;
    private boolean inScript;
    private @Nullable Rights rights;
    private @Nullable ChangeRecorder recorder;

    /** What scripts reach beside the keyspace. */
    public interface Surroundings {
        /** All slots, nobody who listens, no users. */
        Surroundings NONE = new Surroundings() {};

        /** Whether the slot is one of this group's; the same on each replica. */
        default boolean owns(int slot) {
            return true;
        }

        /** Whether this group has all slots. */
        default boolean ownsAll() {
            return true;
        }

        /** A message leaves, on the replica that answers. */
        default void publish(boolean shard, byte[] channel, byte[] message) {}

        /** redis.log; 0 = debug, 3 = warning. */
        default void log(int level, String line) {}

        /** What a user with these rights may do. Depends on them only. */
        default Rights rights(String user, String rights) {
            throw new IllegalStateException("no users here");
        }

        /** A script begins to run. */
        default void begins(RunningScript script) {}

        /** It has run for some time since it was asked last. Ends it with a {@link dev.balsa.node.lua.LimitExceeded}. */
        default void goesOn(RunningScript script) {}

        /** It is about to write for the first time. May end it, too, if all replicas do. */
        default void willWrite(RunningScript script) {}

        /**
         * It has allocated all that it may. Whether it may have {@code bytes} more: the same wherever it runs.
         *
         * @param times how often it has asked by now
         */
        default boolean mayGrow(RunningScript script, long times, long bytes) {
            return false;
        }

        /**
         * It asks what differs from node to node. Writes the reply, which is the same wherever the script runs.
         *
         * @param call tells the calls of the script apart
         */
        default void ask(RunningScript script, long call, Args args, RespWriter reply) {
            reply.error("ERR This Redis command is not allowed from script");
        }

        /** It has ended. */
        default void ended() {}

        /** A script was refused a command, with an error line that begins with its minus. */
        default void refused(Args args, String line) {}

        /** What a script replies, from there on, is the error of one of its commands. */
        default void repliesKnownError(RespWriter reply, int from) {}

        /** A script has run a command. */
        default void called(Command command, int database, Args args, RespWriter reply) {}
    }

    /** What the user who runs a script may do. */
    public interface Rights {
        /** Whether a command would be allowed. */
        boolean allows(Args args);

        /** Why a command is denied, which is noted; null if it is not. */
        @Nullable String denied(Args args);

        /** The error line of a command that is denied for what its options lead to; null if it is not. */
        @Nullable String problem(Args args);
    }

    public Scripting(CommandTable commands, Surroundings surroundings) {
        this.commands = commands;
        this.surroundings = surroundings;
    }

    /** Those of the replica on which the call runs: there is no other context. */
    static Scripting of(Call call) {
        return (Scripting) call.context();
    }

    @Override
    public CommandTable commands() {
        return level3 ? commands : commands.belowLevel3();
    }

    @Override
    public boolean inScript() {
        return inScript;
    }

    void inScript(boolean runs) {
        inScript = runs;
    }

    @Override
    public boolean isAs72() {
        return as72;
    }

    @Override
    public @Nullable ChangeRecorder recorder() {
        return recorder;
    }

    /** Who notes from now on what commands do; null: nobody. */
    public void recorder(@Nullable ChangeRecorder by) {
        recorder = by;
    }

    @Override
    public boolean isLevel3() {
        return level3;
    }

    /** Selects the semantics of the commands that follow. */
    public void semantics(boolean redis72Effects, boolean atLevel3) {
        as72 = redis72Effects;
        level3 = atLevel3;
    }

    /** Selects the newest semantics: no other replica repeats a read outside the log. */
    public void beginRead() {
        semantics(true, true);
    }

    @Override
    public boolean owns(int slot) {
        return surroundings.owns(slot);
    }

    Surroundings surroundings() {
        return surroundings;
    }

    /** The compiled form of a script. */
    CompiledScript compiled(Scripts.Script script) {
        CompiledScript known = compiled.get(script.sha());
        if (known != null) {
            return known;
        }
        CompiledScript made = CompiledScript.of(script.body());
        if (compiled.size() >= COMPILED_MAX || compiledBytes + script.body().length > COMPILED_BYTES_MAX) {
            compiled.clear();
            compiledBytes = 0;
        }
        compiled.put(script.sha(), made);
        compiledBytes += script.body().length;
        return made;
    }

    /** A script that was read here lately with EVAL_RO, which leaves no trace in the state. */
    Scripts.@Nullable Script read(String sha) {
        return readScripts.get(sha);
    }

    /** Remembers a script that was read. */
    void read(Scripts.Script script) {
        if (readScripts.putLast(script.sha(), script) == null) {
            readBytes += script.body().length;
        }
        while (readScripts.size() > READ_MAX || readBytes > COMPILED_BYTES_MAX) {
            readBytes -= readScripts.pollFirstEntry().getValue().body().length;
        }
    }

    /** Forgets the scripts that were read. */
    void forgetRead() {
        readScripts.clear();
        readBytes = 0;
    }

    /** The next run, in the name of a command. */
    ScriptRun run(Call call, String name, ScriptFlags flags, boolean reads) {
        ScriptRun next = run;
        if (next == null) {
            next = new ScriptRun(call);
            run = next;
        }
        return next.next(call, name, flags, reads);
    }

    /** The functions of these libraries. */
    FunctionIndex functions(Scripts of) {
        functions.follow(of, functionGlobals());
        return functions;
    }

    /** Whether there is such a function, and it says that it only reads. */
    public boolean onlyReads(Scripts of, String function) {
        FunctionIndex.Function found = of.libraries().isEmpty() ? null : functions(of).find(function);
        return found != null && found.flags().noWrites();
    }

    /** How many functions these libraries have. */
    public int functionCount(Scripts of) {
        return of.libraries().isEmpty() ? 0 : functions(of).size();
    }

    ScriptGlobals globals() {
        int form = as72 ? 1 : 0;
        ScriptGlobals made = globals[form];
        if (made == null) {
            made = ScriptGlobals.forScripts(as72, this::isLevel3);
            globals[form] = made;
        }
        return made;
    }

    ScriptGlobals functionGlobals() {
        int form = as72 ? 1 : 0;
        ScriptGlobals made = functionGlobals[form];
        if (made == null) {
            made = ScriptGlobals.forFunctions(as72, this::isLevel3);
            functionGlobals[form] = made;
        }
        return made;
    }

    /** Whether the leader had no memory left when it took the command. */
    boolean memoryFull() {
        return memoryFull;
    }

    void memoryFull(boolean full) {
        memoryFull = full;
    }

    /** What the user may do who runs the script; null: everything. */
    @Nullable Rights rights() {
        return rights;
    }

    void rights(@Nullable Rights of) {
        rights = of;
    }
}

package dev.balsa.node.command.script;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ChangeRecorder;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandContext;
import dev.balsa.node.command.call.CommandTable;
import dev.balsa.node.command.call.WrittenDatabases;
import dev.balsa.node.engine.MemoryAccount;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.Scripts;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.ScriptKeys;
import dev.balsa.proto.internal.FullMemory;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The state shared by the scripts of one replica: compiled scripts, globals and the host environment. Owned by the
 * engine thread.
 */
public final class Scripting implements CommandContext {
    private static final String OUT_OF_MEMORY = "OOM command not allowed when used memory > 'maxmemory'.";

    private static final int COMPILED_MAX = 1024;
    /** Bounds of the source code in each cache, whose size follows the heap budget. */
    private static final long CACHE_MIN_BYTES = 256 << 10;

    private static final long CACHE_MAX_BYTES = 16L << 20;
    private static final int READ_MAX = 500;

    private final CommandTable commands;
    private final Surroundings real;
    private final LinkedHashMap<String, CompiledScript> compiled = new LinkedHashMap<>();
    private final FunctionIndex functions = new FunctionIndex();
    private final @Nullable ScriptGlobals[] globals = new ScriptGlobals[ClusterVersion.NEWEST.number()];
    private final @Nullable ScriptGlobals[] functionGlobals = new ScriptGlobals[ClusterVersion.NEWEST.number()];
    private final LinkedHashMap<String, Scripts.Script> readScripts = new LinkedHashMap<>();
    private @Nullable ScriptRun run;
    private byte[] digestBytes = {};
    private String digest = "";
    private long compiledBytes;
    private long readBytes;
    private boolean memoryFull;
    private @Nullable BitSet fullDatabases;
    private ClusterVersion version = ClusterVersion.NEWEST;
    private boolean inScript;
    private @Nullable Rights rights;
    private @Nullable ChangeRecorder recorder;
    private @Nullable DryRun dryRun;
    private Surroundings surroundings;
    /** The environment of scripts apart from the keyspace. */
    public interface Surroundings {
        /** Owns all slots, and has no subscribers and no users. */
        Surroundings NONE = new Surroundings() {};

        /** Returns whether this group owns the slot. The result is the same on every replica. */
        default boolean owns(int slot) {
            return true;
        }

        /** Returns whether this group owns all slots. */
        default boolean ownsAll() {
            return true;
        }

        /** Publishes a message. Only the replica that replies to the client delivers it. */
        default void publish(boolean shard, byte[] channel, byte[] message) {}

        /** Returns how many subscribers a message would reach. Replicas may differ; see {@link #leaderReply}. */
        default int subscribers(boolean shard, byte[] channel) {
            return 0;
        }

        /** redis.log; 0 = debug, 3 = warning. */
        default void log(int level, String line) {}

        /** Returns the ACL permissions of a user. The result depends only on the arguments. */
        default Rights rights(String user, String rights) {
            throw new IllegalStateException("this context has no ACL users");
        }

        /** Called when a script starts. */
        default void begins(RunningScript script) {}

        /** Called periodically while a script runs. May abort it with a {@link dev.balsa.node.lua.LimitExceeded}. */
        default void onProgress(RunningScript script) {}

        /** Called before a script's first write. May also abort the script, provided that all replicas do. */
        default void willWrite(RunningScript script) {}

        /**
         * Called when a script reaches its memory limit. Returns whether it may allocate {@code bytes} more; the result
         * is the same on every replica.
         *
         * @param times the number of such requests so far
         */
        default boolean mayGrow(RunningScript script, long times, long bytes) {
            return false;
        }

        /**
         * Runs a command whose result is specific to a node. The reply written is the same on every replica.
         *
         * @param call distinguishes the calls within the script
         */
        default void ask(RunningScript script, long call, Args args, RespWriter reply) {
            reply.error("ERR This Redis command is not allowed from script");
        }

        /** Returns the leader's reply to a call, given that of this replica. See {@link #ask}. */
        default byte[] leaderReply(RunningScript script, long call, byte[] own) {
            return own;
        }

        /** Called when a script ends. */
        default void ended() {}

        /** Called when a script's command is rejected. The error line includes the leading minus. */
        default void refused(Args args, String line) {}

        /** Called when a script's reply, starting at {@code from}, is the error of one of its commands. */
        default void repliesKnownError(RespWriter reply, int from) {}

        /** Called after a script has run a command. */
        default void called(Command command, int database, Args args, RespWriter reply) {}
    }

    /** The ACL permissions of the user who runs a script. */
    public interface Rights {
        /** Returns whether a command would be allowed. */
        boolean allows(Args args, int database, ClusterVersion version);

        /** Returns and records the reason a command is denied, or returns null if it is allowed. */
        @Nullable
        String denied(Args args, int database, ClusterVersion version);

        /** Returns the error line if a command is denied for the keys that its options refer to, otherwise null. */
        @Nullable
        String problem(Args args, int database, ReplicaState state, ClusterVersion version);
    }

    public Scripting(CommandTable commands, Surroundings surroundings) {
        this.commands = commands;
        this.real = surroundings;
        this.surroundings = surroundings;
    }

    /** Returns the instance of the replica that runs the call. This class is the only implementation of the context. */
    static Scripting of(Call call) {
        return (Scripting) call.context();
    }

    /** Returns the permissions that a frontend has sent with a command. */
    public static Rights rightsOf(Call call, String user, String rights) {
        return of(call).surroundings.rights(user, rights);
    }

    @Override
    public CommandTable commands() {
        return commands.at(version);
    }

    @Override
    public boolean inScript() {
        return inScript;
    }

    void inScript(boolean runs) {
        inScript = runs;
    }

    @Override
    public @Nullable ChangeRecorder recorder() {
        return dryRun == null ? recorder : null;
    }

    /** Sets the recorder of command effects; null for none. */
    public void recorder(@Nullable ChangeRecorder by) {
        recorder = by;
    }

    @Override
    public ClusterVersion version() {
        return version;
    }

    /** Selects the semantics of the commands that follow. */
    public void version(ClusterVersion selected) {
        version = selected;
    }

    /** Selects the newest semantics: no other replica repeats a read outside the log. */
    public void beginRead() {
        version = ClusterVersion.NEWEST;
    }

    @Override
    public boolean ownsAll() {
        return surroundings.ownsAll();
    }

    @Override
    public boolean owns(int slot) {
        return surroundings.owns(slot);
    }

    Surroundings surroundings() {
        return surroundings;
    }

    /** The dry run in progress, if any. */
    @Nullable
    DryRun dryRun() {
        return dryRun;
    }

    void dryRun(@Nullable DryRun started) {
        dryRun = started;
        surroundings = started == null ? real : started.inert(real);
    }

    /** See {@link ScriptKeys#mayBuildKeys}. */
    boolean mayBuildKeys(byte[] source, boolean library) {
        return ScriptKeys.mayBuildKeys(source, library, args -> {
            Command command = commands.find(args);
            return command == null ? null : command.spec();
        });
    }

    /** Compiles a script. One that the replicated state lacks must fit the heap budget of the call. */
    static CompiledScript compiled(Call call, Scripts.Script script) {
        MemoryAccount account = call.keyspace().account();
        Scripts scripts = call.state().scripts();
        return account.fitsHeap((long) Scripts.COMPILED_FACTOR * script.body().length)
                        || scripts.find(script.sha()) != null
                ? of(call).compiled(script, scripts, account)
                : CompiledScript.failed(tooLong("the script", account));
    }

    /** Returns the error for source code whose compilation exceeds the heap budget. */
    static String tooLong(String code, MemoryAccount account) {
        return "OOM command not allowed when " + code + " would exceed "
                + (account.heapBytes() / Scripts.COMPILED_FACTOR >> 10) + " KB: pass data as arguments, or raise -Xmx";
    }

    private CompiledScript compiled(Scripts.Script script, Scripts scripts, MemoryAccount account) {
        CompiledScript known = compiled.get(script.sha());
        if (known != null) {
            return known;
        }
        CompiledScript made = CompiledScript.of(script.body());
        if (made.error().isEmpty() && mayBuildKeys(script.body(), false)) {
            made = made.buildingKeys();
        }
        if (compiled.size() >= COMPILED_MAX || compiledBytes + script.body().length > cacheBytes(account)) {
            compiled.clear();
            compiledBytes = 0;
        }
        compiled.put(script.sha(), made);
        compiledBytes += script.body().length;
        scripts.compiledSourceBytes(compiledBytes);
        return made;
    }

    private static long cacheBytes(MemoryAccount account) {
        return Math.clamp(account.heapBytes() / Scripts.COMPILED_FACTOR, CACHE_MIN_BYTES, CACHE_MAX_BYTES);
    }

    /** Returns the SHA-1 digest in an argument, in lower case. A repeated one is not converted and hashed again. */
    String digest(Args args, int i) {
        int from = args.offset(i);
        if (!Arrays.equals(args.array(), from, from + args.length(i), digestBytes, 0, digestBytes.length)) {
            digestBytes = args.copy(i);
            digest = ScriptCommands.sha(args, i);
        }
        return digest;
    }

    /** Returns a script recently run on this replica by EVAL_RO, which does not change the replicated state. */
    Scripts.@Nullable Script read(String sha) {
        return dryRun == null ? readScripts.get(sha) : null; // A dry run must be the same on every replica.
    }

    /** Caches a script that EVAL_RO ran. */
    void read(Scripts.Script script, MemoryAccount account) {
        if (readScripts.putLast(script.sha(), script) == null) {
            readBytes += script.body().length;
        }
        while (readScripts.size() > READ_MAX || readBytes > cacheBytes(account) && readScripts.size() > 1) {
            readBytes -= readScripts.pollFirstEntry().getValue().body().length;
        }
    }

    /** Clears the cache of scripts that EVAL_RO ran. */
    void forgetRead() {
        readScripts.clear();
        readBytes = 0;
    }

    /** Prepares the next run on behalf of a command. */
    ScriptRun run(Call call, String name, ScriptFlags flags, boolean reads) {
        ScriptRun next = run;
        if (next == null) {
            next = new ScriptRun(call);
            run = next;
        }
        return next.next(call, name, flags, reads);
    }

    /** Drops the reused objects, which refer to the arguments and the last replies of a script. */
    void releaseRun() {
        run = null;
        Arrays.fill(globals, null);
    }

    /** The functions of these libraries. */
    FunctionIndex functions(Scripts of) {
        functions.follow(of, functionGlobals());
        return functions;
    }

    /** Returns whether the function exists and has the no-writes flag. */
    public boolean onlyReads(Scripts of, String function) {
        FunctionIndex.Function found =
                of.libraries().isEmpty() ? null : functions(of).find(function);
        return found != null && found.flags().noWrites();
    }

    public int functionCount(Scripts of) {
        return of.libraries().isEmpty() ? 0 : functions(of).size();
    }

    ScriptGlobals globals() {
        ScriptGlobals made = globals[version.ordinal()];
        if (made == null) {
            made = ScriptGlobals.forScripts(version);
            globals[version.ordinal()] = made;
        }
        return made;
    }

    ScriptGlobals functionGlobals() {
        ScriptGlobals made = functionGlobals[version.ordinal()];
        if (made == null) {
            made = ScriptGlobals.forFunctions(version);
            functionGlobals[version.ordinal()] = made;
        }
        return made;
    }

    /** Returns the error for a command that needs memory, or null if the leader had enough. */
    @Nullable
    String outOfMemory(Command command, Args args, int database) {
        BitSet full = fullDatabases;
        if (full == null) {
            return memoryFull && command.spec().has(CommandFlag.DENYOOM) ? OUT_OF_MEMORY : null;
        }
        BitSet written = new BitSet();
        WrittenDatabases.find(commands(), args, database, target -> written.set(Math.min(target, full.length())));
        written.and(full);
        return written.isEmpty() ? null : FullMemory.error(written.nextSetBit(0));
    }

    /** Returns the error for a script that declares that it needs memory, or null if the leader had enough. */
    @Nullable
    String outOfMemory(int database) {
        return memoryFull
                ? OUT_OF_MEMORY
                : fullDatabases != null && fullDatabases.get(database) ? FullMemory.error(database) : null;
    }

    /** Sets whether the leader's node was out of memory, and which of its databases were. */
    void memoryFull(boolean full, @Nullable BitSet databases) {
        fullDatabases = databases;
        memoryFull = full;
    }

    /** The ACL permissions of the user who runs the script; null if unrestricted. */
    @Nullable
    Rights rights() {
        return rights;
    }

    void rights(@Nullable Rights of) {
        rights = of;
    }
}

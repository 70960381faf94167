package dev.balsa.node.command.script;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Execution;
import dev.balsa.node.command.call.LocalState;
import dev.balsa.node.command.call.Transaction;
import dev.balsa.node.engine.Savepoint;
import dev.balsa.node.lua.Arguments;
import dev.balsa.node.lua.Budget;
import dev.balsa.node.lua.CapturedState;
import dev.balsa.node.lua.LimitExceeded;
import dev.balsa.node.lua.Limits;
import dev.balsa.node.lua.LuaError;
import dev.balsa.node.lua.LuaFunction;
import dev.balsa.node.lua.LuaState;
import dev.balsa.node.lua.LuaTable;
import dev.balsa.node.lua.value.LuaString;
import dev.balsa.node.lua.value.Nil;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.ScriptLimits;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.ScriptKeys;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/*
 * A script is one command of the log. Its effects depend only on the entry and the state: its time is the entry's, its
 * random numbers come from the entry's seed, and its limits are counted rather than timed. As in Redis, its own
 * errors keep its writes. If Balsa stops it (LimitExceeded), the writes are rolled back.
 */

/** Runs scripts and functions, one at a time. Owned by the engine thread. */
final class ScriptRun implements RunningScript {
    private static final int CALL_DEPTH_MAX = 20_000;
    private static final int STRING_BYTES_MAX = 512 << 20;
    /**
     * Exceeds the space a writer reserves beyond its output, so a reply that it drops is over the limit on every
     * replica.
     */
    private static final int REPLY_ROOM_BYTES = 64;
    /** A few milliseconds of execution. */
    private static final long PAUSE_INSTRUCTIONS = 1_000_000;

    private static final double MILLIS_A_SECOND = 1000;
    private static final LuaString SOURCE = LuaString.of("source");
    private static final LuaString LINE = LuaString.of("line");

    private final Args args = new Args();
    private final RespWriter reply = new RespWriter(1024);
    private @Nullable Call inner;
    private Call call;
    private String name = "";
    private ScriptFlags flags = ScriptFlags.PLAIN;
    private boolean readOnly;
    private boolean wrote;
    private int database;
    private long calls;
    private @Nullable Budget budget;
    private boolean function;
    /** The number of times the script has requested more memory. */
    private long grown;

    private int declaredKeys;
    /** True until the run has accessed a key outside the slots of its declared keys, if that is to be recorded. */
    private boolean watchesKeys;
    /** The slots of the declared keys; filled on demand. */
    private final BitSet declaredSlots = new BitSet();
    /** The last key that the script could not reach. */
    private byte @Nullable [] nonLocalKey;

    /** The error of the command at whose limit the run was stopped. */
    private @Nullable String commandError;

    private final Map<String, byte[]> subscriberCounts = new TreeMap<>();

    ScriptRun(Call call) {
        this.call = call;
    }

    /** Prepares the next run on behalf of the current command. */
    ScriptRun next(Call of, String named, ScriptFlags declared, boolean mayOnlyRead) {
        call = of;
        name = named;
        flags = declared;
        readOnly = mayOnlyRead || declared.noWrites();
        wrote = false;
        database = of.databaseIndex();
        calls = 0;
        nonLocalKey = null;
        commandError = null;
        subscriberCounts.clear();
        reply.protocol(2);
        return this;
    }

    /** Returns the error line if the script's flags do not allow it to run, otherwise null. */
    static @Nullable String refusal(Call call, ScriptFlags flags, boolean mayOnlyRead) {
        if (flags.plain()) {
            return null;
        }
        if (flags.noCluster() && !Scripting.of(call).surroundings().ownsAll()) {
            return "ERR Can not run script on cluster, 'no-cluster' flag is set.";
        }
        String full = flags.allowOom() ? null : Scripting.of(call).outOfMemory(call.databaseIndex());
        if (full != null) {
            return full;
        }
        return mayOnlyRead && !flags.noWrites()
                ? "ERR Can not execute a script with write flag using *_ro command."
                : null;
    }

    /** Runs a script and writes the reply. */
    void script(CompiledScript script, int keys) {
        function = false;
        watchKeys(keys, script.buildsKeys());
        ScriptGlobals globals = Scripting.of(call).globals();
        run(globals, x -> {
            globals.arguments(
                    array(x, 3, 3 + keys), array(x, 3 + keys, call.args().count()), x);
            return x.run(Objects.requireNonNull(script.chunk()));
        });
    }

    /** Runs a function and writes the reply. */
    void function(FunctionIndex.Function called, int keys, boolean buildsKeys) {
        function = true;
        watchKeys(keys, buildsKeys);
        ScriptGlobals globals = Scripting.of(call).functionGlobals();
        run(globals, x -> {
            LuaFunction body = called.open(globals, x);
            CapturedState library = call.state().supports(Feature.CONSTANT_LIBRARIES) ? new CapturedState(body) : null;
            try {
                Object[] results = x.call(
                        body,
                        array(x, 3, 3 + keys),
                        array(x, 3 + keys, call.args().count()));
                requireUnchanged(library);
                return results;
            } catch (LuaError own) {
                requireUnchanged(library);
                throw own;
            }
        });
    }

    private static void requireUnchanged(@Nullable CapturedState library) {
        if (library != null && !library.isUnchanged()) {
            throw new LimitExceeded("the function has changed a variable or table of its library, which the next call"
                    + " would not see: keep the value in a key, or in a local variable of the function.");
        }
    }

    /** Except in a dry run, a read-only script may be outside the log, and must not change the replicated record. */
    private void watchKeys(int keys, boolean buildsKeys) {
        declaredKeys = keys;
        declaredSlots.clear();
        watchesKeys = buildsKeys
                && (!readOnly || scripting().dryRun() != null)
                && call.state().supports(Feature.UNDECLARED_KEYS);
    }

    private interface Work {
        Object[] run(LuaState x);
    }

    private void run(ScriptGlobals globals, Work work) {
        ScriptLimits most = call.state().scripts().limits();
        DryRun dryRun = scripting().dryRun();
        long instructions = Math.min(most.instructions(), dryRun == null ? Long.MAX_VALUE : DryRun.INSTRUCTIONS_MAX);
        // The limit counts garbage too, so it may be twice that of other structures.
        long heapBytes = call.keyspace().account().heapBytes();
        long memoryBytes = most.memoryBytes() / 2 < heapBytes ? most.memoryBytes() : 2 * heapBytes;
        Limits limits = new Limits(instructions, memoryBytes, CALL_DEPTH_MAX, STRING_BYTES_MAX);
        double seconds = call.nowMillis() / MILLIS_A_SECOND;
        long seed = call.seed();
        LuaState x = new LuaState(globals.environment(), limits, seed ^ seed >>> 32, () -> seconds);
        if (call.supports(Feature.CURRENT_SCRIPTS)) {
            x.advanceClock();
        }
        if (!call.supports(Feature.UNIT_POWERS)) {
            x.useLegacyPower();
        }
        int from = call.reply().length();
        reply.limit(memoryBytes + REPLY_ROOM_BYTES);
        Scripting.Surroundings around = scripting().surroundings();
        budget = x.budget();
        x.budget().pause(PAUSE_INSTRUCTIONS, () -> around.onProgress(this));
        grown = 0;
        if (supports(Feature.REDIS_7_2)) {
            x.budget().more(bytes -> around.mayGrow(this, ++grown, bytes));
        }
        globals.begin(this);
        scripting().inScript(true);
        around.begins(this);
        Savepoint savepoint = !readOnly && dryRun == null && supports(Feature.SCRIPT_ROLLBACK)
                ? call.keyspace().savepoint()
                : null;
        if (savepoint != null) {
            savepoint.open();
        }
        boolean stopped = false;
        try {
            Object[] results = work.run(x);
            Object result = Arguments.value(results, 1);
            new LuaReply(call.reply(), reply.protocol(), memoryBytes, x).write(result);
            replyKnownError(result, from);
        } catch (LuaError e) {
            call.reply().error(line(e));
            replyKnownError(e.value(), from);
        } catch (LimitExceeded e) {
            stopped = true;
            if (dryRun != null) {
                dryRun.giveUp("the script needs too much time or memory to find its other keys in advance");
            }
            call.reply().truncate(from);
            call.reply().error(Objects.requireNonNullElse(commandError, "ERR " + e.getMessage()) + " script: " + name);
        } catch (LuaReply.TooLong e) {
            stopped = true;
            call.reply().truncate(from);
            call.reply().error("ERR script exceeded its memory limit of " + memoryBytes + " bytes script: " + name);
        } catch (Execution.CalledCommandFailed bug) {
            stopped = true;
            throw bug;
        } finally {
            if (savepoint != null) {
                savepoint.end(stopped);
            }
            around.ended();
            scripting().inScript(false);
            globals.end();
            if (call.keyspace().noteBuffer(x.budget().usedBytes())) {
                scripting().releaseRun();
            }
        }
    }

    private void replyKnownError(Object value, int from) {
        if (ReplyValues.isOfCommand(value)) {
            scripting().surroundings().repliesKnownError(call.reply(), from);
        }
    }

    private LuaTable array(LuaState x, int from, int to) {
        LuaTable table = LuaTable.list(x.budget(), to - from);
        Args all = call.args();
        for (int i = from; i < to; i++) {
            x.budget().string(all.length(i));
            table.set(x.budget(), i - from + 1, LuaString.copyOf(all.array(), all.offset(i), all.length(i)));
        }
        return table;
    }

    /** Formats the error line as Redis' error handler does. */
    private String line(LuaError error) {
        String source = error.source().isEmpty() ? "" : shownSource(error.source());
        String line = error.source().isEmpty() ? "" : Integer.toString(error.line());
        String message = message(error.value());
        if (nonLocalKey != null && message.endsWith(ScriptKeys.NON_LOCAL)) {
            message = "ERR " + ScriptKeys.nonLocal(nonLocalKey);
        }
        if (error.value() instanceof LuaTable table && error.source().isEmpty()) {
            source = LuaReply.isText(table.get(SOURCE)) ? LuaReply.text(table.get(SOURCE)) : "";
            line = LuaReply.isText(table.get(LINE)) ? LuaReply.text(table.get(LINE)) : "";
        }
        return source.isEmpty() || line.isEmpty()
                ? message
                : message + " script: " + name + ", on " + source + ":" + line + ".";
    }

    /** Returns the error message for a value that a script raised. */
    static String message(Object value) {
        if (value instanceof LuaTable table) {
            Object text = table.get(ReplyValues.ERR);
            return LuaReply.isText(text) ? LuaReply.text(text) : "ERR unknown error";
        }
        return "ERR "
                + switch (value) {
                    case LuaString s -> s.toString();
                    case Double d -> LuaReply.text(d);
                    case Boolean b -> b.toString();
                    case Nil _ -> "nil";
                    default -> "(error object is a " + dev.balsa.node.lua.TypeNames.of(value) + " value)";
                };
    }

    private static String shownSource(String shown) {
        if (shown.startsWith("[string \"")) {
            return shown.substring("[string \"".length(), shown.length() - 2);
        }
        return shown.equals("=[C]") ? shown : "@" + shown;
    }

    // -- redis.call ---------------------------------------------------------------------------------------------

    /** redis.call and redis.pcall. */
    Object call(LuaState x, Object[] values, boolean raises) {
        Object result = call(x, values);
        if (raises && isError(result)) {
            throw new LuaError(result);
        }
        return result;
    }

    private boolean isError(Object result) {
        return result instanceof LuaTable table
                && (reply.length() == 0 || reply.array()[0] == '-')
                && table.get(ReplyValues.ERR) != Nil.NIL;
    }

    private Object call(LuaState x, Object[] values) {
        reply.reset();
        String problem = ScriptCall.arguments(x, values, args, scripting().supports(Feature.REDIS_7_2));
        if (problem != null) {
            return ReplyValues.failure(x, problem);
        }
        calls++;
        Command command = scripting().commands().find(args);
        String refusal = ScriptCall.refusal(this, command, args);
        if (watchesKeys && command != null && (refusal == null || nonLocalKey != null)) {
            noteUndeclared(command);
        }
        if (command == null || refusal != null) {
            String line = refusal == null ? "" : refusal;
            scripting().surroundings().refused(args, line.startsWith("-") ? line : "-ERR " + line);
            return ReplyValues.refusal(x, line);
        }
        Call on = inner(command).next(database, Transaction.seedOf(call.seed(), calls));
        boolean hidesLocalState =
                command.localState() != LocalState.NONE && call.supports(Feature.REPRODUCIBLE_SCRIPTS) && !mayDiverge();
        if (hidesLocalState && command.localState() != LocalState.KEY_INTERNALS) {
            on.db().purgeExpired();
        }
        long cost = ScriptCall.cost(on, command);
        x.budget().step(cost);
        x.hideFromClock(cost - ScriptCall.COST); // It can depend on the expired keys that a replica still has.
        if (!wrote && command.spec().isWrite()) {
            scripting().surroundings().willWrite(this);
        }
        if (command.isServedElsewhere()) {
            ScriptCall.elsewhere(this, command, on, calls, x);
        } else if (!command.spec().has(CommandFlag.DENYOOM) || on.reserve(ScriptCall.storedBytes(args))) {
            Execution.runForScript(command, on);
            call.state().markReadyKeys();
        }
        if (hidesLocalState && command.localState().affectsReply(command, on)) {
            byte[] agreed = scripting().surroundings().leaderReply(this, calls, reply.copy());
            reply.reset();
            reply.raw(agreed, 0, agreed.length);
        }
        scripting().surroundings().called(command, database, args, reply);
        if (command.spec().isWrite()) {
            wrote = true;
        }
        if (on.exceededLimit() != null && !readOnly && supports(Feature.SCRIPT_ROLLBACK)) {
            // Redis would have run the command, so the script has no code for this error.
            commandError = on.exceededLimit();
            throw new LimitExceeded("a command has exceeded a limit");
        }
        if (reply.isLost() || reply.length() > x.budget().limits().memoryBytes()) {
            throw x.budget().tooMuch();
        }
        return new ReplyValues(x).read(reply);
    }

    private Call inner(Command command) {
        DryRun dryRun = scripting().dryRun();
        ReplicaState state = dryRun == null ? call.state() : dryRun.stateFor(command, args);
        if (state == null) {
            throw new LimitExceeded("the dry run is inconclusive");
        }
        Call on = inner;
        if (on == null || on.keyspace() != state.keyspace()) {
            on = new Call(state, args, reply, call.context());
            inner = on;
        }
        return on.touches(dryRun == null);
    }

    /** Records the first key of the run that is outside the slots of the declared keys. */
    private void noteUndeclared(Command command) {
        if (declaredSlots.isEmpty()) {
            for (int i = 0; i < declaredKeys; i++) {
                declaredSlots.set(Slots.slot(call.args(), 3 + i));
            }
        }
        byte[] key = ScriptCall.firstKey(command, args, at -> !declaredSlots.get(Slots.slot(args, at)));
        if (key == null) {
            return;
        }
        watchesKeys = false;
        call.state().undeclaredKeyUses().record(name, key, call.state().steadyMillis());
        DryRun dryRun = scripting().dryRun();
        if (dryRun != null) {
            dryRun.sawUndeclared(key);
        }
    }

    /** Returns the error for a key of another group. Below cluster version 3, only the client sees the details. */
    String nonLocal(byte[] key) {
        nonLocalKey = key;
        return scripting().supports(Feature.UNDECLARED_KEYS) ? ScriptKeys.nonLocal(key) : ScriptKeys.NON_LOCAL;
    }

    ReplicaState state() {
        return call.state();
    }

    Scripting scripting() {
        return Scripting.of(call);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean isFunction() {
        return function;
    }

    @Override
    public boolean supports(Feature feature) {
        return scripting().supports(feature);
    }

    @Override
    public List<byte[]> words() {
        return List.of(ScriptCall.copies(call.args()));
    }

    @Override
    public boolean wrote() {
        return wrote;
    }

    @Override
    public boolean mayDiverge() {
        return readOnly && scripting().dryRun() == null && call.supports(Feature.REPRODUCIBLE_SCRIPTS);
    }

    @Override
    public long used() {
        return budget == null ? 0 : budget.used();
    }

    @Override
    public long id() {
        return call.seed();
    }

    /** The replies to PUBLISH that the leader has logged in this run, by channel. */
    Map<String, byte[]> subscriberCounts() {
        return subscriberCounts;
    }

    boolean readOnly() {
        return readOnly;
    }

    /** Returns whether the script is exempt from OOM errors, because it has allow-oom or has already written. */
    boolean mayTakeMemory() {
        return flags.allowOom() || wrote;
    }

    /** redis.setresp. */
    void protocol(int version) {
        reply.protocol(version);
    }

    int database() {
        return database;
    }

    /** Implements SELECT for the rest of this run. */
    void database(int index) {
        database = index;
    }

    /** Returns the arguments that are strings or numbers, as text. */
    static List<String> texts(Object[] values) {
        List<String> texts = new ArrayList<>();
        for (Object value : values) {
            if (LuaReply.isText(value)) {
                texts.add(LuaReply.text(value));
            }
        }
        return texts;
    }

    /** Returns whether the user may run the command, or null if the command is unknown. */
    @Nullable
    Boolean allows(LuaState x, Object[] values) {
        Args words = new Args();
        String problem = ScriptCall.arguments(x, values, words, scripting().supports(Feature.REDIS_7_2));
        if (problem != null) {
            throw new LuaError(ReplyValues.failure(x, problem));
        }
        if (scripting().commands().find(words) == null) {
            return null;
        }
        Scripting.Rights rights = scripting().rights();
        return rights == null || rights.allows(words, database(), scripting().version());
    }
}

package dev.balsa.node.command.script;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandSlots;
import dev.balsa.node.command.call.Execution;
import dev.balsa.node.command.call.RemoteKeyRules;
import dev.balsa.node.command.call.Transaction;
import dev.balsa.node.command.call.ValueCopies;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.KeyChanges;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.lua.LimitExceeded;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.UndeclaredKeyUses;
import dev.balsa.proto.command.ScriptKeys;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.ScriptRequests;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/*
 * The keys of a script must be locked beforehand, but those that it builds are known only when it runs. It therefore
 * runs twice, on every replica, with the same time and seed. The first run has no effects:
 *
 *     a read of keys that the run has not written     runs on the real keyspace
 *     any other command                               runs on copies of its keys in a scratch keyspace
 *     a key that is not available in this group       counts as missing, and is reported
 *
 * If no key was unavailable, the second run takes the same path. The first run is inconclusive if it cannot reproduce a
 * command, or if it is too expensive.
 *
 * Copying a large value on every call would slow down a script that uses only declared keys, although its source does
 * not show that. After one such run the script is trusted, and its dry runs end at a large value.
 */
/** Finds the keys that the scripts of a command access, without changing data. Used once. */
public final class DryRun {

    /** About a tenth of a second, during which the group serves no other request. */
    static final long INSTRUCTIONS_MAX = 10_000_000;
    /** The limit for copies, where no cross-group transaction sets one. */
    private static final int COPY_MAX_BYTES = 32 << 20;

    private static final int TRUSTED_COPY_MAX_BYTES = 16 << 10;
    private static final int REPLY_MAX_BYTES = 1024;
    private static final int RECLAIM_BLOBS = 1 << 16;

    private final Call call;
    private final Scripting scripting;
    private final int copyMaxBytes;
    private final Set<byte[]> accessed = new TreeSet<>(Arrays::compare);
    private final Set<byte[]> copied = new TreeSet<>(Arrays::compare);
    private int copiedBytes;
    private boolean trusted;
    private byte @Nullable [] unavailable;
    private byte @Nullable [] undeclared;
    private String obstacle = "";

    /** A command of a transaction, or the only command. */
    private record Step(Command command, Args args, int database, long seed) {}

    private DryRun(Call call, int copyMaxBytes) {
        this.call = call;
        this.scripting = Scripting.of(call);
        this.copyMaxBytes = copyMaxBytes;
    }

    /** Makes a dry run of a command or transaction. The result is empty if none of its scripts needs one. */
    public static DryRun of(Call call, int copyMaxBytes) {
        DryRun run = new DryRun(call, copyMaxBytes);
        List<Step> steps = call.state().supports(Feature.UNDECLARED_KEYS) ? run.steps() : List.of();
        List<String> scripts = run.scriptsThatMayLeaveSlot(steps);
        if (scripts.isEmpty()) {
            return run;
        }
        UndeclaredKeyUses uses = call.state().undeclaredKeyUses();
        run.trusted = call.state().transactions().remoteKeys().isEmpty()
                && scripts.stream().allMatch(uses::isTrusted);
        run.run(steps);
        if (run.copiedBytes > TRUSTED_COPY_MAX_BYTES) {
            scripts.forEach(uses::trust);
        }
        return run;
    }

    /** Returns whether a script of the command or transaction may use keys outside the slots of its declared keys. */
    public static boolean isNeeded(Call call) {
        DryRun run = new DryRun(call, 0);
        return !run.scriptsThatMayLeaveSlot(run.steps()).isEmpty();
    }

    /**
     * Replies with an error and returns true if a script outside a cross-group transaction would fail at a key of
     * another group, possibly after it has written.
     */
    static boolean rejectIfKeyUnavailable(Call call) {
        Scripting scripting = Scripting.of(call);
        if (scripting.dryRun() != null
                || scripting.surroundings().ownsAll()
                || call.state().transactions().remoteKeys().areHere()
                || ScriptKeys.shareHashTag(call.args())) {
            return false;
        }
        byte[] key = of(call, COPY_MAX_BYTES).unavailable;
        if (key != null) {
            call.reply().error("ERR " + ScriptKeys.nonLocal(key));
        }
        return key != null;
    }

    /** Returns the first key that is neither local and unlocked nor a remote key of the transaction. */
    public byte @Nullable [] unavailableKey() {
        return unavailable;
    }

    /** Returns all keys that the run has accessed. */
    public Set<byte[]> keys() {
        return accessed;
    }

    /**
     * Returns the error line if the run was inconclusive after an access to an undeclared key, otherwise null. Without
     * remote keys there is no error: the script may well need only this group.
     */
    public @Nullable String refusal() {
        return obstacle.isEmpty()
                        || undeclared == null
                        || call.state().transactions().remoteKeys().isEmpty()
                ? null
                : "ERR " + ScriptKeys.nonLocal(undeclared, "is not declared, and " + obstacle);
    }

    private List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        Transaction transaction = new Transaction();
        Command outer = scripting.commands().find(call.args());
        if (outer == null || !Transaction.isOne(outer.spec())) {
            add(call.args(), call.databaseIndex(), call.seed(), steps);
        } else if (transaction.open(call.args(), call.keyspace().databases())
                && transaction.isUnchanged(call.state())) {
            long number = 1;
            for (Args args = new Args(); transaction.next(args); args = new Args()) {
                add(args, transaction.database(), Transaction.seedOf(call.seed(), number++), steps);
            }
        }
        return steps;
    }

    /** Other reads are left out, because no script sees their replies. */
    private void add(Args args, int database, long seed, List<Step> steps) {
        Command command = Transaction.find(scripting.commands(), args, false);
        if (command != null && (runsScript(command) || command.spec().isWrite())) {
            steps.add(new Step(command, args, database, seed));
        }
    }

    private static boolean runsScript(Command command) {
        return command.runsScript()
                || InternalCommand.AS_USER_READ.is(command.spec().name());
    }

    private List<String> scriptsThatMayLeaveSlot(List<Step> steps) {
        List<String> names = new ArrayList<>();
        for (Step step : steps) {
            Args args = ScriptRequests.withoutUser(step.args);
            String name = runsScript(step.command) && !ScriptKeys.shareHashTag(args)
                    ? ScriptCommands.nameIfBuildsKeys(call, args)
                    : null;
            if (name != null) {
                names.add(name);
            }
        }
        return names;
    }

    private void run(List<Step> steps) {
        Keyspace keyspace = call.keyspace();
        KeyChanges changes = keyspace.changes();
        keyspace.changes(null);
        scripting.dryRun(this);
        try {
            for (int i = 0; i < steps.size() && obstacle.isEmpty(); i++) {
                run(steps.get(i));
            }
        } finally {
            scripting.dryRun(null);
            keyspace.changes(changes);
            clearCopies();
        }
    }

    private void run(Step step) {
        // A script starts on the real state, which has its source. Its commands come back to stateFor.
        ReplicaState state = runsScript(step.command) ? call.state() : stateFor(step.command, step.args);
        if (state != null) {
            RespWriter discarded = new RespWriter(REPLY_MAX_BYTES);
            discarded.limit(REPLY_MAX_BYTES);
            Execution.run(
                    step.command,
                    new Call(state, step.args, discarded, scripting)
                            .touches(false)
                            .next(step.database, step.seed));
        }
    }

    private void clearCopies() {
        Keyspace scratch = call.state().scratch().keyspace();
        scratch.clear();
        boolean more = true;
        while (more) {
            more = scratch.reclaim(RECLAIM_BLOBS);
        }
    }

    /** Returns the state on which a command runs, or null if the run has become inconclusive. */
    @Nullable
    ReplicaState stateFor(Command command, Args args) {
        if (!command.isServedElsewhere()
                && (command.writesWithoutKeys() || CommandSlots.needsAll(scripting.commands(), args))) {
            giveUp("the use of " + command.word() + " hides which other keys are needed");
            return null;
        }
        List<byte[]> keys = new ArrayList<>();
        if (SpecTable.keys(command.spec(), args, at -> keys.add(args.copy(at))) < 0) {
            keys.clear();
        }
        accessed.addAll(keys);
        if (!command.spec().isWrite() && keys.stream().allMatch(key -> isHere(key) && !copied.contains(key))) {
            return call.state();
        }
        for (byte[] key : keys) {
            if (!isHere(key)) {
                unavailable = unavailable == null ? key : unavailable;
            } else if (copied.add(key) && !tryCopy(key)) {
                giveUp("the value of '" + ScriptKeys.shown(key) + "' exceeds cross-group-max-bytes");
                return null;
            }
        }
        return call.state().scratch();
    }

    private boolean isHere(byte[] key) {
        return RemoteKeyRules.isHere(call.state(), scripting, key, 0, key.length);
    }

    private boolean tryCopy(byte[] key) {
        for (int i = 0; i < call.keyspace().databases(); i++) {
            Database database = call.keyspace().database(i);
            long ref = database.find(key, 0, key.length);
            if (ref == Keyspace.MISSING) {
                continue;
            }
            int freeBytes = Math.max(0, (trusted ? TRUSTED_COPY_MAX_BYTES : copyMaxBytes) - copiedBytes);
            byte[] value = ValueCopies.encodeWithStatistics(call, database, ref, freeBytes);
            if (value == null || value.length > freeBytes) {
                copiedBytes += freeBytes;
                return false;
            }
            copiedBytes += value.length;
            Database scratch = call.state().scratch().keyspace().database(i);
            if (ValueCopies.restore(call, value, 0, value.length, scratch, key, database.expireAtMillis(ref))
                    != DumpPayload.Restored.DONE) {
                return false;
            }
        }
        return true;
    }

    /** Called when a script accesses a key outside the slots of its declared keys. */
    void sawUndeclared(byte[] key) {
        undeclared = undeclared == null ? key : undeclared;
        trusted = false;
    }

    /** Makes the run inconclusive. */
    void giveUp(String reason) {
        obstacle = obstacle.isEmpty() ? reason : obstacle;
    }

    /** Returns an environment with the same slots and users, which has no effects. */
    Scripting.Surroundings inert(Scripting.Surroundings real) {
        return new Scripting.Surroundings() {

            @Override
            public boolean owns(int slot) {
                return real.owns(slot);
            }

            @Override
            public boolean ownsAll() {
                return real.ownsAll();
            }

            @Override
            public Scripting.Rights rights(String user, String rights) {
                return real.rights(user, rights);
            }

            @Override
            public int subscribers(boolean shard, byte[] channel) {
                return real.subscribers(shard, channel);
            }

            // The real run has the same ID and call numbers, so it finds these replies in the log.
            @Override
            public byte[] leaderReply(RunningScript script, long number, byte[] own) {
                real.begins(script);
                try {
                    return real.leaderReply(script, number, own);
                } finally {
                    real.ended();
                }
            }

            @Override
            public void ask(RunningScript script, long number, Args args, RespWriter reply) {
                giveUp("the use of " + ScriptKeys.shown(args.copy(0)) + " hides which other keys are needed");
                throw new LimitExceeded("the dry run is inconclusive");
            }
        };
    }
}

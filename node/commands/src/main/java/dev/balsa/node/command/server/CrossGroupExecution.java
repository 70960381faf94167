package dev.balsa.node.command.server;

import static dev.balsa.proto.internal.TransactionMessages.VALUE_WORDS;
import static dev.balsa.proto.internal.TransactionMessages.number;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Execution;
import dev.balsa.node.command.call.RemoteKeyRules;
import dev.balsa.node.command.call.Transaction;
import dev.balsa.node.command.call.ValueCopies;
import dev.balsa.node.command.script.DryRun;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.KeyChanges;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.state.RemoteKeys;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.TransactionTable;
import dev.balsa.node.state.TransactionTable.Outcome;
import dev.balsa.proto.command.ScriptKeys;
import dev.balsa.proto.internal.CommitRequest;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.TransactionMessages.Change;
import dev.balsa.proto.internal.TransactionMessages.MissingKeys;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Inserts remote keys into the keyspace, runs one command, and removes them again. Used once. */
final class CrossGroupExecution {
    private static final byte[] NOTHING = {};
    /** The changes may consist of the remote values, renamed local values, and the command's arguments. */
    private static final int RETURNED_TIMES = 3;

    private static final int RETURNED_MIN_BYTES = 1 << 20;

    private final Call call;
    private final CommitRequest commitRequest;
    private final Args args;
    private final ReplicaState state;
    private final RemoteKeys remoteKeys;
    private final BitSet wholes;
    private final BitSet branches;
    private int replyAt;

    CrossGroupExecution(Call call, CommitRequest commitRequest) {
        this.call = call;
        this.commitRequest = commitRequest;
        args = call.args();
        state = call.state();
        remoteKeys = state.transactions().remoteKeys();
        wholes = commitRequest.wholes();
        branches = commitRequest.branches();
    }

    /** Writes the reply to the commit message. Returns null if the command has not run. */
    @Nullable
    Outcome run() {
        TreeSet<Integer> participants = new TreeSet<>();
        wholes.stream().forEach(participants::add);
        branches.stream().forEach(participants::add);
        for (int at = commitRequest.keyAt(0); at < commitRequest.valuesAt(); at += 2) {
            participants.add((int) args.number(at - 1));
            remoteKeys.add(args.copy(at), (int) args.number(at - 1));
        }
        List<Change> changed = runWithRemoteKeys();
        if (changed == null) {
            return null;
        }
        RespWriter reply = call.reply();
        byte[] own = TransactionTable.replyToKeep(reply, replyAt);
        Change.encode(changed, reply);
        return new Outcome(List.copyOf(participants), changed, own);
    }

    private @Nullable List<Change> runWithRemoteKeys() {
        KeyChanges noted = state.keyspace().changes();
        state.keyspace().changes(null); // Inserting and removing remote keys must not emit events.
        if (!wholes.isEmpty()) {
            state.slots().sweep(commitRequest.slots(), state.keyspace()::removeKeys);
            state.slots().visited(commitRequest.slots());
        }
        // Keys with the same names may exist locally in slots that are being migrated.
        List<Change> before = new ArrayList<>();
        takeOut(before);
        try {
            put(call, commitRequest.valuesAt(), commitRequest.valuesEnd());
            state.keyspace().changes(noted);
            remoteKeys.begin();
            remoteKeys.limit(commitRequest.mostBytes());
            if (rejectIfKeysUnavailable()) {
                return null;
            }
            call.reply().array(2);
            replyAt = call.reply().length();
            noteExpired();
            List<Change> changed = repeated();
            List<Change> starts = branchStarts();
            runInside(commitRequest.command());
            addChanged(changed);
            changed.addAll(starts);
            return changed;
        } finally {
            remoteKeys.end();
            state.keyspace().changes(null);
            takeOut(null);
            before.forEach(one ->
                    put(call, state.keyspace().database(one.database()), one.key(), one.expireAtMillis(), one.value()));
            state.slots().visited(new BitSet());
            state.keyspace().changes(noted);
        }
    }

    /** Replies and returns true if a script would fail at an undeclared key, or if that cannot be ruled out. */
    private boolean rejectIfKeysUnavailable() {
        DryRun dryRun = DryRun.of(call.with(commitRequest.command()), commitRequest.mostBytes());
        byte[] key = dryRun.unavailableKey();
        if (key != null) {
            MissingKeys.encode("ERR " + ScriptKeys.nonLocal(key), dryRun.keys(), call.reply());
            return true;
        }
        String refusal = dryRun.refusal();
        if (refusal != null) {
            call.reply().error(refusal);
        }
        return refusal != null;
    }

    /** A key that has expired by this group's time stays expired, even if the participant's time is behind. */
    private void noteExpired() {
        for (int at = commitRequest.valuesAt(); at < commitRequest.valuesEnd(); at += VALUE_WORDS) {
            int database = (int) args.number(at);
            byte[] key = args.copy(at + 1);
            if (state.keyspace().database(database).find(key, 0, key.length) == Keyspace.MISSING) {
                remoteKeys.changed(database, key, 0, key.length);
            }
        }
    }

    private void runInside(Args words) {
        Command command = call.context().commands().find(words);
        String name = command == null ? "" : command.spec().name();
        boolean inside = InternalCommand.isInternal(name)
                && !InternalCommand.isExec(name)
                && !name.startsWith(InternalCommand.AS_USER.fullName());
        if (command == null
                || inside
                || command.isServedElsewhere()
                || !command.spec().accepts(words.count())) {
            call.reply().error("ERR '" + words.text(0) + "' cannot run with keys of several groups");
        } else {
            Execution.run(command, call.with(words));
        }
        // Blocked clients are served after the remote keys are gone.
        state.markReadyKeys();
    }

    /** Returns the changes that start the branches; none if a key that is watched in this group has changed. */
    private List<Change> branchStarts() {
        Transaction own = new Transaction();
        if (branches.isEmpty()
                || !own.open(commitRequest.command(), state.keyspace().databases())
                || !own.isUnchanged(state)) {
            return List.of();
        }
        return branches.stream()
                .mapToObj(group -> new Change(group, 0, NOTHING, Change.RUN_BRANCH, NOTHING))
                .toList();
    }

    /** Records a command on whole databases or on scripts, which fully locked participants must repeat. */
    private List<Change> repeated() {
        List<Change> commands = new ArrayList<>();
        if (wholes.isEmpty()) {
            return commands;
        }
        Args words = commitRequest.command();
        Transaction transaction = new Transaction();
        if (!words.is(0, InternalCommand.CONTAINER)) {
            repeat(call.databaseIndex(), words, commands);
        } else if (transaction.open(words, state.keyspace().databases()) && transaction.isUnchanged(state)) {
            for (Args inner = new Args(); transaction.next(inner); ) {
                repeat(transaction.database(), inner, commands);
            }
        }
        return commands;
    }

    private void repeat(int database, Args words, List<Change> commands) {
        Command command = Transaction.find(call.context().commands(), words, false);
        if (command != null && command.writesWithoutKeys()) {
            Args laid = words.laidOut();
            byte[] text = Arrays.copyOfRange(laid.array(), laid.start(), laid.end());
            wholes.stream()
                    .forEach(participant ->
                            commands.add(new Change(participant, database, NOTHING, TransactionTable.COMMAND, text)));
        }
    }

    /** A value that is too large for a log entry stays unchanged in its participant, and the reply reports that. */
    private void addChanged(List<Change> changed) {
        int left = Math.clamp((long) RETURNED_TIMES * commitRequest.mostBytes(), RETURNED_MIN_BYTES, 1 << 30);
        for (RemoteKeys.Place place : remoteKeys.changed()) {
            Integer participant = remoteKeys.participant(place.name());
            if (participant == null) {
                continue;
            }
            byte[] key = place.key();
            Database database = state.keyspace().database(place.database());
            long ref = database.find(key, 0, key.length);
            byte[] value = ref == Keyspace.MISSING ? NOTHING : ValueCopies.encode(call, database, ref, left);
            if (value == null || value.length > left) {
                call.reply().truncate(replyAt);
                call.reply()
                        .error("ERR " + RemoteKeyRules.tooLarge(call, key, left)
                                + ". It stays as it was; all else was done");
            } else {
                left -= value.length;
                long deadline = ref == Keyspace.MISSING ? 0 : database.expireAtMillis(ref);
                changed.add(new Change(participant, place.database(), key, deadline, value));
            }
        }
    }

    /** Removes the remote keys, and optionally records their values. */
    private void takeOut(@Nullable List<Change> noted) {
        for (int at = commitRequest.keyAt(0); at < commitRequest.valuesAt(); at += 2) {
            for (int i = 0; i < state.keyspace().databases(); i++) {
                Database database = state.keyspace().database(i);
                long ref = database.find(args.array(), args.offset(at), args.length(at));
                if (ref == Keyspace.MISSING) {
                    continue;
                }
                if (noted != null) {
                    long deadline = database.expireAtMillis(ref);
                    noted.add(new Change(
                            0, i, args.copy(at), deadline, ValueCopies.encodeWithStatistics(call, database, ref)));
                }
                database.remove(args.array(), args.offset(at), args.length(at));
            }
        }
    }

    /** Stores values under their keys. An empty value deletes the key. */
    static void put(Call call, int from, int to) {
        Args args = call.args();
        ReplicaState state = call.state();
        for (int i = from; i < to; i += VALUE_WORDS) {
            Database database = state.keyspace()
                    .database((int) number(args, i, state.keyspace().databases() - 1L));
            put(call, database, args.copy(i + 1), number(args, i + 2, Long.MAX_VALUE), args.copy(i + 3));
        }
    }

    private static void put(Call call, Database database, byte[] key, long deadlineMillis, byte[] value) {
        if (value.length == 0) {
            database.remove(key, 0, key.length);
        } else if (ValueCopies.restore(call, value, 0, value.length, database, key, deadlineMillis)
                != DumpPayload.Restored.DONE) {
            throw new IllegalStateException("cannot restore the value of a remote key");
        }
    }
}

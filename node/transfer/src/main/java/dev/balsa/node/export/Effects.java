package dev.balsa.node.export;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ChangeRecorder;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Export;
import dev.balsa.node.command.call.Rewrite;
import dev.balsa.node.command.call.Transaction;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.state.RemoteKeys;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.internal.CommitRequest;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.HeapLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/*
 * A redis-server does not expire keys while it loads a file or acts as a replica. Keys that expire by log time must be
 * deleted explicitly and in time, or a later INCR would see an expired value. So each entry takes three steps:
 *
 *     1  the time advances to the entry's; each expired key is removed      DEL key
 *     2  each command runs; one that returns an error has changed nothing   (omitted)
 *     3  the command is written, with absolute expiry times                 SET key value PXAT ...
 */

/**
 * Records the effects of commands as they run, as commands that any redis-server accepts. Used for log exports and for
 * Redis replicas. Owned by the engine thread.
 */
public final class Effects implements ChangeRecorder {
    private static final int SLICE = 1024;

    private final EffectOutput out;
    private final Rewrite ownRewrite = new Rewrite(HeapLimits.REPLY_BYTES);
    private long timeMillis;
    private boolean runs;
    private boolean whole;
    private boolean lent;
    private boolean torn;
    /** Caches the last ordinary command and whether it is SET or COPY, because the next one is usually the same. */
    private @Nullable Command ordinary;

    private boolean isSet;
    private boolean isCopy;

    public Effects(EffectOutput out) {
        this.out = out;
    }

    /** Returns and clears whether a command has thrown after changing data, so that its changes were not written. */
    public boolean takeTorn() {
        boolean was = torn;
        torn = false;
        return was;
    }

    /** Removes the keys that have expired since the log time last advanced, and writes their deletion. */
    public void deaths(Keyspace keyspace) {
        if (keyspace.logMillis() == timeMillis) {
            return;
        }
        timeMillis = keyspace.logMillis();
        while (keyspace.nextExpiryMillis() <= timeMillis) {
            keyspace.removeDue(SLICE);
        }
    }

    /** Writes a DEL for a key that expired or was evicted. */
    public void removed(int database, byte[] key) {
        try {
            delete(database, key);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes the expiration of hash fields, which Redis replicas do not remove themselves. */
    public void fieldsExpired(int database, byte[] key, List<byte[]> fields) {
        try {
            // Sorted, because the order in which they are found differs between replicas.
            FieldEffect.writeDeleted(
                    out, database, key, fields.stream().sorted(Arrays::compare).toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void run(Command command, Call call) {
        if (runs || !command.spec().isWrite() || usesCopies(call) && !command.writesWithoutKeys()) {
            command.body().run(call);
            return;
        }
        deaths(call.keyspace());
        try {
            if (isOrdinary(command)) {
                runOne(command, call);
            } else if (command.runsScript()
                    || Transaction.isOne(command.spec())
                    || CommitRequest.hasOnlyBranches(call.args())) {
                runWhole(command, call);
            } else if (CommitRequest.isOne(command.spec().name())
                    || InternalCommand.TXN_RELEASE.is(command.spec().name())) {
                runCrossGroup(command, call);
            } else {
                // Internal commands change state that other servers do not have, such as the marks of watched keys.
                command.body().run(call);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A branch runs before the copies of its release are stored, and is recorded like any transaction. */
    private boolean usesCopies(Call call) {
        return lent && call.state().transactions().remoteKeys().areHere();
    }

    @SuppressWarnings("ReferenceEquality") // Commands are unique rows of one table.
    private boolean isOrdinary(Command command) {
        if (command != ordinary) {
            if (command.runsScript()
                    || InternalCommand.isInternal(command.spec().name())
                    || !out.accepts(command)) {
                return false;
            }
            ordinary = command;
            isSet = command.word().equals("SET");
            isCopy = command.word().equals("COPY") && out.isForRedis();
        }
        return true;
    }

    private void runWhole(Command command, Call call) throws IOException {
        if (whole || lent) {
            command.body().run(call);
            return;
        }
        whole = true;
        out.beginWhole();
        try {
            command.body().run(call);
        } finally {
            whole = false;
            out.endWhole();
        }
    }

    /** No group can repeat a command that ran on copies, so each group emits the final values of its own keys. */
    private void runCrossGroup(Command command, Call call) throws IOException {
        Set<RemoteKeys.Place> changed = call.state().transactions().remoteKeys().changed();
        changed.clear(); // A late step changes nothing.
        lent = true;
        out.beginWhole();
        try {
            command.body().run(call);
            for (RemoteKeys.Place place : changed) {
                writeLeft(place, call.keyspace());
            }
        } finally {
            lent = false;
            out.endWhole();
        }
    }

    private void writeLeft(RemoteKeys.Place place, Keyspace keyspace) throws IOException {
        try {
            Effect.writeLeft(out, place.database(), place.key(), keyspace.database(place.database()));
        } catch (UncheckedIOException e) {
            throw e;
        } catch (RuntimeException bug) {
            out.failed(bug);
        }
    }

    private void runOne(Command command, Call call) throws IOException {
        int from = call.reply().length();
        // True if the command has the same effect on any server at any time.
        boolean plain =
                command.export() == Export.AS_SENT || isSet && call.args().count() == 3;
        boolean existed = !plain && command.export() == Export.TIMED && exists(call);
        long changes = call.keyspace().changeCount();
        boolean done = false;
        runs = true;
        // Recorders nest, and the command states its effect only once.
        Rewrite outer = call.rewrite();
        Rewrite rewrite = outer.isWanted() ? outer : ownRewrite;
        rewrite.clear();
        call.rewrite(rewrite);
        try {
            command.body().run(call);
            done = true;
        } finally {
            runs = false;
            call.rewrite(outer);
            torn |= !done && call.keyspace().changeCount() != changes;
        }
        RespWriter reply = call.reply();
        try {
            boolean refused = reply.isInArray() && reply.length() > from && reply.array()[from] == '-';
            if (refused) {
                return;
            }
            if (rewrite.isTooLarge()) {
                ownRewrite.clear();
                writeWithoutReply(command, call);
            } else if (rewrite.isUsed()) {
                writeRewritten(call, rewrite);
            } else if (plain) {
                if (!isCopy || call.keyspace().changeCount() == changes || !Effect.tryWriteCopy(out, call)) {
                    writeAsSent(call);
                }
            } else if (!reply.isInArray() || reply.length() > HeapLimits.STREAMED_FROM_BYTES) {
                writeWithoutReply(command, call);
            } else {
                write(
                        command,
                        call,
                        Arrays.copyOfRange(reply.array(), from, reply.length()),
                        existed,
                        call.keyspace().changeCount() != changes);
            }
        } catch (UncheckedIOException e) {
            throw e;
        } catch (RuntimeException bug) {
            out.failed(bug);
        }
    }

    private void writeRewritten(Call call, Rewrite rewrite) throws IOException {
        int database = call.databaseIndex();
        if (rewrite.resultAt() > 0) {
            Effect.writeLeft(out, database, call.args().copy(rewrite.resultAt()), call.db());
            return;
        }
        out.atomically(() -> {
            for (List<byte[]> command : rewrite.commands()) {
                command.forEach(out.command(database, command.size())::bulk);
            }
        });
    }

    /** Writes the current values of the keys, because the reply or the effect was too long to keep. */
    private void writeWithoutReply(Command command, Call call) throws IOException {
        SpecTable.keys(command.spec(), call.args(), i -> {
            try {
                Effect.writeLeft(out, call.databaseIndex(), call.args().copy(i), call.db());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private void write(Command command, Call call, byte[] reply, boolean existed, boolean changed) throws IOException {
        Args args = call.args();
        int database = call.databaseIndex();
        String word = command.word();
        long now = call.keyspace().logMillis();
        boolean timed = command.export() == Export.TIMED;
        if (command.export() == Export.WITHOUT_WAITING) {
            Effect.writeServed(out, database, word, args, reply);
            if (word.equals("XREADGROUP") && reply.length > 0) {
                DeliveryEffect.write(out, call, RespReply.parse(reply));
            }
        } else if (command.export() == Export.WITH_ID) {
            Effect.writeAdded(out, database, args, reply);
        } else if (command.export() == Export.FIELDS) {
            FieldEffect.write(out, database, word, args, RespReply.parse(reply), call.db());
        } else if (word.equals("XACKDEL") || word.equals("XDELEX")) {
            StreamDeletionEffect.write(out, database, word, args, RespReply.parse(reply), call.db());
        } else if (word.equals("SPOP")) {
            Effect.writePopped(out, database, args, reply, call.db());
        } else if (word.equals("XAUTOCLAIM")) {
            ClaimEffect.writeAuto(out, database, args, reply, now);
        } else if (word.equals("XCLAIM")) {
            ClaimEffect.write(out, database, args, reply, now, call.supports(Feature.EXACT_EFFECTS));
        } else if (Effect.concerns(command, args, call.db())) {
            if (changed) {
                Effect.write(out, database, word, args, call.db());
            }
        } else if (existed || !word.equals("GETEX")) {
            // GETEX of a missing key changes nothing, and has not even parsed its time.
            long deadline = timed ? TimedCommand.expireAt(word, args, now) : TimedCommand.NONE;
            // PEXPIREAT always sets a time, even if that is the value of NONE.
            boolean expires =
                    deadline != TimedCommand.NONE || (word.equals("PEXPIREAT") && call.supports(Feature.EXACT_EFFECTS));
            if (expires && deadline <= now) {
                // The command deleted its key, or its condition did not hold.
                if (existed && !exists(call)) {
                    delete(database, args.copy(1));
                }
            } else if (timed && (expires || word.equals("RESTORE"))) {
                TimedCommand.write(out, database, word, args, deadline, call.keyspace());
            } else {
                writeAsSent(call);
            }
        }
    }

    private void writeAsSent(Call call) throws IOException {
        Args args = call.args();
        if (args.isRespArray()) {
            out.selected(call.databaseIndex()).raw(args.array(), args.start(), args.end() - args.start());
            return;
        }
        RespWriter text = out.command(call.databaseIndex(), args.count());
        for (int i = 0; i < args.count(); i++) {
            text.bulk(args, i);
        }
    }

    private static boolean exists(Call call) {
        Args args = call.args();
        return call.db().findKey(args.array(), args.offset(1), args.length(1)) != Keyspace.MISSING;
    }

    private void delete(int database, byte[] key) throws IOException {
        RespWriter text = out.command(database, 2);
        text.bulk("DEL");
        text.bulk(key);
    }
}

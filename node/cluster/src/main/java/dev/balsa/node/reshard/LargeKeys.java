package dev.balsa.node.reshard;

import static dev.balsa.proto.resp.RequestBytes.words;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ChangeRecorder;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.server.SlotRunCommand;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.KeyChanges;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.replica.ApplyListener;
import dev.balsa.node.reshard.ChangedKeys.Name;
import dev.balsa.node.state.ReplicaState;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/*
 * Resending would never converge for a large value that changes constantly. It is therefore sent once, from a
 * point-in-time view, followed by the commands that change it afterwards:
 *
 *     found by SlotCopy ─► waiting ─ freeze ─► followed ─ each command is recorded ─► last: its expiry time
 *                                                 └─ any other change ─► changed, like any other key
 *
 * The target holds it without an expiry time until the end, because the TTL may be extended during the transfer.
 */

/** Listens for changes to keys of migrating slots, and manages the large ones. Owned by the group's event loop. */
final class LargeKeys implements KeyChanges.Listener, ApplyListener, ChangeRecorder {
    /** If the recorded commands exceed this size, the copy is restarted. */
    private static final long BEHIND_MAX_BYTES = Runtime.getRuntime().maxMemory() / 8;
    /** The heap overhead of a recorded command. */
    private static final long COMMAND_BYTES = 64;

    private final ChangedKeys changed;
    private final MoveLimits limits;
    private final Set<Name> waiting = new LinkedHashSet<>();
    private final Map<Name, Followed> followed = new LinkedHashMap<>();
    /** Followed keys that the executing command has changed. */
    private final Set<Name> touched = new LinkedHashSet<>();

    private long behindBytes;

    /** The state of a followed value after the last command. */
    private static final class Followed {
        private final ValueType type;
        private final ArrayDeque<RunCommand> behind = new ArrayDeque<>();
        private long size;
        private long deadlineMillis;

        Followed(Database database, long ref) {
            type = database.type(ref);
            see(database, ref);
        }

        void see(Database database, long ref) {
            size = SlotRunCommand.size(database, ref);
            deadlineMillis = database.expireAtMillis(ref);
        }

        /** Returns whether the key still holds this value and not a replacement. */
        boolean isAt(Database database, long ref, long nowMillis) {
            return ref != Keyspace.MISSING
                    && database.type(ref) == type
                    && canFollow(database, ref)
                    && (deadlineMillis == 0 || deadlineMillis > nowMillis);
        }
    }

    LargeKeys(ChangedKeys changed, MoveLimits limits) {
        this.changed = changed;
        this.limits = limits;
    }

    /** Fields with a TTL could expire on the target before the command that extends it arrives. */
    private static boolean canFollow(Database database, long ref) {
        return SlotRunCommand.size(database, ref) != SlotRunCommand.ANY_SIZE
                && !database.entry(ref).hasFieldExpiry();
    }

    /** A value in the disk tier has a few megabytes at most and does not change, so it is sent as a whole. */
    private boolean isLarge(Database database, long ref) {
        return ref != Keyspace.MISSING
                && !database.isCold(ref)
                && canFollow(database, ref)
                && database.memoryBytes(ref) > limits.wholeBytes();
    }

    /** Returns whether a key must be sent in pieces, and if so starts to manage it. */
    boolean tryAdd(Name name, Database database, long ref) {
        if (!isLarge(database, ref)) {
            waiting.remove(name);
            return false;
        }
        waiting.add(name);
        return true;
    }

    boolean areWaiting() {
        return !waiting.isEmpty();
    }

    /** Returns frozen views of the waiting values. Commands that change them are recorded from then on. */
    List<FrozenValue> freeze(Keyspace keyspace) {
        keyspace.time(keyspace.logMillis(), keyspace.logMillis());
        List<FrozenValue> values = new ArrayList<>();
        for (Name name : waiting) {
            Database database = keyspace.database(name.database());
            long ref = name.findKey(keyspace);
            if (isLarge(database, ref)) {
                changed.remove(name);
                followed.put(name, new Followed(database, ref));
                values.add(new FrozenValue(name, database.entry(ref), keyspace.logMillis()));
            } else {
                changed.add(name);
            }
        }
        waiting.clear();
        return values;
    }

    // -- sending --------------------------------------------------------------------------------------------------

    long behindBytes() {
        return behindBytes;
    }

    /** The next piece of the recorded commands. */
    List<byte[]> behind() {
        return behind(limits.pieceBytes());
    }

    private List<byte[]> behind(long bytes) {
        List<byte[]> piece = new ArrayList<>();
        long left = behindBytes - bytes;
        followed.forEach((name, value) -> {
            while (behindBytes > left && !value.behind.isEmpty()) {
                RunCommand command = value.behind.remove();
                behindBytes -= weight(command);
                command.addTo(piece, name.database());
            }
        });
        return piece;
    }

    private static long weight(RunCommand command) {
        return command.text().length + COMMAND_BYTES;
    }

    /** Returns the remaining commands and the expiry times, once the slots are fenced. An expired key is resent. */
    List<byte[]> last(Keyspace keyspace) {
        long now = keyspace.logMillis();
        keyspace.time(now, now);
        List.copyOf(followed.keySet()).stream()
                .filter(name -> name.findKey(keyspace) == Keyspace.MISSING)
                .forEach(this::resend);
        List<byte[]> piece = behind(behindBytes);
        followed.forEach((name, value) -> {
            byte[] key = name.key();
            RunCommand.of(
                            now,
                            value.size,
                            value.deadlineMillis == 0
                                    ? words("PERSIST", key)
                                    : words("PEXPIREAT", key, value.deadlineMillis))
                    .addTo(piece, name.database());
        });
        return piece;
    }

    // -- concurrent changes ---------------------------------------------------------------------------------------

    @Override
    public void changed(int database, byte[] key, int offset, int length) {
        if (changed.concern(key, offset, length)) {
            Name name = new Name(database, ByteBuffer.wrap(Arrays.copyOfRange(key, offset, offset + length)));
            if (followed.containsKey(name)) {
                touched.add(name);
            } else {
                changed.add(name);
            }
        }
    }

    @Override
    public void allChanged() {
        changed.lose();
    }

    @Override
    public void run(Command command, Call call) {
        if (followed.isEmpty()) {
            command.body().run(call);
            return;
        }
        // This method is called for a script or transaction, and then for each of its commands.
        resendChanged();
        int replyFrom = call.reply().length();
        try {
            command.body().run(call);
            touched.removeIf(name -> note(name, command, call, replyFrom));
        } finally {
            resendChanged();
        }
    }

    /** Records the command's effect on the value. Returns false if it cannot be replayed on the target. */
    private boolean note(Name name, Command command, Call call, int replyFrom) {
        Followed value = Objects.requireNonNull(followed.get(name));
        long ref = name.database() == call.databaseIndex() ? name.find(call.keyspace()) : Keyspace.MISSING;
        if (!value.isAt(call.db(), ref, call.nowMillis())) {
            return false;
        }
        long before = value.size;
        value.see(call.db(), ref);
        List<byte[]> words = new OneKeyCommand(command, call, replyFrom, name.key()).words(before, value.size);
        if (words != null && !words.isEmpty()) {
            RunCommand behind = RunCommand.of(call.nowMillis(), value.size, words);
            value.behind.add(behind);
            behindBytes += weight(behind);
        }
        if (behindBytes > BEHIND_MAX_BYTES) {
            changed.lose();
        }
        return words != null;
    }

    private void resendChanged() {
        touched.forEach(this::resend);
        touched.clear();
    }

    private void resend(Name name) {
        Objects.requireNonNull(followed.remove(name)).behind.forEach(command -> behindBytes -= weight(command));
        changed.add(name);
    }

    @Override
    public void entryEnds(ReplicaState state) {
        resendChanged();
    }

    @Override
    public void replaced() {
        changed.lose();
    }
}

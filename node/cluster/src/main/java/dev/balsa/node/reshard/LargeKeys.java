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
 * A large value that changes all the time could never be sent again "as it is by then". So it goes once, as it was at
 * one moment, and the commands that change it from then on go behind it:
 *
 *     met by SlotCopy ─► waiting ─ freeze ─► followed ─ each command is noted ─► last: its deadline
 *                                               └─ anything else happens to it ─► changed, as any key
 *
 * The target has it without a deadline until the end: that may be put off while the value is on its way.
 */

/** Called when keys of moving slots change; looks after the large ones. Owned by the group's loop. */
final class LargeKeys implements KeyChanges.Listener, ApplyListener, ChangeRecorder {
    /** Beyond that the copy is made anew. */
    private static final long BEHIND_MAX_BYTES = Runtime.getRuntime().maxMemory() / 8;
    /** What the heap needs for a command beside its bytes. */
    private static final long COMMAND_BYTES = 64;

    private final ChangedKeys changed;
    private final MoveLimits limits;
    private final Set<Name> waiting = new LinkedHashSet<>();
    private final Map<Name, Followed> followed = new LinkedHashMap<>();
    /** Followed keys that the command in execution has changed. */
    private final Set<Name> touched = new LinkedHashSet<>();
    private long behindBytes;

    /** A value as the last command has left it. */
    private static final class Followed {
        private final ValueType type;
        private final ArrayDeque<RunCommand> behind = new ArrayDeque<>();
        private long size;
        private long deadlineMillis;

        Followed(Database database, int ref) {
            type = database.type(ref);
            see(database, ref);
        }

        void see(Database database, int ref) {
            size = SlotRunCommand.size(database, ref);
            deadlineMillis = database.expireAtMillis(ref);
        }

        /** Whether it is still that value, and not one that has come in its place. */
        boolean isAt(Database database, int ref, long nowMillis) {
            return ref != Keyspace.MISSING && database.type(ref) == type && canFollow(database, ref)
                    && (deadlineMillis == 0 || deadlineMillis > nowMillis);
        }
    }

    LargeKeys(ChangedKeys changed, MoveLimits limits) {
        this.changed = changed;
        this.limits = limits;
    }

    /** Fields with deadlines would die at the target before the command is there that puts them off. */
    private static boolean canFollow(Database database, int ref) {
        return SlotRunCommand.size(database, ref) != SlotRunCommand.ANY_SIZE
                && !database.entry(ref).hasFieldExpiry();
    }

    private boolean isLarge(Database database, int ref) {
        return ref != Keyspace.MISSING && canFollow(database, ref) && database.memoryBytes(ref) > limits.wholeBytes();
    }

    /** Whether a key that is to be sent goes in pieces: then it is looked after from now on. */
    boolean tryAdd(Name name, Database database, int ref) {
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

    /** The values that wait, which stay as they are for their reader. What changes them from now on is noted. */
    List<FrozenValue> freeze(Keyspace keyspace) {
        keyspace.time(keyspace.logMillis(), keyspace.logMillis());
        List<FrozenValue> values = new ArrayList<>();
        for (Name name : waiting) {
            Database database = keyspace.database(name.database());
            int ref = name.find(keyspace);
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

    // -- what is sent ---------------------------------------------------------------------------------------------

    long behindBytes() {
        return behindBytes;
    }

    /** The next piece of the commands that were noted. */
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

    /** The commands that are left, and the deadlines: nothing changes any more. A key that has died is sent anew. */
    List<byte[]> last(Keyspace keyspace) {
        long now = keyspace.logMillis();
        keyspace.time(now, now);
        List.copyOf(followed.keySet()).stream().filter(name -> name.find(keyspace) == Keyspace.MISSING)
                .forEach(this::resend);
        List<byte[]> piece = behind(behindBytes);
        followed.forEach((name, value) -> {
            byte[] key = name.key();
            RunCommand.of(now, value.size, value.deadlineMillis == 0 ? words("PERSIST", key)
                    : words("PEXPIREAT", key, value.deadlineMillis)).addTo(piece, name.database());
        });
        return piece;
    }

    // -- what happens meanwhile -----------------------------------------------------------------------------------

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
        // Scripts and transactions come here, and then each of their commands.
        resendChanged();
        int replyFrom = call.reply().length();
        try {
            command.body().run(call);
            touched.removeIf(name -> note(name, command, call, replyFrom));
        } finally {
            resendChanged();
        }
    }

    /** Whether the target can be told what the command has done to the value. */
    private boolean note(Name name, Command command, Call call, int replyFrom) {
        Followed value = Objects.requireNonNull(followed.get(name));
        int ref = name.database() == call.databaseIndex() ? name.find(call.keyspace()) : Keyspace.MISSING;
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

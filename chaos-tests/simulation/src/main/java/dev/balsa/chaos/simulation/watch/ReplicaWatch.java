package dev.balsa.chaos.simulation.watch;

import dev.balsa.chaos.simulation.runtime.Scheduler;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandSlots;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.replica.ApplyListener;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SessionTable;
import dev.balsa.node.state.SlotStates;
import dev.balsa.node.state.TransactionTable;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftGroup;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the replicas of a cluster as they execute entries and reads: no slot has two owners, a read covers every
 * earlier write of its slots, and no reply depends on an expiry that the log has not reached.
 */
public final class ReplicaWatch {
    private static final int ENTRIES_BETWEEN_ENCODINGS = 64;
    private static final List<List<String>> QUEUED_BYTES = List.of(
            List.of("admission", "locks", "bytes"),
            List.of("proposals", "reads", "indexedBytes"),
            List.of("proposals", "reader", "postponed", "bytes"));

    private final WriteOrder writes = new WriteOrder();
    private final Map<String, Group> groups = new HashMap<>();
    private final List<Watched> open = new ArrayList<>();
    private boolean hadOnlyGroup;

    /** What the replica that is furthest ahead has done. */
    static final class Group {
        final Map<Integer, Long> lastWriteBySlot = new HashMap<>();
        /** The slots that each attempt of a migration has fenced. */
        final Map<Long, SlotContents> fenced = new HashMap<>();

        BitSet owned = new BitSet();
        int ownedVersion = -1;
        long ownedIndex = -1;
        long lastWriteOfAll;
        long logMillis;
        /** The latest log time of a group from which this one has taken over slots. */
        long handoverMillis;

        long lastEntryIndex;
        long encodedIndex;
        int encodedVersion;
        long executedIndex;
        int executedCount;
    }

    /** A read that has arrived while its replica lacked a write. */
    private record Behind(Request request, long index) {}

    final class Watched implements ApplyListener {
        final Replica replica;
        final WatchedReplica raft;
        final Group group;
        private final List<Behind> behind = new ArrayList<>();
        final ReadOrder reads = new ReadOrder();
        /** The entry that is being applied, or the last one, and the number of its writes that have begun. */
        long index;

        int count;
        boolean withinEntry;
        /** Whether the next command runs on this replica only, as a script without writes does. */
        private boolean readsNext;
        /** A replica that is closing still applies entries, and answers their commands. */
        private boolean closing;

        Watched(Replica replica) {
            this.replica = replica;
            this.raft = RaftWatch.of(replica.machine());
            this.group = groups.computeIfAbsent(raft.history().toString(), _ -> new Group());
        }

        /** Returns another group of the same cluster. */
        Optional<Group> sibling(int id) {
            return Optional.ofNullable(groups.get(raft.history().cluster() + "/" + Replica.name(id)));
        }

        /** Returns whether no other replica has applied the current entry. */
        boolean isAhead() {
            return index > group.encodedIndex;
        }

        @Override
        public void entryBegins() {
            withinEntry = true;
            group.lastEntryIndex = Math.max(group.lastEntryIndex, index);
        }

        @Override
        public void applied(long applied, boolean exact) {
            withinEntry = false;
            behind.removeIf(read -> read.index <= applied);
            group.logMillis = Math.max(group.logMillis, replica.logMillis());
            checkOwnership(this);
            HandoverWatch.checkLeftovers(this);
            if (applied > group.encodedIndex) {
                group.encodedIndex = applied;
                checkEncodings(this);
            }
        }

        @Override
        public void closed() {
            closing = true;
        }
    }

    static @Nullable Watched find(Predicate<Replica> wanted) {
        for (Watched watched : Scheduler.current().service(ReplicaWatch.class).open) {
            if (wanted.test(watched.replica)) {
                return watched;
            }
        }
        return null;
    }

    public WriteOrder writes() {
        return writes;
    }

    /** Returns the open replicas of a process. */
    public List<Replica> replicas(SimulatedProcess process) {
        return open.stream()
                .filter(watched -> !watched.closing && watched.raft.process.equals(process))
                .map(watched -> watched.replica)
                .toList();
    }

    /** Returns the index of the last entry that any replica of the group has applied, not counting Raft's own. */
    public static long lastEntryIndex(Replica replica) {
        Watched watched = find(replica::equals);
        return watched == null ? Long.MAX_VALUE : watched.group.lastEntryIndex;
    }

    /** Returns whether one group has ever owned all slots. The cluster map can miss such a period. */
    public boolean hadOnlyGroup() {
        return hadOnlyGroup;
    }

    /** Until its first migration, a group has the slots that it was bootstrapped with. */
    public static BitSet held(Replica replica) {
        SlotStates slots = replica.state().slots();
        return slots.version() == 0 ? replica.spec().slotSet() : slots.held();
    }

    /** The substitute for {@link Replica#open}. */
    public static void open(Replica replica, RaftGroup log) {
        if (!RaftWatch.of(replica.machine()).isStandalone()) {
            Scheduler.current().service(ReplicaWatch.class).watch(replica);
        }
        replica.open(log);
    }

    private void watch(Replica replica) {
        Watched watched = new Watched(replica);
        open.add(watched);
        SimulatedProcess.current().onDeath(() -> open.remove(watched));
        replica.loop().execute(() -> replica.listeners().add(watched));
    }

    private void checkOwnership(Watched watched) {
        Replica replica = watched.replica;
        Group group = watched.group;
        int version = replica.state().slots().version();
        if (replica.appliedIndex() <= group.ownedIndex || version == group.ownedVersion) {
            return;
        }
        BitSet held = held(replica);
        group.owned.stream()
                .filter(slot -> !held.get(slot))
                .forEach(slot -> group.lastWriteBySlot.put(slot, replica.appliedIndex()));
        hadOnlyGroup |= held.cardinality() == Slots.COUNT;
        group.owned = held;
        group.ownedVersion = version;
        group.ownedIndex = replica.appliedIndex();
        String cluster = watched.raft.history().cluster();
        groups.forEach((name, other) -> {
            if (name.startsWith(cluster + "/") && !other.equals(group) && other.owned.intersects(held)) {
                watched.raft.fail(
                        "owns the slots " + Slots.text(held) + ", and " + name + " " + Slots.text(other.owned));
            }
        });
    }

    /** Describes a queue that counts bytes although the clients have left. It would refuse commands in the end. */
    public String leak() {
        for (Watched watched : open) {
            Object backend = watched.replica.backend();
            for (List<String> counter : QUEUED_BYTES) {
                if (!watched.closing && (long) Fields.read(backend, counter.toArray(String[]::new)) > 0) {
                    return watched.raft.name() + " still counts " + String.join(".", counter);
                }
            }
        }
        return "";
    }

    /** A snapshot could be taken after any entry, so the coordination state must always survive its encoding. */
    private static void checkEncodings(Watched watched) {
        ReplicaState state = watched.replica.state();
        if (state.slots().version() != watched.group.encodedVersion) {
            watched.group.encodedVersion = state.slots().version();
            SlotStates copy = new SlotStates();
            requireRoundTrip(watched, "slots", state.slots().toBytes(), copy::restore, copy::toBytes);
        }
        if (watched.group.encodedIndex % ENTRIES_BETWEEN_ENCODINGS == 0) {
            TransactionTable transactions = new TransactionTable();
            requireRoundTrip(
                    watched,
                    "transactions",
                    state.transactions().toBytes(),
                    transactions::restore,
                    transactions::toBytes);
            SessionTable sessions = new SessionTable();
            requireRoundTrip(watched, "sessions", state.sessions().toBytes(), sessions::restore, sessions::toBytes);
        }
    }

    private static void requireRoundTrip(
            Watched watched, String table, byte[] saved, Consumer<byte[]> restore, Supplier<byte[]> save) {
        if (saved.length > 0) {
            restore.accept(saved);
            if (!Arrays.equals(saved, save.get())) {
                watched.raft.fail("would restore other " + table + " from a snapshot than it has saved");
            }
        }
    }

    // -- probes -----------------------------------------------------------------------------------------------------

    /** {@code SlotGroup.apply} begins. */
    public static void apply(Object backend, long index, long term, ByteBuffer data, @Nullable Proposal proposal) {
        Watched watched = find(replica -> replica.backend().equals(backend));
        if (watched != null) {
            watched.index = index;
            watched.count = 0;
        }
    }

    /** {@code EntryRunner.executeRead} begins. */
    public static void executeRead(Object runner, Request request, Call call, long seed) {
        Watched watched = find(replica -> replica.backend().runner().equals(runner));
        if (watched != null) {
            watched.readsNext = true;
        }
    }

    /** {@code EntryApplier.execute} begins. */
    public static void execute(Object applier, Call call) {
        Watched watched = find(replica -> replica.state().keyspace().equals(call.keyspace()));
        if (watched == null) {
            return;
        }
        Command command = watched.withinEntry && !watched.readsNext ? Commands.TABLE.find(call.args()) : null;
        watched.readsNext = false;
        if (command == null || !command.spec().isWrite()) {
            return;
        }
        Group group = watched.group;
        watched.count++;
        if (watched.index > group.executedIndex
                || watched.index == group.executedIndex && watched.count > group.executedCount) {
            group.executedIndex = watched.index;
            group.executedCount = watched.count;
            forEachSlot(call.args(), slot -> group.lastWriteBySlot.put(slot, watched.index));
            if (call.args().is(0, "FLUSHDB") || call.args().is(0, "SWAPDB")) {
                group.lastWriteOfAll = watched.index;
            }
            Scheduler.current().service(ReplicaWatch.class).writes.executes(call.args(), call.nowMillis());
        }
    }

    /** {@code SlotGroup.submit} begins. */
    public static void submit(Object backend, Request request, Args args) {
        Watched watched = find(replica -> replica.backend().equals(backend));
        if (watched == null) {
            return;
        }
        watched.behind.removeIf(read -> read.request.equals(request));
        watched.reads.arrives(request, args);
        long applied = watched.replica.appliedIndex();
        // The term of a witness covers the time at which the witness received the read, which is earlier.
        boolean deposed = request.confirmedTerm() != 0
                && request.confirmedTerm() < watched.raft.history().lastTerm();
        if (request.spec().isReadOnly()
                && !deposed
                && applied < watched.raft.history().lastIndex()) {
            forEachSlot(args, slot -> {
                long written =
                        Math.max(watched.group.lastWriteOfAll, watched.group.lastWriteBySlot.getOrDefault(slot, 0L));
                if (written > applied) {
                    watched.behind.add(new Behind(request, written));
                }
            });
        }
    }

    /** {@code SlotGroup.submitRun} begins. */
    public static void submitRun(Object backend, Run run) {
        for (int i = 0; i < run.size(); i++) {
            submit(backend, run.request(i), run.request(i).args(new Args()));
        }
    }

    /** {@code EntryRunner.read} begins. */
    public static void read(Object runner, Request request, Args args, long seed) {
        Watched watched = find(replica -> replica.backend().runner().equals(runner));
        if (watched != null && watched.replica.state().keyspace().sawDue()) {
            watched.raft.fail("makes " + request.spec().name() + " wait for a log entry, because an earlier read has"
                    + " found an expired key");
        }
    }

    /** {@code GroupContext.refuseNotLeader} begins. A cluster-aware client would give up after a few rounds. */
    public static void refuseNotLeader(Object context, Request request, Args args) {
        if (request.spec().isReadOnly()
                && Fields.read(context, "role").toString().equals("LEADER")) {
            Violation.report(SimulatedProcess.current().name() + " redirects a read to itself");
        }
    }

    /** {@code EntryRunner.answer} begins. */
    public static void answer(Object runner, Request request, Call call) {
        checkAnswer(runner, request, call.args());
    }

    /** {@code EntryRunner.answerTogether} begins. */
    public static void answerTogether(Object runner, Run run, RespWriter replies) {
        int count = (int) Fields.read(runner, "together", "count");
        for (int i = 0; i < count; i++) {
            checkAnswer(runner, run.request(i), run.request(i).args(new Args()));
        }
    }

    private static void checkAnswer(Object runner, Request request, Args args) {
        Watched watched = find(replica -> replica.backend().runner().equals(runner));
        if (watched == null || !request.spec().isReadOnly()) {
            return;
        }
        long visible = watched.withinEntry ? watched.index : watched.replica.appliedIndex();
        for (Behind read : watched.behind) {
            if (read.request.equals(request) && read.index > visible) {
                watched.raft.fail("answers " + request.spec().name() + " at entry " + visible + ", although entry "
                        + read.index + " had changed its slot before it arrived");
            }
        }
        if (args.is(0, "GET")) {
            checkExpiry(watched, request.database(), args.copy(1));
            if (!watched.reads.tryAnswer(request)) {
                watched.raft.fail("answers a GET after a later one of its connection");
            }
        }
        if (request.assumesOneGroup()
                && held(watched.replica).cardinality() < Slots.COUNT
                && watched.replica.state().slots().version() != 0) {
            watched.raft.fail("answers " + request.spec().name() + " for all slots, although some have migrated");
        }
    }

    /** A key that has expired only by this leader's clock would return under a leader with a slower one. */
    private static void checkExpiry(Watched watched, int database, byte[] key) {
        Keyspace keyspace = watched.replica.state().keyspace();
        BooleanSupplier exists = () -> keyspace.database(database).findKey(key, 0, key.length) != Keyspace.MISSING;
        if (keyspace.nowMillis() > keyspace.logMillis()
                && !exists.getAsBoolean()
                && keyspace.atTime(keyspace.logMillis(), exists::getAsBoolean)) {
            watched.raft.fail("reports a key as expired before the log time has reached its expiry");
        }
    }

    private static void forEachSlot(Args args, IntConsumer action) {
        CommandSlots.find(Commands.TABLE, args, new CommandSlots.Sink() {
            @Override
            public void slot(int slot) {
                action.accept(slot);
            }

            @Override
            public void emptied() {}

            @Override
            public void read(int from) {}
        });
    }
}

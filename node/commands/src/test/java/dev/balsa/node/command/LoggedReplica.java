package dev.balsa.node.command;

import dev.balsa.node.command.apply.EntryApplier;
import dev.balsa.node.command.apply.OutcomeSink;
import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ReadyKeys;
import dev.balsa.node.command.script.RunningScript;
import dev.balsa.node.command.script.Scripting;
import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.TierSweep.Placement;
import dev.balsa.node.engine.rdb.RdbSaveOptions;
import dev.balsa.node.engine.rdb.RdbWriter;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.node.state.Waiters;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.log.MemoryBudget;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A state machine that applies log entries. Its reads, housekeeping and snapshots happen only on request. */
final class LoggedReplica implements AutoCloseable {
    private final ReplicaState state;
    private final Scripting scripting = new Scripting(Commands.TABLE, new Node());
    private final RespWriter reply = new RespWriter(1024);
    private final EntryWriter writer = new EntryWriter();
    private final EntryApplier applier;
    private final @Nullable Placement placement;
    private final @Nullable MemoryTier tier;
    private final Map<List<Long>, byte[]> verdicts;
    private final boolean leads;
    private long instructions;
    private int foreignSlot = -1;

    record Entry(ClusterVersion version, long millis, long seed, List<String> request) {}

    /** @param verdicts the replies that the leader has logged for scripts; shared by the replicas of a group */
    LoggedReplica(Map<List<Long>, byte[]> verdicts, boolean leads) {
        this(verdicts, leads, leads ? null : MemoryTier.requested());
    }

    /** @param placement null for a replica without a disk tier; one with a tier also verifies each reference */
    LoggedReplica(Map<List<Long>, byte[]> verdicts, boolean leads, @Nullable Placement placement) {
        state = new ReplicaState(new Keyspace(16, 1L << 30, placement != null));
        applier = new EntryApplier(new Call(state, new Args(), reply, scripting), scripting, 0, new NoWaiters());
        tier = placement == null ? null : new MemoryTier(state.keyspace(), placement);
        this.placement = placement;
        this.verdicts = verdicts;
        this.leads = leads;
    }

    static Args args(List<String> request) {
        return Args.of(request.toArray(String[]::new));
    }

    /** Assigns a slot to another group, so that scripts with undeclared keys need a dry run. */
    void giveAway(int slot) {
        foreignSlot = slot;
    }

    MemoryTier tier() {
        return Objects.requireNonNull(tier);
    }

    ReplicaState state() {
        return state;
    }

    /** Returns the instructions that the last script has used. They decide where a script meets its limit. */
    long instructions() {
        return instructions;
    }

    /** Applies an entry and returns its reply, one char per byte. */
    String apply(Entry entry) {
        return apply(entry, MemoryBudget.UNLIMITED);
    }

    String apply(Entry entry, MemoryBudget budget) {
        writer.reset();
        writer.version(entry.version);
        writer.budget(budget);
        writer.append(args(entry.request), 0);
        instructions = 0;
        applier.begin(1, writer.finish(entry.millis, entry.seed));
        applier.apply(new OutcomeSink() {});
        if (tier != null) {
            tier.afterCommand();
        }
        return new String(reply.copy(), StandardCharsets.ISO_8859_1);
    }

    /** Runs a command outside the log, at a time that is ahead of the log's. */
    String read(int database, long aheadMillis, List<String> request) {
        state.keyspace().time(applier.logMillis(), applier.logMillis() + aheadMillis);
        applier.execute(call(request).next(database, aheadMillis));
        state.keyspace().time(applier.logMillis(), applier.logMillis());
        return new String(reply.copy(), StandardCharsets.ISO_8859_1);
    }

    /** Prepares a call at the cluster version of the last entry. */
    Call call(List<String> request) {
        reply.reset();
        return new Call(state, args(request), reply, scripting);
    }

    /** Does at most so many steps of each kind of background work. */
    void housekeep(int steps) {
        Keyspace keyspace = state.keyspace();
        keyspace.removeDue(steps);
        keyspace.reclaim(steps);
        for (int i = 0; i < steps && state.indexes().hasWork(); i++) {
            state.indexes().step();
        }
        keyspace.tier().settle(0);
    }

    /** Saves and closes a snapshot of this replica, and returns a follower that has loaded it. */
    LoggedReplica restart(StateSnapshot snapshot, Path file) throws IOException {
        try (snapshot;
                FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            RdbWriter.write(snapshot.data(), channel, RdbSaveOptions.plain(1, 1).withFields(snapshot));
        }
        LoggedReplica restarted =
                new LoggedReplica(verdicts, false, placement == null ? MemoryTier.requested() : placement);
        StateSnapshot.load(file, restarted.state);
        Files.delete(file);
        return restarted;
    }

    DataDigest digest() {
        try (StateSnapshot snapshot = state.snapshot()) {
            return snapshot.digest();
        }
    }

    @Override
    public void close() {
        state.close();
    }

    private final class Node implements Scripting.Surroundings {
        private @Nullable RunningScript running;

        @Override
        public boolean owns(int slot) {
            return slot != foreignSlot;
        }

        @Override
        public boolean ownsAll() {
            return foreignSlot < 0;
        }

        @Override
        public void begins(RunningScript script) {
            running = script;
        }

        @Override
        public void ended() {
            instructions = Objects.requireNonNull(running).used();
        }

        @Override
        public void ask(RunningScript script, long call, Args args, RespWriter to) {
            byte[] own = (":" + state.usedBytes() + "\r\n").getBytes(StandardCharsets.US_ASCII);
            byte[] agreed = leaderReply(script, call, own);
            to.raw(agreed, 0, agreed.length);
        }

        @Override
        public byte[] leaderReply(RunningScript script, long call, byte[] own) {
            return verdicts.computeIfAbsent(List.of(script.id(), call), _ -> {
                if (!leads) {
                    throw new AssertionError("a follower waits for a reply that the leader has not logged");
                }
                return own;
            });
        }
    }

    private static final class NoWaiters implements ReadyKeys.Listener {
        @Override
        public int protocol(long id) {
            return 2;
        }

        @Override
        public void served(Waiters.Waiter waiter, Args args, RespWriter reply) {}

        @Override
        public void ended(Waiters.Waiter waiter, Waiters.End how, RespWriter reply) {}
    }
}

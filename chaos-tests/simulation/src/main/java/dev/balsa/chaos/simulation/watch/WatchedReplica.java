package dev.balsa.chaos.simulation.watch;

import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.raft.Leadership;
import dev.balsa.raft.LocalReads;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import dev.balsa.raft.StateMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** An open replica. It stands between Raft and the state machine, and reports what passes to the group's history. */
public final class WatchedReplica implements StateMachine {
    final RaftConfig config;
    final StableState stable;
    final SimulatedProcess process = SimulatedProcess.current();

    @Nullable
    LogStorage log;

    @Nullable
    RaftMetaStorage votes;

    private final GroupHistory history;
    private final StateMachine machine;
    private @Nullable RaftGroup group;
    private long applied;
    private boolean hasSkippedEntries;

    WatchedReplica(RaftConfig config, GroupHistory history, StableState stable, StateMachine machine) {
        this.config = config;
        this.history = history;
        this.stable = stable;
        this.machine = machine;
    }

    /** A standalone node has groups of the same names as a cluster. */
    static boolean isStandalone(RaftConfig config) {
        return config.self().startsWith("127.");
    }

    boolean isStandalone() {
        return isStandalone(config);
    }

    void started(RaftGroup started) {
        group = started;
    }

    boolean is(RaftGroup other) {
        return other.equals(group);
    }

    boolean has(LocalReads reads) {
        return group != null && group.localReads().equals(reads);
    }

    boolean has(StateMachine other) {
        return machine.equals(other);
    }

    public GroupHistory history() {
        return history;
    }

    String name() {
        return config.self();
    }

    long applied() {
        return applied;
    }

    boolean hasSkippedEntries() {
        return hasSkippedEntries;
    }

    /** Takes no lock, so any process may call it. */
    Leadership leadership() {
        return group == null ? new Leadership(0, null, false) : group.leadership();
    }

    /** See {@link HeldLeases#oldestTerm}. */
    long oldestLeaseTerm() {
        return group == null ? Long.MAX_VALUE : HeldLeases.oldestTerm(group.localReads(), process.machine());
    }

    void fail(String problem) {
        history.fail(name() + " " + problem);
    }

    @Override
    public void apply(long index, long term, ByteBuffer data, @Nullable Proposal proposal) {
        history.applied(name(), applied, index, term, data);
        applied = index;
        machine.apply(index, term, data, proposal);
    }

    @Override
    public boolean load(Path directory, long lastIndex, long lastTerm) {
        applied = lastIndex;
        hasSkippedEntries = true;
        return machine.load(directory, lastIndex, lastTerm);
    }

    @Override
    public void leaderStart(long term) {
        history.leads(name(), term, applied);
        RaftWatch.requireNoLeaseBefore(history, term);
        machine.leaderStart(term);
    }

    @Override
    public boolean hasCapacity(int entries, long bytes) {
        return machine.hasCapacity(entries, bytes);
    }

    @Override
    public boolean isBehind() {
        return machine.isBehind();
    }

    @Override
    public boolean isRebuilding() {
        return machine.isRebuilding();
    }

    @Override
    public boolean prefersToFollow() {
        return machine.prefersToFollow();
    }

    @Override
    public void save(Path directory, SnapshotDone done) {
        machine.save(directory, done);
    }

    @Override
    public void leaderStop(RaftFailure reason) {
        machine.leaderStop(reason);
    }

    @Override
    public void following(String leader, long term) {
        machine.following(leader, term);
    }

    @Override
    public int entryFormat() {
        return machine.entryFormat();
    }

    @Override
    public void failed(Throwable cause) {
        machine.failed(cause);
    }

    @Override
    public String toString() {
        return name() + " in " + history + ": " + leadership() + ", applied " + applied + ", synced " + stable.last;
    }
}

package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.balsa.raft.Leadership;
import dev.balsa.raft.LeasePolicy;
import dev.balsa.raft.LocalReads;
import dev.balsa.raft.jraft.lease.LeaseContext;
import dev.balsa.raft.jraft.lease.LeaseMessage;
import dev.balsa.raft.jraft.lease.Leases;
import dev.balsa.raft.jraft.rpc.Acknowledgements;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects a replica's {@link Leases} to JRaft, the transport and the clocks. Thread-safe. */
final class JRaftLocalReads implements LocalReads, LeaseContext, Acknowledgements {
    private final HostResources host;
    private final JRaftGroup group;
    private final JRaftStateMachine adapter;
    private final Supplier<@Nullable LogManager> log;
    private final ReadIndexRounds<?> rounds;
    private final EventLoop timer;
    private final Leases leases;

    /** @param log returns null while the replica is not open */
    JRaftLocalReads(
            HostResources host,
            JRaftGroup group,
            JRaftStateMachine adapter,
            Supplier<@Nullable LogManager> log,
            ReadIndexRounds<?> rounds) {
        this.host = host;
        this.group = group;
        this.adapter = adapter;
        this.log = log;
        this.rounds = rounds;
        this.timer = host.port().rpc().timer();
        this.leases = new Leases(this, host.leases().promise(group.name(), group.self()), group.name(), group.self());
    }

    Leases leases() {
        return leases;
    }

    /** Sends the holders a heartbeat with the commit index, because their reads may wait for it. */
    void announceCommit(long term, long index) {
        for (String holder : leases.holders()) {
            host.port()
                    .hint(
                            Endpoints.parse(holder),
                            AppendEntriesRequest.newBuilder()
                                    .setGroupId(group.name())
                                    .setServerId(group.self())
                                    .setPeerId(holder)
                                    .setTerm(term)
                                    .setPrevLogIndex(index)
                                    .setPrevLogTerm(term)
                                    .setCommittedIndex(index)
                                    .build(),
                            LeasePolicy.MILLIS_MAX);
        }
    }

    // -- LocalReads -------------------------------------------------------------------------------------------------

    @Override
    public String member() {
        return group.self();
    }

    @Override
    public long followedTerm() {
        Leadership seen = group.leadership();
        return !seen.isLeader() && group.isTerm(seen.term()) ? seen.term() : 0;
    }

    @Override
    public boolean formsQuorumWith(String member, long term) {
        return rounds.isQuorum(member, term);
    }

    @Override
    public LeasePolicy.Mode mode() {
        return policy().mode();
    }

    @Override
    public long leaseTerm(boolean asLeader) {
        return leases.term(asLeader);
    }

    @Override
    public boolean expectsReplicaLease() {
        return leases.expectsReplicaLease();
    }

    @Override
    public CompletableFuture<Void> suspendLeases() {
        long nanos = leases.suspend();
        return nanos == 0
                ? CompletableFuture.completedFuture(null)
                : new CompletableFuture<Void>().completeOnTimeout(null, nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void resumeLeases() {
        leases.resume();
    }

    @Override
    public long commitIndex() {
        long committed = group.committedIndex();
        // The state machine does not see the entries of Raft's own.
        return committed == 0 ? Long.MAX_VALUE : group.hasHanded(committed) ? adapter.appliedIndex() : committed;
    }

    @Override
    public long deliveredIndex() {
        return adapter.appliedIndex();
    }

    @Override
    public long lastIndex() {
        LogManager open = log.get();
        return open == null ? Long.MAX_VALUE : open.getLastLogIndex();
    }

    @Override
    public @Nullable ByteBuffer entry(long index) {
        LogManager open = log.get();
        LogEntry entry = open == null ? null : open.getEntry(index);
        if (entry == null) {
            return null;
        }
        return entry.getType() == EntryType.ENTRY_TYPE_DATA ? entry.getData().duplicate() : ByteBuffer.allocate(0);
    }

    // -- LeaseContext -----------------------------------------------------------------------------------------------

    @Override
    public LeasePolicy policy() {
        return host.leases().policy();
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public void schedule(Runnable task, long delayNanos) {
        try {
            var _ = timer.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            // The host has closed.
        }
    }

    @Override
    public void send(String member, LeaseMessage request, Consumer<LeaseMessage> onGranted) {
        try {
            host.port()
                    .rpc()
                    .lease(
                            Endpoints.parse(member),
                            request,
                            (result, _) -> {
                                if (result instanceof LeaseMessage reply && reply.nanos() > 0) {
                                    onGranted.accept(reply);
                                }
                            },
                            LeasePolicy.MILLIS_MAX);
        } catch (RemotingException _) {
            // Reads use ReadIndex rounds until a later renewal succeeds.
        }
    }

    @Override
    public boolean isTerm(long term) {
        return group.isTerm(term);
    }

    @Override
    public boolean hasEntry(long index, long term) {
        LogManager open = log.get();
        return open != null && open.getTerm(index) == term && !group.machine().isBehind();
    }

    // -- Acknowledgements -------------------------------------------------------------------------------------------

    @Override
    public long committed() {
        return adapter.appliedIndex();
    }

    @Override
    public boolean isRequired(Endpoint follower) {
        return leases.holders().contains(follower.toString());
    }

    @Override
    public void acknowledged(Endpoint follower, long term, long index, Runnable release) {
        leases.acknowledged(follower.toString(), term, index, release);
    }
}

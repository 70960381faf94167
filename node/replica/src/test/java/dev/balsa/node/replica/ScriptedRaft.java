package dev.balsa.node.replica;

import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.Leadership;
import dev.balsa.raft.LocalReads;
import dev.balsa.raft.MemberFormats;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A log whose commits the test controls. Owned by the group's event loop, on which the test runs its steps. */
final class ScriptedRaft implements RaftGroup {
    record Proposed(ByteBuffer entry, Proposal proposal) {}

    final ArrayDeque<Proposed> proposed = new ArrayDeque<>();
    final ArrayDeque<ReadDone> rounds = new ArrayDeque<>();
    boolean alone;
    long roundTripNanos;
    LocalReads localReads = LocalReads.NONE;
    /** The members stay below cluster version 3, so that the leader proposes no entry of its own. */
    MemberFormats formats = new MemberFormats(ClusterVersion.V2.advertised(), true);
    /** Whether queries of the members never end. */
    boolean silent;

    Leadership leadership = new Leadership(1, "127.0.0.1:1", true);

    @Override
    public String name() {
        return "g0";
    }

    @Override
    public void propose(ByteBuffer entry, Proposal proposal) {
        proposed.add(new Proposed(entry, proposal));
    }

    @Override
    public void readIndex(ReadDone done) {
        rounds.add(done);
    }

    @Override
    public boolean leadsAlone() {
        return alone;
    }

    @Override
    public LocalReads localReads() {
        return localReads;
    }

    @Override
    public long roundTripNanos() {
        return roundTripNanos;
    }

    @Override
    public Leadership leadership() {
        return leadership;
    }

    /** Fails the oldest proposal. */
    void fail(RaftFailure failure) {
        proposed.remove().proposal().failed(failure);
    }

    @Override
    public GroupStatus status() {
        return new GroupStatus("leader", 1, null, 0, 0, 0, 0, 0, 0, List.of(), null, null);
    }

    @Override
    public CompletableFuture<Void> snapshot() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Boolean> transferLeadership(String peer) {
        return CompletableFuture.completedFuture(false);
    }

    @Override
    public CompletableFuture<Void> addPeer(String peer) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> removePeer(String peer) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<MemberFormats> memberFormats() {
        return silent ? new CompletableFuture<>() : CompletableFuture.completedFuture(formats);
    }

    @Override
    public List<String> peers() {
        return List.of();
    }

    @Override
    public void close() {}

    @Override
    public CompletableFuture<Void> rewriteLog() {
        return snapshot();
    }
}

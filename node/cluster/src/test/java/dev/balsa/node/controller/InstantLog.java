package dev.balsa.node.controller;

import dev.balsa.node.replica.Replica;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.Leadership;
import dev.balsa.raft.MemberFormats;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftGroup;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The log of a leader that commits every entry at once. The test decides which followers respond. */
final class InstantLog implements RaftGroup {
    private final Replica replica;
    private final String address;
    private final Supplier<List<GroupStatus.Follower>> followers;
    private long index;
    volatile boolean leads = true;

    InstantLog(Replica replica, String address, Supplier<List<GroupStatus.Follower>> followers) {
        this.replica = replica;
        this.address = address;
        this.followers = followers;
    }

    @Override
    public String name() {
        return Replica.name(replica.id());
    }

    @Override
    public void propose(ByteBuffer entry, Proposal proposal) {
        replica.loop().execute(() -> replica.machine().apply(++index, 1, entry, proposal));
    }

    @Override
    public void readIndex(ReadDone done) {
        replica.loop().execute(() -> done.ready(index));
    }

    @Override
    public boolean leadsAlone() {
        return true;
    }

    @Override
    public Leadership leadership() {
        return new Leadership(1, address, leads);
    }

    @Override
    public GroupStatus status() {
        return new GroupStatus("leader", 1, address, 0, 0, 0, 0, 0, 0, followers.get(), null, null);
    }

    @Override
    public CompletableFuture<MemberFormats> memberFormats() {
        return CompletableFuture.completedFuture(new MemberFormats(ClusterVersion.NEWEST.advertised(), true));
    }

    @Override
    public List<String> peers() {
        return List.of(address);
    }

    @Override
    public CompletableFuture<Void> snapshot() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Boolean> transferLeadership(String peer) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> addPeer(String peer) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> removePeer(String peer) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}

    @Override
    public CompletableFuture<Void> rewriteLog() {
        return snapshot();
    }
}

package dev.balsa.node.admin;

import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.controller.NodeLinks;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.raft.GroupStatus;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Finds out how many followers of a group have stored an entry, which only its leader knows. Thread-safe. */
public record FollowerCounts(ReplicaRegistry local, LeaderTable leaders, NodeLinks links) {
    /** Stands for an index that covers all writes that have been acknowledged so far. */
    static final long NEWEST = 0;

    /** The number of followers that have all entries up to an index. */
    record Count(long index, long followers) {}

    /** Returns the groups that hold keys. */
    List<ClusterMap.Group> groups() {
        return leaders.map().groups().stream()
                .filter(group -> !group.slots().isEmpty())
                .toList();
    }

    /** Fails if the group has no known leader, or one of an earlier release. */
    CompletableFuture<Count> count(int group, long index) {
        Optional<Replica> replica = local.find(group);
        return index == NEWEST && replica.isPresent()
                // A deposed leader would not know of the latest writes.
                ? replica.get().commitIndex().thenCompose(committed -> askLeader(group, committed))
                : askLeader(group, index);
    }

    private CompletableFuture<Count> askLeader(int group, long index) {
        Optional<Count> own = ofLocalLeader(group, index);
        if (own.isPresent()) {
            return CompletableFuture.completedFuture(own.get());
        }
        ClusterMap.Node leader = leaders.leader(group);
        return leader == null
                ? CompletableFuture.failedFuture(new IOException("group " + group + " has no leader"))
                : links.ask(leader, InternalCommand.ACKED.args(group, index)).thenApply(FollowerCounts::parse);
    }

    private static Count parse(byte[] bytes) {
        RespReply reply = RespReply.parse(bytes);
        if (reply instanceof RespReply.Array(List<RespReply> items)
                && items.getFirst() instanceof RespReply.Int(long index)
                && items.getLast() instanceof RespReply.Int(long followers)) {
            return new Count(index, followers);
        }
        throw new IllegalStateException("unexpected reply to BALSA ACKED: " + reply);
    }

    private Optional<Count> ofLocalLeader(long group, long index) {
        return local.find(group).filter(Replica::isLeader).map(replica -> {
            GroupStatus status = replica.raft().status();
            long target = index == NEWEST ? status.lastIndex() : index;
            return new Count(
                    target,
                    status.followers().stream()
                            .filter(follower -> follower.matchIndex() >= target)
                            .count());
        });
    }

    // BALSA ACKED group index
    void answer(AdminCall call) {
        ofLocalLeader(call.args().number(2), Math.max(NEWEST, call.args().number(3)))
                .ifPresentOrElse(
                        count -> {
                            call.reply().array(2);
                            call.reply().integer(count.index);
                            call.reply().integer(count.followers);
                        },
                        () -> call.reply().error("ERR this node does not lead that group"));
    }
}

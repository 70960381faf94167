package dev.balsa.node;

import dev.balsa.node.bootstrap.LocalMember;
import dev.balsa.node.cluster.PreferredLeaders;
import dev.balsa.node.controller.LeaderBalancer;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.raft.GroupStatus;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Adapts a group to {@link LeaderBalancer}. On a follower, the balancer queries only the role. */
record LedGroup(Replica group, LocalMember identity, Supplier<PlacementPolicy> policy) implements LeaderBalancer.Led {
    @Override
    public String preferred() {
        ClusterMap map = identity.map();
        ClusterMap.Group row = map.group(group.id());
        if (row == null || !isLeader()) {
            return "";
        }
        String first = address(map.node(PreferredLeaders.of(map, row, policy.get())));
        if (!hasToLeave()) {
            // With one group there is nothing to balance.
            boolean spreads = map.groups().size() > 1 && policy.get().balance() != PlacementPolicy.Balance.OFF;
            return spreads || isDesired() ? first : "";
        }
        String next = group.successor(first::equals);
        next = next != null ? next : group.successor(address -> mayLead(row, address));
        return next == null ? "" : next;
    }

    private String address(ClusterMap.@Nullable Node node) {
        return node == null || node.id().equals(identity.nodeId()) ? "" : node.raftAddress();
    }

    /** Returns whether this node is drained or is no longer assigned to this group. */
    private boolean hasToLeave() {
        ClusterMap.Group row = identity.map().group(group.id());
        return policy.get().drained().contains(identity.nodeId())
                || row != null && !row.members().contains(identity.nodeId());
    }

    private boolean mayLead(ClusterMap.Group row, String raftAddress) {
        ClusterMap.Node node = identity.leaders().nodeAt(raftAddress);
        return node != null
                && PreferredLeaders.successors(row, identity.nodeId(), policy.get())
                        .contains(node.id());
    }

    @Override
    public boolean isDesired() {
        return hasToLeave()
                || policy.get().leaders().containsKey(group.id())
                || policy.get().balance() == PlacementPolicy.Balance.NOW
                        && identity.map().groups().size() > 1;
    }

    @Override
    public String name() {
        return group.backend().name();
    }

    @Override
    public boolean isLeader() {
        return group.isLeader();
    }

    @Override
    public GroupStatus status() {
        return group.raft().status();
    }

    @Override
    public boolean savesSnapshot() {
        return group.saved().view().runningSinceMillis() != 0;
    }

    @Override
    public CompletableFuture<Boolean> transferLeadership(String raftAddress) {
        return group.transferLeadership(raftAddress);
    }
}

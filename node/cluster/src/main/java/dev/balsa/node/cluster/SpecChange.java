package dev.balsa.node.cluster;

import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.UserError;
import org.jspecify.annotations.Nullable;

/** A change of the desired state that an operator can request. It is validated against the state that it replaces. */
public sealed interface SpecChange {
    /**
     * Returns the next spec, or the given one if the change is in force already.
     *
     * @throws UserError if the change is not possible
     */
    ClusterSpec applyTo(ClusterSpec spec, ClusterMap map);

    private static ClusterSpec with(ClusterSpec spec, PlacementPolicy policy) {
        return policy.equals(spec.policy()) ? spec : spec.with(policy);
    }

    record SetGroupCount(int count) implements SpecChange {
        @Override
        public ClusterSpec applyTo(ClusterSpec spec, ClusterMap map) {
            return spec.withGroupCount(
                    count, map.groups().stream().map(ClusterMap.Group::id).toList());
        }
    }

    /**
     * Raises only the version. Slot migrations are stored in their source groups, so their requests are followed by
     * this change: of two conflicting commands that have read the same version, one then fails its compare-and-set,
     * repeats its checks and sees the other.
     */
    record ConfirmMigration() implements SpecChange {
        @Override
        public ClusterSpec applyTo(ClusterSpec spec, ClusterMap map) {
            return spec.with(spec.policy());
        }
    }

    record CancelResharding() implements SpecChange {
        @Override
        public ClusterSpec applyTo(ClusterSpec spec, ClusterMap map) {
            return spec.givenUp();
        }
    }

    record Drain(ClusterMap.Node node, boolean drained) implements SpecChange {
        @Override
        public ClusterSpec applyTo(ClusterSpec spec, ClusterMap map) {
            PlacementPolicy policy = spec.policy().drain(node.id(), drained);
            for (ClusterMap.Group group : map.groups()) {
                if (drained && policy.drained().containsAll(group.members())) {
                    throw new UserError(
                            group.members().size() == 1
                                    ? "cannot drain the only node: no other node could lead"
                                    : "no node would be left to lead group " + group.id() + ": "
                                            + map.names(group.members())
                                            + " would all be drained. Undo the drain of one of them first:"
                                            + " balsa cluster drain NODE --undo");
                }
            }
            return with(spec, policy);
        }
    }

    /** @param node null lets the cluster choose */
    record PreferLeader(int group, ClusterMap.@Nullable Node node) implements SpecChange {
        @Override
        public ClusterSpec applyTo(ClusterSpec spec, ClusterMap map) {
            if (node != null && spec.policy().drained().contains(node.id())) {
                throw new UserError(map.name(node.id()) + " is drained and cannot lead. Undo the drain first: balsa"
                        + " cluster drain " + map.name(node) + " --undo");
            }
            return with(spec, spec.policy().lead(group, node == null ? null : node.id()));
        }
    }

    record SetReplicas(PlacementPolicy.Spread spread) implements SpecChange {
        @Override
        public ClusterSpec applyTo(ClusterSpec spec, ClusterMap map) {
            return with(spec, spec.policy().with(spread));
        }
    }

    record SetBalance(PlacementPolicy.Balance balance) implements SpecChange {
        @Override
        public ClusterSpec applyTo(ClusterSpec spec, ClusterMap map) {
            return with(spec, spec.policy().with(balance));
        }
    }
}

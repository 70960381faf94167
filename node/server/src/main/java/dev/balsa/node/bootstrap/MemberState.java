package dev.balsa.node.bootstrap;

import dev.balsa.node.status.NodeStatus;

/**
 * The facts from which two nodes of one cluster decide which of them is out of date.
 *
 * @param hasData false if no replica of the node has ever been a member of its group
 * @param epoch of its cluster map, which is 1 as long as the map is that of the configuration
 */
public record MemberState(String id, boolean hasData, long epoch, Recovery recovery) {

    /** The consequence for a node of meeting a peer. */
    public enum Action {
        NONE,
        /** Restart, and take the map from the peer instead of bootstrapping. */
        JOIN,
        /** Restart as a survivor of the peer's recovery. */
        RECOVER,
        /** Stop permanently. */
        FENCE
    }

    public static MemberState of(NodeStatus status) {
        return new MemberState(
                status.id(),
                status.groups().stream().anyMatch(group -> !group.isWaiting()),
                status.mapEpoch(),
                Recovery.of(status));
    }

    public Action upon(MemberState peer) {
        if (peer.recovery.generation() <= recovery.generation()) {
            boolean hasOnlyConfiguration = !hasData && epoch == 1;
            return hasOnlyConfiguration && peer.epoch > 1 && peer.recovery.equals(recovery) ? Action.JOIN : Action.NONE;
        }
        // The peer's map is no basis for a join while it still lists the lost nodes.
        if (!hasData && peer.epoch > peer.recovery.epoch()) {
            return Action.JOIN;
        }
        if (peer.recovery.survivors().contains(id) && peer.recovery.generation() == recovery.generation() + 1) {
            return Action.RECOVER;
        }
        return hasData ? Action.FENCE : Action.NONE;
    }
}

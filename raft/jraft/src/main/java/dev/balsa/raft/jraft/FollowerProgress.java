package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Describer;
import com.alipay.sofa.jraft.util.ThreadId;
import dev.balsa.raft.GroupStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Collects the replication progress of the followers. JRaft has no API for it, but a node passes its replicators to the
 * printer when it describes itself. This printer captures them and prints nothing.
 *
 * <p>Owned by the calling thread.
 */
final class FollowerProgress implements Describer.Printer {
    private static final Pattern PEER = Pattern.compile("peerId=([^,\\]]+)");

    private final List<ThreadId> replicators = new ArrayList<>();

    private FollowerProgress() {}

    /** @param addressOf maps a member's name to its current address */
    static List<GroupStatus.Follower> of(Node node, long lastIndex, UnaryOperator<String> addressOf) {
        var figures = new FollowerProgress();
        List<PeerId> alive;
        List<PeerId> unreached;
        try {
            node.describe(figures);
            alive = node.listAlivePeers();
            unreached = new ArrayList<>(node.listPeers());
        } catch (RuntimeException e) {
            // The node is no longer the leader.
            return List.of();
        }
        List<GroupStatus.Follower> followers = new ArrayList<>();
        for (ThreadId replicator : figures.replicators) {
            Matcher matcher = PEER.matcher(String.valueOf(replicator.getData()));
            PeerId peer = matcher.find() ? PeerId.parsePeer(matcher.group(1)) : null;
            if (peer != null) {
                unreached.remove(peer);
                long match = Math.max(0, Replicator.getNextIndexUnsafe(replicator) - 1);
                String address = addressOf.apply(peer.getEndpoint().toString());
                followers.add(
                        new GroupStatus.Follower(address, match, Math.max(0, lastIndex - match), alive.contains(peer)));
            }
        }
        // JRaft has no replicator for a member that has been unreachable since the election.
        unreached.remove(node.getNodeId().getPeerId());
        for (PeerId peer : unreached) {
            String address = addressOf.apply(peer.getEndpoint().toString());
            followers.add(new GroupStatus.Follower(address, 0, lastIndex, false));
        }
        followers.sort((a, b) -> a.peer().compareTo(b.peer()));
        return followers;
    }

    @Override
    public Describer.Printer print(Object x) {
        return this;
    }

    @Override
    public Describer.Printer println(Object x) {
        if (x instanceof Collection<?> items) {
            for (Object item : items) {
                if (item instanceof ThreadId replicator) {
                    replicators.add(replicator);
                }
            }
        }
        return this;
    }
}

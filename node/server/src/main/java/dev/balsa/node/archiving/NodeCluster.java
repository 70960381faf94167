package dev.balsa.node.archiving;

import dev.balsa.node.backup.Owner;
import dev.balsa.node.backup.origin.BackupCluster;
import dev.balsa.node.backup.origin.BackupPeer;
import dev.balsa.node.backup.origin.Cut;
import dev.balsa.node.bootstrap.LocalMember;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.controller.NodeLinks;
import dev.balsa.node.psync.DoubleCollect;
import dev.balsa.node.replica.Replica;
import dev.balsa.proto.cluster.ClusterMap;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** This node's access to the cluster, for the times when it writes the backups. */
public final class NodeCluster implements BackupCluster {
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final ClusterIdentity identity;
    private final LocalMember member;
    private final MetadataStore metadata;
    private final LocalPeer local;
    private final NodeLinks links;
    private final DoubleCollect collect;
    private final Supplier<List<String>> users;
    /** The nodes that have not answered the last announcement. They miss the next ones, which would pile up. */
    private final Set<String> announcing = ConcurrentHashMap.newKeySet();

    /** @param links carry no commands of clients, because they transfer much data */
    public NodeCluster(
            ClusterIdentity identity,
            LocalPeer local,
            NodeLinks links,
            DoubleCollect collect,
            Supplier<List<String>> users) {
        this.identity = identity;
        this.member = identity.member();
        this.metadata = identity.metadata();
        this.local = local;
        this.links = links;
        this.collect = collect;
        this.users = users;
    }

    @Override
    public Owner owner() throws IOException {
        return identity.owner();
    }

    @Override
    public String history() {
        return member.recovery().shortId();
    }

    @Override
    public Set<Integer> groups() {
        return groupsOf(member.map());
    }

    private static Set<Integer> groupsOf(ClusterMap map) {
        return map.groups().stream().map(ClusterMap.Group::id).collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public List<BackupPeer> peers(int group) {
        ClusterMap map = member.map();
        ClusterMap.Group known = map.group(group);
        return map.nodes().stream()
                .filter(node -> known == null || known.members().contains(node.id()))
                .sorted(Comparator.comparing(node -> !isSelf(node)))
                .<BackupPeer>map(node -> isSelf(node) ? local : new RemotePeer(links, node))
                .toList();
    }

    /** Returns whether any node that becomes the writer has its own replica of a group. */
    boolean isEverywhere(int group) {
        return peers(group).size() == member.map().nodes().size();
    }

    private boolean isSelf(ClusterMap.Node node) {
        return node.id().equals(member.nodeId());
    }

    @Override
    public Cut cut() throws IOException {
        Set<Integer> groups = groups();
        try {
            Cut cut = groups.size() == 1 ? cutOfOneGroup() : collect.cut(groups);
            // A group that this node does not know yet may serve writes already.
            if (cut == null
                    || !groups.equals(groupsOf(
                            metadata.map(Futures.await(metadata.replica().newestMetadata()))))) {
                throw new IOException("no consistent cut: a group has no leader, or its writes could not be paused");
            }
            return cut;
        } catch (CompletionException e) {
            throw new IOException("no consistent cut: " + e.getCause(), e);
        }
    }

    /** See {@link ConsistentCuts} for the time. */
    private Cut cutOfOneGroup() throws IOException {
        Replica replica = metadata.replica();
        long asked = System.currentTimeMillis();
        return Futures.await(replica.atNewestIndex(index -> new Cut(
                Math.min(Math.max(asked, replica.logMillis()), System.currentTimeMillis()),
                new TreeMap<>(Map.of(replica.id(), index)))));
    }

    @Override
    public void announce(Cut cut, @Nullable Cut archived) {
        local.announced(cut, archived, users());
        for (ClusterMap.Node node : member.map().nodes()) {
            if (!isSelf(node) && announcing.add(node.id())) {
                var _ = new RemotePeer(links, node)
                        .announce(cut, archived)
                        .whenComplete((_, _) -> announcing.remove(node.id()));
            }
        }
    }

    @Override
    public List<String> users() {
        return users.get();
    }

    @Override
    public void pause() throws IOException {
        try {
            Thread.sleep(PAUSE);
        } catch (InterruptedException e) {
            throw Futures.interrupted(e);
        }
    }
}

package dev.balsa.node.cluster;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.SlotRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as Redis Cluster clients expect it: the leader of a group is the master of its slots, and every address
 * is a cluster port. A node that leads several groups is a master with several ranges; one that leads none is a
 * replica, see {@link Roles}. Immutable; each call reports the current state.
 */
public record ClusterCommands(TopologyView view) {
    /**
     * CLUSTER SLOTS: the first slot, last slot, master and replicas of each range. A node is its address, port, ID and
     * an empty metadata map.
     */
    public void slots(RespWriter reply) {
        Roles roles = roles();
        int ranges = 0;
        for (ClusterMap.Group group : view.map().groups()) {
            ranges += group.slots().size();
        }
        reply.array(ranges);
        for (ClusterMap.Group group : view.map().groups()) {
            List<ClusterMap.Node> members = roles.of(group);
            for (SlotRange range : group.slots()) {
                reply.array(2L + members.size());
                reply.integer(range.first());
                reply.integer(range.last());
                for (ClusterMap.Node member : members) {
                    reply.array(4);
                    reply.bulk(member.host());
                    reply.integer(member.clusterPort());
                    reply.bulk(member.id());
                    reply.map(0);
                }
            }
        }
    }

    /** CLUSTER SHARDS: each group with its slots and members. */
    public void shards(RespWriter reply) {
        Roles roles = roles();
        reply.array(view.map().groups().size());
        for (ClusterMap.Group group : view.map().groups()) {
            reply.map(2);
            reply.bulk("slots");
            reply.array(group.slots().size() * 2L);
            for (SlotRange range : group.slots()) {
                reply.integer(range.first());
                reply.integer(range.last());
            }
            reply.bulk("nodes");
            List<ClusterMap.Node> members = roles.of(group);
            reply.array(members.size());
            for (ClusterMap.Node member : members) {
                shardNode(reply, group.id(), member, roles.isMaster(member));
            }
        }
    }

    private void shardNode(RespWriter reply, int group, ClusterMap.Node member, boolean master) {
        reply.map(7);
        reply.entry("id", member.id());
        reply.entry(view.clusterTls() ? "tls-port" : "port", member.clusterPort());
        reply.entry("ip", member.host());
        reply.entry("endpoint", member.host());
        reply.entry("role", master ? "master" : "replica");
        reply.entry("replication-offset", view.offset(group, member.id()));
        reply.entry("health", view.seemsAlive(member.id()) ? "online" : "fail");
    }

    /** CLUSTER NODES: a line for each node. */
    public void nodes(RespWriter reply) {
        Roles roles = roles();
        StringBuilder text = new StringBuilder();
        for (ClusterMap.Node node : view.map().nodes()) {
            text.append(line(roles, node)).append('\n');
        }
        for (ClusterMap.Node leaving : view.leaders().gone()) {
            // Clients expect every node to list itself, and a master for every slot.
            if (leaving.id().equals(view.nodeId()) || view.leaders().leadsAny(leaving.id())) {
                text.append(line(roles, leaving)).append('\n');
            }
        }
        reply.verbatim("txt", text.toString());
    }

    /** Id, address, flags, master, ping, pong, epoch, link, slots. */
    private String line(Roles roles, ClusterMap.Node node) {
        boolean self = node.id().equals(view.nodeId());
        ClusterMap.Node followed = roles.masterOf(node);
        long epoch = 0;
        StringBuilder slots = new StringBuilder();
        for (ClusterMap.Group group : view.map().groups()) {
            // Lettuce fails on unassigned slots, even if only one node reports them as such.
            if (!node.equals(roles.master(group.id()))) {
                continue;
            }
            epoch = Math.max(epoch, view.leaders().term(group.id()));
            for (SlotRange range : group.slots()) {
                slots.append(' ').append(range.first());
                if (range.last() != range.first()) {
                    slots.append('-').append(range.last());
                }
            }
        }
        boolean alive = view.seemsAlive(node.id());
        return node.id() + " " + node.clusterAddress() + "@" + node.raftPort() + " "
                + (self ? "myself," : "") + (followed == null ? "master" : "slave") + (alive ? "" : ",fail") + " "
                + (followed == null ? "-" : followed.id()) + " 0 0 " + epoch + (alive ? " connected" : " disconnected")
                + slots;
    }

    public void info(RespWriter reply) {
        ClusterStats figures = ClusterStats.of(view);
        long term = 0;
        long mine = 0;
        for (ClusterMap.Group group : view.map().groups()) {
            long groupTerm = view.leaders().term(group.id());
            ClusterMap.Node leader = view.leaders().leader(group.id());
            term = Math.max(term, groupTerm);
            mine = leader != null && leader.id().equals(view.nodeId()) ? Math.max(mine, groupTerm) : mine;
        }
        reply.verbatim(
                "txt",
                "cluster_state:" + (figures.servedSlots() == figures.slots() ? "ok" : "fail") + "\r\n"
                        + "cluster_slots_assigned:" + figures.slots() + "\r\n"
                        + "cluster_slots_ok:" + figures.servedSlots() + "\r\n"
                        + "cluster_slots_pfail:0\r\n"
                        + "cluster_slots_fail:" + (figures.slots() - figures.servedSlots()) + "\r\n"
                        + "cluster_known_nodes:" + figures.nodes() + "\r\n"
                        + "cluster_size:" + figures.leaders() + "\r\n"
                        + "cluster_current_epoch:" + term + "\r\n"
                        + "cluster_my_epoch:" + mine + "\r\n"
                        + "cluster_stats_messages_sent:0\r\n"
                        + "cluster_stats_messages_received:0\r\n"
                        + "total_cluster_links_buffer_limit_exceeded:0\r\n");
    }

    /** CLUSTER REPLICAS id: the lines of that master's replicas. */
    public void replicas(RespWriter reply, String id) {
        ClusterMap.Node node = find(id);
        if (node == null) {
            reply.error("ERR Unknown node " + id);
            return;
        }
        Roles roles = roles();
        if (!roles.isMaster(node)) {
            reply.error("ERR The specified node is not a master");
            return;
        }
        List<ClusterMap.Node> replicas = roles.replicasOf(node);
        reply.array(replicas.size());
        replicas.forEach(replica -> reply.bulk(line(roles, replica)));
    }

    /** CLUSTER COUNT-FAILURE-REPORTS id: always 0, because failures are detected by elections, not by reports. */
    public void countFailureReports(RespWriter reply, String id) {
        if (find(id) == null) {
            reply.error("ERR Unknown node " + id);
        } else {
            reply.integer(0);
        }
    }

    /** The groups that this node's master leads and this node is a member of; empty if this node is a master. */
    public List<Integer> followed() {
        Roles roles = roles();
        ClusterMap.Node self = find(view.nodeId());
        ClusterMap.Node master = self == null ? null : roles.masterOf(self);
        return master == null
                ? List.of()
                : view.map().groups().stream()
                        .filter(group -> master.equals(roles.leader(group.id()))
                                && group.members().contains(view.nodeId()))
                        .map(ClusterMap.Group::id)
                        .toList();
    }

    private ClusterMap.@Nullable Node find(String id) {
        for (ClusterMap.Node node : view.map().nodes()) {
            if (node.id().equals(id)) {
                return node;
            }
        }
        return null;
    }

    private Roles roles() {
        return new Roles(view.map(), view.leaders());
    }
}

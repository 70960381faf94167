package dev.balsa.node.admin;

import dev.balsa.node.metrics.NodeState;
import dev.balsa.node.metrics.ReplicationStats;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.server.OneServer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** ROLE and FAILOVER, which present Raft in the terms of Redis replication. Immutable. */
record ReplicationCommands(NodeState node) {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationCommands.class);

    List<AdminRow> table() {
        return List.of(new AdminRow("role", this::role), new AdminRow("failover", this::failover));
    }

    // ROLE
    private void role(AdminCall call) {
        ReplicationStats figures = ReplicationStats.of(node);
        RespWriter reply = call.reply();
        if (figures.master()) {
            reply.array(3);
            reply.bulk("master");
            reply.integer(figures.offset());
            List<ReplicationStats.Replica> live = figures.live();
            reply.array(live.size());
            for (ReplicationStats.Replica replica : live) {
                reply.array(3);
                reply.bulk(replica.node().host());
                reply.bulk(Integer.toString(ReplicationStats.shownPort(replica.node())));
                reply.bulk(Long.toString(replica.offset()));
            }
            return;
        }
        ClusterMap.Node leader = figures.leader();
        reply.array(5);
        reply.bulk("slave");
        reply.bulk(leader == null ? "?" : leader.host());
        reply.integer(leader == null ? 0 : ReplicationStats.shownPort(leader));
        reply.bulk(leader == null ? "connect" : "connected");
        reply.integer(figures.offset());
    }

    // FAILOVER [TO host port [FORCE]] [ABORT] [TIMEOUT milliseconds]
    private void failover(AdminCall call) {
        String target = null;
        for (int i = 1; i < call.args().count(); i++) {
            switch (call.word(i)) {
                case "to" -> {
                    target = i + 2 < call.args().count()
                            ? nodeAt(call.args().text(i + 1), call.args().text(i + 2))
                            : null;
                    if (target == null) {
                        call.reply().error("ERR FAILOVER target HOST and PORT is not a replica.");
                        return;
                    }
                    i += 2;
                }
                case "timeout" -> i++;
                case "force" -> {
                    call.reply()
                            .error("ERR FAILOVER FORCE is not supported: it could lose acknowledged writes. Use "
                                    + "FAILOVER TO without it.");
                    return;
                }
                case "abort" -> {
                    call.reply().error("ERR No failover in progress.");
                    return;
                }
                default -> {
                    call.syntaxError();
                    return;
                }
            }
        }
        transfer(call, target);
    }

    private void transfer(AdminCall call, @Nullable String target) {
        if (node.map().nodes().size() == 1) {
            call.reply().error("ERR FAILOVER requires connected replicas.");
        } else if (!node.leaders().leadsAny(node.nodeId())) {
            call.reply().error(OneServer.NOT_A_PRIMARY);
        } else {
            var _ = node.transferAll(target).whenComplete((done, failure) -> {
                if (failure != null || !done) {
                    LOG.warn("FAILOVER did not transfer the leadership of all groups", failure);
                }
            });
            call.reply().ok();
        }
    }

    /** Returns the ID of the other member with this host and client or cluster port, or null. */
    private @Nullable String nodeAt(String host, String port) {
        for (ClusterMap.Node other : node.map().nodes()) {
            boolean here =
                    port.equals(Integer.toString(other.port())) || port.equals(Integer.toString(other.clusterPort()));
            if (other.host().equals(host) && here && !other.id().equals(node.nodeId())) {
                return other.id();
            }
        }
        return null;
    }
}

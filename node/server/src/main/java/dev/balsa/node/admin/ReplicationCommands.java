package dev.balsa.node.admin;

import dev.balsa.node.metrics.GroupState;
import dev.balsa.node.metrics.NodeState;
import dev.balsa.node.metrics.ReplicationStats;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.server.OneServer;
import dev.balsa.raft.GroupStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** ROLE, WAIT, WAITAOF and FAILOVER, which present Raft in the terms of Redis replication. Immutable. */
record ReplicationCommands(NodeState node) {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationCommands.class);

    /** The poll interval of a blocked WAIT. */
    private static final long LOOK_MILLIS = 5;

    List<AdminRow> table() {
        return List.of(
                new AdminRow("role", this::role),
                new AdminRow("wait", this::await),
                new AdminRow("waitaof", this::awaitAof),
                new AdminRow("failover", this::failover));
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

    // WAIT numreplicas timeout
    private void await(AdminCall call) {
        Long wanted = call.number(1, "value is not an integer or out of range");
        Long timeout = wanted == null ? null : timeout(call, 2);
        if (wanted != null && timeout != null) {
            new Wait(call, wanted, timeout, (reply, replicas) -> reply.integer(replicas)).poll();
        }
    }

    /** Parses a timeout in milliseconds. On failure, writes the error and returns null. */
    private static @Nullable Long timeout(AdminCall call, int i) {
        Long millis = call.number(i, "timeout is not an integer or out of range");
        if (millis == null) {
            return null;
        }
        boolean tooLong = millis > Long.MAX_VALUE - System.currentTimeMillis();
        if (millis < 0 || tooLong) {
            call.reply().error(tooLong ? "ERR timeout is out of range" : "ERR timeout is negative");
            return null;
        }
        return millis;
    }

    // WAITAOF numlocal numreplicas timeout
    private void awaitAof(AdminCall call) {
        Long local = call.number(1, "value is not an integer or out of range");
        if (local != null && (local < 0 || local > 1)) {
            call.reply().error("ERR value is out of range, value must between 0 and 1");
            return;
        }
        Long wanted = local == null ? null : call.number(2, "value is not an integer or out of range");
        Long timeout = wanted == null ? null : timeout(call, 3);
        if (wanted == null || timeout == null) {
            return;
        }
        // A follower syncs an entry before acknowledging it, and the leader syncs before counting its own copy.
        new Wait(call, wanted, timeout, (reply, replicas) -> {
                    reply.array(2);
                    reply.integer(1);
                    reply.integer(replicas);
                })
                .poll();
    }

    /** A client that waits for replicas. Runs on the client's loop. */
    private final class Wait {
        private final AdminCall call;
        private final long wanted;
        private final long deadlineNanos;
        private final boolean forEver;
        private final ObjLongConsumer<RespWriter> answer;
        private final Map<Integer, Long> targets = new HashMap<>();

        Wait(AdminCall call, long wanted, long timeoutMillis, ObjLongConsumer<RespWriter> answer) {
            this.call = call;
            this.wanted = wanted;
            this.forEver = timeoutMillis == 0;
            this.deadlineNanos = System.nanoTime()
                    + TimeUnit.MILLISECONDS.toNanos(Math.min(timeoutMillis, Long.MAX_VALUE / 2_000_000));
            this.answer = answer;
            for (GroupState group : node.groups()) {
                if (group.leads()) {
                    targets.put(group.id(), group.raft().lastIndex());
                }
            }
            call.later();
        }

        void poll() {
            long replicas = acknowledged(targets);
            Request.Unblock unblocked = call.request().unblocked();
            if (unblocked == Request.Unblock.ERROR) {
                RespWriter reply = new RespWriter(64);
                reply.error("UNBLOCKED client unblocked via CLIENT UNBLOCK");
                call.answer(reply);
            } else if (unblocked != null
                    || replicas >= wanted
                    || (!forEver && System.nanoTime() - deadlineNanos >= 0)
                    || call.request().loop().isShuttingDown()) {
                RespWriter reply = new RespWriter(64).protocol(call.request().protocol());
                answer.accept(reply, replicas);
                call.answer(reply);
            } else {
                var _ = call.request().loop().schedule(this::poll, LOOK_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }

    /**
     * Returns how many other replicas have all entries up to {@code targets}. The count is exact for groups that this
     * node leads. For other groups, it is only known that acknowledged writes are on a quorum.
     */
    private long acknowledged(Map<Integer, Long> targets) {
        long fewest = Long.MAX_VALUE;
        for (GroupState group : node.groups()) {
            Long target = targets.get(group.id());
            long others = group.spec().members().size() / 2;
            if (group.leads() && target != null) {
                long have = 0;
                for (GroupStatus.Follower follower : group.raft().followers()) {
                    have += follower.matchIndex() >= target ? 1 : 0;
                }
                others = have;
            }
            fewest = Math.min(fewest, others);
        }
        return fewest == Long.MAX_VALUE ? 0 : fewest;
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

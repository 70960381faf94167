package dev.balsa.node.controller;

import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.TransactionTable;
import dev.balsa.node.state.TransactionTable.Outcome;
import dev.balsa.proto.internal.TransactionMessages;
import dev.balsa.proto.internal.TransactionMessages.Change;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the cross-group transactions whose proxy has failed, in the groups that this node leads. A participant asks
 * the coordinator group for the outcome, and a coordinator group releases its participants; see {@link
 * TransactionTable}.
 */
public final class TransactionRecovery implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionRecovery.class);
    /** A live proxy releases the participants of a committed transaction well within this time. */
    private static final long RELEASE_TIMEOUT_MILLIS = 1_000;
    /** A cluster of one group may still have transactions from the time when it had more. */
    private static final int ROUNDS_BETWEEN_WITH_ONE_GROUP = 16;

    private final ReplicaRegistry replicas;
    private final MetadataStore metadata;
    private final ClusterClient cluster;
    /** The time at which each open transaction was first seen, by group and ID. */
    private final Map<Integer, Map<Long, Long>> seenMillis = new ConcurrentHashMap<>();

    private int rounds;

    private record Open(
            SortedMap<Long, TransactionTable.Terms> prepared, SortedMap<Long, Outcome> committed, boolean enabled) {
        static Open of(ReplicaState state) {
            TransactionTable table = state.transactions();
            return new Open(table.preparedTerms(), new TreeMap<>(table.committed()), table.seen());
        }
    }

    public TransactionRecovery(ReplicaRegistry replicas, MetadataStore metadata) {
        this.replicas = replicas;
        this.metadata = metadata;
        this.cluster = metadata.cluster();
    }

    @Override
    public long intervalMillis() {
        return ControllerLoop.TICK_MILLIS;
    }

    @Override
    public List<Step> reconcile(long nowMillis) {
        boolean several = cluster.leaders().map().groups().size() > 1;
        if (!several && ++rounds % ROUNDS_BETWEEN_WITH_ONE_GROUP != 0) {
            return List.of();
        }
        return replicas.stream()
                .filter(Replica::isLeader)
                .map(replica -> new Step(
                        "transaction recovery in group " + replica.id(),
                        () -> replica.between(Open::of)
                                .thenCompose(open -> recover(replica, open, several, nowMillis))))
                .toList();
    }

    private CompletableFuture<?> recover(Replica replica, Open open, boolean several, long nowMillis) {
        int group = replica.id();
        if (several && !open.enabled && !replica.raft().leadsAlone()) {
            // Without this record, a leader of an earlier release refuses transactions while a member is down.
            return cluster.send(group, TransactionMessages.forget(List.of())).handle((_, _) -> true);
        }
        Set<Long> ids = new TreeSet<>(open.prepared.keySet());
        ids.addAll(open.committed.keySet());
        Map<Long, Long> seen = seenMillis.computeIfAbsent(group, _ -> new HashMap<>());
        seen.keySet().retainAll(ids);
        ids.removeIf(id -> {
            TransactionTable.Terms terms = open.prepared.get(id);
            long timeout = terms == null ? RELEASE_TIMEOUT_MILLIS : terms.timeoutMillis();
            return nowMillis - seen.computeIfAbsent(id, _ -> nowMillis) <= timeout;
        });
        return ids.isEmpty()
                ? CompletableFuture.completedFuture(true)
                : cluster.scheduler().start(() -> {
                    for (long id : ids) {
                        TransactionTable.Terms terms = open.prepared.get(id);
                        if (terms != null) {
                            resolve(group, id, terms.coordinatorGroup());
                        }
                        Outcome outcome = open.committed.get(id);
                        if (outcome != null) {
                            releaseParticipants(group, id, outcome);
                        }
                    }
                });
    }

    /** Asking for the outcome aborts a transaction that has not committed. */
    private void resolve(int participant, long id, int coordinator) throws IOException, InterruptedException {
        List<Change> changes = null;
        if (!isRemoved(coordinator)
                && cluster.call(coordinator, TransactionMessages.outcome(id)) instanceof RespReply.Array(var parts)
                && parts.get(1) instanceof RespReply.Array(List<RespReply> words)) {
            changes = Change.decode(
                    words.stream().map(word -> ((RespReply.Bulk) word).bytes()).toList());
        }
        cluster.call(participant, TransactionMessages.release(id, participant, changes == null ? List.of() : changes));
        LOG.info(
                "recovered orphaned transaction {}: participant={} coordinator={} outcome={}",
                id,
                participant,
                coordinator,
                changes == null ? "aborted" : "committed");
    }

    /** A group is removed only after it has released all its participants. */
    private boolean isRemoved(int group) throws IOException, InterruptedException {
        return metadata.map(metadata.read()).group(group) == null;
    }

    private void releaseParticipants(int coordinator, long id, Outcome outcome)
            throws IOException, InterruptedException {
        for (int participant : outcome.participants()) {
            if (cluster.leaders().map().group(participant) != null || !isRemoved(participant)) {
                cluster.call(participant, TransactionMessages.release(id, participant, outcome.changes()));
            }
        }
        cluster.call(coordinator, TransactionMessages.forgetParticipants(id));
    }
}

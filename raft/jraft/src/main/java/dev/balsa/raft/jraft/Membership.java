package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.CliRequests.AddPeerRequest;
import com.alipay.sofa.jraft.rpc.CliRequests.AddPeerResponse;
import com.alipay.sofa.jraft.rpc.CliRequests.GetLeaderRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import dev.balsa.raft.LocalReads;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Performs leadership transfers and membership changes. JRaft uses joint consensus for every change, but its ReadIndex
 * counts only the new members and the leader. That is safe because one member changes at a time, and never the leader.
 * JRaft's calls may block on a connection while holding its write lock, so they run on the host's workers.
 *
 * <p>Thread-safe.
 */
final class Membership {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    private static final int TRANSFER_MILLIS_MIN = 2_000;
    private static final int ADMIT_MILLIS_MAX = 5_000;
    /** The time that a transfer target gets to apply the last entries; no writes are possible meanwhile. */
    private static final int CATCH_UP_MILLIS_MAX = 200;

    private static final int CATCH_UP_LOOK_MILLIS = 10;
    /** The tolerated lag of the target's commit index, which only advances with the next entry or heartbeat. */
    private static final long LAG_MAX = 256;

    private final HostResources host;
    private final Group group;
    private final RaftConfig config;
    private final DesiredMembers policy;
    /** Transfers that wait for the next leader. */
    private final Queue<CompletableFuture<Boolean>> transfers = new ConcurrentLinkedQueue<>();

    private final Set<String> lost = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean rejoining = new AtomicBoolean();
    /** The results of the last changes that were passed to JRaft. */
    private final Queue<CompletableFuture<Void>> changes = new ConcurrentLinkedQueue<>();

    /** The read path of the group, whose quorum a membership change affects. */
    interface Group extends GroupView {
        void readIndex(RaftGroup.ReadDone done);

        LocalReads localReads();

        void notAlone();

        void membersUnsettled();

        void onMembershipChangeEnded();
    }

    Membership(HostResources host, Group group, RaftConfig config, DesiredMembers policy) {
        this.host = host;
        this.group = group;
        this.config = config;
        this.policy = policy;
    }

    /**
     * Transfers leadership. JRaft returns OK once a transfer has started, so the result depends on the next leader.
     * JRaft waits until the peer has the log; this method also waits briefly until the peer has applied it. A replica
     * that has just started may have many entries to apply, and could serve no client as leader until then.
     */
    CompletableFuture<Boolean> transferLeadership(String peer) {
        var result = new CompletableFuture<Boolean>();
        var to = new PeerId(Endpoints.parse(peer), 0);
        host.workers().execute(() -> {
            Node node = group.node();
            if (node == null || !group.leadership().isLeader()) {
                result.complete(false);
                return;
            }
            if (to.equals(group.selfPeer())) {
                result.complete(true);
                return;
            }
            if (!hasApplied(peer, NodeIndexes.committed(node))) {
                LOG.info(
                        "group {}: leadership transfer to {} skipped: it is starting, still applying its log, or rebuilding its indexes",
                        group.name(),
                        peer);
                result.complete(false);
                return;
            }
            transfers.removeIf(CompletableFuture::isDone);
            transfers.add(result);
            try {
                Status status = node.transferLeadershipTo(to);
                if (!status.isOk()) {
                    LOG.warn("group {}: leadership transfer to {} failed: {}", group.name(), peer, status);
                    result.complete(false);
                }
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        long millisMax = TRANSFER_MILLIS_MIN + 4L * config.elections().timeoutMillis() + host.extraWaitMillis();
        return result.completeOnTimeout(false, millisMax, TimeUnit.MILLISECONDS);
    }

    private boolean hasApplied(String peer, long index) {
        GetLeaderRequest question = GetLeaderRequest.newBuilder()
                .setGroupId(config.group())
                .setPeerId(peer)
                .build();
        long begun = System.nanoTime();
        try {
            while (System.nanoTime() - begun < TimeUnit.MILLISECONDS.toNanos(CATCH_UP_MILLIS_MAX)) {
                Object answer = host.port().ask(Endpoints.parse(peer), question, CATCH_UP_MILLIS_MAX);
                if (!(answer instanceof ReadIndexResponse response)) {
                    return false;
                }
                if (response.getSuccess() && response.getIndex() + LAG_MAX >= index) {
                    return true;
                }
                TimeUnit.MILLISECONDS.sleep(CATCH_UP_LOOK_MILLIS);
            }
        } catch (RemotingException e) {
            LOG.debug("group {}: cannot query the applied index of {}: {}", group.name(), peer, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    /** Called when a leader is known, which completes the pending transfers as successful or aborted. */
    void leaderIs(String leader) {
        boolean moved = !leader.equals(config.self());
        for (CompletableFuture<Boolean> transfer : transfers) {
            transfer.complete(moved);
        }
    }

    /**
     * Adds a replica. A quorum first confirms this replica's leadership, and only then is the new replica admitted: a
     * deposed leader that is unaware of it must not activate a replica that has lost its data.
     */
    CompletableFuture<Void> add(String peer) {
        var confirmed = new CompletableFuture<Void>();
        group.readIndex(new RaftGroup.ReadDone() {
            @Override
            public void ready(long index) {
                confirmed.complete(null);
            }

            @Override
            public void failed(RaftFailure failure) {
                confirmed.completeExceptionally(
                        new IllegalStateException("no quorum confirmed the leadership: " + failure));
            }
        });
        return confirmed.thenCompose(done -> change(
                peer,
                node -> {
                    if (group.members().contains(peer)) {
                        throw new IllegalStateException(peer + " is already a member");
                    }
                    // The members omit one whose removal has only begun. If that were undone, it would vote again.
                    if (changes.stream().anyMatch(change -> !change.isDone()) || !node.isLeader()) {
                        throw new IllegalStateException("the last membership change is not committed yet");
                    }
                    admit(
                            peer,
                            new LogId(
                                    NodeIndexes.readIndex(node),
                                    group.leadership().term()));
                    group.notAlone();
                },
                Node::addPeer));
    }

    private void admit(String peer, LogId committed) {
        AddPeerRequest request = AdmissionProcessor.request(config.group(), config.self(), committed, peer);
        try {
            Object answer = host.port().ask(Endpoints.parse(peer), request, ADMIT_MILLIS_MAX);
            if (!(answer instanceof AddPeerResponse response) || response.getNewPeersCount() != 1) {
                throw new IllegalStateException(peer + " cannot be added: " + answer);
            }
        } catch (RemotingException e) {
            throw new IllegalStateException(peer + " cannot be reached: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    CompletableFuture<Void> remove(String peer) {
        return change(
                peer,
                node -> {
                    if (!group.members().contains(peer)) {
                        throw new IllegalStateException(peer + " is not a member");
                    }
                    if (peer.equals(config.self())) {
                        throw new IllegalStateException(
                                "the leader cannot remove itself: transfer the leadership first");
                    }
                },
                Node::removePeer);
    }

    /**
     * Removes a member that has lost its data and adds it again; at most one at a time.
     *
     * <p>The leader may change between the two steps. The replica is then no longer a member and asks the next leader,
     * which adds it if its own configuration lists it. If the leader changes after the replica was admitted but before
     * it became a voter, the replica has no contact with a leader and asks in the same way. A replica that was removed
     * manually stays out, unless it is listed in the configuration and returns empty, or has returned empty before.
     * Adding it is always safe, because it catches up before it votes.
     */
    void rejoin(String peer) {
        String moved = host.book().addressOf(peer);
        if (!moved.equals(peer) && group.members().contains(peer)) {
            LOG.error(
                    "group {}: not adding the empty replica at {}: its address is the name of the member that moved"
                            + " to {}; give it another raft-port",
                    group.name(),
                    peer,
                    moved);
            return;
        }
        rejoin(peer, peer, "has lost its data", () -> GroupBootstrap.isStillNew(host.port(), config, peer));
    }

    /** Like {@link #rejoin(String)}, for a member that has started from an old copy of its directory. */
    void readmit(String name, BooleanSupplier isStillOutdated) {
        rejoin(name, group.addressOf(name), "has started from an old copy", isStillOutdated);
    }

    private void rejoin(String peer, String address, String cause, BooleanSupplier stillWaits) {
        if (!rejoining.compareAndSet(false, true)) {
            return;
        }
        host.workers().execute(() -> {
            CompletableFuture<Void> removed = CompletableFuture.completedFuture(null);
            // The replica may also have moved, in which case its name is its new address.
            String before = group.members().contains(peer) ? peer : group.memberAt(peer);
            if (peer.equals(before) && !stillWaits.getAsBoolean()) {
                // The replica asked before it was added. Another removal would only cost the group a member.
                rejoining.set(false);
                return;
            }
            if (before != null) {
                LOG.warn("group {}: member {} {}, removing it and adding it again", group.name(), before, cause);
                lost.add(peer);
                removed = remove(before);
            }
            Boolean desired = policy.isDesired(address);
            boolean wanted = desired != null
                    ? desired
                    : lost.contains(peer) || config.initialPeers().contains(address);
            // A replica that is not wanted must be added explicitly.
            var _ = (wanted ? removed.thenCompose(done -> add(peer)) : removed)
                    .thenRun(() -> lost.remove(peer))
                    .whenComplete((done, failure) -> {
                        rejoining.set(false);
                        if (failure != null) {
                            // A new replica may still be starting, or be added by another path; it asks again.
                            LOG.atLevel(lost.contains(peer) ? Level.WARN : Level.INFO)
                                    .log("group {}: rejoin of {} failed: {}", group.name(), peer, failure.toString());
                        }
                    });
        });
    }

    private interface Change {
        void begin(Node node, PeerId peer, Closure done);
    }

    private CompletableFuture<Void> change(String peer, Consumer<Node> prepare, Change change) {
        var result = new CompletableFuture<Void>();
        var member = new PeerId(Endpoints.parse(peer), 0);
        // A lease rests on a quorum of the current members.
        var _ = group.localReads()
                .suspendLeases()
                .thenRunAsync(
                        () -> {
                            try {
                                Node node = group.node();
                                if (node == null || !group.leadership().isLeader()) {
                                    throw new IllegalStateException(
                                            "only the leader can change the membership; the leader is "
                                                    + group.leadership().leader());
                                }
                                prepare.accept(node);
                                group.membersUnsettled();
                                changes.removeIf(CompletableFuture::isDone);
                                changes.add(result);
                                change.begin(node, member, status -> {
                                    group.onMembershipChangeEnded();
                                    Failures.complete(result, status);
                                });
                            } catch (RuntimeException e) {
                                result.completeExceptionally(e);
                            }
                        },
                        host.workers());
        var _ = result.whenComplete((_, _) -> group.localReads().resumeLeases());
        return result;
    }
}

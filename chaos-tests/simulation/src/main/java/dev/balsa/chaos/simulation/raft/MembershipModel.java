package dev.balsa.chaos.simulation.raft;

import dev.balsa.chaos.simulation.runtime.Waits;
import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.MemberFormats;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import dev.balsa.raft.jraft.DesiredMembers;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Admission, membership changes and leadership transfers, in the steps that the product takes on JRaft. */
final class MembershipModel implements DesiredMembers.Group {
    private static final long ANNOUNCE_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
    private static final long BOOTSTRAP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final ReplicaModel replica;
    private final RaftNode node;
    private final RaftConfig config;
    private final DesiredMembers desired = new DesiredMembers(this);
    private final List<CompletableFuture<Boolean>> transfers = new ArrayList<>();
    private boolean rejoining;

    MembershipModel(ReplicaModel replica, RaftNode node, RaftConfig config) {
        this.replica = replica;
        this.node = node;
        this.config = config;
    }

    DesiredMembers desired() {
        return desired;
    }

    /** A replica that is not a member bootstraps the group, or asks the leader to add it. */
    void seekMembership(RaftCluster cluster) {
        RaftStorage log = node.log();
        if (!log.admitted && config.initialPeers().contains(self())) {
            cluster.tryBootstrap(name(), config.initialPeers());
        }
        boolean listed = log.members().contains(self());
        if (listed && !log.joinedLater) {
            return;
        }
        // The list may come from a snapshot that predates the removal, so a replica without a leader asks again.
        if (listed && replica.leadership().leader() != null) {
            replica.schedule(() -> seekMembership(cluster), ANNOUNCE_NANOS);
            return;
        }
        boolean first = replica.random().nextLong(ANNOUNCE_NANOS) < BOOTSTRAP_NANOS;
        boolean empty = !log.admitted;
        for (String peer : first ? config.initialPeers() : List.<String>of()) {
            replica.call(peer, asked -> asked.membership().answerNew(self(), empty), leader -> {
                if (leader != null
                        && !leader.isEmpty()
                        && !config.initialPeers().contains(leader)) {
                    boolean stillEmpty = !log.admitted;
                    replica.call(leader, asked -> asked.membership().answerNew(self(), stillEmpty), _ -> {});
                }
            });
        }
        replica.schedule(() -> seekMembership(cluster), BOOTSTRAP_NANOS);
    }

    /** Returns the leader, or an empty string if it is unknown. */
    private String answerNew(String member, boolean empty) {
        rejoin(member, empty);
        return Objects.requireNonNullElse(replica.leadership().leader(), "");
    }

    /** On the leader: a member that has lost its data is removed before it is added again. */
    private void rejoin(String member, boolean empty) {
        boolean listed = members().contains(member);
        if (rejoining || !replica.leadership().isLeader() || (listed && !empty)) {
            return;
        }
        rejoining = true;
        boolean wanted = Objects.requireNonNullElse(
                desired.isDesired(member), config.initialPeers().contains(member));
        CompletableFuture<Void> removed = listed ? remove(member) : CompletableFuture.completedFuture(null);
        var _ = (wanted ? removed.thenCompose(_ -> add(member)) : removed).whenComplete((_, _) -> rejoining = false);
    }

    /** A quorum confirms the leadership first, so that no deposed leader admits a replica that has lost its data. */
    CompletableFuture<Void> add(String member) {
        CompletableFuture<Void> confirmed = new CompletableFuture<>();
        replica.readIndex(new RaftGroup.ReadDone() {
            @Override
            public void ready(long index) {
                confirmed.complete(null);
            }

            @Override
            public void failed(RaftFailure failure) {
                confirmed.completeExceptionally(new IllegalStateException(failure.toString()));
            }
        });
        return confirmed.thenCompose(_ -> change(member, false));
    }

    CompletableFuture<Void> remove(String member) {
        return change(member, true);
    }

    private CompletableFuture<Void> change(String member, boolean removes) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        var _ = replica.suspendLeases()
                .thenRun(() -> replica.schedule(
                        () -> {
                            if (removes || !mayChange(member, false)) {
                                toggle(member, removes, done);
                            } else {
                                replica.call(member, ReplicaModel::admit, admitted -> {
                                    if (admitted == null) {
                                        done.completeExceptionally(
                                                new IllegalStateException(member + " cannot be reached"));
                                    } else {
                                        toggle(member, false, done);
                                    }
                                });
                            }
                        },
                        0));
        var _ = done.whenComplete((_, _) -> replica.resumeLeases());
        return done;
    }

    private boolean mayChange(String member, boolean removes) {
        return node.leading() != null
                && replica.leadership().isLeader()
                && members().contains(member) == removes;
    }

    private void toggle(String member, boolean removes, CompletableFuture<Void> done) {
        RaftLeader leader = node.leading();
        if (leader == null || !mayChange(member, removes)) {
            done.completeExceptionally(new IllegalStateException("cannot change the membership of " + member));
            return;
        }
        replica.onMembersUnsettled(removes);
        CompletableFuture<Void> changed = new CompletableFuture<>();
        var _ = changed.whenComplete((_, failure) -> {
            replica.onVotersKnown();
            boolean _ = failure == null ? done.complete(null) : done.completeExceptionally(failure);
        });
        leader.toggle(member, changed);
    }

    CompletableFuture<Boolean> transferLeadership(String member) {
        CompletableFuture<Boolean> moved = new CompletableFuture<>();
        replica.schedule(
                () -> {
                    RaftLeader leader = node.leading();
                    if (leader != null && leader.transferTo(member)) {
                        transfers.add(moved);
                    } else {
                        moved.complete(leader != null && member.equals(self()));
                    }
                },
                0);
        return Waits.completeOnTimeout(
                moved, false, 2_000 + 4L * config.elections().timeoutMillis(), TimeUnit.MILLISECONDS);
    }

    void onLeaderKnown(String leader) {
        List<CompletableFuture<Boolean>> ended = List.copyOf(transfers);
        transfers.clear();
        ended.forEach(transfer -> transfer.complete(!leader.equals(self())));
    }

    CompletableFuture<MemberFormats> memberFormats(int own) {
        CompletableFuture<MemberFormats> all = CompletableFuture.completedFuture(new MemberFormats(own, true));
        for (String member : node.others()) {
            CompletableFuture<MemberFormats> one = new CompletableFuture<>();
            replica.call(
                    member,
                    ReplicaModel::entryFormat,
                    format -> one.complete(new MemberFormats(Objects.requireNonNullElse(format, own), format != null)));
            all = all.thenCombine(
                    one, (a, b) -> new MemberFormats(Math.min(a.lowest(), b.lowest()), a.complete() && b.complete()));
        }
        return all;
    }

    @Override
    public String name() {
        return config.group();
    }

    @Override
    public String self() {
        return config.self();
    }

    @Override
    public List<String> members() {
        return node.log().members();
    }

    @Override
    public GroupStatus status() {
        return replica.status();
    }

    @Override
    public String addressOf(String member) {
        return member;
    }

    @Override
    public String idOf(String member) {
        return "";
    }
}

package dev.balsa.chaos.simulation.raft;

import dev.balsa.raft.GroupStatus;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A leader during one term. Only the Raft thread changes the state. */
final class RaftLeader {
    private static final int HEARTBEATS_PER_TIMEOUT = 4;
    private static final int BATCH_MAX = 64;
    /** The election timeouts that a new member may take to catch up. */
    private static final int CATCH_UP_TIMEOUTS = 8;

    private final RaftNode node;
    private final ReplicaModel replica;
    private final RaftStorage log;
    private final long term;
    /** The entry that starts the term. */
    private final long firstIndex;
    /** The mean time for which this leader overlooks that it has no quorum. JRaft's timer can be late too. */
    private final int heartbeatsAlone;

    private final Map<String, Follower> followers = new TreeMap<>();
    private @Nullable Change change;
    private @Nullable Follower successor;
    private boolean stopped;

    private final class Follower {
        final String member;
        long next = log.lastIndex() + 1;
        long acknowledged;
        /** The acknowledged index that the commit barrier has released. */
        long counted;

        long lastContactNanos = now();
        long snapshotDueNanos = now();

        Follower(String member) {
            this.member = member;
        }
    }

    /** @param index the entry with the new configuration; 0 while a new member catches up */
    private record Change(String member, long index, long deadlineNanos, CompletableFuture<Void> done) {}

    RaftLeader(RaftNode node, ReplicaModel replica) {
        this.node = node;
        this.replica = replica;
        this.log = node.log();
        this.term = log.term;
        this.firstIndex = log.lastIndex() + 1;
        this.heartbeatsAlone = replica.random().nextBoolean() ? 1 : 4 * HEARTBEATS_PER_TIMEOUT;
    }

    void start() {
        node.others().forEach(member -> followers.put(member, new Follower(member)));
        append(null, log.members());
        replica.schedule(this::heartbeat, node.timeoutNanos() / HEARTBEATS_PER_TIMEOUT);
    }

    void stop() {
        stopped = true;
        endChange("the leader has stepped down");
        replica.onSteppedDown();
    }

    private long now() {
        return replica.machine().nanos();
    }

    boolean isTransferring() {
        return successor != null;
    }

    /** Returns whether an entry of this term is committed, and the configuration is not changing. */
    boolean isSteady() {
        return node.commitIndex() >= firstIndex && change == null;
    }

    List<GroupStatus.Follower> progress() {
        return followers.values().stream()
                .map(follower -> new GroupStatus.Follower(
                        follower.member,
                        follower.acknowledged,
                        log.lastIndex() - follower.acknowledged,
                        log.members().contains(follower.member) && isInContact(follower.member)))
                .toList();
    }

    private boolean isInContact(String member) {
        Follower follower = followers.get(member);
        return follower == null || now() - follower.lastContactNanos < node.timeoutNanos();
    }

    // -- replication ------------------------------------------------------------------------------------------------

    /** Appends an entry, and sends it while the local fsync runs. */
    void append(@Nullable ByteBuffer data, List<String> members) {
        log.append(new RaftStorage.Entry(term, data, members));
        node.afterSync(this::advanceCommit);
        followers.values().forEach(this::replicate);
    }

    private void heartbeat() {
        if (stopped) {
            return;
        }
        if (!node.isQuorum(this::isInContact) && replica.random().nextInt(heartbeatsAlone) == 0) {
            node.loseLeader();
            return;
        }
        if (change != null && change.index == 0 && now() - change.deadlineNanos > 0) {
            followers.remove(change.member);
            endChange("the new member has not caught up");
        }
        followers.values().forEach(this::replicate);
        replica.schedule(this::heartbeat, node.timeoutNanos() / HEARTBEATS_PER_TIMEOUT);
    }

    /** Sends these members the commit index at once. */
    void announceCommit(List<String> members) {
        members.stream().map(followers::get).filter(Objects::nonNull).forEach(this::replicate);
    }

    /** Sends the next entries without waiting for earlier ones to be acknowledged, or a heartbeat. */
    private void replicate(Follower follower) {
        String self = replica.self();
        BiConsumer<RaftNode, RaftNode.Ack> reply = (peer, ack) -> peer.send(self, _ -> onAck(follower, ack));
        if (follower.next > log.baseIndex()) {
            long previous = follower.next - 1;
            long last =
                    Math.min(log.lastIndex(), previous + 1 + replica.random().nextInt(BATCH_MAX));
            var request = new RaftNode.Append(
                    self, term, previous, log.termAt(previous), log.between(previous, last), node.commitIndex());
            follower.next = last + 1;
            replica.send(follower.member, peer -> peer.append(request, ack -> reply.accept(peer, ack)));
        } else if (now() - follower.snapshotDueNanos >= 0) {
            RaftStorage.Snapshot snapshot = log.snapshot();
            follower.snapshotDueNanos = now() + node.timeoutNanos() / 2;
            replica.send(follower.member, peer -> peer.install(self, term, snapshot, ack -> reply.accept(peer, ack)));
        }
    }

    private void onAck(Follower follower, RaftNode.Ack ack) {
        if (stopped || !follower.equals(followers.get(follower.member))) {
            return;
        }
        if (ack.term() > term) {
            node.enterTerm(ack.term());
            return;
        }
        follower.lastContactNanos = now();
        if (!ack.matches()) {
            follower.next = Math.max(follower.acknowledged, Math.min(follower.next - 1, ack.index())) + 1;
        } else if (ack.index() > follower.acknowledged) {
            follower.acknowledged = ack.index();
            follower.next = Math.max(follower.next, ack.index() + 1);
            replica.leases().acknowledged(follower.member, term, ack.index(), () -> {
                follower.counted = Math.max(follower.counted, ack.index());
                advanceCommit();
            });
            onCaughtUp(follower);
        }
        if (!stopped && follower.next <= log.lastIndex()) {
            replicate(follower);
        }
    }

    private void advanceCommit() {
        long index = log.lastIndex();
        while (index >= firstIndex && index > node.commitIndex() && !isReplicated(index)) {
            index--;
        }
        if (stopped || index < firstIndex || index <= node.commitIndex()) {
            return;
        }
        boolean isFirst = node.commitIndex() < firstIndex;
        node.commit(index);
        if (isFirst) {
            followers.keySet().retainAll(log.members());
            replica.onLeading(term);
        }
        if (change != null && change.index > 0 && change.index <= index) {
            followers.keySet().retainAll(log.members());
            endChange(null);
        }
    }

    private boolean isReplicated(long index) {
        return node.isQuorum(member -> {
            Follower follower = followers.get(member);
            return (follower == null ? log.syncedIndex() : follower.counted) >= index;
        });
    }

    /** The ReadIndex round of Raft itself. {@code then} gets the read index, or null if the round fails. */
    void confirm(Consumer<@Nullable Long> then) {
        long index = node.commitIndex();
        List<String> members = log.members();
        int needed = members.size() / 2;
        if (index < firstIndex || isTransferring() || needed == 0) {
            then.accept(index < firstIndex || isTransferring() ? null : index);
            return;
        }
        AtomicInteger confirmed = new AtomicInteger();
        AtomicInteger silent = new AtomicInteger();
        for (String member : node.others()) {
            replica.call(member, peer -> peer.writtenTerm() <= term, yes -> {
                if (Objects.equals(yes, true)
                        ? confirmed.incrementAndGet() == needed
                        : silent.incrementAndGet() == members.size() - needed) {
                    then.accept(confirmed.get() == needed ? index : null);
                }
            });
        }
    }

    // -- membership and leadership ----------------------------------------------------------------------------------

    /** Removes a member, or adds it once it has caught up. */
    void toggle(String member, CompletableFuture<Void> done) {
        if (!isSteady() || isTransferring()) {
            done.completeExceptionally(new IllegalStateException("another change is in progress"));
        } else if (log.members().contains(member)) {
            reconfigure(
                    member,
                    log.members().stream()
                            .filter(other -> !other.equals(member))
                            .toList(),
                    done);
        } else {
            change = new Change(member, 0, now() + CATCH_UP_TIMEOUTS * node.timeoutNanos(), done);
            Follower learner = new Follower(member);
            followers.put(member, learner);
            replicate(learner);
        }
    }

    private void reconfigure(String member, List<String> members, CompletableFuture<Void> done) {
        change = new Change(member, log.lastIndex() + 1, 0, done);
        append(null, members);
    }

    private void onCaughtUp(Follower follower) {
        if (change != null
                && change.index == 0
                && change.member.equals(follower.member)
                && follower.acknowledged + BATCH_MAX >= log.lastIndex()) {
            reconfigure(
                    follower.member,
                    Stream.concat(log.members().stream(), Stream.of(follower.member))
                            .toList(),
                    change.done);
        }
        if (!stopped && follower.equals(successor) && follower.acknowledged == log.lastIndex()) {
            replica.send(follower.member, peer -> peer.takeOver(term));
        }
    }

    private void endChange(@Nullable String failure) {
        Change ended = change;
        change = null;
        if (ended != null) {
            boolean _ = failure == null
                    ? ended.done.complete(null)
                    : ended.done.completeExceptionally(new IllegalStateException(failure));
        }
    }

    /** Starts a leadership transfer. As in JRaft, the leader resumes its term if the transfer times out. */
    boolean transferTo(String member) {
        Follower follower = followers.get(member);
        if (follower == null || !isSteady() || isTransferring()) {
            return false;
        }
        successor = follower;
        replica.onTransferring();
        onCaughtUp(follower);
        replica.schedule(
                () -> {
                    successor = null;
                    if (!stopped) {
                        replica.onLeading(term);
                    }
                },
                node.timeoutNanos());
        return true;
    }
}

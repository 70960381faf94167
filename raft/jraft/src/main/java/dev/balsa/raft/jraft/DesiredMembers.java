package dev.balsa.raft.jraft;

import dev.balsa.raft.GroupStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles a group's membership with the desired members, one server at a time. Missing members are added first, and
 * each catches up before it votes. Surplus members are then removed, unreachable ones first. A surplus leader stays
 * until another member leads. No state is kept between steps, so a new leader simply compares again.
 *
 * <p>Members are identified by their ids, where known. After a member has moved, its desired and actual addresses can
 * differ for a time, and any other process may be at the other address.
 *
 * <p>Thread-safe.
 */
public final class DesiredMembers {
    private static final Logger LOG = LoggerFactory.getLogger(DesiredMembers.class);

    private final Group group;
    /** Ids by address. */
    private volatile Map<String, String> desired = Map.of();

    private int turn;

    /** The members of the group, by their names. */
    public interface Group {
        String name();

        String self();

        List<String> members();

        GroupStatus status();

        /** Returns whether a member has acknowledged an entry of this leader's term. */
        boolean hasAcknowledged(String member);

        String addressOf(String member);

        /** Returns an empty string if the id is unknown. */
        String idOf(String member);
    }

    public DesiredMembers(Group group) {
        this.group = group;
    }

    /** @param idsByAddress empty to leave the membership unchanged */
    public void setDesiredMembers(Map<String, String> idsByAddress) {
        desired = Map.copyOf(idsByAddress);
    }

    /** Returns whether the replica at that address should be a member, or null if no desired members are set. */
    public @Nullable Boolean isDesired(String address) {
        return desired.isEmpty() ? null : desired.containsKey(address);
    }

    /** Returns whether the membership needs no further change. */
    public boolean areThere() {
        return desired.isEmpty() || missing().isEmpty() && surplus().isEmpty();
    }

    /** On the leader: performs the next step. Completes when it is done, or immediately if there is none. */
    public CompletableFuture<Void> step(
            Function<String, CompletableFuture<Void>> add, Function<String, CompletableFuture<Void>> remove) {
        List<String> missing = missing();
        if (!missing.isEmpty()) {
            return add.apply(next(missing));
        }
        String leaving = desired.isEmpty() ? null : leaving();
        if (leaving == null) {
            return CompletableFuture.completedFuture(null);
        }
        LOG.info("group {}: removing member {}", group.name(), leaving);
        return remove.apply(leaving);
    }

    /** The addresses of the desired members that have not been added yet. */
    private List<String> missing() {
        Map<String, String> missing = new HashMap<>(desired);
        for (String member : group.members()) {
            missing.values().remove(group.idOf(member));
            missing.remove(group.addressOf(member));
        }
        return new ArrayList<>(missing.keySet());
    }

    /** Names of members that are not desired. */
    private List<String> surplus() {
        List<String> surplus = new ArrayList<>(group.members());
        surplus.removeIf(member -> desired.containsValue(group.idOf(member))
                || group.idOf(member).isEmpty() && desired.containsKey(group.addressOf(member)));
        return surplus;
    }

    /** Picks round-robin, so that an unreachable member does not block the others. */
    private synchronized String next(List<String> missing) {
        missing.sort(null);
        return missing.get(Math.floorMod(turn++, missing.size()));
    }

    /** Returns the next member to remove, or null if there is none. */
    private @Nullable String leaving() {
        List<String> leaving = surplus();
        leaving.remove(group.self());
        if (leaving.isEmpty()) {
            return null;
        }
        Set<String> alive = new HashSet<>(Set.of(group.addressOf(group.self())));
        for (GroupStatus.Follower follower : group.status().followers()) {
            if (follower.alive()) {
                alive.add(follower.peer());
            }
        }
        String first = leaving.stream()
                .filter(member -> !alive.contains(group.addressOf(member)))
                .findFirst()
                .orElse(leaving.getFirst());
        List<String> others = new ArrayList<>(group.members());
        others.remove(first);
        // For the first election timeout of its term, JRaft reports every follower as alive.
        long left = others.stream()
                .filter(member -> alive.contains(group.addressOf(member)))
                .filter(member -> member.equals(group.self()) || group.hasAcknowledged(member))
                .count();
        if (left <= others.size() / 2) {
            throw new IllegalStateException("cannot remove " + first + ": the remaining members would have no quorum");
        }
        return first;
    }
}

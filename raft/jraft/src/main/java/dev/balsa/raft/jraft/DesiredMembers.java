package dev.balsa.raft.jraft;

import dev.balsa.raft.GroupStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which members a group is to have, and the steps that lead there: first whoever is missing comes in, and has all data
 * before it counts; then whoever is not desired leaves, the dead first. A leader that is not desired stays until
 * another one leads. Nothing is kept of a step: the next leader compares anew.
 *
 * <p>Members are known by their ids, as far as these were told: one that has moved is desired where it was, or is where
 * it is not yet desired, and who is at the other address may be anybody.
 *
 * <p>Thread-safe.
 */
final class DesiredMembers {
    private static final Logger LOG = LoggerFactory.getLogger(DesiredMembers.class);

    private final GroupView group;
    private final MemberNames names;
    private final AddressBook book;
    /** Ids by address. */
    private volatile Map<String, String> desired = Map.of();
    private int turn;

    DesiredMembers(GroupView group, MemberNames names, AddressBook book) {
        this.group = group;
        this.names = names;
        this.book = book;
    }

    /** @param idsByAddress empty: the members stay as they are */
    void setDesiredMembers(Map<String, String> idsByAddress) {
        desired = Map.copyOf(idsByAddress);
    }

    /** Whether a replica at that address is to be a member; null = nothing is desired. */
    @Nullable Boolean isDesired(String address) {
        return desired.isEmpty() ? null : desired.containsKey(address);
    }

    /** Whether there is nothing left to do. */
    boolean areThere() {
        return desired.isEmpty() || missing().isEmpty() && surplus().isEmpty();
    }

    /** On the leader: the next step. Completes when it is done; at once if there is none. */
    CompletableFuture<Void> step(Membership membership) {
        List<String> missing = missing();
        if (!missing.isEmpty()) {
            return membership.add(next(missing));
        }
        String leaving = desired.isEmpty() ? null : leaving();
        if (leaving == null) {
            return CompletableFuture.completedFuture(null);
        }
        LOG.info("group {}: {} leaves", group.name(), leaving);
        return membership.remove(leaving);
    }

    /** Addresses of those who are no members yet. */
    private List<String> missing() {
        Map<String, String> missing = new HashMap<>(desired);
        for (String member : group.members()) {
            missing.values().remove(book.idOf(member));
            missing.remove(names.addressOf(member));
        }
        return new ArrayList<>(missing.keySet());
    }

    /** Names of members that are not desired. */
    private List<String> surplus() {
        List<String> surplus = new ArrayList<>(group.members());
        surplus.removeIf(member -> desired.containsValue(book.idOf(member))
                || book.idOf(member).isEmpty() && desired.containsKey(names.addressOf(member)));
        return surplus;
    }

    /** One that cannot be reached must not keep the others waiting. */
    private synchronized String next(List<String> missing) {
        missing.sort(null);
        return missing.get(Math.floorMod(turn++, missing.size()));
    }

    /** Who leaves next, null = nobody has to. */
    private @Nullable String leaving() {
        List<String> leaving = surplus();
        leaving.remove(group.self());
        if (leaving.isEmpty()) {
            return null;
        }
        Set<String> alive = new HashSet<>(Set.of(names.self()));
        for (GroupStatus.Follower follower : group.status().followers()) {
            if (follower.alive()) {
                alive.add(follower.peer());
            }
        }
        String first = leaving.stream()
                .filter(member -> !alive.contains(names.addressOf(member))).findFirst().orElse(leaving.getFirst());
        List<String> others = new ArrayList<>(group.members());
        others.remove(first);
        long left = others.stream().filter(member -> alive.contains(names.addressOf(member))).count();
        if (left <= others.size() / 2) {
            throw new IllegalStateException(first + " cannot leave: those who are left would be no majority");
        }
        return first;
    }
}

package dev.balsa.proxy.acl;

import dev.balsa.proto.acl.User;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/*
 * A configuration takes effect by its edits: the differences from the configuration that the node has applied last.
 * An unchanged file, however outdated, therefore changes nothing, and neither does a node with an empty disk.
 *
 *     the edit                                    is applied
 *     deletes a user, or has only new parts       at once
 *     returns to earlier rights, or enables       when the configurations of all nodes agree
 *     returns to an earlier password, or to none  the same, and only if no command has changed the password
 */

/** The users of a node's configuration, and their merge into the users of the cluster. Thread-safe. */
public final class ConfiguredUsers {
    private final UserHistory history;
    private SortedMap<String, String> current = new TreeMap<>();
    /** The configuration that was applied last; null if that is unknown. */
    private @Nullable SortedMap<String, String> applied;

    private volatile Runnable listener = () -> {};

    ConfiguredUsers(UserHistory history) {
        this.history = history;
    }

    /**
     * The outcome of a merge.
     *
     * @param changes the new rules by user, empty for users to delete
     * @param heldBack the users whose edit would bring back something that has been revoked
     */
    public record Merge(SortedMap<String, String> changes, Set<String> heldBack) {}

    /**
     * Returns the users of a configuration with their default user. If that has no password, it gets those of the
     * fallback, provided that {@code requirepass} asks for one.
     *
     * @param fallback the rules of the default user if it is not defined
     */
    public static SortedMap<String, String> withDefault(
            Map<String, String> defined, String fallback, boolean hasRequirepass) {
        SortedMap<String, String> all = new TreeMap<>(defined);
        UserParts parts = UserParts.of(all.computeIfAbsent(User.DEFAULT, _ -> fallback));
        if (hasRequirepass && parts.needsNoPassword()) {
            all.put(
                    User.DEFAULT,
                    parts.withPasswords(UserParts.of(fallback).passwords()).rules());
        }
        return all;
    }

    /** @param last the stored record of the node, or null if it has none that is up to date */
    public synchronized void start(SortedMap<String, String> configured, @Nullable UserRecord last) {
        current = configured;
        applied = last == null || last.configured().rules().isEmpty()
                ? null
                : last.configured().rules();
    }

    /** Sets the listener that stores {@link #toStore} after the applied configuration has changed. It may block. */
    public void onApplied(Runnable store) {
        listener = store;
    }

    /** Returns whether the node has no earlier configuration to compare with. */
    public synchronized boolean isFirst() {
        return applied == null;
    }

    public synchronized boolean isEdited() {
        return applied != null && !applied.equals(current);
    }

    /** Returns the users that the configuration defines differently from these. */
    public synchronized List<String> differingFrom(Definition users) {
        return current.keySet().stream()
                .filter(name -> !Objects.equals(current.get(name), users.rules().get(name)))
                .toList();
    }

    /** Returns the record for other processes. */
    public synchronized UserRecord toTell(long version) {
        return new UserRecord(new Definition(version, current), history.entries());
    }

    /** Returns the record for the next start. */
    public synchronized UserRecord toStore(long version) {
        return new UserRecord(new Definition(version, applied == null ? new TreeMap<>() : applied), history.entries());
    }

    /**
     * Returns the changes that apply the edits to the cluster's users.
     *
     * @param others the configurations of the other nodes; null for a node that has not told its own
     */
    public synchronized Merge merge(Definition inForce, List<@Nullable UserRecord> others) {
        SortedMap<String, String> before = applied == null ? assumed(inForce) : applied;
        Set<String> names = new TreeSet<>(before.keySet());
        names.addAll(current.keySet());
        Merge merge = new Merge(new TreeMap<>(), new TreeSet<>());
        for (String name : names) {
            String rules = current.get(name);
            if (rules == null) {
                if (inForce.rules().containsKey(name)) {
                    merge.changes.put(name, "");
                }
            } else if (!rules.equals(before.get(name))) {
                Edit edit = new Edit(
                        name,
                        parts(before.get(name)),
                        UserParts.of(rules),
                        parts(inForce.rules().get(name)));
                boolean unanimous = others.stream()
                        .allMatch(other -> other != null
                                && rules.equals(other.configured().rules().get(name)));
                if (!isAllowed(edit, unanimous)) {
                    merge.heldBack.add(name);
                } else if (!edit.result().equals(edit.inForce)) {
                    merge.changes.put(name, edit.result().rules());
                }
            }
        }
        return merge;
    }

    /** Without an earlier configuration, the only edit is a password for a default user that has none in force. */
    private SortedMap<String, String> assumed(Definition inForce) {
        SortedMap<String, String> before = new TreeMap<>(current);
        UserParts now = parts(inForce.rules().get(User.DEFAULT));
        if (now != null && now.needsNoPassword()) {
            before.computeIfPresent(
                    User.DEFAULT,
                    (_, rules) ->
                            UserParts.of(rules).withPasswords(now.passwords()).rules());
        }
        return before;
    }

    private static @Nullable UserParts parts(@Nullable String rules) {
        return rules == null ? null : UserParts.of(rules);
    }

    private static List<String> passwords(@Nullable UserParts user) {
        return user == null ? List.of() : user.passwords();
    }

    private boolean isAllowed(Edit edit, boolean unanimous) {
        UserParts result = edit.result();
        UserParts now = edit.inForce;
        List<String> added = new ArrayList<>(result.passwords());
        added.removeAll(Set.copyOf(passwords(now)));
        if (now != null && added.contains(UserParts.NO_PASSWORD)
                || added.stream().anyMatch(password -> history.contains(edit.name, password))) {
            return unanimous && passwords(now).equals(passwords(edit.before));
        }
        return unanimous
                || now == null
                || !(returns(edit.name, now.rights(), result.rights())
                        || result.state().equals("on") && returns(edit.name, now.state(), "on"));
    }

    private boolean returns(String name, String from, String to) {
        return !from.equals(to) && history.contains(name, to);
    }

    /** A user before and after an edit of the configuration, and in the cluster. Null stands for its absence. */
    private record Edit(
            String name,
            @Nullable UserParts before,
            UserParts after,
            @Nullable UserParts inForce) {
        /** The parts that were not edited keep what ACL commands have made of them. */
        UserParts result() {
            if (before == null || inForce == null) {
                return after;
            }
            return new UserParts(
                    after.state().equals(before.state()) ? inForce.state() : after.state(),
                    after.passwords().equals(before.passwords()) ? inForce.passwords() : passwords(before, inForce),
                    after.rights().equals(before.rights()) ? inForce.rights() : after.rights());
        }

        /** Leaves out the passwords that a command has revoked, although the configuration still has them. */
        private List<String> passwords(UserParts old, UserParts now) {
            List<String> kept = after.passwords().stream()
                    .filter(password -> now.passwords().contains(password)
                            || !old.passwords().contains(password))
                    .toList();
            return kept.isEmpty() && !after.passwords().isEmpty()
                    ? now.passwords().stream()
                            .filter(password -> !old.passwords().contains(password))
                            .toList()
                    : kept;
        }
    }

    /** Records that the edits are in force, except those of some users, which the next start tries again. */
    public void applied(Set<String> except) {
        synchronized (this) {
            SortedMap<String, String> before = applied == null ? current : applied;
            SortedMap<String, String> now = new TreeMap<>(current);
            except.forEach(name -> now.compute(name, (_, _) -> before.get(name)));
            if (now.equals(applied)) {
                return;
            }
            history.addChanges(before, now);
            applied = now;
        }
        listener.run();
    }

    /** Records that ACL LOAD or ACL SAVE has made the configuration agree with the users in force. May block. */
    public void replace(SortedMap<String, String> configured) {
        synchronized (this) {
            current = configured;
        }
        applied(Set.of());
    }
}

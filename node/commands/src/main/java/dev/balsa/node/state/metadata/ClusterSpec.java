package dev.balsa.node.state.metadata;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The desired state of the cluster, which the metadata group replicates. The map describes the actual state. A new
 * group is listed here until it is bootstrapped, and has no slots at that point. Immutable.
 *
 * @param version counts the changes
 * @param desired the desired number of groups; 0 keeps the current number
 * @param next the lowest ID that no group has ever had, so that a new group is not mistaken for a removed one
 * @param bootstrapping the node IDs of the initial members, by group ID; a list never changes, because two different
 *     lists would bootstrap the group twice
 * @param policy the preferences for leaders and replicas; the first release cannot read a spec that has any
 */
public record ClusterSpec(
        long version, int desired, int next, SortedMap<Integer, List<String>> bootstrapping, PlacementPolicy policy) {
    /** The initial spec, before any change. */
    public static final ClusterSpec NONE = new ClusterSpec(0, 0, 0, new TreeMap<>(), PlacementPolicy.NONE);

    public ClusterSpec {
        if (desired < 0 || next < 0 || !bootstrapping.isEmpty() && bootstrapping.firstKey() < 0) {
            throw new IllegalArgumentException("no plan of groups");
        }
        bootstrapping = Collections.unmodifiableSortedMap(new TreeMap<>(bootstrapping));
    }

    /** Returns whether no change of the number of groups is pending. */
    public boolean isDone() {
        return desired == 0 && bootstrapping.isEmpty();
    }

    /** Returns the next spec, with another desired number of groups. */
    public ClusterSpec withGroupCount(int count, Collection<Integer> ids) {
        return new ClusterSpec(version + 1, count, nextId(ids), bootstrapping, policy);
    }

    /** Returns the next spec, in which each list of nodes bootstraps one more group. */
    public ClusterSpec bootstrap(Collection<Integer> ids, List<List<String>> initialMembers) {
        TreeMap<Integer, List<String>> more = new TreeMap<>(bootstrapping);
        int id = nextId(ids);
        for (List<String> nodes : initialMembers) {
            more.put(id++, List.copyOf(nodes));
        }
        return new ClusterSpec(version + 1, desired, id, more, policy);
    }

    /** Returns the next spec, in which no group is being bootstrapped. */
    public ClusterSpec bootstrapped() {
        return new ClusterSpec(version + 1, desired, next, new TreeMap<>(), policy);
    }

    /** Returns the next spec, in which the pending change of the number of groups is canceled. */
    public ClusterSpec canceled() {
        return new ClusterSpec(version + 1, 0, next, new TreeMap<>(), policy);
    }

    /** Returns the next spec, with another policy. */
    public ClusterSpec with(PlacementPolicy others) {
        return new ClusterSpec(version + 1, desired, next, bootstrapping, others);
    }

    /** Returns the ID of the next new group, given those in the map. */
    public int nextId(Collection<Integer> ids) {
        int above = next;
        for (int id : ids) {
            above = Math.max(above, id + 1);
        }
        return above;
    }

    /** Encodes the spec for {@link #of}. */
    public byte[] toBytes() {
        List<String> words =
                new ArrayList<>(List.of(Long.toString(version), Integer.toString(desired), Integer.toString(next)));
        bootstrapping.forEach((id, nodes) -> words.add(id + "=" + String.join(",", nodes)));
        words.addAll(policy.words());
        return String.join(" ", words).getBytes(StandardCharsets.US_ASCII);
    }

    /** @throws IllegalArgumentException if the bytes were not produced by {@link #toBytes} */
    public static ClusterSpec of(byte[] bytes) {
        String[] words = new String(bytes, StandardCharsets.US_ASCII).split(" ", -1);
        try {
            TreeMap<Integer, List<String>> bootstrapping = new TreeMap<>();
            PlacementPolicy policy = PlacementPolicy.NONE;
            for (int i = 3; i < words.length; i++) {
                PlacementPolicy more = policy.with(words[i]);
                if (more != null) {
                    policy = more;
                    continue;
                }
                String[] group = words[i].split("=", -1);
                bootstrapping.put(Integer.parseInt(group[0]), List.of(group[1].split(",", -1)));
            }
            return new ClusterSpec(
                    Long.parseLong(words[0]),
                    Integer.parseInt(words[1]),
                    Integer.parseInt(words[2]),
                    bootstrapping,
                    policy);
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("no plan of groups", e);
        }
    }
}

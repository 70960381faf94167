package dev.balsa.node.state.metadata;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The operators' preferences for leaders and replicas, which the controllers follow. Immutable.
 *
 * @param drained the IDs of the nodes that must not lead any group
 * @param leaders the ID of the preferred leader, by group
 * @param chosen the ID of the leader that the load balancer has chosen, by group
 * @param spread the number of nodes that have a replica of each group
 * @param balance the mode of automatic balancing
 */
public record PlacementPolicy(
        SortedSet<String> drained,
        SortedMap<Integer, String> leaders,
        SortedMap<Integer, String> chosen,
        Spread spread,
        Balance balance) {
    public static final PlacementPolicy NONE =
            new PlacementPolicy(new TreeSet<>(), new TreeMap<>(), new TreeMap<>(), Spread.ALL, Balance.ON);
    private static final String DRAINED = "drained=";
    private static final String LEADER = "leader=";
    private static final String CHOSEN = "chosen=";
    private static final String REPLICAS = "replicas=";
    private static final String BALANCE = "balance=";

    /** The mode of automatic balancing of leaders and replicas. NOW balances leaders immediately, then acts as ON. */
    public enum Balance {
        ON,
        OFF,
        NOW
    }

    /**
     * The replication factor of all groups except the metadata group, which every node replicates.
     *
     * @param replicas 0 means all nodes
     * @param whole the ID of the node that has a replica of every group regardless of the factor; empty if there is
     *     none
     */
    public record Spread(int replicas, String whole) {
        public static final Spread ALL = new Spread(0, "");

        /** Returns whether every node has a replica of every group. */
        public boolean isAll() {
            return replicas == 0;
        }
    }

    public PlacementPolicy {
        drained = Collections.unmodifiableSortedSet(new TreeSet<>(drained));
        leaders = Collections.unmodifiableSortedMap(new TreeMap<>(leaders));
        chosen = Collections.unmodifiableSortedMap(new TreeMap<>(chosen));
    }

    /** Returns a copy in which a node is drained, or no longer drained. */
    public PlacementPolicy drain(String node, boolean is) {
        TreeSet<String> changed = new TreeSet<>(drained);
        boolean _ = is ? changed.add(node) : changed.remove(node);
        return new PlacementPolicy(changed, leaders, chosen, spread, balance);
    }

    /** Returns a copy with the preferred leader of a group; null leaves the choice to the cluster. */
    public PlacementPolicy lead(int group, @Nullable String node) {
        TreeMap<Integer, String> changed = new TreeMap<>(leaders);
        String _ = node == null ? changed.remove(group) : changed.put(group, node);
        return new PlacementPolicy(drained, changed, chosen, spread, balance);
    }

    /** Returns a copy with the load balancer's choice of leader for a group. */
    public PlacementPolicy choose(int group, String node) {
        TreeMap<Integer, String> changed = new TreeMap<>(chosen);
        changed.put(group, node);
        return new PlacementPolicy(drained, leaders, changed, spread, balance);
    }

    /** Returns a copy with another replication factor. */
    public PlacementPolicy with(Spread other) {
        return new PlacementPolicy(drained, leaders, chosen, other, balance);
    }

    /** Returns a copy with another balancing mode. */
    public PlacementPolicy with(Balance other) {
        return new PlacementPolicy(drained, leaders, chosen, spread, other);
    }

    /** Returns the policy without its entries for nodes and groups that no longer exist. */
    public PlacementPolicy about(Collection<String> nodes, Collection<Integer> groups) {
        TreeSet<String> there = new TreeSet<>(drained);
        there.retainAll(nodes);
        String whole = nodes.contains(spread.whole) ? spread.whole : "";
        return new PlacementPolicy(
                there,
                about(leaders, nodes, groups),
                about(chosen, nodes, groups),
                new Spread(spread.replicas, whole),
                balance);
    }

    private static SortedMap<Integer, String> about(
            SortedMap<Integer, String> all, Collection<String> nodes, Collection<Integer> groups) {
        TreeMap<Integer, String> left = new TreeMap<>(all);
        left.keySet().retainAll(groups);
        left.values().retainAll(nodes);
        return left;
    }

    /** Returns the text form, which is empty for the default policy. */
    public String text() {
        return String.join(" ", words());
    }

    /** @param text the output of {@link #text}; unknown words are ignored */
    public static PlacementPolicy of(String text) {
        PlacementPolicy policy = NONE;
        for (String word : text.split(" ", -1)) {
            PlacementPolicy more = policy.with(word);
            policy = more == null ? policy : more;
        }
        return policy;
    }

    /** Returns the words of the text form. */
    List<String> words() {
        List<String> words = new ArrayList<>();
        drained.forEach(node -> words.add(DRAINED + node));
        leaders.forEach((group, node) -> words.add(LEADER + group + ":" + node));
        chosen.forEach((group, node) -> words.add(CHOSEN + group + ":" + node));
        if (!spread.isAll()) {
            words.add(REPLICAS + spread.replicas + ":" + spread.whole);
        }
        if (balance != Balance.ON) {
            words.add(BALANCE + balance);
        }
        return words;
    }

    /** Returns a copy with one of {@link #words} applied, or null if the word is not recognized. */
    @Nullable
    PlacementPolicy with(String word) {
        if (word.startsWith(DRAINED)) {
            return drain(word.substring(DRAINED.length()), true);
        }
        String value = word.substring(word.indexOf('=') + 1);
        int colon = value.indexOf(':');
        if (word.startsWith(LEADER)) {
            return lead(Integer.parseInt(value.substring(0, colon)), value.substring(colon + 1));
        }
        if (word.startsWith(CHOSEN)) {
            return choose(Integer.parseInt(value.substring(0, colon)), value.substring(colon + 1));
        }
        if (word.startsWith(BALANCE)) {
            return with(Balance.valueOf(value));
        }
        if (word.startsWith(REPLICAS)) {
            return with(new Spread(Integer.parseInt(value.substring(0, colon)), value.substring(colon + 1)));
        }
        return null;
    }
}

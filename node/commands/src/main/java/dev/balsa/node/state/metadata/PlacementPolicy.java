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
 * @param drained ids of the nodes that are to lead nothing
 * @param leaders ids of nodes, by the groups that they are to lead
 * @param chosen the same as the balance has chosen them, by their load
 * @param spread how many nodes have a replica of each group
 * @param balance what else leaders and replicas do
 */
public record PlacementPolicy(SortedSet<String> drained, SortedMap<Integer, String> leaders, SortedMap<Integer,
        String> chosen,
        Spread spread, Balance balance) {
    public static final PlacementPolicy NONE =
            new PlacementPolicy(new TreeSet<>(), new TreeMap<>(), new TreeMap<>(), Spread.ALL, Balance.ON);
    private static final String DRAINED = "drained=";
    private static final String LEADER = "leader=";
    private static final String CHOSEN = "chosen=";
    private static final String REPLICAS = "replicas=";
    private static final String BALANCE = "balance=";

    /** Whether leaders and replicas spread over the nodes by themselves; NOW: leaders at once, and then as ON. */
    public enum Balance { ON, OFF, NOW }

    /**
     * How many nodes have a replica of each group but the first one, which all have.
     *
     * @param replicas 0: all
     * @param whole id of the node that has every group whatever the number; empty: none
     */
    public record Spread(int replicas, String whole) {
        public static final Spread ALL = new Spread(0, "");

        /** Whether each node has every group. */
        public boolean isAll() {
            return replicas == 0;
        }
    }

    public PlacementPolicy {
        drained = Collections.unmodifiableSortedSet(new TreeSet<>(drained));
        leaders = Collections.unmodifiableSortedMap(new TreeMap<>(leaders));
        chosen = Collections.unmodifiableSortedMap(new TreeMap<>(chosen));
    }

    /** The same where a node is to lead nothing, or may lead again. */
    public PlacementPolicy drain(String node, boolean is) {
        TreeSet<String> changed = new TreeSet<>(drained);
        boolean _ = is ? changed.add(node) : changed.remove(node);
        return new PlacementPolicy(changed, leaders, chosen, spread, balance);
    }

    /** The same where a node is to lead a group; null: whoever the cluster chooses. */
    public PlacementPolicy lead(int group, @Nullable String node) {
        TreeMap<Integer, String> changed = new TreeMap<>(leaders);
        String _ = node == null ? changed.remove(group) : changed.put(group, node);
        return new PlacementPolicy(drained, changed, chosen, spread, balance);
    }

    /** The same where the balance has a node lead a group. */
    public PlacementPolicy choose(int group, String node) {
        TreeMap<Integer, String> changed = new TreeMap<>(chosen);
        changed.put(group, node);
        return new PlacementPolicy(drained, leaders, changed, spread, balance);
    }

    /** The same with replicas on more or fewer nodes. */
    public PlacementPolicy with(Spread other) {
        return new PlacementPolicy(drained, leaders, chosen, other, balance);
    }

    /** The same with leaders and replicas that move, or do not. */
    public PlacementPolicy with(Balance other) {
        return new PlacementPolicy(drained, leaders, chosen, spread, other);
    }

    /** Returns the policy without its entries for nodes and groups that no longer exist. */
    public PlacementPolicy about(Collection<String> nodes, Collection<Integer> groups) {
        TreeSet<String> there = new TreeSet<>(drained);
        there.retainAll(nodes);
        String whole = nodes.contains(spread.whole) ? spread.whole : "";
        return new PlacementPolicy(there, about(leaders, nodes, groups), about(chosen, nodes, groups),
                new Spread(spread.replicas, whole), balance);
    }

    private static SortedMap<Integer, String> about(SortedMap<Integer, String> all, Collection<String> nodes,
            Collection<Integer> groups) {
        TreeMap<Integer, String> left = new TreeMap<>(all);
        left.keySet().retainAll(groups);
        left.values().retainAll(nodes);
        return left;
    }

    /** Returns the text form, which is empty for the default policy. */
    public String text() {
        return String.join(" ", words());
    }

    /** @param text by {@link #text}; other words are passed over */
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

    /** The same with one of {@link #words} more; null: it is no such word. */
    @Nullable PlacementPolicy with(String word) {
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

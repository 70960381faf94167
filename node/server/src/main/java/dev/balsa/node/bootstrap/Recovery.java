package dev.balsa.node.bootstrap;

import dev.balsa.node.status.NodeStatus;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A recovery from a lost quorum. Every node publishes the last one that it knows, and nodes with different recoveries
 * cannot open Raft connections to each other, which fences the old members. Immutable.
 *
 * @param generation counts the recoveries of the cluster
 * @param id distinguishes two recoveries of one generation
 * @param epoch the highest epoch of the cluster map before the recovery
 * @param survivors the IDs of the nodes that stay; the first removes the others from the map
 * @param seeds for each group without a quorum, the survivor whose log it continues
 */
public record Recovery(
        long generation, String id, long epoch, List<String> survivors, SortedMap<Integer, String> seeds) {

    /** The state of a cluster that has never been recovered. */
    public static final Recovery NONE = new Recovery(0, "", 0, List.of(), new TreeMap<>());

    private static final Pattern TEXT = Pattern.compile(
            "[1-9][0-9]{0,8} [0-9a-f]{40} [0-9]{1,18} [0-9a-f]{40}(,[0-9a-f]{40})*+( [0-9]{1,5}=[0-9a-f]{40})++");

    public Recovery {
        survivors = List.copyOf(survivors);
        seeds = Collections.unmodifiableSortedMap(new TreeMap<>(seeds));
    }

    /** Returns a new recovery that follows this one. */
    public Recovery next(long mapEpoch, List<String> staying, SortedMap<Integer, String> chosen) {
        return new Recovery(generation + 1, NodeIdentity.random(), mapEpoch, staying, chosen);
    }

    /** Returns the name that both sides of a Raft connection must have. */
    public String clusterName() {
        return generation == 0 ? "balsa" : "balsa-recovered-" + generation + "-" + shortId();
    }

    /** Returns the first hex digits of the ID, or an empty string if there was no recovery. */
    public String shortId() {
        return generation == 0 ? "" : id.substring(0, 8);
    }

    public String text() {
        return generation == 0
                ? ""
                : generation + " " + id + " " + epoch + " " + String.join(",", survivors)
                        + seeds.entrySet().stream()
                                .map(seed -> " " + seed.getKey() + "=" + seed.getValue())
                                .collect(Collectors.joining());
    }

    /** Returns the recovery in a node's status. */
    public static Recovery of(NodeStatus status) {
        return parse(status.recovery());
    }

    /** @throws IllegalArgumentException if the text was not produced by {@link #text} */
    public static Recovery parse(String text) {
        if (text.isEmpty()) {
            return NONE;
        }
        if (!TEXT.matcher(text).matches()) {
            throw new IllegalArgumentException("invalid description of a recovery");
        }
        String[] words = text.split(" ", -1);
        TreeMap<Integer, String> seeds = new TreeMap<>();
        for (int i = 4; i < words.length; i++) {
            String[] seed = words[i].split("=", -1);
            seeds.put(Integer.parseInt(seed[0]), seed[1]);
        }
        return new Recovery(
                Long.parseLong(words[0]), words[1], Long.parseLong(words[2]), List.of(words[3].split(",", -1)), seeds);
    }
}

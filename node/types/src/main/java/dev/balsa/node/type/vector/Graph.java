package dev.balsa.node.type.vector;

import java.util.BitSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/*
 * Malkov and Yashunin, "Efficient and robust approximate nearest neighbor search using Hierarchical Navigable Small
 * World graphs", 2018. Here every link is mutual, as the dump format of Redis requires. A removal can then find all
 * links to a node and reconnect its neighbors, so the graph needs no tombstones.
 *
 * The result of an operation depends only on the nodes, their numbers and the order of their links.
 */

/** An HNSW graph over {@link Nodes}, some of which may not be linked yet. Owned by the engine thread. */
public final class Graph {
    /** The highest layer. */
    static final int LEVEL_MAX = 16;

    private static final int NONE = -1;

    private final Nodes nodes;
    private final int m;
    /** A linked node of the highest level; of several, the one with the lowest number. */
    private int entry = NONE;
    /** Tells the linked nodes from the others. */
    private final IntPredicate linked;
    /** The linked nodes above layer 0, among which the next entry is found. */
    private final BitSet upper;

    private final NodeSet visited = new NodeSet();

    /** Creates a graph in which the nodes that {@code linked} accepts are linked already. */
    public Graph(Nodes nodes, IntPredicate linked) {
        this.nodes = nodes;
        this.m = nodes.shape().m();
        this.linked = linked;
        this.upper = new BitSet();
        IntStream.range(0, nodes.size()).filter(linked).forEach(this::offerEntry);
    }

    /** Creates the graph of a fork of the other graph's nodes. The other graph is not used afterwards. */
    Graph(Nodes nodes, Graph other) {
        this.nodes = nodes;
        this.m = other.m;
        this.linked = other.linked;
        this.entry = other.entry;
        this.upper = other.upper;
    }

    /** Returns the level for a hash: each level is {@code m} times as rare as the one below it. */
    public static int level(long hash, int m) {
        int level = 0;
        for (long left = hash >>> 1; m > 1 && level < LEVEL_MAX && left % m == 0; left /= m) {
            level++;
        }
        return level;
    }

    public int topLevel() {
        return entry == NONE ? 0 : nodes.level(entry);
    }

    private void findEntry(int except) {
        entry = NONE;
        upper.stream().filter(node -> node != except).forEach(this::offerEntry);
        for (int node = 0; entry == NONE && node < nodes.size(); node++) {
            entry = node != except && linked.test(node) ? node : NONE;
        }
    }

    private void offerEntry(int node) {
        upper.set(node, nodes.level(node) > 0);
        if (entry == NONE || nodes.level(node) > topLevel() || nodes.level(node) == topLevel() && node < entry) {
            entry = node;
        }
    }

    // -- searching --------------------------------------------------------------------------------------------------

    /**
     * Returns up to {@code ef} close nodes that a filter accepts.
     *
     * @param visitsMax the number of nodes after which the search ends
     */
    public Nearest search(long vector, int ef, @Nullable IntPredicate filter, long visitsMax) {
        return entry == NONE ? new Nearest() : search(vector, descend(vector, 0), 0, ef, filter, visitsMax);
    }

    /** Returns the match that a greedy search of the layers above {@code layer} ends with. */
    private long descend(long vector, int layer) {
        Batch batch = new Batch(m);
        long best = Nearest.match(nodes.distance(vector, entry), entry);
        for (int above = topLevel(); above > layer; above--) {
            long before;
            do {
                before = best;
                int count = nodes.links(Nearest.node(before), above, batch.nodes);
                nodes.measure(vector, batch, count);
                for (int i = 0; i < count; i++) {
                    best = Math.min(best, batch.match(i));
                }
            } while (best != before);
        }
        return best;
    }

    private Nearest search(long vector, long start, int layer, int ef, @Nullable IntPredicate filter, long visitsMax) {
        Nearest found = new Nearest();
        Nearest candidates = new Nearest(); // Complemented, so that the top is the closest.
        Batch batch = new Batch(2 * m);
        visited.clear(nodes.size());
        int _ = visited.addAll(new int[] {Nearest.node(start)}, 1);
        candidates.add(~start);
        if (filter == null || filter.test(Nearest.node(start))) {
            found.add(start);
        }
        while (candidates.size() > 0
                && visited.size() < visitsMax
                && (found.size() < ef || ~candidates.top() <= found.top())) {
            int count =
                    visited.addAll(batch.nodes, nodes.links(Nearest.node(~candidates.removeTop()), layer, batch.nodes));
            nodes.measure(vector, batch, count);
            for (int i = 0; i < count; i++) {
                long match = batch.match(i);
                if (found.size() < ef || match < found.top()) {
                    candidates.add(~match);
                    if (filter == null || filter.test(Nearest.node(match))) {
                        found.offer(match, ef);
                    }
                }
            }
        }
        return found;
    }

    // -- linking ----------------------------------------------------------------------------------------------------

    /**
     * Links a node that has no links.
     *
     * @param visitsMax the number of nodes after which the search of a layer ends
     */
    public void link(int node, int ef, long visitsMax) {
        if (entry != NONE) {
            int top = Math.min(nodes.level(node), topLevel());
            long start = descend(nodes.vectorAt(node), top);
            for (int layer = top; layer >= 0; layer--) {
                long[] candidates = search(nodes.vectorAt(node), start, layer, Math.max(ef, m), null, visitsMax)
                        .sorted();
                connect(node, layer, candidates);
                start = candidates[0];
            }
        }
        offerEntry(node);
    }

    /**
     * Links a node that has no links to given neighbors, as far as they are linked and have room.
     *
     * @param neighbors for each layer; negative numbers are skipped
     */
    public void link(int node, int[][] neighbors) {
        for (int layer = 0; layer < neighbors.length && layer <= nodes.level(node); layer++) {
            for (int to : neighbors[layer]) {
                if (to >= 0
                        && linked.test(to)
                        && hasRoom(to, layer)
                        && hasRoom(node, layer)
                        && !nodes.hasLink(node, layer, to)) {
                    join(node, to, layer);
                }
            }
        }
        offerEntry(node);
    }

    private boolean hasRoom(int node, int layer) {
        return layer <= nodes.level(node)
                && nodes.degree(node, layer) < nodes.shape().linksMax(layer);
    }

    /** Prefers candidates in different directions: those that are closer to the node than to its other neighbors. */
    private void connect(int node, int layer, long[] candidates) {
        for (int i = 0;
                i < candidates.length
                        && nodes.degree(node, layer) < nodes.shape().linksMax(layer);
                i++) {
            if (!isBehindNeighbor(node, layer, candidates[i])) {
                tryLink(node, layer, candidates[i], false);
            }
        }
        for (int i = 0; i < candidates.length && nodes.degree(node, layer) < m / 2; i++) {
            tryLink(node, layer, candidates[i], true);
        }
        int closest = Nearest.node(candidates[0]);
        if (nodes.degree(node, layer) == 0 && closest != node) {
            // The node takes the place of a link, which keeps both ends reachable.
            int other = nodes.links(closest, layer)[0];
            cut(closest, other, layer);
            join(node, closest, layer);
            join(node, other, layer);
        }
    }

    private boolean isBehindNeighbor(int node, int layer, long candidate) {
        for (int neighbor : nodes.links(node, layer)) {
            if (nodes.between(neighbor, Nearest.node(candidate)) < Nearest.distance(candidate)) {
                return true;
            }
        }
        return false;
    }

    /** @param urgent whether a full candidate also gives up a link that is shorter than the new one */
    private void tryLink(int node, int layer, long candidate, boolean urgent) {
        int to = Nearest.node(candidate);
        if (to == node || nodes.hasLink(node, layer, to)) {
            return;
        }
        if (nodes.degree(to, layer) == nodes.shape().linksMax(layer)) {
            int dropped = dispensable(to, layer, node, urgent ? Float.NEGATIVE_INFINITY : Nearest.distance(candidate));
            if (dropped == NONE) {
                return;
            }
            cut(to, dropped, layer);
        }
        join(node, to, layer);
    }

    /**
     * Returns the neighbor that a full node gives up for a newcomer: the farthest one that lies behind the newcomer, or
     * else the farthest one. A neighbor with few links keeps them.
     */
    private int dispensable(int full, int layer, int newcomer, float beyond) {
        Nearest farthest = new Nearest();
        Batch neighbors = new Batch(2 * m);
        int count = nodes.links(full, layer, neighbors.nodes);
        nodes.measure(nodes.vectorAt(full), neighbors, count);
        for (int i = 0; i < count; i++) {
            if (neighbors.distances[i] > beyond && nodes.degree(neighbors.nodes[i], layer) > Math.max(1, m / 2)) {
                farthest.add(neighbors.match(i));
            }
        }
        int fallback = farthest.size() == 0 ? NONE : Nearest.node(farthest.top());
        while (farthest.size() > 0) {
            long match = farthest.removeTop();
            if (nodes.between(newcomer, Nearest.node(match)) < Nearest.distance(match)) {
                return Nearest.node(match);
            }
        }
        return fallback;
    }

    private void join(int a, int b, int layer) {
        nodes.addLink(a, layer, b);
        nodes.addLink(b, layer, a);
    }

    private void cut(int a, int b, int layer) {
        nodes.removeLink(a, layer, b);
        nodes.removeLink(b, layer, a);
    }

    // -- removing ---------------------------------------------------------------------------------------------------

    /** Removes the links of a node, and reconnects its neighbors. */
    void unlink(int node) {
        if (node == entry) {
            findEntry(node);
        }
        for (int layer = 0; layer <= nodes.level(node); layer++) {
            int[] neighbors = nodes.links(node, layer);
            for (int neighbor : neighbors) {
                cut(node, neighbor, layer);
            }
            reconnect(neighbors, layer);
        }
    }

    /**
     * Joins the closest pairs among the former neighbors of a node. A pair is joined if both have lost a link without
     * replacement, or if no other link connects their parts of the neighborhood (Kruskal's algorithm).
     */
    private void reconnect(int[] neighbors, int layer) {
        int count = neighbors.length;
        int[] parts = IntStream.range(0, count).toArray();
        Nearest pairs = new Nearest();
        for (int a = 0; a < count; a++) {
            for (int b = 0; b < a; b++) {
                if (nodes.hasLink(neighbors[a], layer, neighbors[b])) {
                    merge(parts, a, b);
                } else {
                    pairs.add(Nearest.match(nodes.between(neighbors[a], neighbors[b]), a * count + b));
                }
            }
        }
        boolean[] replaced = new boolean[count];
        for (long pair : pairs.sorted()) {
            int a = Nearest.node(pair) / count;
            int b = Nearest.node(pair) % count;
            int degree = Math.max(nodes.degree(neighbors[a], layer), nodes.degree(neighbors[b], layer));
            boolean wanted = parts[a] != parts[b] || !replaced[a] && !replaced[b] && degree < m;
            if (wanted && degree < nodes.shape().linksMax(layer)) {
                join(neighbors[a], neighbors[b], layer);
                merge(parts, a, b);
                replaced[a] = true;
                replaced[b] = true;
            }
        }
    }

    private static void merge(int[] parts, int a, int b) {
        int from = parts[a];
        int to = parts[b];
        for (int i = 0; from != to && i < parts.length; i++) {
            parts[i] = parts[i] == from ? to : parts[i];
        }
    }

    /** Unlinks a node that has less than half of the links that a new node gets, and returns whether it has. */
    public boolean unlinkIfSparse(int node) {
        boolean isSparse = nodes.degree(node, 0) < Math.max(1, m / 4);
        if (isSparse) {
            unlink(node);
            upper.clear(node);
        }
        return isSparse;
    }

    /** Removes a node. The last node takes its number. */
    public void remove(int node) {
        unlink(node);
        int last = nodes.size() - 1;
        boolean renumbered = last != node && linked.test(last);
        for (int layer = 0; renumbered && layer <= nodes.level(last); layer++) {
            for (int neighbor : nodes.links(last, layer)) {
                nodes.replaceLink(neighbor, layer, last, node);
            }
        }
        nodes.remove(node);
        upper.clear(node);
        upper.clear(last);
        if (renumbered) {
            entry = entry == last ? node : entry;
            offerEntry(node);
        }
    }
}

package dev.balsa.node.type.json;

import dev.balsa.node.engine.memory.Relocator;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/**
 * Relocates the nodes of a {@link Rope} and of the ropes within it, depth first and in steps. The position is a path of
 * indexes, so it stays usable if the document changes. Owned by the engine thread.
 */
final class RopeCompaction {
    private final MemorySegment memory;
    /** For each depth, the number of nodes below the current one that are finished. */
    private final List<Integer> path = new ArrayList<>();

    private boolean advanced;
    private boolean paused;

    RopeCompaction(MemorySegment memory) {
        this.memory = memory;
    }

    boolean isDone() {
        return !paused;
    }

    /** Continues within the budget, but finishes at least one node. Returns the reference of the root. */
    long step(long root, Relocator relocator) {
        advanced = false;
        paused = false;
        return visit(root, 0, relocator);
    }

    private long visit(long old, int depth, Relocator relocator) {
        long node = relocator.move(old);
        if (depth == path.size()) {
            path.add(0);
        }
        int[] index = {0};
        Rope.replaceEachBelow(memory, node, child -> {
            if (index[0]++ < path.get(depth)) {
                return child;
            }
            paused |= advanced && !relocator.hasBudget();
            long moved = paused ? child : visit(child, depth + 1, relocator);
            if (!paused) {
                path.set(depth, index[0]);
                advanced = true;
            }
            return moved;
        });
        if (!paused) {
            path.subList(depth, path.size()).clear();
        }
        return node;
    }
}

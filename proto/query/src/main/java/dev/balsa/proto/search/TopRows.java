package dev.balsa.proto.search;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** Keeps the first rows in an order. Used once. */
public final class TopRows {
    private final Comparator<ResultRow> order;
    private final long most;
    private final HeapBudget budget;
    private final PriorityQueue<ResultRow> kept;

    public TopRows(Comparator<ResultRow> order, long most, HeapBudget budget) {
        this.order = order;
        this.most = most;
        this.budget = budget;
        this.kept = new PriorityQueue<>(order.reversed());
    }

    public void add(ResultRow row) {
        if (kept.size() == most) {
            if (most == 0 || order.compare(row, kept.element()) >= 0) {
                return;
            }
            budget.spend(-kept.remove().heapBytes());
        }
        budget.spend(row.heapBytes());
        kept.add(row);
    }

    /** Returns the row that another must precede in order to be kept; null while there is room. */
    public @Nullable ResultRow last() {
        return kept.size() == most ? kept.peek() : null;
    }

    /** Returns the rows in any order. */
    public List<ResultRow> rows() {
        return List.copyOf(kept);
    }
}

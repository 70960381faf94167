package dev.balsa.node.type.jsonpath;

import dev.balsa.node.type.json.Entries;
import dev.balsa.node.type.json.Node;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * A sequence of segments, each of which selects children of the nodes that the previous one has selected.
 *
 * @param absolute whether it starts at the root ({@code $}) or at the current node of a filter ({@code @})
 */
record Query(boolean absolute, List<Segment> segments) {
    /** @param descends whether the selectors also apply to all descendants */
    record Segment(boolean descends, List<Selector> selectors) {}

    /** What one evaluation of a path shares. */
    record Scope(Node root, Budget budget) {
        /** Selects a node. A single one is cheap, because filters select many of them briefly. */
        void keep(Node node, List<Node> selected) {
            if (!selected.isEmpty()) {
                budget.select();
            }
            selected.add(node);
        }
    }

    boolean isSingular() {
        for (Segment segment : segments) {
            if (segment.descends()
                    || segment.selectors().size() > 1
                    || !segment.selectors().getFirst().isSingular()) {
                return false;
            }
        }
        return true;
    }

    List<Node> select(Node current, Scope scope) {
        scope.budget().spend(1);
        List<Node> nodes = List.of(absolute ? scope.root() : current);
        for (int i = 0; i < segments.size() && !nodes.isEmpty(); i++) {
            Segment segment = segments.get(i);
            List<Node> selected = new ArrayList<>();
            for (Node node : nodes) {
                if (segment.descends()) {
                    descend(node, segment, scope, selected);
                } else {
                    select(node, segment, scope, selected);
                }
            }
            nodes = selected;
        }
        return nodes;
    }

    private static void select(Node node, Segment segment, Scope scope, List<Node> selected) {
        if (node.value().isContainer()) {
            for (Selector selector : segment.selectors()) {
                scope.budget().spend(1);
                selector.select(node, scope, selected);
            }
        }
    }

    /** Visits the containers in preorder. The stack is explicit, because filters nest these traversals. */
    private static void descend(Node top, Segment segment, Scope scope, List<Node> selected) {
        record Open(Node node, Entries entries) {}
        ArrayDeque<Open> stack = new ArrayDeque<>();
        for (Node node = top; node != null; ) {
            if (node.value().isContainer()) {
                select(node, segment, scope, selected);
                stack.push(new Open(node, node.value().entries()));
            }
            while (!stack.isEmpty() && !stack.getFirst().entries().next()) {
                stack.pop();
            }
            scope.budget().spend(1);
            node = stack.isEmpty()
                    ? null
                    : stack.getFirst().node().child(stack.getFirst().entries());
        }
    }
}

package dev.balsa.node.type.jsonpath;

import dev.balsa.node.type.json.Entries;
import dev.balsa.node.type.json.JsonValue;
import dev.balsa.node.type.json.Node;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Selects children of an array or an object. */
interface Selector {
    void select(Node container, Query.Scope scope, List<Node> selected);

    default boolean isSingular() {
        return this instanceof Name || this instanceof Index;
    }

    record Name(JsonValue name) implements Selector {
        @Override
        public void select(Node container, Query.Scope scope, List<Node> selected) {
            Entries members = container.value().entries();
            if (container.value().type() == JsonValue.Type.OBJECT && members.find(name)) {
                scope.keep(container.child(members), selected);
            }
        }
    }

    /** @param index counts from the end if it is negative */
    record Index(long index) implements Selector {
        @Override
        public void select(Node container, Query.Scope scope, List<Node> selected) {
            JsonValue array = container.value();
            Entries elements = array.entries();
            if (array.type() == JsonValue.Type.ARRAY && elements.seek(index < 0 ? array.size() + index : index)) {
                scope.keep(container.child(elements), selected);
            }
        }
    }

    record Slice(@Nullable Long start, @Nullable Long end, long step) implements Selector {
        @Override
        public void select(Node container, Query.Scope scope, List<Node> selected) {
            JsonValue array = container.value();
            if (array.type() != JsonValue.Type.ARRAY || step == 0) {
                return;
            }
            int size = array.size();
            long first = bound(start, size, step > 0 ? 0 : size - 1);
            long stop = bound(end, size, step > 0 ? size : -1);
            long lowest = step > 0 ? first : stop + 1;
            long highest = step > 0 ? stop - 1 : first;
            scope.budget().spend(Math.max(0, highest - lowest));
            int before = selected.size();
            Entries elements = array.entries();
            for (boolean more = elements.seek(lowest); more && elements.position() <= highest; more = elements.next()) {
                if ((elements.position() - first) % step == 0) {
                    scope.keep(container.child(elements), selected);
                }
            }
            if (step < 0) {
                Collections.reverse(selected.subList(before, selected.size()));
            }
        }

        private long bound(@Nullable Long given, int size, int otherwise) {
            return given == null
                    ? otherwise
                    : Math.clamp(given < 0 ? size + given : given, step > 0 ? 0 : -1, step > 0 ? size : size - 1);
        }
    }

    /** Selects the children that pass a test. A wildcard is a test that always holds. */
    record Filter(Expression.Test test) implements Selector {
        @Override
        public void select(Node container, Query.Scope scope, List<Node> selected) {
            for (Entries entries = container.value().entries(); entries.next(); ) {
                scope.budget().spend(1);
                Node child = container.child(entries);
                if (test.holds(child, scope)) {
                    scope.keep(child, selected);
                }
            }
        }
    }
}

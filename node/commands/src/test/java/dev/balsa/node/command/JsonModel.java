package dev.balsa.node.command;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The reference for {@link JsonModelTest}: a document as Java lists and maps, with paths that are lists of steps. It
 * shares no code with the product. Each command returns its RESP2 reply.
 */
final class JsonModel {
    /** The JSON null. */
    static final Object NULL = new Object() {
        @Override
        public String toString() {
            return "null";
        }
    };

    /** The document is the only element, so that the root has a parent like every other value. */
    private final List<Object> holder = new ArrayList<>(List.of(new LinkedHashMap<>()));

    /** @param selector a name, an index, or "*" */
    record Step(boolean descends, Object selector) {
        @Override
        public String toString() {
            return (descends ? ".." : "") + "[" + (selector.equals("*") ? "*" : text(selector)) + "]";
        }
    }

    /** The place of a value, which is compared by identity. */
    final class Place {
        final Object container;
        final Object slot;
        final @Nullable Place parent;

        Place(Object container, Object slot, @Nullable Place parent) {
            this.container = container;
            this.slot = slot;
            this.parent = parent;
        }

        Object get() {
            return container instanceof List<?> list
                    ? list.get((Integer) slot)
                    : Objects.requireNonNull(map(container).get(slot));
        }

        void set(Object value) {
            Object _ = container instanceof List<?>
                    ? list(container).set((Integer) slot, value)
                    : map(container).put((String) slot, value);
        }

        List<Place> children() {
            Object value = get();
            List<?> slots = value instanceof List<?> list
                    ? IntStream.range(0, list.size()).boxed().toList()
                    : value instanceof Map<?, ?> map ? List.copyOf(map.keySet()) : List.of();
            return slots.stream().map(child -> new Place(value, child, this)).toList();
        }

        /** Identifies the place within the document. */
        String location() {
            return parent == null ? "" : parent.location() + "/" + text(slot);
        }

        boolean isWithin(Set<String> locations) {
            return parent != null && (locations.contains(parent.location()) || parent.isWithin(locations));
        }
    }

    @SuppressWarnings("unchecked") // Containers hold any value.
    static List<Object> list(Object value) {
        return (List<Object>) value;
    }

    @SuppressWarnings("unchecked") // Containers hold any value.
    static Map<String, Object> map(Object value) {
        return (Map<String, Object>) value;
    }

    static String text(Object value) {
        return switch (value) {
            case String string ->
                '"' + string.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
            case List<?> list -> list.stream().map(JsonModel::text).collect(Collectors.joining(",", "[", "]"));
            case Map<?, ?> map ->
                map.entrySet().stream()
                        .map(member -> text(member.getKey()) + ":" + text(member.getValue()))
                        .collect(Collectors.joining(",", "{", "}"));
            default -> value.toString();
        };
    }

    static Object copy(Object value) {
        if (value instanceof List<?> list) {
            return new ArrayList<>(list.stream().map(JsonModel::copy).toList());
        }
        if (value instanceof Map<?, ?>) {
            Map<String, Object> copy = new LinkedHashMap<>();
            map(value).forEach((name, member) -> copy.put(name, copy(member)));
            return copy;
        }
        return value;
    }

    Place root() {
        return new Place(holder, 0, null);
    }

    List<Place> select(List<Step> path) {
        List<Place> places = List.of(root());
        for (Step step : path) {
            List<Place> selected = new ArrayList<>();
            places.forEach(place -> select(place, step, selected));
            places = selected;
        }
        return places;
    }

    private static void select(Place place, Step step, List<Place> selected) {
        List<Place> children = place.children();
        Object wanted =
                step.selector() instanceof Integer index && index < 0 ? index + children.size() : step.selector();
        children.stream()
                .filter(child -> wanted.equals("*") || wanted.equals(child.slot))
                .forEach(selected::add);
        if (step.descends()) {
            children.forEach(child -> select(child, step, selected));
        }
    }

    private List<Place> distinct(List<Step> path) {
        Set<String> seen = new HashSet<>();
        return select(path).stream().filter(place -> seen.add(place.location())).toList();
    }

    private static List<Place> outermost(List<Place> places) {
        Set<String> all = places.stream().map(Place::location).collect(Collectors.toSet());
        return places.stream().filter(place -> !place.isWithin(all)).toList();
    }

    // -- commands ---------------------------------------------------------------------------------------------------

    Reply get(List<Step> path) {
        return new Reply.Bulk(text(select(path).stream().map(Place::get).toList()));
    }

    /** Replaces the matches, or adds a member that a singular path ends in. */
    Reply set(List<Step> path, UnaryOperator<Object> newValue) {
        List<Place> places = outermost(distinct(path));
        places.forEach(place -> place.set(newValue.apply(place.get())));
        if (!places.isEmpty()) {
            return new Reply.Status("OK");
        }
        if (path.stream().anyMatch(step -> step.descends() || step.selector().equals("*"))) {
            return new Reply.Failure("ERR wrong static path");
        }
        Object parent = select(path.subList(0, path.size() - 1)).stream()
                .map(Place::get)
                .findAny()
                .orElse(NULL);
        if (parent instanceof Map<?, ?> && path.getLast().selector() instanceof String name) {
            map(parent).put(name, newValue.apply(NULL));
            return new Reply.Status("OK");
        }
        return parent instanceof List<?> && path.getLast().selector() instanceof Integer
                ? new Reply.Failure("ERR array index out of range")
                : new Reply.Nil('$');
    }

    /** The algorithm of RFC 7396. */
    static Object merged(Object target, Object patch) {
        if (!(patch instanceof Map<?, ?>)) {
            return copy(patch);
        }
        Map<String, Object> result = target instanceof Map<?, ?> ? map(target) : new LinkedHashMap<>();
        map(patch).forEach((name, value) -> {
            Object _ = value.equals(NULL)
                    ? result.remove(name)
                    : result.put(name, merged(result.getOrDefault(name, NULL), value));
        });
        return result;
    }

    Reply delete(List<Step> path) {
        List<Place> places = outermost(distinct(path));
        Object gone = new Object();
        places.forEach(place -> place.set(gone));
        places.forEach(place -> (place.container instanceof List<?> list
                        ? list
                        : map(place.container).values())
                .removeIf(gone::equals));
        return new Reply.Whole(places.size());
    }

    Reply clear(List<Step> path) {
        List<Place> places = outermost(distinct(path).stream()
                .filter(place -> !place.children().isEmpty()
                        || place.get() instanceof Number number && number.doubleValue() != 0)
                .toList());
        places.forEach(place -> place.set(
                place.get() instanceof Number
                        ? (Object) 0L
                        : place.get() instanceof List<?> ? new ArrayList<>() : new LinkedHashMap<>()));
        return new Reply.Whole(places.size());
    }

    /** Replies for each match of a type, and with nil for the others. */
    <T> Reply each(List<Step> path, boolean writes, Class<T> type, BiFunction<Place, T, Reply> action) {
        List<Place> places = writes ? distinct(path) : select(path);
        List<Object> values = places.stream().map(Place::get).toList();
        return new Reply.Elements(
                '*',
                IntStream.range(0, places.size())
                        .mapToObj(i -> type.isInstance(values.get(i))
                                ? action.apply(places.get(i), type.cast(values.get(i)))
                                : new Reply.Nil('$'))
                        .toList());
    }
}

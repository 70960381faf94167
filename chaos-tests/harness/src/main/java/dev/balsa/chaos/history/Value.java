package dev.balsa.chaos.history;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The argument or result of an operation, in the subset of EDN that histories need. Immutable. */
public sealed interface Value {
    /** No value, or one that is not known yet. */
    record Nil() implements Value {}

    /** An integer. */
    record Int(long number) implements Value {}

    /** A keyword, without its colon. */
    record Word(String name) implements Value {}

    /** A string. */
    record Text(String text) implements Value {}

    /** A vector. */
    record Vector(List<Value> items) implements Value {
        public Vector {
            items = List.copyOf(items);
        }
    }

    /** A map that keeps insertion order. */
    record Table(Map<Value, Value> entries) implements Value {
        public Table {
            entries = new LinkedHashMap<>(entries);
        }
    }

    /** EDN's nil. */
    static Value nil() {
        return new Nil();
    }

    static Value of(long number) {
        return new Int(number);
    }

    static Value word(String name) {
        return new Word(name);
    }

    static Value text(String text) {
        return new Text(text);
    }

    static Value vector(Value... items) {
        return new Vector(List.of(items));
    }

    static Value vector(List<Value> items) {
        return new Vector(items);
    }

    /** A vector of numbers. */
    static Value numbers(List<Long> numbers) {
        List<Value> items = new ArrayList<>(numbers.size());
        for (long number : numbers) {
            items.add(of(number));
        }
        return new Vector(items);
    }

    /** A map of words to values: {@code :a 1, :b 2}. */
    static Value table(Map<String, Value> entries) {
        Map<Value, Value> table = new LinkedHashMap<>();
        entries.forEach((name, value) -> table.put(word(name), value));
        return new Table(table);
    }

    default boolean isNil() {
        return this instanceof Nil;
    }

    /** Returns this value as a number. */
    default long asLong() {
        if (this instanceof Int(long number)) {
            return number;
        }
        throw new IllegalArgumentException(Edn.write(this) + " is not a number");
    }

    /** The items of a vector; none for nil. */
    default List<Value> asList() {
        return switch (this) {
            case Vector(List<Value> items) -> items;
            case Nil() -> List.of();
            case Int _, Word _, Text _, Table _ ->
                throw new IllegalArgumentException(Edn.write(this) + " is not a vector");
        };
    }

    /** The entries of a map. */
    default Set<Map.Entry<Value, Value>> asEntries() {
        if (this instanceof Table(Map<Value, Value> entries)) {
            return entries.entrySet();
        }
        throw new IllegalArgumentException(Edn.write(this) + " is not a map");
    }

    /** Returns a map's value for a keyword, or nil if it has none. */
    default Value get(String name) {
        if (this instanceof Table(Map<Value, Value> entries)) {
            return entries.getOrDefault(word(name), nil());
        }
        throw new IllegalArgumentException(Edn.write(this) + " is not a map");
    }

    /** The name of a keyword, or the text of a string. */
    default String asText() {
        return switch (this) {
            case Word(String name) -> name;
            case Text(String text) -> text;
            case Nil _, Int _, Vector _, Table _ ->
                throw new IllegalArgumentException(Edn.write(this) + " is not a string or keyword");
        };
    }
}

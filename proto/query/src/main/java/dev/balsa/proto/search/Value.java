package dev.balsa.proto.search;

import dev.balsa.proto.resp.RespWriter;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A value in a result row. Immutable. */
public sealed interface Value {
    @SuppressWarnings("ClassInitializationDeadlock") // only this constant creates a Nil
    Value NIL = new Nil();

    /** The value of a missing field. */
    record Nil() implements Value {}

    record Real(double number) implements Value {}

    record Text(String text) implements Value {}

    record Items(List<Value> items) implements Value {}

    /** A loaded value whose text in a reply differs from that of the value with which the steps compute. */
    record Shown(Value computed, String text) implements Value {
        private static final int TAG = 4;
    }

    static Value of(double number) {
        return new Real(number);
    }

    static Value of(boolean condition) {
        return new Real(condition ? 1 : 0);
    }

    static Value of(String text) {
        return new Text(text);
    }

    default Value computed() {
        return this;
    }

    default boolean isNil() {
        return this instanceof Nil;
    }

    /** Returns the value as a number; NaN if it is none. */
    default double number() {
        return this instanceof Text(String text) ? Numbers.parse(text) : Double.NaN;
    }

    default String text() {
        return this instanceof Real(double number) ? Numbers.text(number) : "";
    }

    default List<Value> items() {
        return isNil() ? List.of() : List.of(this);
    }

    default boolean isTrue() {
        return switch (this) {
            case Nil _ -> false;
            case Real(double number) -> number != 0;
            case Text(String text) -> !text.isEmpty();
            case Items(List<Value> items) -> !items.isEmpty();
            case Shown shown -> shown.computed.isTrue();
        };
    }

    /** Estimates the size on the heap. */
    default long heapBytes() {
        return 32
                + switch (this) {
                    case Nil _, Real _ -> 0;
                    case Text(String text) -> 32L + text.length();
                    case Shown(Value computed, String text) -> computed.heapBytes() + 32L + text.length();
                    case Items(List<Value> items) ->
                        items.stream().mapToLong(Value::heapBytes).sum();
                };
    }

    /** A total order for sorting: numbers, texts, lists, and nil. */
    static int compare(Value a, Value b) {
        if (a instanceof Real(double x) && b instanceof Real(double y)) {
            return Double.compare(x + 0.0, y + 0.0);
        }
        if (a instanceof Items(List<Value> x) && b instanceof Items(List<Value> y)) {
            return Arrays.compare(x.toArray(Value[]::new), y.toArray(Value[]::new), Value::compare);
        }
        return rank(a) != rank(b) ? Integer.compare(rank(a), rank(b)) : a.text().compareTo(b.text());
    }

    /** Like {@link #compare}, but nil comes last in both directions. */
    static int compare(Value a, Value b, boolean descending) {
        return descending && !a.isNil() && !b.isNil() ? compare(b, a) : compare(a, b);
    }

    private static int rank(Value value) {
        return value instanceof Real ? 0 : value instanceof Text ? 1 : value instanceof Items ? 2 : 3;
    }

    /** Writes the value as a client gets it. */
    default void reply(RespWriter out) {
        switch (this) {
            case Nil _ -> out.nil();
            case Real _, Text _, Shown _ -> out.bulk(Letters.bytes(text()));
            case Items(List<Value> items) -> {
                out.array(items.size());
                items.forEach(item -> item.reply(out));
            }
        }
    }

    default byte[] toBytes(int expectedBytes) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(expectedBytes);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            write(out);
        } catch (IOException e) {
            throw new UncheckedIOException("in-memory write failed", e);
        }
        return bytes.toByteArray();
    }

    default void write(DataOutputStream out) throws IOException {
        write(0, out);
    }

    /** @param more the number of further items of a list, which the caller writes afterwards */
    default void write(int more, DataOutputStream out) throws IOException {
        out.writeByte(this instanceof Shown ? Shown.TAG : rank(this));
        switch (this) {
            case Shown(Value computed, String text) -> {
                computed.write(out);
                of(text).write(out);
            }
            case Nil _ -> {}
            case Real(double number) -> out.writeDouble(number);
            case Text(String text) -> {
                out.writeInt(text.length());
                out.write(Letters.bytes(text));
            }
            case Items(List<Value> items) -> {
                out.writeInt(items.size() + more);
                for (Value item : items) {
                    item.write(out);
                }
            }
        }
    }

    /** Reads what {@link #write} has written. */
    static Value read(ByteBuffer in) {
        int rank = in.get();
        if (rank == Shown.TAG) {
            return new Shown(read(in), read(in).text());
        }
        if (rank == 1) {
            int length = in.getInt();
            byte[] text = new byte[length];
            in.get(text);
            return of(Letters.of(text));
        }
        if (rank == 2) {
            List<Value> items = new ArrayList<>();
            for (int left = in.getInt(); left > 0; left--) {
                items.add(read(in));
            }
            return new Items(items);
        }
        return rank == 0 ? of(in.getDouble()) : NIL;
    }
}

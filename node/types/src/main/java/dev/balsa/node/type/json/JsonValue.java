package dev.balsa.node.type.json;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.IntConsumer;

/** A value in a document or in an argument. Immutable; one that is a rope is valid until its document changes. */
public final class JsonValue {
    /** The most arrays and objects that may be nested. */
    public static final int DEPTH_MAX = 128;

    public static final JsonValue NULL = new JsonValue(new byte[] {(byte) Tag.NULL}, 0);
    public static final JsonValue FALSE = new JsonValue(new byte[] {(byte) Tag.FALSE}, 0);
    public static final JsonValue TRUE = new JsonValue(new byte[] {(byte) Tag.TRUE}, 0);
    public static final JsonValue EMPTY_ARRAY = new JsonValue(new byte[] {(byte) Tag.ARRAY, 0}, 0);
    public static final JsonValue EMPTY_OBJECT = new JsonValue(new byte[] {(byte) Tag.OBJECT, 0}, 0);

    private final byte[] bytes;
    private final int at;
    private final MemorySegment memory;

    /** The types of values. A number is a double; an integer is another type. */
    public enum Type {
        NULL,
        BOOLEAN,
        INTEGER,
        NUMBER,
        STRING,
        ARRAY,
        OBJECT;

        /** Returns the name in the reply of JSON.TYPE. */
        public String shown() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    JsonValue(byte[] bytes, int at) {
        this(bytes, at, MemorySegment.NULL);
    }

    /** @param memory holds the nodes of a rope */
    JsonValue(byte[] bytes, int at, MemorySegment memory) {
        this.bytes = bytes;
        this.at = at;
        this.memory = memory;
    }

    public static JsonValue of(long integer) {
        Packer packer = new Packer(0);
        packer.integer(integer);
        return packer.value();
    }

    /** @param number must be finite */
    public static JsonValue of(double number) {
        Packer packer = new Packer(0);
        packer.real(number);
        return packer.value();
    }

    /** @param utf8 must be valid UTF-8 */
    public static JsonValue of(byte[] utf8, int start, int end) {
        Packer packer = new Packer(end - start);
        packer.string(utf8, start, end);
        return packer.value();
    }

    byte[] bytes() {
        return bytes;
    }

    int at() {
        return at;
    }

    int end() {
        return Tag.end(bytes, at);
    }

    int tag() {
        return bytes[at] & 0xff;
    }

    MemorySegment memory() {
        return memory;
    }

    boolean isRope() {
        return Tag.isRope(tag());
    }

    long ropeRoot() {
        return (long) Tag.LONG.get(bytes, at + 1);
    }

    /** Returns the length of a string's rope, or the number of the next member in an object's rope. */
    long ropeExtra() {
        return (long) Tag.LONG.get(bytes, at + 1 + Long.BYTES);
    }

    public Type type() {
        int tag = tag();
        if (tag >= Tag.STRING) {
            return Tag.base(tag) == Tag.ARRAY ? Type.ARRAY : Tag.base(tag) == Tag.OBJECT ? Type.OBJECT : Type.STRING;
        }
        return tag <= Tag.SHORT_STRING_MAX
                ? Type.STRING
                : tag < Tag.DECIMAL || tag == Tag.UNSIGNED
                        ? Type.INTEGER
                        : tag == Tag.NULL
                                ? Type.NULL
                                : tag == Tag.FALSE || tag == Tag.TRUE ? Type.BOOLEAN : Type.NUMBER;
    }

    public boolean isContainer() {
        return tag() >= Tag.STRING && Tag.base(tag()) >= Tag.ARRAY;
    }

    public boolean isNumeric() {
        return type() == Type.INTEGER || type() == Type.NUMBER;
    }

    public boolean isTrue() {
        return tag() == Tag.TRUE;
    }

    /** Returns whether this is an integer that fits a long. */
    public boolean isLong() {
        return tag() >= Tag.SMALL_INTEGER && tag() < Tag.DECIMAL;
    }

    /** Returns the 64 bits of an integer. */
    public long longValue() {
        return isLong() ? Tag.integer(bytes, at) : (long) Tag.LONG.get(bytes, at + 1);
    }

    public double doubleValue() {
        return switch (tag()) {
            case Tag.UNSIGNED -> Double.parseDouble(Long.toUnsignedString(longValue()));
            case Tag.FLOAT -> Float.intBitsToFloat((int) Tag.INT.get(bytes, at + 1));
            case Tag.DOUBLE -> Double.longBitsToDouble((long) Tag.LONG.get(bytes, at + 1));
            default -> {
                long value = Tag.integer(bytes, at);
                yield isLong()
                        ? (double) value
                        : Packer.decimalValue(value >> Tag.SCALE_BITS, (int) value & Tag.SCALE_MAX);
            }
        };
    }

    /** Compares two numeric values. Integers are compared exactly. */
    public int compareNumber(JsonValue other) {
        if (type() == Type.INTEGER && other.type() == Type.INTEGER) {
            return isLong() == other.isLong() ? Long.compare(longValue(), other.longValue()) : isLong() ? -1 : 1;
        }
        return Double.compare(doubleValue() + 0.0, other.doubleValue() + 0.0);
    }

    /** Returns the number of bytes of a string, of elements of an array, or of members of an object. */
    public int size() {
        if (!isContainer()) {
            return isRope() ? (int) ropeExtra() : end() - Tag.body(bytes, at);
        }
        if (isRope()) {
            return Rope.count(memory, ropeRoot());
        }
        int values = 0;
        for (int next = Tag.body(bytes, at), end = end(); next < end; next = Tag.end(bytes, next)) {
            values++;
        }
        return type() == Type.OBJECT ? values / 2 : values;
    }

    /** Returns the UTF-8 of a string. */
    public byte[] utf8() {
        if (!isRope()) {
            return Arrays.copyOfRange(bytes, Tag.body(bytes, at), end());
        }
        ByteBuffer all = ByteBuffer.allocate(size());
        for (Entries chunks = entries(); chunks.next(); ) {
            all.put(chunks.value().utf8());
        }
        return all.array();
    }

    /** Returns a cursor over the elements or members of a container. */
    public Entries entries() {
        return new Entries(this);
    }

    /** Returns how many containers are nested in this value, including itself. */
    public int depth() {
        if (!isContainer()) {
            return 0;
        }
        int deepest = 0;
        for (Entries entries = entries(); entries.next(); ) {
            deepest = Math.max(deepest, entries.value().depth());
        }
        return 1 + deepest;
    }

    /**
     * Compares two values deeply. The order of members does not matter.
     *
     * @param mixesNumbers whether an integer can equal a double
     * @param work is told the number of bytes or values that each step compares
     */
    public boolean isEqual(JsonValue other, boolean mixesNumbers, IntConsumer work) {
        if (isNumeric() && other.isNumeric()) {
            return (mixesNumbers || type() == other.type()) && compareNumber(other) == 0;
        }
        if (type() != other.type() || type() == Type.NULL || type() == Type.BOOLEAN) {
            return tag() == other.tag();
        }
        int size = size();
        if (size != other.size()) {
            return false;
        }
        work.accept(isContainer() ? size : size / Long.SIZE);
        if (!isContainer()) {
            return Arrays.equals(utf8(), other.utf8());
        }
        Entries theirs = other.entries();
        for (Entries own = entries(); own.next(); ) {
            if (!(type() == Type.ARRAY ? theirs.next() : theirs.find(own.name()))
                    || !own.value().isEqual(theirs.value(), mixesNumbers, work)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the compact text. */
    @Override
    public String toString() {
        JsonPrinter printer = new JsonPrinter(Integer.MAX_VALUE);
        printer.print(this);
        return new String(printer.array(), 0, printer.length(), StandardCharsets.UTF_8);
    }
}

package dev.balsa.node.type.array;

import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.engine.module.ModuleInput;
import dev.balsa.node.engine.module.ModuleOutput;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.module.ModuleView;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.node.engine.value.ValueSpace;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/*
 *     count    0 | 1 cursor-1    index tag value    index tag value ...
 *
 * Balsa writes every value as a string, which Redis accepts.
 */
/** The RDB format of arrays. Stateless. */
public final class ArrayType implements ModuleType {
    public static final String NAME = "array";

    private static final int STRING = 0;
    private static final int INTEGER = 1;
    private static final int DOUBLE = 2;
    private static final int SHORT_STRING = 3;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String label() {
        return name();
    }

    @Override
    public String encoding() {
        return "sliced-array";
    }

    @Override
    public int rdbType() {
        return RDB_ARRAY;
    }

    @Override
    public int version() {
        return 0;
    }

    @Override
    public ModuleValue read(ModuleInput in, int version, ValueSpace space) throws IOException {
        long count = in.readUnsigned("number of elements", 1, Long.MAX_VALUE);
        long cursor = in.readUnsigned("cursor flag", 0, 1) == 0 ? 0 : in.readUnsigned() + 1;
        LargeArray array = new LargeArray(this, space);
        array.cursor(cursor);
        try {
            for (long i = 0; i < count; i++) {
                long index = in.readUnsigned();
                ByteBuffer value = readValue(in);
                if (index == LargeArray.INDEX_MAX + 1 || !set(array, index, value)) {
                    throw in.problem("impossible or repeated index: " + Long.toUnsignedString(index));
                }
            }
        } catch (IOException | RuntimeException e) {
            array.discard();
            throw e;
        }
        return array;
    }

    @SuppressWarnings("ByteBufferBackingArray") // Every buffer here wraps an array.
    private static boolean set(LargeArray array, long index, ByteBuffer value) {
        return array.set(index, value.array(), value.arrayOffset() + value.position(), value.remaining());
    }

    private static ByteBuffer readValue(ModuleInput in) throws IOException {
        int tag = (int) in.readUnsigned("tag", STRING, SHORT_STRING);
        if (tag != INTEGER && tag != DOUBLE) {
            return in.readString();
        }
        long bits = in.readBits();
        String text = tag == INTEGER ? Long.toString(bits) : text(Double.longBitsToDouble(bits));
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Redis stores a text as a double only if it is the shortest one with a point and without an exponent. */
    private static String text(double value) {
        if (!Double.isFinite(value)) {
            throw new ModuleException("ERR an element is not finite");
        } else if (value == 0) {
            return Double.toString(value);
        }
        boolean isExact = value == Math.rint(value) && Math.abs(value) <= 0x1p62;
        String plain = isExact
                ? Long.toString((long) value)
                : BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
        return plain.indexOf('.') < 0 ? plain + ".0" : plain;
    }

    @Override
    public void write(ModuleView value, ModuleOutput out) throws IOException {
        ArrayReader array = new ArrayReader(value);
        out.writeUnsigned(array.size());
        out.writeUnsigned(array.cursor() == 0 ? 0 : 1);
        if (array.cursor() != 0) {
            out.writeUnsigned(array.cursor() - 1);
        }
        byte[] digits = new byte[Decimal.LENGTH_MAX];
        for (boolean more = array.ceiling(0); more; more = array.next()) {
            out.writeUnsigned(array.index());
            out.writeUnsigned(STRING);
            StringView element = array.value();
            if (element.isNumber()) {
                out.writeString(digits, element.copy(digits));
            } else {
                out.beginString(element.length());
                out.append(element.memory(), element.offset(), element.length());
            }
        }
    }
}

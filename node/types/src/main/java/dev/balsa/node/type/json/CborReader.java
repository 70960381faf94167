package dev.balsa.node.type.json;

import dev.balsa.node.engine.module.ModuleException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Reads CBOR (RFC 8949) with the little-endian typed arrays of RFC 8746 into a packed value. Used once. */
final class CborReader {
    private static final int UNSIGNED = 0;
    private static final int NEGATIVE = 1;
    private static final int BYTES = 2;
    private static final int TEXT = 3;
    private static final int ARRAY = 4;
    private static final int MAP = 5;
    private static final int TAG = 6;
    private static final int INDEFINITE = 31;
    private static final int BREAK = 0xff;
    private static final int TYPED_ARRAY_FIRST = 64;
    private static final int TYPED_ARRAY_LAST = 86;
    private static final int BFLOAT16_ARRAY = 65_536;

    private final ByteBuffer in;
    private final Packer out;

    private CborReader(ByteBuffer in) {
        this.in = in;
        out = new Packer(in.remaining());
    }

    static JsonValue read(ByteBuffer cbor) {
        CborReader reader = new CborReader(cbor);
        try {
            reader.item(0);
        } catch (BufferUnderflowException e) {
            throw invalid("it ends early");
        }
        if (cbor.hasRemaining()) {
            throw invalid("bytes follow the document");
        }
        return reader.out.value();
    }

    private static ModuleException invalid(String problem) {
        return new ModuleException("ERR invalid CBOR: " + problem);
    }

    private void item(int depth) {
        int head = in.get() & 0xff;
        int major = head >> 5;
        if (major >= ARRAY && major <= TAG && depth == JsonValue.DEPTH_MAX) {
            throw invalid(JsonParser.TOO_DEEP);
        }
        switch (major) {
            case UNSIGNED -> out.unsigned(argument(head));
            case NEGATIVE -> {
                long value = argument(head);
                if (value < 0) {
                    throw invalid("an integer is out of range");
                }
                out.integer(-1 - value);
            }
            case TEXT -> text(head);
            case ARRAY, MAP -> container(head, depth + 1);
            case TAG -> typedArray(argument(head));
            default -> simple(head);
        }
    }

    private long argument(int head) {
        int info = head & 31;
        if (info > 27) {
            throw invalid("unsupported item 0x" + Integer.toHexString(head));
        }
        long value = info < 24 ? info : 0;
        for (int left = info < 24 ? 0 : 1 << (info - 24); left > 0; left--) {
            value = value << 8 | (in.get() & 0xff);
        }
        return value;
    }

    /** Reads a length or a count, neither of which can exceed the remaining bytes. */
    private int count(int head) {
        long count = argument(head);
        if (count < 0 || count > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return (int) count;
    }

    private byte[] string(int head, int major) {
        if (head >> 5 != major) {
            throw invalid("unexpected item 0x" + Integer.toHexString(head));
        }
        byte[] bytes = new byte[count(head)];
        in.get(bytes);
        return bytes;
    }

    private void text(int head) {
        byte[] utf8 = string(head, TEXT);
        if (!Utf8.isValid(utf8, 0, utf8.length)) {
            throw invalid("a string is not UTF-8");
        }
        out.string(utf8, 0, utf8.length);
    }

    private void container(int head, int depth) {
        boolean map = head >> 5 == MAP;
        int mark = out.open(map ? Tag.OBJECT : Tag.ARRAY);
        for (int left = (head & 31) == INDEFINITE ? -1 : count(head); left < 0 ? !skipsBreak() : left > 0; left--) {
            if (map) {
                text(in.get() & 0xff);
            }
            item(depth);
        }
        if (map) {
            out.closeWithDuplicates(mark);
        } else {
            out.close(mark);
        }
    }

    private boolean skipsBreak() {
        boolean ends = (in.get() & 0xff) == BREAK;
        in.position(in.position() - (ends ? 0 : 1));
        return ends;
    }

    private void simple(int head) {
        switch (head) {
            case 0xf4 -> out.raw(Tag.FALSE);
            case 0xf5 -> out.raw(Tag.TRUE);
            case 0xf6 -> out.raw(Tag.NULL);
            case 0xf9 -> real(Float.float16ToFloat(in.getShort()));
            case 0xfa -> real(in.getFloat());
            case 0xfb -> real(in.getDouble());
            default -> throw invalid("unsupported item 0x" + Integer.toHexString(head));
        }
    }

    private void real(double value) {
        if (!Double.isFinite(value)) {
            throw invalid("a number is not finite");
        }
        out.real(value);
    }

    /** The low bits of a tag mean: floating point, signed, little-endian, and two bits for the size. */
    private void typedArray(long tag) {
        boolean bfloat = tag == BFLOAT16_ARRAY;
        boolean floats = bfloat || (tag & 0x10) != 0;
        int size = bfloat ? Short.BYTES : (floats ? 2 : 1) << (tag & 3);
        if (!bfloat
                && (tag < TYPED_ARRAY_FIRST
                        || tag > TYPED_ARRAY_LAST
                        || size > Long.BYTES
                        || size > 1 && (tag & 4) == 0)) {
            throw invalid("unsupported tag " + Long.toUnsignedString(tag));
        }
        ByteBuffer elements = ByteBuffer.wrap(string(in.get() & 0xff, BYTES)).order(ByteOrder.LITTLE_ENDIAN);
        int mark = out.open(Tag.ARRAY);
        while (elements.hasRemaining()) {
            long bits = size == 1
                    ? elements.get()
                    : size == 2 ? elements.getShort() : size == 4 ? elements.getInt() : elements.getLong();
            if (floats) {
                real(
                        size == Long.BYTES
                                ? Double.longBitsToDouble(bits)
                                : FloatPrecision.shortest(
                                        size == Short.BYTES && !bfloat
                                                ? Float.float16ToFloat((short) bits)
                                                : Float.intBitsToFloat((int) bits << (bfloat ? Short.SIZE : 0))));
            } else if ((tag & 8) != 0) {
                out.integer(bits);
            } else {
                out.unsigned(bits & (-1L >>> (Long.SIZE - Byte.SIZE * size)));
            }
        }
        out.close(mark);
    }
}

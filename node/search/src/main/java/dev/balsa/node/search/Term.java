package dev.balsa.node.search;

import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.proto.search.Letters;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/*
 * The entries of an index, apart from its text, are keys of one ordered map:
 *
 *     field (2 bytes) | text | 0 | document (4 bytes)   ->   0
 *
 * The text is a tag, or the bytes of a number or a place in an order-preserving encoding.
 */

/**
 * A value under which a document is found.
 *
 * @param field the number of a field, or one of the constants
 */
record Term(int field, String text) {
    /** Added to a field for the term that states that a document has it. */
    static final int PRESENT = 0x4000;
    /** The field whose number is the time at which the key or one of its fields expires. */
    static final int EXPIRY = 0x7ffe;
    /** The field whose entries map a key to its document. */
    static final int KEY = 0x7fff;
    /** Precedes a stem. No word has control characters. */
    static final String STEM = "\1";

    /** Precedes a phonetic code. */
    static final String SOUND = "\2";

    static final int FIELD_BYTES = 2;

    private static final int SUFFIX_BYTES = 1 + Integer.BYTES;

    /** Returns whether the term of a text field is a stem or a sound. */
    static boolean isDerived(String text) {
        return text.startsWith(STEM) || text.startsWith(SOUND);
    }

    static String ofNumber(double number) {
        long bits = Double.doubleToLongBits(number + 0.0);
        return Letters.of(ByteBuffer.allocate(Long.BYTES)
                .putLong(bits ^ (bits >> 63 | Long.MIN_VALUE))
                .array());
    }

    static double number(byte[] bytes, int at) {
        long bits = ByteBuffer.wrap(bytes).getLong(at);
        return Double.longBitsToDouble(bits ^ (~bits >> 63 | Long.MIN_VALUE));
    }

    static byte[] prefix(int field, String text) {
        byte[] prefix = new byte[FIELD_BYTES + text.length()];
        prefix[0] = (byte) (field >> Byte.SIZE);
        prefix[1] = (byte) field;
        for (int i = 0; i < text.length(); i++) {
            prefix[FIELD_BYTES + i] = (byte) text.charAt(i);
        }
        return prefix;
    }

    byte[] key(int document) {
        return ByteBuffer.allocate(FIELD_BYTES + text.length() + SUFFIX_BYTES)
                .putShort((short) field)
                .put(Letters.bytes(text))
                .put((byte) 0)
                .putInt(document)
                .array();
    }

    static int textLength(OrderedMap.Cursor entry) {
        return entry.length() - FIELD_BYTES - SUFFIX_BYTES;
    }

    static String text(OrderedMap.Cursor entry) {
        return new String(entry.key(), FIELD_BYTES, textLength(entry), StandardCharsets.ISO_8859_1);
    }

    static int document(OrderedMap.Cursor entry) {
        byte[] key = entry.key();
        int at = entry.length() - Integer.BYTES;
        return key[at] << 24 | (key[at + 1] & 0xff) << 16 | (key[at + 2] & 0xff) << 8 | (key[at + 3] & 0xff);
    }
}

package dev.balsa.node.type.json;

/** Validates UTF-8 by the table in RFC 3629. Stateless. */
public final class Utf8 {
    private Utf8() {}

    public static boolean isValid(byte[] bytes, int start, int end) {
        int length = 1;
        for (int at = start; at < end && length > 0; at += length) {
            length = sequenceLength(bytes, at, end);
        }
        return length > 0;
    }

    /** Returns the number of bytes of the code point at {@code at}, or 0 if they are invalid. */
    static int sequenceLength(byte[] bytes, int at, int end) {
        int first = bytes[at] & 0xff;
        int length = first < 0x80 ? 1 : first < 0xc2 ? 0 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : first < 0xf5 ? 4 : 0;
        // The range of the second byte excludes overlong forms, surrogates, and code points above U+10FFFF.
        int least = first == 0xe0 ? 0xa0 : first == 0xf0 ? 0x90 : 0x80;
        int most = first == 0xed ? 0x9f : first == 0xf4 ? 0x8f : 0xbf;
        for (int i = 1; i < length; i++, least = 0x80, most = 0xbf) {
            if (at + i == end || (bytes[at + i] & 0xff) < least || (bytes[at + i] & 0xff) > most) {
                return 0;
            }
        }
        return length;
    }
}

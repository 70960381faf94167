package dev.balsa.proxy.config;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Converts losslessly between the bytes of a configuration and text. Valid UTF-8 is decoded. Any other byte, for
 * example of a Latin-1 password, becomes an unpaired surrogate, which valid text never contains. Redis also treats
 * values as raw bytes. Stateless.
 */
public final class ConfigText {
    private static final char KEPT = 0xDC00;
    private static final byte[] MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

    private ConfigText() {}

    public static String of(byte[] bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        while (true) {
            CoderResult result = decoder.decode(in, out, true);
            if (result.isUnderflow()) {
                return out.flip().toString();
            }
            for (int i = result.length(); i > 0; i--) {
                out.put((char) (KEPT | in.get() & 0xff));
            }
        }
    }

    /** Decodes a file. Drops a byte order mark, and detects UTF-16, which some Windows editors write. */
    public static String ofFile(byte[] bytes) {
        if (bytes.length >= 2) {
            int first = (bytes[0] & 0xff) << 8 | bytes[1] & 0xff;
            if (first == 0xFEFF || first == 0xFFFE) {
                return new String(bytes, StandardCharsets.UTF_16);
            }
            if (first != 0 && ((first & 0xff) == 0 || first >> 8 == 0)) {
                return new String(bytes, (first & 0xff) == 0 ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE);
            }
        }
        boolean marked =
                ByteBuffer.wrap(bytes, 0, Math.min(bytes.length, MARK.length)).equals(ByteBuffer.wrap(MARK));
        String text = of(bytes);
        return marked ? text.substring(1) : text;
    }

    /** Returns the bytes from which the text was decoded. */
    public static byte[] bytes(String text) {
        if (text.chars().noneMatch(letter -> letter >> 8 == KEPT >> 8)) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        ByteBuffer out = ByteBuffer.allocate(3 * text.length());
        text.codePoints().forEach(letter -> {
            if (letter >> 8 == KEPT >> 8) {
                out.put((byte) letter);
            } else {
                out.put(Character.toString(letter).getBytes(StandardCharsets.UTF_8));
            }
        });
        return Arrays.copyOf(out.array(), out.position());
    }

    /** Returns the original bytes as Latin-1, one character per byte, which is the form of ACL rules. */
    public static String latin(String text) {
        return new String(bytes(text), StandardCharsets.ISO_8859_1);
    }

    /** The inverse of {@link #latin}. */
    static String ofLatin(String latin) {
        return of(latin.getBytes(StandardCharsets.ISO_8859_1));
    }
}

package dev.balsa.proto.search;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.IntUnaryOperator;

/** Operations on UTF-8 text that is held with one char per byte. Stateless. */
public final class Letters {
    /**
     * The ranges whose case is mapped: Latin, Greek, Cyrillic and Armenian. Unicode has assigned them completely, so
     * the mapping is the same in every JDK.
     */
    private static final int[][] CASED = {
        {0, 0x24f}, {0x386, 0x52f}, {0x531, 0x556}, {0x561, 0x586}, {0x1e00, 0x1eff}, {0xff21, 0xff5a}
    };

    private Letters() {}

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    public static String of(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    public static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > Byte.MAX_VALUE) {
                return false;
            }
        }
        return true;
    }

    public static String decode(String text) {
        return isAscii(text) ? text : new String(bytes(text), StandardCharsets.UTF_8);
    }

    public static String encode(String unicode) {
        return isAscii(unicode) ? unicode : of(unicode.getBytes(StandardCharsets.UTF_8));
    }

    public static String lower(String text) {
        return isAscii(text) ? text.toLowerCase(Locale.ROOT) : map(text, Character::toLowerCase);
    }

    public static String upper(String text) {
        return isAscii(text) ? text.toUpperCase(Locale.ROOT) : map(text, Character::toUpperCase);
    }

    /** In text that is not UTF-8, only the ASCII letters are mapped. */
    private static String map(String text, IntUnaryOperator mapping) {
        String unicode = decode(text);
        boolean valid = encode(unicode).equals(text);
        StringBuilder mapped = new StringBuilder();
        (valid ? unicode : text).chars().forEach(letter -> {
            int other = mapping.applyAsInt(letter);
            mapped.append(
                    (char) ((valid ? isCased(letter) && isCased(other) : letter <= Byte.MAX_VALUE) ? other : letter));
        });
        return valid ? encode(mapped.toString()) : mapped.toString();
    }

    private static boolean isCased(int letter) {
        return Arrays.stream(CASED).anyMatch(range -> letter >= range[0] && letter <= range[1]);
    }
}

package dev.balsa.node.type.series;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The names and values of the labels of a series, in one array. Text has one char for each byte. Immutable. */
public final class Labels {
    public static final int COUNT_MAX = 1000;
    public static final Labels NONE = new Labels(List.of());

    /** Each text follows its length. */
    private final byte[] packed;

    /** @param texts alternating names and values */
    public Labels(List<String> texts) {
        packed = new byte
                [texts.stream().mapToInt(text -> Integer.BYTES + text.length()).sum()];
        ByteBuffer out = ByteBuffer.wrap(packed);
        texts.forEach(text -> out.putInt(text.length()).put(text.getBytes(StandardCharsets.ISO_8859_1)));
    }

    /** Returns the tag under which the series with this label are indexed. */
    public static String tag(String name, String value) {
        return name + "=" + value;
    }

    /** Returns alternating names and values. */
    public List<String> texts() {
        List<String> texts = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(packed); in.hasRemaining(); ) {
            texts.add(next(in));
        }
        return texts;
    }

    /** Returns the value of a label, or null. */
    public @Nullable String get(String name) {
        for (ByteBuffer in = ByteBuffer.wrap(packed); in.hasRemaining(); ) {
            if (next(in).equals(name)) {
                return next(in);
            }
            int length = in.getInt();
            in.position(in.position() + length);
        }
        return null;
    }

    private String next(ByteBuffer in) {
        int length = in.getInt();
        in.position(in.position() + length);
        return new String(packed, in.position() - length, length, StandardCharsets.ISO_8859_1);
    }

    public int bytes() {
        return packed.length;
    }
}

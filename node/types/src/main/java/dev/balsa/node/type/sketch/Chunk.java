package dev.balsa.node.type.sketch;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A part of a filter, for SCANDUMP and LOADCHUNK.
 *
 * @param iterator 1 for the header; otherwise one more than the chunk's end within the arrays of all layers
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Chunk(long iterator, byte[] bytes) {
    public static final long HEADER = 1;

    private static final int MAX_BYTES = 1 << 20;

    /** The array of one layer. */
    record Span(long at, long length) {}

    /** Returns the chunk that follows an iterator, or null at the end. */
    static @Nullable Chunk after(long iterator, SketchBytes from, List<Span> layers) {
        Span rest = rest(iterator - 1, layers);
        if (rest == null) {
            return null;
        }
        int length = (int) Math.min(MAX_BYTES, rest.length());
        return new Chunk(iterator + length, from.get(rest.at(), length));
    }

    /** Returns the part of a layer from this chunk's beginning on, or null if it begins in none. */
    @Nullable
    Span destination(List<Span> layers) {
        return rest(iterator - 1 - bytes.length, layers);
    }

    private static @Nullable Span rest(long position, List<Span> layers) {
        long left = position;
        for (Span layer : layers) {
            if (left >= 0 && left < layer.length()) {
                return new Span(layer.at() + left, layer.length() - left);
            }
            left -= left < 0 ? 0 : layer.length();
        }
        return null;
    }
}

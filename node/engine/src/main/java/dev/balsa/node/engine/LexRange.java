package dev.balsa.node.engine;

/** A lexicographic range of members, in the notation {@code [a (b - +}. Reused; owned by one call. */
public final class LexRange {
    private byte[] array = new byte[0];
    private final Bound min = new Bound();
    private final Bound max = new Bound();

    /** One bound of the range. */
    static final class Bound {
        /** Below all names, above all names, or a name. */
        enum Kind {
            LOWEST,
            HIGHEST,
            NAME
        }

        Kind kind = Kind.LOWEST;
        boolean exclusive;
        int offset;
        int length;

        boolean reads(byte[] array, int at, int size) {
            int first = size == 0 ? -1 : array[at];
            switch (first) {
                case '-', '+' -> {
                    kind = first == '-' ? Kind.LOWEST : Kind.HIGHEST;
                    // As in C, a NUL byte ends the string.
                    return size == 1 || array[at + 1] == 0;
                }
                case '[', '(' -> {
                    kind = Kind.NAME;
                    exclusive = first == '(';
                    offset = at + 1;
                    length = size - 1;
                    return true;
                }
                default -> {
                    return false;
                }
            }
        }
    }

    /** Parses both bounds from slices of {@code array}, which must not change afterwards; false if one is invalid. */
    public boolean read(byte[] array, int minAt, int minLength, int maxAt, int maxLength) {
        this.array = array;
        return min.reads(array, minAt, minLength) && max.reads(array, maxAt, maxLength);
    }

    byte[] array() {
        return array;
    }

    Bound min() {
        return min;
    }

    Bound max() {
        return max;
    }
}

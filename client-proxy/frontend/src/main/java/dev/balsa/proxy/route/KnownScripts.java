package dev.balsa.proxy.route;

import dev.balsa.proto.resp.Args;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntSupplier;

/**
 * A per-event-loop cache of the scripts that each group is known to have. An entry may be stale; the client then gets
 * NOSCRIPT, and {@link #forget} is called. Owned by the event loop.
 */
public final class KnownScripts {
    /** The cached knowledge about a script in a group. */
    public enum What {
        NOTHING,
        MAY_WRITE,
        ONLY_READS,
        MAY_WRITE_ANY_KEY,
        ONLY_READS_ANY_KEY;

        public static What of(boolean onlyReads, boolean buildsKeys) {
            if (buildsKeys) {
                return onlyReads ? ONLY_READS_ANY_KEY : MAY_WRITE_ANY_KEY;
            }
            return onlyReads ? ONLY_READS : MAY_WRITE;
        }

        public boolean onlyReads() {
            return this == ONLY_READS || this == ONLY_READS_ANY_KEY;
        }

        /** Returns whether the script may access keys that it does not declare. */
        public boolean buildsKeys() {
            return this == MAY_WRITE_ANY_KEY || this == ONLY_READS_ANY_KEY;
        }
    }

    /** The key for an argument that is not a SHA-1. */
    public static final long NONE = 0;

    private static final What[] WHATS = What.values();
    private static final int PLACES_BITS = 12;
    private static final int SHA_LENGTH = 40;
    private static final int DIGITS = 16;
    private static final long WHAT = 7;
    /** Distinguishes the name of a function from a source with the same text. */
    private static final long FUNCTION = 8;

    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;
    private final IntSupplier allFlushes;
    /** Keys, with the {@link What} value in the lowest bits. */
    private long[] places = {};

    private int flushes;

    /** @param allFlushes supplies the number of script flushes by clients of this process */
    public KnownScripts(IntSupplier allFlushes) {
        this.allFlushes = allFlushes;
    }

    /**
     * The first 61 bits of the SHA-1 in argument {@code at}, mixed with the group; {@link #NONE} if it is not a SHA-1.
     */
    public static long key(Args args, int at, int group) {
        if (args.count() <= at || args.length(at) != SHA_LENGTH) {
            return NONE;
        }
        long bits = 0;
        for (int i = 0; i < DIGITS; i++) {
            int digit = Character.digit(args.array()[args.offset(at) + i], DIGITS);
            if (digit < 0) {
                return NONE;
            }
            bits = bits << 4 | digit;
        }
        return (bits ^ group * GOLDEN_RATIO) & ~WHAT;
    }

    /** The key for the name of a function in argument {@code at}, which is the same in all groups. */
    public static long keyOfFunction(Args args, int at) {
        return hash(args, at) | FUNCTION;
    }

    /** The key for the source of a script in argument {@code at}. Its entry says nothing about any group. */
    public static long keyOfSource(Args args, int at) {
        return hash(args, at) & ~FUNCTION;
    }

    private static long hash(Args args, int at) {
        ByteBuffer bytes = ByteBuffer.wrap(args.array(), args.offset(at), args.length(at));
        long hash = args.length(at);
        while (bytes.hasRemaining()) {
            long word = bytes.remaining() >= Long.BYTES ? bytes.getLong() : bytes.get();
            hash = (Long.rotateLeft(hash, 29) ^ word) * GOLDEN_RATIO;
        }
        return hash & ~WHAT;
    }

    public What find(long key) {
        int now = allFlushes.getAsInt();
        if (flushes != now) {
            flushes = now;
            Arrays.fill(places, 0);
        }
        long found = places.length == 0 ? 0 : places[place(key)];
        return (found & ~WHAT) == key ? WHATS[(int) (found & WHAT)] : What.NOTHING;
    }

    public void learn(long key, What what) {
        if (places.length == 0) {
            places = new long[1 << PLACES_BITS];
        }
        places[place(key)] = key | what.ordinal();
    }

    /** Removes the entry after the group has reported the script as missing. */
    public void forget(long key) {
        if (find(key) != What.NOTHING) {
            places[place(key)] = 0;
        }
    }

    private static int place(long key) {
        return (int) (key >>> Long.SIZE - PLACES_BITS);
    }
}

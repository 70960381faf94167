package dev.balsa.proxy.route;

import dev.balsa.proto.resp.Args;
import java.util.Arrays;
import java.util.function.IntSupplier;

/**
 * A per-event-loop cache of the scripts that each group is known to have. An entry may be stale; the client then gets
 * NOSCRIPT, and {@link #forget} is called. Owned by the event loop.
 */
public final class KnownScripts {
    /** The cached knowledge about a script in a group. */
    public enum What { NOTHING, MAY_WRITE, ONLY_READS }

    /** The key for an argument that is not a SHA-1. */
    public static final long NONE = 0;

    private static final What[] WHATS = What.values();
    private static final int PLACES_BITS = 12;
    private static final int SHA_LENGTH = 40;
    private static final int DIGITS = 16;
    private static final long WHAT = 3;

    private final IntSupplier allFlushes;
    /** Keys, with the {@link What} value in the lowest bits. */
    private long[] places = {};
    private int flushes;

    /** @param allFlushes supplies the number of script flushes by clients of this process */
    public KnownScripts(IntSupplier allFlushes) {
        this.allFlushes = allFlushes;
    }

    /**
     * The first 62 bits of the SHA-1 in argument {@code at}, mixed with the group; {@link #NONE} if it is not a SHA-1.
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
        return (bits ^ group * 0x9E3779B97F4A7C15L) & ~WHAT;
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

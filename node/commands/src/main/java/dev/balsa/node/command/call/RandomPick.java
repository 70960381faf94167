package dev.balsa.node.command.call;

import dev.balsa.node.engine.WorkingMemory;
import dev.balsa.node.engine.value.SplitMix64;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * The common part of HRANDFIELD, SRANDMEMBER and ZRANDMEMBER: parsing the count, and sampling without replacement.
 * There are two methods. Selection sampling iterates over all elements and selects each with the probability that makes
 * all samples equally likely ({@link #selectsNext}; Knuth, The Art of Computer Programming 3.4.2, algorithm S); it
 * suits large samples. Rejection sampling draws one element at a time and discards duplicates ({@link #isNew}).
 */
public final class RandomPick {
    /** The largest allowed sample with replacement. The reply has to fit in memory. */
    static final long REPEATED_MAX = 1 << 24;

    /** Rejection sampling is cheaper than a full iteration if fewer than one in this many elements is wanted. */
    private static final int WALK_BELOW = 4;

    private final SplitMix64 random;
    private long left;
    private long wanted;
    private MemorySegment picked = MemorySegment.NULL;

    /** @param wanted the sample size, at most {@code size} */
    public RandomPick(long seed, long size, long wanted) {
        random = new SplitMix64(seed);
        left = size;
        this.wanted = wanted;
    }

    /** Parses argument {@code i} as a signed count into {@link Call#number}; returns false after Redis' error. */
    public static boolean readsCount(Call call, int i) {
        if (!call.readsRange(i, -Long.MAX_VALUE, Long.MAX_VALUE, null)) {
            return false;
        }
        if (call.number() < -REPEATED_MAX) {
            call.refuse(CommandError.outOfRange(-REPEATED_MAX, Long.MAX_VALUE), true);
            return false;
        }
        return true;
    }

    /** Returns whether to iterate over all elements rather than draw them one at a time. */
    public boolean walks() {
        return wanted >= left / WALK_BELOW;
    }

    /** Returns whether the next element of the iteration is selected. */
    public boolean selectsNext() {
        boolean takes = wanted > 0 && random.below(left) < wanted;
        left--;
        wanted -= takes ? 1 : 0;
        return takes;
    }

    public long nextSeed() {
        return random.next();
    }

    /** Returns whether an element, identified by a nonzero number, is drawn for the first time. */
    public boolean isNew(long pick, WorkingMemory memory) {
        // A power of two of at least twice the sample size, so that open addressing has few collisions.
        long places = Long.highestOneBit(wanted) << 2;
        if (picked.byteSize() == 0) {
            picked = memory.zeros(places * Long.BYTES);
        }
        for (long at = Math.unsignedMultiplyHigh(pick * 0x9e37_79b9_7f4a_7c15L, places); ; at = at + 1 & places - 1) {
            long found = picked.getAtIndex(ValueLayout.JAVA_LONG, at);
            if (found == 0 || found == pick) {
                picked.setAtIndex(ValueLayout.JAVA_LONG, at, pick);
                return found == 0;
            }
        }
    }
}

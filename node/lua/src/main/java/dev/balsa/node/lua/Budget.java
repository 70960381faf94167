package dev.balsa.node.lua;

import dev.balsa.node.lua.value.LuaString;
import java.util.function.LongPredicate;

/** The remaining instruction and memory budget of one run. */
public final class Budget {
    private final Limits limits;
    /** Instructions left until the next pause. */
    private long instructions;
    /** Instructions left after that. */
    private long later;

    private long each = Long.MAX_VALUE;
    private Runnable pause = Budget::nothing;
    private long memory;
    /** Bytes granted beyond the limit. */
    private long grown;

    private LongPredicate more = _ -> false;

    public Budget(Limits limits) {
        this.limits = limits;
        this.instructions = limits.instructions();
        this.memory = limits.memoryBytes();
    }

    private static void nothing() {}

    /** Charges {@code count} instructions. */
    public void step(long count) {
        instructions -= count;
        if (instructions < 0) {
            resume();
        }
    }

    private void resume() {
        if (later + instructions < 0) {
            instructions = 0;
            later = 0;
            throw new LimitExceeded("script exceeded its instruction limit of " + limits.instructions());
        }
        long all = later + instructions;
        instructions = Math.min(each, all);
        later = all - instructions;
        pause.run();
    }

    /**
     * Runs {@code work} every {@code instructionsBetween} instructions. It may abort the run but not otherwise affect
     * it.
     */
    public void pause(long instructionsBetween, Runnable work) {
        each = instructionsBetween;
        pause = work;
        long all = later + instructions;
        instructions = Math.min(each, all);
        later = all - instructions;
    }

    /**
     * Allows a run to exceed the memory limit, because most of its allocations soon become garbage. Each time the run
     * has allocated the limit again, {@code grants} is asked whether that many more bytes are available.
     */
    public void more(LongPredicate grants) {
        more = grants;
    }

    /** Charges {@code bytes} of memory; negative when a table shrinks. */
    public void allocate(long bytes) {
        memory -= bytes;
        if (memory < 0) {
            grow();
        }
    }

    private void grow() {
        long wanted = limits.memoryBytes() - memory;
        if (!more.test(wanted)) {
            memory = 0;
            throw tooMuch();
        }
        grown += wanted;
        memory = limits.memoryBytes();
    }

    /** The exception that aborts a run at its memory limit. */
    public LimitExceeded tooMuch() {
        return new LimitExceeded("script exceeded its memory limit of " + limits.memoryBytes() + " bytes");
    }

    /** Throws if a string of this length would exceed the limit. */
    public void checkString(long bytes) {
        if (bytes > limits.stringBytes()) {
            throw new LimitExceeded("script exceeded its string limit of " + limits.stringBytes() + " bytes");
        }
    }

    /** Charges the work and the memory of a string that is {@code bytes} long. */
    public void string(long bytes) {
        checkString(bytes);
        step(bytes >> 6);
        allocate(bytes + LuaString.OVERHEAD_BYTES);
    }

    public Limits limits() {
        return limits;
    }

    public long used() {
        return limits.instructions() - instructions - later;
    }

    public long usedBytes() {
        return limits.memoryBytes() + grown - memory;
    }
}

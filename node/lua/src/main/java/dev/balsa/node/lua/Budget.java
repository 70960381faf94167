package dev.balsa.node.lua;

import dev.balsa.node.lua.value.LuaString;
import java.util.function.LongPredicate;

/** What is left of the limits of one run. */
public final class Budget {
    private final Limits limits;
    /** Until the next pause. */
    private long instructions;
    /** Behind that. */
    private long later;
    private long each = Long.MAX_VALUE;
    private Runnable pause = Budget::nothing;
    private long memory;
    /** What it got beyond the limit. */
    private long grown;
    private LongPredicate more = _ -> false;

    public Budget(Limits limits) {
        this.limits = limits;
        this.instructions = limits.instructions();
        this.memory = limits.memoryBytes();
    }

    private static void nothing() {}

    /** Takes {@code count} instructions. */
    public void step(long count) {
        instructions -= count;
        if (instructions < 0) {
            goOn();
        }
    }

    private void goOn() {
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

    /** Has something else done after each so many instructions; it changes nothing of the run, but may end it. */
    public void pause(long instructionsBetween, Runnable work) {
        each = instructionsBetween;
        pause = work;
        long all = later + instructions;
        instructions = Math.min(each, all);
        later = all - instructions;
    }

    /**
     * Most of what a run allocates is garbage soon, so it may have more than the limit: {@code grants} is asked whether
     * there is room for so many bytes, each time the run has allocated as much as the limit again.
     */
    public void more(LongPredicate grants) {
        more = grants;
    }

    /** Takes {@code bytes} of memory; what a table gives back is negative. */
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

    /** What ends a run for want of memory. */
    public LimitExceeded tooMuch() {
        return new LimitExceeded("script exceeded its memory limit of " + limits.memoryBytes() + " bytes");
    }

    /** Raises the error of a string that would be too long. */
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

    /** How many instructions have been used. */
    public long used() {
        return limits.instructions() - instructions - later;
    }

    /** How many bytes have been used. */
    public long usedBytes() {
        return limits.memoryBytes() + grown - memory;
    }
}

package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.CommandSlots;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Request;
import io.netty.channel.EventLoop;
import java.lang.management.ManagementFactory;
import java.util.BitSet;

/**
 * What clients have a replica do: how long their commands run, and in which slots. One command in 61 is looked at, so
 * the others cost a count. Owned by the group's loop.
 */
public final class GroupLoad implements CommandObserver, CommandSlots.Sink {
    /** A prime, so that it falls on every command of a pattern. */
    private static final int SAMPLED = 61;
    /** After so many samples the earlier ones count half. */
    private static final int HALF_LIFE = 1 << 14;
    /** A command during which the machine did something else must not decide where slots go. */
    private static final long SAMPLE_MAX_NANOS = 100_000;
    private static final int KEY_MAX = 64;

    private final CommandObserver next;
    private volatile long thread;
    private volatile long workNanos;
    private long unpublishedNanos;
    private int skipped;
    private int samples;
    private float[] heat = {};
    private long sampleNanos;
    private int hottest;
    private String hottestKey = "";

    /**
     * Sums since the replica was opened.
     *
     * @param workNanos that its clients' commands have run
     * @param loop the same for groups that share a thread
     * @param loopNanos processor time of that thread, whatever it has done
     */
    public record Counters(long workNanos, long loop, long loopNanos) {
        public static final Counters NONE = new Counters(0, 0, 0);
    }

    /**
     * Where the load is.
     *
     * @param share of it that the hottest slot makes, 0 to 1
     * @param key one that was used there lately; empty: none is known
     * @param slots that make up the share that was asked for, or less
     */
    public record Heat(int hottest, double share, String key, BitSet slots) {}

    GroupLoad(EventLoop loop, CommandObserver next) {
        this.next = next;
        loop.execute(() -> thread = Thread.currentThread().threadId());
    }

    @Override
    public void ran(Request request, Args args, long nanos) {
        next.ran(request, args, nanos);
    }

    @Override
    public void ran(Request request, Args args, long nanos, long now, GroupTimes times) {
        next.ran(request, args, nanos, now, times);
        unpublishedNanos += nanos;
        if (++skipped == SAMPLED) {
            sample(request, args, nanos);
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // One thread writes.
    private void sample(Request request, Args args, long nanos) {
        skipped = 0;
        workNanos += unpublishedNanos;
        unpublishedNanos = 0;
        if (heat.length == 0) {
            heat = new float[Slots.COUNT];
        }
        if (++samples % HALF_LIFE == 0) {
            for (int slot = 0; slot < heat.length; slot++) {
                heat[slot] /= 2;
            }
        }
        sampleNanos = Math.clamp(nanos, 1, SAMPLE_MAX_NANOS);
        CommandSlots.find(Commands.TABLE, args, this);
        int _ = SpecTable.keys(request.spec(), args, i -> {
            if (args.length(i) <= KEY_MAX && Slots.slot(args, i) == hottest) {
                hottestKey = args.text(i);
            }
        });
    }

    @Override
    public void slot(int slot) {
        // The first key stands for all.
        heat[slot] += (float) sampleNanos;
        sampleNanos = 0;
        if (heat[slot] > heat[hottest]) {
            hottest = slot;
            hottestKey = "";
        }
    }

    @Override
    public void emptied() {}

    @Override
    public void read(int slot) {}

    /** Any thread may ask. */
    public Counters counters() {
        long id = thread;
        return new Counters(workNanos, id, id == 0 ? 0 : ManagementFactory.getThreadMXBean().getThreadCpuTime(id));
    }

    /**
     * Of the slots that the group has.
     *
     * @param share of the load, 0 to 1: the last slots that make it are named, but none that would make it more
     */
    public Heat heat(BitSet held, double share) {
        double all = heat.length == 0 ? 0 : held.stream().mapToDouble(slot -> heat[slot]).sum();
        BitSet slots = new BitSet();
        if (all == 0) {
            return new Heat(0, 0, "", slots);
        }
        double left = all * share;
        // What is left for less than a hundredth is not worth cutting ranges into pieces.
        for (int slot = held.length() - 1; slot >= 0 && left > all / 100; slot = held.previousSetBit(slot - 1)) {
            if (heat[slot] <= left) {
                slots.set(slot);
                left -= heat[slot];
            }
        }
        int top = held.stream().reduce((one, other) -> heat[other] > heat[one] ? other : one).orElse(0);
        return new Heat(top, heat[top] / all, top == hottest ? hottestKey : "", slots);
    }
}

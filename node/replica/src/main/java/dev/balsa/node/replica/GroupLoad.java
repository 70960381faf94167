package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.CommandSlots;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import io.netty.channel.EventLoop;
import java.lang.management.ManagementFactory;
import java.util.BitSet;

/**
 * Measures the client load on a replica: the execution time of commands, and its distribution over slots. One command
 * in 61 is sampled; the others only update counters. Owned by the group's loop.
 */
public final class GroupLoad implements CommandObserver, CommandSlots.Sink {
    /** A prime, so that sampling covers every command of a periodic pattern. */
    private static final int SAMPLED = 61;
    /** The weight of earlier samples is halved after this many samples. */
    private static final int HALF_LIFE = 1 << 14;
    /** Caps a sample, so that a command that was preempted does not distort slot placement. */
    private static final long SAMPLE_MAX_NANOS = 100_000;

    private static final int KEY_MAX = 64;

    private final CommandObserver next;
    private final Args sampled = new Args();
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
     * Totals since the replica was opened.
     *
     * @param workNanos the execution time of client commands
     * @param loop the thread ID, which is equal for groups that share an event loop
     * @param loopNanos the total CPU time of that thread
     */
    public record Counters(long workNanos, long loop, long loopNanos) {
        public static final Counters NONE = new Counters(0, 0, 0);
    }

    /**
     * The distribution of the load over slots.
     *
     * @param share the hottest slot's share of the load, 0 to 1
     * @param key a recently used key in that slot, or empty if none is known
     * @param slots slots that together carry at most the requested share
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

    @Override
    public boolean observesTraffic(long requestBytes, long replyBytes) {
        return next.observesTraffic(requestBytes, replyBytes);
    }

    @Override
    public void replied(Request request, Args args, long nanos, long replyBytes) {
        next.replied(request, args, nanos, replyBytes);
    }

    @Override
    public boolean tryRecord(Run run, int count, long nanosEach, long now) {
        if (!next.tryRecord(run, count, nanosEach, now)) {
            return false;
        }
        unpublishedNanos += count * nanosEach;
        for (int i = 0; i < count; i++) {
            if (++skipped == SAMPLED) {
                sample(run.request(i), run.request(i).args(sampled), nanosEach);
            }
        }
        return true;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Single writer.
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
        // The whole sample is attributed to the first key's slot.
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

    /** Returns the current totals. Thread-safe. */
    public Counters counters() {
        long id = thread;
        return new Counters(
                workNanos, id, id == 0 ? 0 : ManagementFactory.getThreadMXBean().getThreadCpuTime(id));
    }

    /**
     * Returns the load distribution over the slots that the group owns.
     *
     * @param share a fraction of the load, 0 to 1; the result lists the highest slots that add up to it without
     *     exceeding it
     */
    public Heat heat(BitSet held, double share) {
        double all = heat.length == 0
                ? 0
                : held.stream().mapToDouble(slot -> heat[slot]).sum();
        BitSet slots = new BitSet();
        if (all == 0) {
            return new Heat(0, 0, "", slots);
        }
        double left = all * share;
        // A remainder below 1% is not worth fragmenting the slot ranges.
        for (int slot = held.length() - 1; slot >= 0 && left > all / 100; slot = held.previousSetBit(slot - 1)) {
            if (heat[slot] <= left) {
                slots.set(slot);
                left -= heat[slot];
            }
        }
        int top = held.stream()
                .reduce((one, other) -> heat[other] > heat[one] ? other : one)
                .orElse(0);
        return new Heat(top, heat[top] / all, top == hottest ? hottestKey : "", slots);
    }
}

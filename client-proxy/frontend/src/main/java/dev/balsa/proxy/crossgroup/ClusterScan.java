package dev.balsa.proxy.crossgroup;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.route.GroupRequests;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.Router;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;

/**
 * One SCAN over several groups. A cursor names a slot and so a group: slots are gone through in their order, and
 * whoever has the next ones is asked, within the same call until there are as many keys as COUNT wants. So a small or
 * empty cluster is scanned in one call, no call costs more than one page of each group, and slots that move meanwhile
 * are not missed. Owned by an event loop.
 */
final class ClusterScan {
    private static final long COUNT_DEFAULT = 10;

    private final Router router;
    private final Pending whole;
    private final int[] groups;
    private final Args args;
    private final RespWriter keys = new RespWriter(256);
    private final long wanted;
    private long found;

    /** @param groups that are asked; at least one */
    ClusterScan(Router router, Pending whole, int[] groups, Args args) {
        this.router = router;
        this.whole = whole;
        this.groups = groups;
        this.args = RequestBytes.copy(args);
        this.wanted = count(args);
    }

    void start() {
        goOn(number(args, 1, 0), true);
    }

    /** Asks whoever has the slots from this cursor on, or answers if nobody has any. */
    private void goOn(long cursor, boolean first) {
        int from = Slots.ofCursor(cursor);
        int slot = asked(from);
        if (slot == Slots.COUNT) {
            answer(0);
            return;
        }
        int group = router.slots().groupOf(slot);
        int end = slot;
        while (end < Slots.COUNT && router.slots().groupOf(end) == group) {
            end++;
        }
        // What a client sent may be no cursor at all: the group complains.
        ask(group, end, first && slot == from ? args : from(slot == from ? cursor : (long) slot << Slots.CURSOR_SHIFT));
    }

    /** The first slot from this one on that is asked for. */
    private int asked(int from) {
        int slot = from;
        while (slot < Slots.COUNT && !isAsked(router.slots().groupOf(slot))) {
            slot++;
        }
        return slot;
    }

    private boolean isAsked(int group) {
        for (int asked : groups) {
            if (asked == group) {
                return true;
            }
        }
        return false;
    }

    private Args from(long cursor) {
        byte[][] words = new byte[args.count()][];
        for (int i = 0; i < words.length; i++) {
            words[i] = args.copy(i);
        }
        words[1] = Long.toString(cursor).getBytes(StandardCharsets.US_ASCII);
        return Args.of(words);
    }

    /** @param end the first slot behind those that the group is asked for */
    private void ask(int group, int end, Args request) {
        new GroupRequests(router, whole) {
            @Override
            protected int reroute(Pending part) {
                return router.slots().groupOf(Slots.ofCursor(number(request, 1, 0)));
            }

            @Override
            protected void complete(byte[][] replies) {
                page(end, replies[0]);
            }
        }.submit(whole.entry(), new int[] {group}, request);
    }

    private void page(int end, byte[] reply) {
        int header = ReplyBytes.lineEnd(reply, 0);
        int text = ReplyBytes.lineEnd(reply, header);
        int rest = ReplyBytes.elementEnd(reply, header);
        long cursor = Long.parseUnsignedLong(new String(reply, text, rest - 2 - text, StandardCharsets.US_ASCII));
        found += ReplyBytes.number(reply, rest);
        int from = ReplyBytes.lineEnd(reply, rest);
        keys.raw(reply, from, reply.length - from);
        if (cursor != 0 && Slots.ofCursor(cursor) < end) {
            answer(cursor);
            return;
        }
        int slot = asked(end);
        long next = slot == Slots.COUNT ? 0 : (long) slot << Slots.CURSOR_SHIFT;
        if (next != 0 && found < wanted) {
            goOn(next, false);
        } else {
            answer(next);
        }
    }

    private void answer(long cursor) {
        RespWriter out = new RespWriter(64 + keys.length()).protocol(whole.protocol());
        out.array(2);
        out.bulk(Long.toUnsignedString(cursor));
        out.array(found);
        out.raw(keys.array(), 0, keys.length());
        whole.reply(out.array(), 0, out.length());
    }

    private static long count(Args args) {
        long count = COUNT_DEFAULT;
        for (int i = 2; i + 1 < args.count(); i += 2) {
            count = args.is(i, "COUNT") ? number(args, i + 1, count) : count;
        }
        return count;
    }

    /** {@code otherwise} for what is no number: the group that gets it complains. */
    private static long number(Args args, int i, long otherwise) {
        if (i >= args.count() || args.length(i) > 21) {
            return otherwise;
        }
        try {
            return new BigInteger(args.text(i)).longValue(); // As C reads a cursor: -1 is the highest.
        } catch (NumberFormatException _) {
            return otherwise;
        }
    }
}

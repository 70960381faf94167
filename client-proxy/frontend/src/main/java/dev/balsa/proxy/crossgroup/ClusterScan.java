package dev.balsa.proxy.crossgroup;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.route.GroupRequests;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.Router;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * One SCAN call over several groups. A cursor encodes a slot and thereby a group. Slots are scanned in order, and the
 * owner of the next slots is queried within the same call until COUNT keys are found. A small or empty cluster is
 * therefore scanned in one call, no call costs more than one page per group, and slots that migrate during the scan are
 * not missed. Owned by an event loop.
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

    /** @param groups the groups to scan for a cluster-aware client; at least one */
    ClusterScan(Router router, Pending whole, int[] groups, Args args) {
        this.router = router;
        this.whole = whole;
        this.groups = groups;
        this.args = RequestBytes.copy(args);
        this.wanted = count(args);
    }

    void start() {
        resume(number(args, 1, 0), true);
    }

    /** Queries the owner of the slots from this cursor on, or replies if no slots remain. */
    private void resume(long cursor, boolean first) {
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
        // The client's cursor is forwarded unchanged, so that the group rejects an invalid one.
        ask(group, end, first && slot == from ? args : from(slot == from ? cursor : (long) slot << Slots.CURSOR_SHIFT));
    }

    /** Returns the first slot at or after {@code from} that belongs to a scanned group. */
    private int asked(int from) {
        int slot = from;
        while (slot < Slots.COUNT && !isAsked(router.slots().groupOf(slot))) {
            slot++;
        }
        return slot;
    }

    private boolean isAsked(int group) {
        if (router.mode() == Mode.PLAIN) {
            return group != SlotMap.NONE; // A group may receive its first slots during the call.
        }
        for (int asked : groups) {
            if (asked == group) {
                return true;
            }
        }
        return false;
    }

    private Args from(long cursor) {
        List<byte[]> words = RequestBytes.words(args);
        words.set(1, Long.toString(cursor).getBytes(StandardCharsets.US_ASCII));
        return RequestBytes.request(words);
    }

    /** @param end the exclusive end of the slot range that the group is queried for */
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
            resume(next, false);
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

    /** Returns {@code otherwise} if the argument is not a number; the group then reports the error. */
    private static long number(Args args, int i, long otherwise) {
        if (i >= args.count() || args.length(i) > 21) {
            return otherwise;
        }
        try {
            return new BigInteger(args.text(i)).longValue(); // Like C's strtoul: -1 is the highest cursor.
        } catch (NumberFormatException _) {
            return otherwise;
        }
    }
}

package dev.balsa.proxy.route;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Merges the SLOWLOG GET or SLOWLOG LEN replies of several nodes. Stateless. */
public final class SlowLogs {
    private static final int COUNT_DEFAULT = 10;

    private SlowLogs() {}

    /** @param replies must not contain errors */
    public static byte[] merge(Args args, List<byte[]> replies) {
        RespWriter out = new RespWriter(256);
        if (args.is(1, "LEN")) {
            out.integer(ReplyBytes.sum(replies.toArray(byte[][]::new)));
            return out.copy();
        }
        List<Entry> entries = new ArrayList<>();
        for (byte[] reply : replies) {
            long left = ReplyBytes.number(reply, 0);
            for (int at = ReplyBytes.lineEnd(reply, 0); left > 0; at += entries.getLast().bytes.length) {
                entries.add(new Entry(ReplyBytes.at(reply, at), --left));
            }
        }
        entries.sort(Comparator.comparingLong(Entry::second)
                .thenComparingLong(Entry::older)
                .reversed());
        long wanted = args.count() > 2 ? args.number(2) : COUNT_DEFAULT;
        int count = wanted < 0 ? entries.size() : (int) Math.min(wanted, entries.size());
        out.array(count);
        entries.subList(0, count).forEach(entry -> out.raw(entry.bytes, 0, entry.bytes.length));
        return out.copy();
    }

    /** @param older the number of older entries in its node's reply; the only ordering within one second */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Entry(byte[] bytes, long older) {
        /** The timestamp, which follows the ID. */
        long second() {
            return ReplyBytes.number(bytes, ReplyBytes.lineEnd(bytes, ReplyBytes.lineEnd(bytes, 0)));
        }
    }
}

package dev.balsa.proxy.route;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Makes one reply to SLOWLOG GET or LEN of those of several nodes. Stateless. */
public final class SlowLogs {
    private static final int COUNT_DEFAULT = 10;

    private SlowLogs() {}

    /** @param replies none of them an error */
    public static byte[] merge(Args args, List<byte[]> replies) {
        RespWriter out = new RespWriter(256);
        if (args.is(1, "LEN")) {
            out.integer(ReplyBytes.sum(replies.toArray(byte[][]::new)));
            return out.copy();
        }
        List<byte[]> entries = new ArrayList<>();
        for (byte[] reply : replies) {
            for (int at = ReplyBytes.lineEnd(reply, 0); at < reply.length; at += entries.getLast().length) {
                entries.add(ReplyBytes.at(reply, at));
            }
        }
        entries.sort(Comparator.comparingLong(SlowLogs::second).reversed());
        long wanted = args.count() > 2 ? args.number(2) : COUNT_DEFAULT;
        int count = wanted < 0 ? entries.size() : (int) Math.min(wanted, entries.size());
        out.array(count);
        entries.subList(0, count).forEach(entry -> out.raw(entry, 0, entry.length));
        return out.copy();
    }

    /** It stands behind the entry's id. */
    private static long second(byte[] entry) {
        return ReplyBytes.number(entry, ReplyBytes.lineEnd(entry, ReplyBytes.lineEnd(entry, 0)));
    }
}

package dev.balsa.proxy.route;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Merges the replies of all nodes to a command about the commands that they have executed, because each executes those
 * of the groups that it leads. Stateless.
 */
public final class NodeReplies {
    private static final int COUNT_DEFAULT = 10;

    private NodeReplies() {}

    /** Returns whether a command concerns all nodes. */
    public static boolean merges(String name) {
        return (name.startsWith("slowlog|") || name.startsWith("commandlog|") || name.startsWith("hotkeys|"))
                && !name.endsWith("|help");
    }

    /** @param replies must not be empty, and must not contain errors */
    public static byte[] merge(String name, Args args, int protocol, List<byte[]> replies) {
        return switch (name) {
            case "slowlog|get", "slowlog|len", "commandlog|get", "commandlog|len" -> mergeLogs(args, replies);
            case "hotkeys|get" -> HotKeyReplies.merge(protocol, replies);
            default ->
                replies.stream().filter(reply -> reply[0] == '+').findAny().orElse(replies.getFirst());
        };
    }

    private static byte[] mergeLogs(Args args, List<byte[]> replies) {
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

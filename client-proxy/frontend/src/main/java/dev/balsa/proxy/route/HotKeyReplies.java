package dev.balsa.proxy.route;

import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/** Merges the replies of several nodes to HOTKEYS GET into that of one server. Stateless. */
final class HotKeyReplies {
    /** The fields that describe the session. The other numbers are totals. */
    private static final Set<String> SHARED =
            Set.of("tracking-active", "sample-ratio", "collection-start-time-unix-ms", "collection-duration-ms");

    private HotKeyReplies() {}

    static byte[] merge(int protocol, List<byte[]> replies) {
        Map<String, List<RespReply>> fields = new LinkedHashMap<>();
        for (byte[] reply : replies) {
            for (RespReply session : items(RespReply.parse(reply))) {
                List<RespReply> pairs = items(session);
                for (int i = 0; i + 1 < pairs.size(); i += 2) {
                    fields.computeIfAbsent(text(pairs.get(i)), _ -> new ArrayList<>())
                            .add(pairs.get(i + 1));
                }
            }
        }
        if (fields.isEmpty()) {
            return replies.getFirst();
        }
        RespWriter out = new RespWriter(1024).protocol(protocol);
        out.array(1);
        out.map(fields.size());
        fields.forEach((name, values) -> {
            out.bulk(name);
            if (name.startsWith("by-")) {
                writeKeys(values, out);
            } else if (name.equals("selected-slots")) {
                writeRanges(items(values.getFirst()), out);
            } else {
                LongStream numbers = values.stream().mapToLong(HotKeyReplies::number);
                out.integer(SHARED.contains(name) ? numbers.max().orElse(0) : numbers.sum());
            }
        });
        return out.copy();
    }

    /** Keeps as many keys as the longest list has. */
    private static void writeKeys(List<RespReply> lists, RespWriter out) {
        Map<String, Long> sums = new LinkedHashMap<>();
        int count = 0;
        for (RespReply list : lists) {
            List<RespReply> pairs = items(list);
            count = Math.max(count, pairs.size() / 2);
            for (int i = 0; i + 1 < pairs.size(); i += 2) {
                sums.merge(text(pairs.get(i)), number(pairs.get(i + 1)), Long::sum);
            }
        }
        out.array(2L * count);
        sums.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(count)
                .forEach(entry -> {
                    out.bulk(entry.getKey().getBytes(StandardCharsets.ISO_8859_1));
                    out.integer(entry.getValue());
                });
    }

    private static void writeRanges(List<RespReply> ranges, RespWriter out) {
        out.array(ranges.size());
        for (RespReply range : ranges) {
            out.array(items(range).size());
            items(range).forEach(slot -> out.integer(number(slot)));
        }
    }

    private static List<RespReply> items(RespReply reply) {
        return switch (reply) {
            case RespReply.Array(List<RespReply> items) -> items;
            case RespReply.Map(List<RespReply> items) -> items;
            default -> List.of();
        };
    }

    private static String text(RespReply reply) {
        return reply instanceof RespReply.Bulk(byte[] bytes) ? new String(bytes, StandardCharsets.ISO_8859_1) : "";
    }

    private static long number(RespReply reply) {
        return reply instanceof RespReply.Int(long value) ? value : 0;
    }
}

package dev.balsa.node.command;

import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/** Normalizes DUMP payloads to hide differences of version, layout and clock. Stateless. */
final class Payload {
    private static final String DISTANCE = "[0-9]+\\.[0-9]{4}";
    private static final long CRC64_REFLECTED = 0x95ac_9329_ac4b_c9b5L;

    private Payload() {}

    /** Completes a payload with its CRC64. */
    static String withChecksum(String bytes) {
        long crc = 0;
        for (int i = 0; i < bytes.length(); i++) {
            crc ^= bytes.charAt(i);
            for (int bit = 0; bit < 8; bit++) {
                crc = (crc & 1) == 0 ? crc >>> 1 : crc >>> 1 ^ CRC64_REFLECTED;
            }
        }
        StringBuilder text = new StringBuilder(bytes);
        for (int i = 0; i < Long.BYTES; i++) {
            text.append((char) (crc >>> 8 * i & 0xff));
        }
        return text.toString();
    }

    /** Returns the value that RESTORE creates from a payload, as text. Throws if the payload is rejected. */
    static String content(String payload) throws IOException {
        try (EngineServer scratch = new EngineServer(1)) {
            Reply restored = scratch.call("RESTORE", "k", "0", payload);
            if (restored instanceof Reply.Failure) {
                throw new IOException("no payload: " + restored.shown());
            }
            return content(scratch, "k");
        }
    }

    /** Returns a key's type and value as text. */
    static String content(Server server, String key) throws IOException {
        String type = server.call("TYPE", key).shown();
        return type + " "
                + switch (type) {
                    case "zset" -> numbers(server.call("ZRANGE", key, "0", "-1", "WITHSCORES"));
                    case "set" ->
                        Differences.sorted(server.call("SMEMBERS", key)).toString();
                    case "hash" -> pairs(server.call("HGETALL", key));
                    case "list" -> server.call("LRANGE", key, "0", "-1").shown();
                    case "array" ->
                        server.call("ARSCAN", key, "0", "18446744073709551614").shown()
                                + server.call("ARNEXT", key).shown();
                    case "stream" ->
                        withoutCuts(server.call("XINFO", "STREAM", key, "FULL", "COUNT", "0"))
                                + server.call("XRANGE", key, "-", "+").shown();
                    case "string" -> registers(((Reply.Bulk) server.call("GET", key)).bytes());
                    case "none" -> throw new IOException("no such key: " + key);
                    default -> server.call("DUMP", key).shown(); // The payload of a module type is canonical.
                };
    }

    /** Returns the string without the cached cardinality of a HyperLogLog header. */
    static String registers(String bytes) {
        return bytes.length() > 16 && bytes.startsWith("HYLL") ? bytes.substring(0, 8) + bytes.substring(16) : bytes;
    }

    /** Returns whether the replies are equal except for the cached cardinalities of HyperLogLogs. */
    static boolean sameRegisters(Reply our, Reply their) {
        return same(our, their, (a, b) -> registers(a).equals(registers(b)));
    }

    /** Returns whether the replies have the same structure and their strings match under the rule. */
    private static boolean same(Reply our, Reply their, BiPredicate<String, String> rule) {
        if (our instanceof Reply.Elements a && their instanceof Reply.Elements b) {
            boolean same = a.type() == b.type() && a.items().size() == b.items().size();
            for (int i = 0; same && i < a.items().size(); i++) {
                same = same(a.items().get(i), b.items().get(i), rule);
            }
            return same;
        }
        return our.equals(their)
                || our instanceof Reply.Bulk a && their instanceof Reply.Bulk b && rule.test(a.bytes(), b.bytes());
    }

    /** Returns a stream reply without the timestamps that each server takes from its own clock. */
    static String withoutCuts(Reply reply) {
        // Flatten the reply, so that its numbering does not reveal the number of fields.
        String text = reply.shown().replaceAll("(?m)^ *", "").replaceAll("(?m)^(\\d+[)#~] )+", "");
        text = text.replaceAll("\"(inactive|active-time)\"\n\\(integer\\) -?\\d+(\n|$)", "");
        // After XTRIM and XDEL, Redis 7.2 miscounts; Redis8DifferentialTest compares entries-read.
        text = text.replaceAll("(\"(?:lag|entries-read)\"\n)(\\(integer\\) -?\\d+|\\(nil\\))", "$1...");
        text = text.replaceAll("(\"(idle|seen-time)\"\n)\\(integer\\) \\d+", "$1...");
        text = text.replaceAll("\\(integer\\) 1[6-9]\\d{11}\\b", "a moment").strip();
        // XPENDING: id, consumer, idle time, deliveries.
        return text.replaceAll("(\"\\d+-\\d+\"\n\".*\"\n)\\(integer\\) \\d+", "$1...");
    }

    /** Returns whether the replies are equal except for the formatting of numbers. */
    static boolean sameNumbers(Reply our, Reply their) {
        if (our instanceof Reply.Elements a && their instanceof Reply.Elements b) {
            boolean same = a.type() == b.type() && a.items().size() == b.items().size();
            for (int i = 0; same && i < a.items().size(); i++) {
                same = sameNumbers(a.items().get(i), b.items().get(i));
            }
            return same;
        }
        if (our instanceof Reply.Other a && their instanceof Reply.Other b) {
            return a.type() == b.type() && number(a.text()).equals(number(b.text()));
        }
        return our instanceof Reply.Bulk a && their instanceof Reply.Bulk b
                ? number(a.bytes()).equals(number(b.bytes()))
                : our.equals(their);
    }

    /** Returns whether the replies are equal except for distances that differ in the fourth decimal. */
    static boolean sameDistances(Reply our, Reply their) {
        return same(
                our,
                their,
                (a, b) -> a.matches(DISTANCE)
                        && b.matches(DISTANCE)
                        && Math.abs(Double.parseDouble(a) - Double.parseDouble(b)) < 0.00011);
    }

    /** Returns the text, in canonical form if it is a number. */
    static String number(String text) {
        if (!text.matches("-?([0-9]+\\.?[0-9]*|\\.[0-9]+)(e[+-]?[0-9]+)?")) {
            return text;
        }
        return Double.toString(Double.parseDouble(text) + 0.0); // scores in a listpack have no -0
    }

    private static String numbers(Reply reply) {
        StringBuilder text = new StringBuilder();
        List<Reply> items = ((Reply.Elements) reply).items();
        for (int i = 0; i < items.size(); i += 2) {
            String score = number(((Reply.Bulk) items.get(i + 1)).bytes());
            text.append(items.get(i).shown()).append(' ').append(score).append('\n');
        }
        return text.toString();
    }

    private static String pairs(Reply reply) {
        List<Reply> items = switch (reply) {
            case Reply.Pairs(List<Reply> pairs) -> pairs;
            case Reply.Elements elements -> elements.items();
            default -> throw new IllegalArgumentException(reply.shown());
        };
        TreeMap<String, String> sorted = new TreeMap<>();
        for (int i = 0; i < items.size(); i += 2) {
            sorted.put(items.get(i).shown(), items.get(i + 1).shown());
        }
        return sorted.toString();
    }
}

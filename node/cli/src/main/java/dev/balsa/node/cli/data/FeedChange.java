package dev.balsa.node.cli.data;

import dev.balsa.node.client.Json;
import dev.balsa.proto.command.Glob;
import dev.balsa.proto.resp.RespReply;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * An entry of a change feed. Immutable.
 *
 * @param slots the slots to which a command without keys applies; empty if there is no such limit
 */
record FeedChange(String id, long millis, long database, String slots, List<byte[]> command) {
    private static final Set<String> WHOLE_DATABASES = Set.of("FLUSHALL", "FLUSHDB", "SWAPDB");

    /** Parses the reply to an XREAD of one feed. */
    static List<FeedChange> allOf(RespReply reply) {
        return reply instanceof RespReply.Array(var streams)
                ? items(items(streams.getFirst()).get(1)).stream()
                        .map(FeedChange::of)
                        .toList()
                : List.of();
    }

    private static FeedChange of(RespReply entry) {
        List<RespReply> fields = items(items(entry).get(1));
        boolean scoped = text(fields.get(4)).equals("slots");
        List<byte[]> command = new ArrayList<>();
        for (int i = scoped ? 7 : 5; i < fields.size(); i += 2) {
            command.add(((RespReply.Bulk) fields.get(i)).bytes());
        }
        return new FeedChange(
                text(items(entry).getFirst()),
                Long.parseLong(text(fields.get(1))),
                Long.parseLong(text(fields.get(3))),
                scoped ? text(fields.get(5)) : "",
                command);
    }

    private static List<RespReply> items(RespReply reply) {
        return ((RespReply.Array) reply).items();
    }

    private static String text(RespReply reply) {
        return ((RespReply.Bulk) reply).text();
    }

    /** Returns whether this is {@code BALSA ARRIVED} or {@code BALSA DEPARTED}. */
    boolean isMarker() {
        return word(0).equals("BALSA");
    }

    String word(int i) {
        return new String(command.get(i), StandardCharsets.ISO_8859_1);
    }

    /** Returns whether the first argument matches a glob pattern, or the change affects keys of any name. */
    boolean matches(byte[] pattern) {
        if (command.size() == 1 || WHOLE_DATABASES.contains(word(0).toUpperCase(Locale.ROOT))) {
            return true;
        }
        byte[] name = command.get(1);
        // As in Redis, the glob '*' alone does not match an empty string.
        return Arrays.equals(pattern, new byte[] {'*'})
                || Glob.matches(pattern, 0, pattern.length, name, 0, name.length);
    }

    String json(String feed) {
        Map<String, Object> line = Json.object(
                "feed",
                feed,
                "id",
                id,
                "time",
                Instant.ofEpochMilli(millis).toString(),
                "db",
                database,
                "command",
                command.stream().map(FeedChange::textOrBase64).toList());
        if (!slots.isEmpty()) {
            line.put("slots", slots);
        }
        return Json.line(line);
    }

    private static Object textOrBase64(byte[] word) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(word))
                    .toString();
        } catch (CharacterCodingException notUtf8) {
            return Json.object("base64", Base64.getEncoder().encodeToString(word));
        }
    }
}

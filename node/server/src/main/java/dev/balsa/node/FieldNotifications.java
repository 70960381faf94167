package dev.balsa.node;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** Formats the notifications that name the fields of a hash: the classes S, T, I and V. Stateless. */
final class FieldNotifications {
    private FieldNotifications() {}

    /** @param to receives each channel and its message */
    static void publish(
            String classes,
            String event,
            int database,
            byte[] key,
            List<byte[]> fields,
            BiConsumer<byte[], byte[]> to) {
        BiConsumer<String, String> text = (channel, message) ->
                to.accept(channel.getBytes(StandardCharsets.ISO_8859_1), message.getBytes(StandardCharsets.ISO_8859_1));
        String in = "@" + database + "__:";
        String name = text(key);
        String list = fields.stream().map(FieldNotifications::counted).collect(Collectors.joining(","));
        if (classes.contains("S")) {
            text.accept("__subkeyspace" + in + name, event + "|" + list);
        }
        if (classes.contains("T")) {
            text.accept("__subkeyevent" + in + event, counted(key) + "|" + list);
        }
        // A line feed separates the key from the field.
        if (classes.contains("I") && !name.contains("\n")) {
            fields.forEach(field -> text.accept("__subkeyspaceitem" + in + name + "\n" + text(field), event));
        }
        if (classes.contains("V")) {
            text.accept("__subkeyspaceevent" + in + event + "|" + name, list);
        }
    }

    private static String counted(byte[] bytes) {
        return bytes.length + ":" + text(bytes);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}

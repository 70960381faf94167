package dev.balsa.node.cli.data;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;

/** A JSON object in one line, built field by field. Used by one thread. */
final class JsonLine {
    private final StringBuilder text = new StringBuilder("{");

    JsonLine number(String name, long value) {
        name(name).append(value);
        return this;
    }

    JsonLine text(String name, String value) {
        quote(name(name), value);
        return this;
    }

    /** A list of texts; what is no UTF-8 becomes {@code {"base64": ...}}. */
    JsonLine words(String name, Iterable<byte[]> words) {
        name(name).append('[');
        String comma = "";
        for (byte[] word : words) {
            text.append(comma);
            comma = ",";
            try {
                quote(text, StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(word)).toString());
            } catch (CharacterCodingException e) {
                text.append("{\"base64\":\"").append(Base64.getEncoder().encodeToString(word)).append("\"}");
            }
        }
        text.append(']');
        return this;
    }

    private StringBuilder name(String name) {
        quote(text.length() > 1 ? text.append(',') : text, name);
        return text.append(':');
    }

    private static void quote(StringBuilder out, String value) {
        out.append('"');
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c < ' ') {
                out.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            } else {
                out.append(c);
            }
        }
        out.append('"');
    }

    @Override
    public String toString() {
        return text + "}";
    }
}

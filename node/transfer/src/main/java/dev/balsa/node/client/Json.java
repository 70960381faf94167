package dev.balsa.node.client;

import java.io.StringWriter;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;

/** Writes maps, lists, strings, numbers and booleans as JSON. */
public final class Json {
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE, JsonWriteFeature.ESCAPE_FORWARD_SLASHES)
            .build();

    private Json() {}

    /** Returns a modifiable map that keeps the order of its alternating names and values. */
    public static Map<String, Object> object(Object... namesAndValues) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            fields.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return fields;
    }

    public static String line(Object value) {
        return write(value, null, new UnicodeEscapes());
    }

    public static String indented(Object value) {
        DefaultIndenter lines = new DefaultIndenter("  ", "\n");
        Separators separators = Separators.createDefaultInstance()
                .withObjectNameValueSpacing(Separators.Spacing.AFTER)
                .withObjectEmptySeparator("")
                .withArrayEmptySeparator("");
        return write(
                value,
                new DefaultPrettyPrinter(separators).withObjectIndenter(lines).withArrayIndenter(lines),
                null);
    }

    private static String write(Object value, @Nullable PrettyPrinter layout, @Nullable CharacterEscapes escapes) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(new Style(layout, escapes), text)) {
            writeValue(json, value);
        }
        return text.toString();
    }

    private static void writeValue(JsonGenerator json, @Nullable Object value) {
        switch (value) {
            case Map<?, ?> fields -> {
                json.writeStartObject();
                for (Map.Entry<?, ?> field : fields.entrySet()) {
                    json.writeName(String.valueOf(field.getKey()));
                    writeValue(json, field.getValue());
                }
                json.writeEndObject();
            }
            case List<?> items -> {
                json.writeStartArray();
                for (Object item : items) {
                    writeValue(json, item);
                }
                json.writeEndArray();
            }
            case String string -> json.writeString(string);
            case Boolean flag -> json.writeBoolean(flag);
            case Double number -> json.writeNumber(number);
            case Number number -> json.writeNumber(number.toString());
            case null -> json.writeNull();
            default -> throw new IllegalArgumentException("JSON has no form for a " + value.getClass());
        }
    }

    private static final class Style extends ObjectWriteContext.Base {
        private final @Nullable PrettyPrinter layout;
        private final @Nullable CharacterEscapes escapes;

        Style(@Nullable PrettyPrinter layout, @Nullable CharacterEscapes escapes) {
            this.layout = layout;
            this.escapes = escapes;
        }

        @Override
        public @Nullable PrettyPrinter getPrettyPrinter() {
            return layout;
        }

        @Override
        public @Nullable CharacterEscapes getCharacterEscapes() {
            return escapes;
        }
    }

    /** Writes every control character by its code, as the released change feed does. */
    private static final class UnicodeEscapes extends CharacterEscapes {
        @Override
        public int[] getEscapeCodesForAscii() {
            int[] codes = standardAsciiEscapesForJSON();
            Arrays.fill(codes, 0, ' ', ESCAPE_STANDARD);
            return codes;
        }

        @Override
        public @Nullable SerializableString getEscapeSequence(int character) {
            return null;
        }
    }
}

package dev.balsa.proto.internal;

import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/*
 *     Java                      RESP
 *     record                    map with a field for each component: usedBytes is "used-bytes"
 *     sealed interface          the map of its record, after the field "type" with the record's name
 *     String, enum, BitSet      bulk string; a BitSet lists slots
 *     long, int, boolean        integer
 *     List                      array
 *     Optional                  the value, or no field
 *
 * The names of records and components are therefore part of the protocol. Decoding ignores unknown fields, so that a
 * release can add some.
 */

/**
 * The codec of the status and administration messages. It uses reflection, and is not for data commands. Thread-safe.
 */
public final class RecordCodec {
    private static final String TYPE = "type";
    private static final ClassValue<Layout> LAYOUTS = new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            return Layout.of(type);
        }
    };

    /** Older releases omit the field, which then reads as zero, false or empty. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface Added {}

    /** The released name of a field. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface Named {
        String value();
    }

    /** A list that is sent as one string, with commas between its items. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface Joined {}

    private record Field(String name, RecordComponent component, boolean added, boolean joined) {
        static Field of(RecordComponent component) {
            Named named = component.getAnnotation(Named.class);
            component.getAccessor().setAccessible(true);
            return new Field(
                    named == null ? hyphenated(component.getName()) : named.value(),
                    component,
                    component.isAnnotationPresent(Added.class),
                    component.isAnnotationPresent(Joined.class));
        }
    }

    private record Layout(String name, boolean tagged, List<Field> fields, Constructor<?> constructor) {
        static Layout of(Class<?> type) {
            RecordComponent[] components = type.getRecordComponents();
            try {
                Constructor<?> constructor = type.getDeclaredConstructor(
                        Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
                constructor.setAccessible(true);
                return new Layout(
                        hyphenated(type.getSimpleName()),
                        Stream.of(type.getInterfaces()).anyMatch(Class::isSealed),
                        Stream.of(components).map(Field::of).toList(),
                        constructor);
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private RecordCodec() {}

    private static String hyphenated(String name) {
        return name.replaceAll("(?<=[a-z])(?=[A-Z])|_", "-").toLowerCase(Locale.ROOT);
    }

    public static void write(RespWriter reply, Object message) {
        PlainValues.write(reply, encode(message));
    }

    /** Returns the names and values of a record without nested records or arrays, as arguments of a command. */
    public static List<byte[]> words(Object message) {
        return fields(message).entrySet().stream()
                .flatMap(field -> Stream.of(field.getKey(), field.getValue().toString()))
                .map(word -> word.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    /** Returns the fields of a record as {@link PlainValues}. */
    public static Map<String, Object> fields(Object message) {
        Layout layout = LAYOUTS.get(message.getClass());
        Map<String, Object> fields = new LinkedHashMap<>();
        if (layout.tagged) {
            fields.put(TYPE, layout.name);
        }
        for (Field field : layout.fields) {
            try {
                Object value =
                        Objects.requireNonNull(field.component.getAccessor().invoke(message));
                switch (value) {
                    case Optional<?> optional -> optional.ifPresent(present -> fields.put(field.name, encode(present)));
                    case List<?> items
                    when field.joined ->
                        fields.put(
                                field.name,
                                String.join(
                                        ",",
                                        items.stream().map(Object::toString).toList()));
                    default -> fields.put(field.name, encode(value));
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
        return fields;
    }

    private static Object encode(Object value) {
        return switch (value) {
            case String text -> text;
            case Number number -> number.longValue();
            case Boolean flag -> flag ? 1L : 0L;
            case Enum<?> constant -> hyphenated(constant.name());
            case BitSet slots -> Slots.text(slots);
            case List<?> items -> items.stream().map(RecordCodec::encode).toList();
            default -> fields(value);
        };
    }

    /** @throws IOException if the reply is an error, or not a message of this type */
    public static <T> T read(Class<T> type, RespReply reply) throws IOException {
        if (reply instanceof RespReply.Error(String line)) {
            throw new IOException(line);
        }
        try {
            return decode(type, PlainValues.of(reply));
        } catch (IllegalArgumentException e) {
            throw new IOException("unexpected reply: " + e.getMessage(), e);
        }
    }

    /**
     * @param plain the message as {@link PlainValues}
     * @throws IllegalArgumentException if a field is missing or invalid
     */
    public static <T> T decode(Class<T> type, Object plain) {
        Map<String, Object> fields = PlainValues.map(plain);
        Layout layout = type.isRecord()
                ? LAYOUTS.get(type)
                : choose(
                        Stream.of(type.getPermittedSubclasses())
                                .map(LAYOUTS::get)
                                .toList(),
                        Layout::name,
                        fields.get(TYPE),
                        "the field 'type'");
        try {
            return type.cast(layout.constructor.newInstance(layout.fields.stream()
                    .map(field -> decodeField(field, fields.get(field.name)))
                    .toArray()));
        } catch (ReflectiveOperationException e) {
            throw e.getCause() instanceof IllegalArgumentException invalid ? invalid : new IllegalStateException(e);
        }
    }

    private static Object decodeField(Field field, @Nullable Object plain) {
        Class<?> raw = field.component.getType();
        String subject = "the field '" + field.name + "'";
        if (plain == null) {
            if (raw == Optional.class) {
                return Optional.empty();
            }
            require(field.added, subject, " is missing");
            return raw == List.class ? List.of() : decodeValue(raw, raw.isPrimitive() ? "0" : "", subject);
        }
        Object value = !field.joined
                ? plain
                : plain.equals("") ? List.of() : List.of(plain.toString().split(",", -1));
        return decodeValue(field.component.getGenericType(), value, subject);
    }

    private static Object decodeValue(Type type, Object plain, String subject) {
        if (type instanceof ParameterizedType generic) {
            Type element = generic.getActualTypeArguments()[0];
            if (generic.getRawType().equals(Optional.class)) {
                return Optional.of(decodeValue(element, plain, subject));
            }
            require(plain instanceof List, subject, " must be an array");
            return ((List<?>) plain)
                    .stream().map(item -> decodeValue(element, item, subject)).toList();
        }
        Class<?> raw = (Class<?>) type;
        if (raw.isRecord() || raw.isInterface()) {
            return decode(raw, plain);
        }
        require(plain instanceof String || plain instanceof Long, subject, " must be a single value");
        try {
            return switch (raw.getSimpleName()) {
                case "String" -> plain.toString();
                case "long", "Long" -> Long.valueOf(plain.toString());
                case "int", "Integer" -> Integer.valueOf(plain.toString());
                case "boolean" -> Long.parseLong(plain.toString()) != 0;
                case "BitSet" -> Slots.parse(plain.toString());
                default ->
                    choose(
                            List.<Object>of(raw.getEnumConstants()),
                            constant -> encode(constant).toString(),
                            plain,
                            subject);
            };
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(subject + " is not an integer or out of range", e);
        }
    }

    private static <T> T choose(List<T> choices, Function<T, String> name, @Nullable Object given, String subject) {
        return choices.stream()
                .filter(choice -> name.apply(choice).equals(given))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(subject + " must be one of "
                        + String.join(", ", choices.stream().map(name).toList())));
    }

    private static void require(boolean condition, String subject, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(subject + otherwise);
        }
    }
}

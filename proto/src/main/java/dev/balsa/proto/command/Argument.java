package dev.balsa.proto.command;

import java.util.List;
import java.util.Locale;

/**
 * An argument of a command, as COMMAND DOCS describes it. Immutable.
 *
 * @param name as in the command's syntax, e.g. {@code seconds}
 * @param keySpec index of the key specification that finds it, -1 = not a key
 * @param token the keyword that precedes the argument or is the argument; empty = none
 * @param since the Redis version that introduced it; empty = that of the command
 * @param optional whether it may be omitted
 * @param multiple whether it may be repeated
 * @param multipleToken whether the token precedes each repetition
 * @param arguments the members of a block, or the choices of a oneof
 */
public record Argument(
        String name,
        Type type,
        int keySpec,
        String token,
        String since,
        boolean optional,
        boolean multiple,
        boolean multipleToken,
        List<Argument> arguments) {
    public Argument {
        arguments = List.copyOf(arguments);
    }

    /** The type of an argument. COMMAND DOCS uses these names in lower case with hyphens. */
    public enum Type {
        STRING,
        INTEGER,
        DOUBLE,
        KEY,
        PATTERN,
        UNIX_TIME,
        PURE_TOKEN,
        ONEOF,
        BLOCK;

        /** The name shown by COMMAND DOCS. */
        public String shown() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}

package dev.balsa.node.lua;

import dev.balsa.node.lua.value.LuaString;
import dev.balsa.node.lua.value.Numbers;

/** An error that a script raised or encountered. Its value can be any Lua value; pcall returns it to the script. */
public final class LuaError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Object value;
    private String source = "";
    private int line;

    public LuaError(Object value) {
        super(null, null, false, false);
        this.value = value;
    }

    /** An error whose value is a string. */
    public LuaError(String message) {
        this(LuaString.of(message));
    }

    /** The value that the script passed to error, or the message with its position. */
    public Object value() {
        return value;
    }

    /** The chunk that raised it, or {@code =[C]} outside Lua code; empty until the error has left a function. */
    public String source() {
        return source;
    }

    /** The line on which it was raised, or -1 outside Lua code. */
    public int line() {
        return line;
    }

    /** Records where it was raised; only the first call has an effect. */
    void at(String chunk, int atLine) {
        if (source.isEmpty()) {
            source = chunk;
            line = atLine;
        }
    }

    @Override
    public String getMessage() {
        return value instanceof LuaString || value instanceof Double
                ? Numbers.toLuaString(value).toString()
                : "(error object is a " + TypeNames.of(value) + " value)";
    }
}

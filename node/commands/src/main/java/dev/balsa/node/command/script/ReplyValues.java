package dev.balsa.node.command.script;

import dev.balsa.node.lua.LuaState;
import dev.balsa.node.lua.LuaTable;
import dev.balsa.node.lua.SharedNodes;
import dev.balsa.node.lua.value.LuaString;
import dev.balsa.node.lua.value.Nil;
import dev.balsa.node.lua.value.Numbers;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;

/** Converts a command's reply to a Lua value as Redis does, one reply at a time. Owned by the engine thread. */
final class ReplyValues {
    static final LuaString ERR = LuaString.of("err");
    static final LuaString OK = LuaString.of("ok");
    private static final LuaString IGNORE = LuaString.of("ignore_error_stats_update");
    private static final SharedNodes DONE = SharedNodes.of(OK, LuaString.of("OK"));

    private final LuaState x;
    private byte[] bytes = {};
    private int at;

    ReplyValues(LuaState x) {
        this.x = x;
    }

    /** The value of a whole reply. */
    Object read(RespWriter reply) {
        bytes = reply.array();
        at = 0;
        x.budget().step(reply.length() >> 4);
        return value();
    }

    private Object value() {
        byte type = bytes[at++];
        return switch (type) {
            case ':' -> (double) number();
            case '$' -> {
                int length = (int) number();
                yield length < 0 ? (Object) false : string(length);
            }
            case '+' -> status();
            case '-' -> error(line());
            case '*' -> array((int) number());
            case '_' -> {
                number();
                yield Nil.NIL;
            }
            case '#' -> line().at(0) == 't';
            case ',' -> single("double", real(line()));
            case '(' -> single("big_number", line());
            case '=' -> verbatim((int) number());
            case '%' -> map((int) number());
            case '~', '>' -> set((int) number());
            case '|' -> {
                // Attributes describe the reply that follows and are hidden from scripts.
                var _ = map((int) number());
                yield value();
            }
            default -> throw new IllegalStateException("unexpected reply type " + (char) type);
        };
    }

    /** The number up to the end of the line, 0 if there is none. */
    private long number() {
        boolean negative = bytes[at] == '-';
        long n = 0;
        for (at += negative ? 1 : 0; bytes[at] != '\r'; at++) {
            n = n * 10 - (bytes[at] - '0');
        }
        at += 2;
        return negative ? n : -n;
    }

    private LuaString string(int length) {
        x.budget().string(length);
        LuaString string = LuaString.copyOf(bytes, at, length);
        at += length + 2;
        return string;
    }

    private LuaString line() {
        int from = at;
        while (bytes[at] != '\r') {
            at++;
        }
        LuaString line = LuaString.copyOf(bytes, from, at - from);
        x.budget().string(line.length());
        at += 2;
        return line;
    }

    private static double real(LuaString text) {
        Double number = Numbers.toNumber(text);
        return number == null ? Double.NaN : number;
    }

    private LuaTable single(String name, Object value) {
        LuaTable table = new LuaTable(x.budget());
        table.set(x.budget(), name, value);
        return table;
    }

    private LuaTable status() {
        if (bytes[at] == 'O' && bytes[at + 1] == 'K' && bytes[at + 2] == '\r') {
            at += 4;
            return x.single(DONE);
        }
        LuaTable table = new LuaTable(x.budget());
        table.set(x.budget(), OK, line());
        return table;
    }

    private LuaTable error(LuaString line) {
        LuaTable table = failure(x, "-" + line);
        table.set(x.budget(), IGNORE, true);
        return table;
    }

    /** Converts an array. The RESP2 nil array becomes false, like the nil string. */
    private Object array(int size) {
        if (size < 0) {
            return false;
        }
        LuaTable table = LuaTable.list(x.budget(), size);
        boolean whole = true;
        for (int i = 1; i <= size; i++) {
            Object value = value();
            if (value == Nil.NIL && whole) {
                table = first(table, i - 1);
                whole = false;
            }
            table.set(x.budget(), i, value);
        }
        return table;
    }

    /** Copies only the first elements, because a table stops growing at the first nil. */
    private LuaTable first(LuaTable all, int count) {
        LuaTable table = LuaTable.list(x.budget(), count);
        for (int i = 1; i <= count; i++) {
            table.set(x.budget(), i, all.get(i));
        }
        return table;
    }

    private LuaTable map(int pairs) {
        LuaTable inner = new LuaTable(x.budget());
        for (int i = 0; i < pairs; i++) {
            Object key = value();
            inner.set(x.budget(), key, value());
        }
        return single("map", inner);
    }

    private LuaTable set(int size) {
        LuaTable inner = new LuaTable(x.budget());
        for (int i = 0; i < size; i++) {
            inner.set(x.budget(), value(), true);
        }
        return single("set", inner);
    }

    private LuaTable verbatim(int length) {
        LuaTable inner = new LuaTable(x.budget());
        LuaString whole = string(length);
        inner.set(x.budget(), "string", whole.slice(4, length));
        inner.set(x.budget(), "format", whole.slice(0, 3));
        return single("verbatim_string", inner);
    }

    /**
     * Returns the table that represents an error.
     *
     * @param text {@code -CODE message}, or only a message, which gets the code {@code ERR}
     */
    static LuaTable failure(LuaState x, String text) {
        String code = "ERR";
        String message = text;
        if (text.startsWith("-")) {
            int space = text.indexOf(' ');
            code = space < 0 ? code : text.substring(1, space);
            message = text.substring(space < 0 ? 1 : space + 1);
        }
        int from = 0;
        int to = message.length();
        while (from < to && isLineEnd(message.charAt(from))) {
            from++;
        }
        while (to > from && isLineEnd(message.charAt(to - 1))) {
            to--;
        }
        LuaTable table = new LuaTable(x.budget());
        String all = code + " " + message.substring(from, to);
        x.budget().string(all.length());
        table.set(x.budget(), ERR, LuaString.wrap(all.getBytes(StandardCharsets.ISO_8859_1)));
        return table;
    }

    private static boolean isLineEnd(char c) {
        return c == '\r' || c == '\n';
    }

    /** Returns whether the value is the error of a failed or rejected command, rather than one raised by the script. */
    static boolean isOfCommand(Object value) {
        return value instanceof LuaTable table && Boolean.TRUE.equals(table.get(IGNORE)) && table.get(ERR) != Nil.NIL;
    }

    /** Like {@link #failure}, for a command that was rejected without running. */
    static LuaTable refusal(LuaState x, String text) {
        LuaTable table = failure(x, text);
        table.set(x.budget(), IGNORE, true);
        return table;
    }
}

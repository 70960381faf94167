package dev.balsa.proto.acl;

import dev.balsa.proto.command.Glob;
import dev.balsa.proto.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** A key or channel pattern of a selector. Strings have one char per byte (ISO 8859-1). Immutable. */
final class Pattern {
    static final int READ = 1;
    static final int WRITE = 2;
    static final int BOTH = READ | WRITE;

    /** Matches a pattern that does not end within an escape or a character class. */
    private static final String COMPLETE = "(?s)(?:[^\\\\\\[]|\\\\.|\\[[^\\]\\\\]*[^\\]\\\\-]\\])*+";

    private final byte[] text;
    private final int access;

    private Pattern(byte[] text, int access) {
        this.text = text;
        this.access = access;
    }

    /** The access allowed to matching keys; {@link #BOTH} for channels. */
    int access() {
        return access;
    }

    static Pattern of(String text, int access) {
        return new Pattern(text.getBytes(StandardCharsets.ISO_8859_1), access);
    }

    boolean matches(Args args, int i) {
        int from = args.offset(i);
        return Glob.matches(text, 0, text.length, args.array(), from, from + args.length(i));
    }

    boolean matches(byte[] name) {
        return Glob.matches(text, 0, text.length, name, 0, name.length);
    }

    /** Returns whether every name with the prefix matches: the prefix does, and a final star takes the rest. */
    boolean covers(String prefix) {
        String shown = shownText();
        return shown.equals("*")
                || shown.endsWith("*")
                        && matches(prefix.getBytes(StandardCharsets.ISO_8859_1))
                        && shown.substring(0, shown.length() - 1).matches(COMPLETE);
    }

    /** Returns whether the name equals this pattern literally. */
    boolean is(byte[] name) {
        return Arrays.equals(text, name);
    }

    /** Returns whether the argument equals this pattern literally. */
    boolean is(Args args, int i) {
        int from = args.offset(i);
        return Arrays.equals(text, 0, text.length, args.array(), from, from + args.length(i));
    }

    String shownText() {
        return new String(text, StandardCharsets.ISO_8859_1);
    }

    /** Formats the pattern as a key rule. */
    String shown() {
        String prefix = switch (access) {
            case READ -> "%R~";
            case WRITE -> "%W~";
            default -> "~";
        };
        return prefix + shownText();
    }

    /** Adds this pattern to a map by text, or adds its access to the pattern there that has the same text. */
    void addTo(Map<String, Pattern> patterns) {
        patterns.merge(shownText(), this, (there, _) -> new Pattern(text, there.access | access));
    }

    static List<String> shown(List<Pattern> keys) {
        List<String> shown = new ArrayList<>();
        keys.forEach(key -> shown.add(key.shown()));
        return shown;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Pattern pattern && pattern.access == access && Arrays.equals(text, pattern.text);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(text) * 31 + access;
    }

    @Override
    public String toString() {
        return shown();
    }
}

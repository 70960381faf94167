package dev.balsa.proxy.config;

import java.util.List;

/**
 * A row of a table of directives. Immutable.
 *
 * @param initial the value when the file does not name it, in the form that CONFIG GET shows
 * @param effect what a value does
 * @param settable whether CONFIG SET takes another one
 * @param note the description in the reference; for {@link Effect#NONE}, the reason why it has no effect
 * @param releasedName the name in earlier releases, which remains an alias if it differs from {@code name}
 */
public record Directive(String name, Kind kind, String initial, Effect effect, boolean settable, String note,
        String releasedName) {
    private Directive(String name, Kind kind, String initial, Effect effect, boolean settable, String note) {
        this(name, kind, initial, effect, settable, note, name);
    }

    /** When a value takes effect. */
    public enum Effect {
        /** At start; CONFIG SET answers that it cannot be changed. */
        AT_START,
        /** At start and by CONFIG SET. */
        AT_ONCE,
        /** Never: known to Redis, harmless to leave out here. Said in a warning. */
        NONE,
        /** Never, because it is always as the initial value says. Said in a warning if another one is asked for. */
        ALWAYS
    }

    /** A row that takes effect at start. */
    public static Directive start(String name, Kind kind, String initial, String note) {
        return new Directive(name, kind, initial, Effect.AT_START, false, note);
    }

    /** A row that CONFIG SET changes. */
    public static Directive live(String name, Kind kind, String initial, String note) {
        return new Directive(name, kind, initial, Effect.AT_ONCE, true, note);
    }

    /**
     * A row of Redis that has exactly one meaning here. Another one is refused: who relies on it would lose something.
     *
     * @param advice what to do instead of another value
     */
    public static Directive only(String name, String value, String advice) {
        return only(name, new Kind.Only(value, List.of(), advice));
    }

    public static Directive only(String name, Kind.Only kind) {
        return new Directive(name, kind, kind.value(), Effect.AT_START, false, kind.advice());
    }

    /**
     * A row of Redis without effect here.
     *
     * @param why that is no loss
     */
    public static Directive none(String name, Kind kind, String initial, String why) {
        return new Directive(name, kind, initial, Effect.NONE, true, why);
    }

    /**
     * A row of Redis that is always as {@code initial} says.
     *
     * @param why nobody loses by it who asks for something else
     */
    public static Directive always(String name, Kind kind, String initial, String why) {
        return new Directive(name, kind, initial, Effect.ALWAYS, true, why);
    }

    /** The same row, of which CONFIG SET takes other values, too: they count from the next start on. */
    public Directive later() {
        return new Directive(name, kind, initial, effect, true, note, releasedName);
    }

    /** The same row, of which CONFIG SET takes no other value, as with Redis. */
    public Directive fixed() {
        return new Directive(name, kind, initial, effect, false, note, releasedName);
    }

    /** Returns this row with the name that earlier releases use. */
    public Directive formerly(String oldName) {
        return new Directive(name, kind, initial, effect, settable, note, oldName);
    }

    /**
     * The value that a line of a file gives, in the form that CONFIG GET shows.
     *
     * @throws ConfigFile.ConfigException with the line's place, what is wrong and what is allowed
     */
    public String read(ConfigFile.Directive line) {
        List<String> words = line.values().isEmpty() && kind instanceof Kind.SavePoints ? List.of("") : line.values();
        if (words.isEmpty() && kind instanceof Kind.Only(_, _, String advice)) {
            throw line.error("'" + line.shown() + "' is refused: " + advice);
        }
        if (words.isEmpty() || (kind.words() >= 0 && words.size() != kind.words())) {
            throw line.error("'" + line.name() + "' takes " + (kind.words() == 1 ? "one value: " : "")
                    + kind.allowed());
        }
        return switch (kind.check(words)) {
            case Checked.Good(String text) -> text;
            case Checked.Bad(String reason) -> throw line.error(kind instanceof Kind.Only
                    ? "'" + line.shown() + "' is refused: " + reason
                    : "'" + line.name() + "': " + reason + "; allowed: " + kind.allowed());
        };
    }

    /** Whether a value is another one than what happens. */
    boolean isIgnored(String value) {
        return effect == Effect.NONE || effect == Effect.ALWAYS && !value.equals(initial);
    }
}

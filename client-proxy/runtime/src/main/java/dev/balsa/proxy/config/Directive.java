package dev.balsa.proxy.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a directive. Immutable.
 *
 * @param initial the default value, in the form that CONFIG GET shows
 * @param effect when a value takes effect
 * @param settable whether CONFIG SET accepts a different value
 * @param note the description in the reference; for {@link Effect#NONE}, the reason why it has no effect
 * @param releasedName the name in earlier releases, which remains an alias if it differs from {@code name}
 * @param harmless why ignoring the directive is safe; null if it has an effect
 */
public record Directive(
        String name,
        Kind kind,
        String initial,
        Effect effect,
        boolean settable,
        String note,
        String releasedName,
        @Nullable Harmless harmless) {
    private Directive(String name, Kind kind, String initial, Effect effect, boolean settable, String note) {
        this(name, kind, initial, effect, settable, note, name, null);
    }

    private Directive(String name, Kind kind, String initial, Effect effect, Harmless harmless) {
        this(name, kind, initial, effect, true, harmless.why(), name, harmless);
    }

    public enum Effect {
        /** At startup only. */
        AT_START,
        /** At startup, and immediately after CONFIG SET. */
        AT_ONCE,
        /** Never. The directive is accepted for compatibility with Redis, with a warning. */
        NONE,
        /** Never: the behavior is always that of the default value. Any other value causes a warning. */
        ALWAYS
    }

    /** Returns a directive that takes effect at startup. */
    public static Directive start(String name, Kind kind, String initial, String note) {
        return new Directive(name, kind, initial, Effect.AT_START, false, note);
    }

    /** Returns a directive that CONFIG SET changes immediately. */
    public static Directive live(String name, Kind kind, String initial, String note) {
        return new Directive(name, kind, initial, Effect.AT_ONCE, true, note);
    }

    /**
     * Returns a Redis directive that supports exactly one value. Other values are rejected, because ignoring them would
     * break a guarantee that the user relies on.
     *
     * @param advice the alternative to setting another value
     */
    public static Directive only(String name, String value, String advice) {
        return only(name, new Kind.Only(value, List.of(), advice));
    }

    public static Directive only(String name, Kind.Only kind) {
        return new Directive(name, kind, kind.value(), Effect.AT_START, false, kind.advice());
    }

    /** Returns a Redis directive that has no effect. */
    public static Directive none(String name, Kind kind, String initial, Harmless why) {
        return new Directive(name, kind, initial, Effect.NONE, why);
    }

    /** Returns a Redis directive that always behaves as if set to {@code initial}. */
    public static Directive always(String name, Kind kind, String initial, Harmless why) {
        return new Directive(name, kind, initial, Effect.ALWAYS, why);
    }

    /** Returns a copy for which CONFIG SET accepts new values; they take effect at the next start. */
    public Directive later() {
        return new Directive(name, kind, initial, effect, true, note, releasedName, harmless);
    }

    /** Returns a copy that CONFIG SET cannot change, as in Redis. */
    public Directive fixed() {
        return new Directive(name, kind, initial, effect, false, note, releasedName, harmless);
    }

    /** Returns this directive with the name that earlier releases use. */
    public Directive formerly(String oldName) {
        return new Directive(name, kind, initial, effect, settable, note, oldName, harmless);
    }

    /**
     * Returns the value of a configuration line, in the form that CONFIG GET shows.
     *
     * @throws ConfigFile.ConfigException with the line's location, the error and the allowed values
     */
    public String read(ConfigFile.Directive line) {
        List<String> words = line.values().isEmpty() && kind instanceof Kind.SavePoints ? List.of("") : line.values();
        if (words.isEmpty() && kind instanceof Kind.Only(var _, var _, String advice)) {
            throw line.error("'" + line.shown() + "' is not supported: " + advice);
        }
        if (words.isEmpty() || (kind.words() >= 0 && words.size() != kind.words())) {
            throw line.error(
                    "'" + line.name() + "' takes " + (kind.words() == 1 ? "one value: " : "") + kind.allowed());
        }
        return switch (kind.check(words)) {
            case Checked.Good(String text) -> {
                String refusal = refusal(text);
                if (refusal != null) {
                    throw line.error("'" + line.shown() + "' is not supported: " + refusal);
                }
                yield text;
            }
            case Checked.Bad(String reason) ->
                throw line.error(
                        kind instanceof Kind.Only
                                ? "'" + line.shown() + "' is not supported: " + reason
                                : "'" + line.name() + "': " + reason + "; allowed: " + kind.allowed());
        };
    }

    /** Returns the reason why ignoring this valid value would be unsafe, or null. */
    @Nullable
    String refusal(String value) {
        return harmless == null ? null : harmless.refusal(value);
    }

    /** Returns whether the value has no effect on the actual behavior. */
    boolean isIgnored(String value) {
        return effect == Effect.NONE || effect == Effect.ALWAYS && !value.equals(initial);
    }
}

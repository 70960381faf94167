package dev.balsa.proxy.config;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The reason why ignoring a Redis directive is at least as safe as what Redis does with it. Immutable.
 *
 * @param why the explanation in the warning and in the reference
 * @param limit null if the reason holds for every value
 */
public record Harmless(Ground ground, String why, @Nullable Limit limit) {
    /** No other ground is accepted: a directive that has none must work or be refused. */
    public enum Ground {
        /** Balsa always behaves at least as safely as Redis does with any value. */
        SAFER,
        /** It configures a feature that Balsa refuses to enable, and without which Redis ignores it too. */
        INERT,
        /** It changes only speed, resource use or diagnostics, not data, results or access. */
        TUNING
    }

    /**
     * The values for which the reason holds. All others are refused.
     *
     * @param values their description
     * @param advice the cause of a refusal, and the remedy
     */
    public record Limit(String values, Predicate<String> allows, String advice) {}

    public static Harmless safer(String why) {
        return new Harmless(Ground.SAFER, why, null);
    }

    public static Harmless inert(String why) {
        return new Harmless(Ground.INERT, why, null);
    }

    public static Harmless tuning(String why) {
        return new Harmless(Ground.TUNING, why, null);
    }

    /** Returns a copy that holds for one value. */
    public Harmless onlyFor(String value, String advice) {
        return onlyFor(value.isEmpty() ? "an empty value" : value, value::equals, advice);
    }

    /** Returns a copy that holds for numbers from {@code least} up. */
    public Harmless onlyFrom(long least, String advice) {
        return onlyFor(least + " or more", value -> Long.parseLong(value) >= least, advice);
    }

    public Harmless onlyFor(String values, Predicate<String> allows, String advice) {
        return new Harmless(ground, why, new Limit(values, allows, advice));
    }

    /** Returns the reason for refusing a valid value, or null if it may be ignored. */
    @Nullable
    String refusal(String value) {
        return limit == null || limit.allows.test(value) ? null : limit.advice;
    }
}

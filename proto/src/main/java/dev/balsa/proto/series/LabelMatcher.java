package dev.balsa.proto.series;

import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One condition of a FILTER.
 *
 * @param values empty for {@code label=}, which means that the label is absent, and for its negation
 */
public record LabelMatcher(String label, boolean isNegated, NavigableSet<String> values) {
    private static final String MALFORMED = "failed parsing labels";

    static LabelMatcher parse(String text) {
        int equals = text.indexOf('=');
        boolean isNegated = equals > 0 && text.charAt(equals - 1) == '!';
        int labelEnd = isNegated ? equals - 1 : equals;
        SeriesException.check(labelEnd > 0, MALFORMED);
        String value = text.substring(equals + 1);
        NavigableSet<String> values = new TreeSet<>();
        if (value.startsWith("(")) {
            SeriesException.check(value.endsWith(")"), MALFORMED);
            values.addAll(List.of(value.substring(1, value.length() - 1).split(",", -1)));
        } else if (!value.isEmpty()) {
            values.add(value);
        }
        return new LabelMatcher(text.substring(0, labelEnd), isNegated, values);
    }

    /** Returns whether only series with one of the values match. */
    public boolean isPositive() {
        return !isNegated && !values.isEmpty();
    }

    /** @param value null if the series lacks the label */
    public boolean matches(@Nullable String value) {
        return isNegated != (value == null ? values.isEmpty() : values.contains(value));
    }
}

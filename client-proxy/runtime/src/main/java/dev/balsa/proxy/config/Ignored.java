package dev.balsa.proxy.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Builds the single warning about all configured directives that have no effect. Stateless. */
public final class Ignored {
    /** The maximum number of directives for which the warning includes the reasons. */
    private static final int REASONS_MAX = 3;

    private Ignored() {}

    /**
     * Returns a sentence that lists the ignored directives; empty if there are none.
     *
     * @param given the names or aliases as they were written, possibly with duplicates
     * @param values returns the value of a directive
     */
    public static String sentence(DirectiveTable table, Collection<String> given, UnaryOperator<String> values) {
        Map<Directive, String> rows = new LinkedHashMap<>();
        for (String name : given) {
            Directive row = table.find(name);
            if (row != null && row.isIgnored(values.apply(row.name()))) {
                rows.putIfAbsent(row, name);
            }
        }
        List<String> reasons = new ArrayList<>();
        List<String> names = new ArrayList<>();
        rows.forEach((row, name) -> {
            boolean always = row.effect() == Directive.Effect.ALWAYS;
            if (always || rows.size() <= REASONS_MAX) {
                String value = always && !ConfigFile.isSecret(row.name()) ? " " + values.apply(row.name()) : "";
                reasons.add(name + value + " (" + row.note() + ")");
            } else {
                names.add(name);
            }
        });
        if (rows.isEmpty()) {
            return "";
        }
        reasons.addAll(names);
        return "accepted, but without effect in Balsa: " + String.join(", ", reasons)
                + (names.isEmpty() ? "" : "; see docs/reference/configuration.md for the reasons");
    }
}

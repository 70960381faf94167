package dev.balsa.proxy.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** What is said about directives that were given and change nothing here: one sentence for all. Functions. */
public final class Ignored {
    /** So many have their reasons said at once. */
    private static final int REASONS_MAX = 3;

    private Ignored() {}

    /**
     * A sentence that names them all; empty if there is none.
     *
     * @param given names of rows, or older ones, as they were written; perhaps several times
     * @param values of those rows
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
        return "accepted, but without effect here: " + String.join(", ", reasons)
                + (names.isEmpty() ? "" : "; docs/configuration.md has the reasons");
    }
}

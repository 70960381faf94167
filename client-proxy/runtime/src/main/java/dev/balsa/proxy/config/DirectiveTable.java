package dev.balsa.proxy.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The directives that a process knows, in an order of their own. Immutable. */
public final class DirectiveTable {
    private final Map<String, Directive> rows;
    private final Map<String, String> aliases;
    private final Set<String> hidden;

    /** @param aliases older names, and which row each means */
    public DirectiveTable(Collection<Directive> rows, Map<String, String> aliases) {
        this(rows, aliases, Set.of());
    }

    /** @param hidden names that CONFIG GET shows only to those who ask for them */
    public DirectiveTable(Collection<Directive> rows, Map<String, String> aliases, Set<String> hidden) {
        this.hidden = Set.copyOf(hidden);
        Map<String, Directive> byName = new LinkedHashMap<>();
        rows.forEach(row -> byName.put(row.name(), row));
        this.rows = Collections.unmodifiableMap(byName);
        Map<String, String> all = new TreeMap<>(aliases);
        rows.stream().filter(row -> !row.releasedName().equals(row.name()))
                .forEach(row -> all.put(row.releasedName(), row.name()));
        this.aliases = Collections.unmodifiableMap(all);
    }

    /** The row of a directive, by its name or an older one, in lower case; null if there is none. */
    public @Nullable Directive find(String name) {
        Directive row = rows.get(name);
        String newer = row == null ? aliases.get(name) : null;
        return newer == null ? row : rows.get(newer);
    }

    /** Every row, in the table's order. */
    public Collection<Directive> all() {
        return rows.values();
    }

    /** Whether a pattern of CONFIG GET does not find it. */
    boolean isHidden(String name) {
        return hidden.contains(name);
    }

    /** Every name that {@link #find} knows: those of the rows, then the older ones. */
    public List<String> names() {
        List<String> names = new ArrayList<>(rows.keySet());
        names.addAll(aliases.keySet());
        return names;
    }
}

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

/** The ordered set of directives that a process accepts. Immutable. */
public final class DirectiveTable {
    private final Map<String, Directive> rows;
    private final Map<String, String> aliases;
    private final Set<String> hidden;

    /** @param aliases maps older names to current names */
    public DirectiveTable(Collection<Directive> rows, Map<String, String> aliases) {
        this(rows, aliases, Set.of());
    }

    /** @param hidden names that CONFIG GET shows only when they are requested exactly */
    public DirectiveTable(Collection<Directive> rows, Map<String, String> aliases, Set<String> hidden) {
        this.hidden = Set.copyOf(hidden);
        Map<String, Directive> byName = new LinkedHashMap<>();
        rows.forEach(row -> byName.put(row.name(), row));
        this.rows = Collections.unmodifiableMap(byName);
        Map<String, String> all = new TreeMap<>(aliases);
        rows.stream()
                .filter(row -> !row.releasedName().equals(row.name()))
                .forEach(row -> all.put(row.releasedName(), row.name()));
        this.aliases = Collections.unmodifiableMap(all);
    }

    /** Returns the directive with this lower-case name or alias, or null. */
    public @Nullable Directive find(String name) {
        Directive row = rows.get(name);
        String newer = row == null ? aliases.get(name) : null;
        return newer == null ? row : rows.get(newer);
    }

    /** Returns all directives in table order. */
    public Collection<Directive> all() {
        return rows.values();
    }

    /** Returns whether CONFIG GET patterns skip this name. */
    boolean isHidden(String name) {
        return hidden.contains(name);
    }

    /** Returns all names that {@link #find} accepts: the current names, then the aliases. */
    public List<String> names() {
        List<String> names = new ArrayList<>(rows.keySet());
        names.addAll(aliases.keySet());
        return names;
    }
}

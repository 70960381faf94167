package dev.balsa.proxy.config;

import dev.balsa.proto.command.Glob;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.config.Directive.Effect;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current configuration: the startup values and later changes by CONFIG SET. A component registers a listener for
 * each setting that it uses, and the listener is called immediately with the current value. Thread-safe: reads are
 * lock-free, and changes are serialized.
 */
public final class Settings {
    private static final Logger LOG = LoggerFactory.getLogger(Settings.class);
    /** Redis allows changes to these only with enable-protected-configs. */
    private static final Set<String> PROTECTED = Set.of("dir", "dbfilename");

    @FunctionalInterface
    public interface Applier {
        /** @return null on success, or the reason for rejecting the value, in which case nothing has changed */
        @Nullable
        String apply(String value);
    }

    /** Applies several values that depend on each other. */
    @FunctionalInterface
    public interface JointApplier {
        /**
         * Applies the values.
         *
         * @param values returns the value of any setting, including the new ones
         * @return null on success, or the reason for rejecting the values
         */
        @Nullable
        String apply(UnaryOperator<String> values);
    }

    private record Together(Set<String> names, JointApplier applier) {}

    public record Change(String name, String value) {}

    private final DirectiveTable table;
    private final Map<String, String> started;
    private final Set<String> given;
    private final Map<String, String> values = new ConcurrentHashMap<>();
    private final Map<String, List<Applier>> appliers = new ConcurrentHashMap<>();
    private final List<Together> together = new ArrayList<>();

    /**
     * @param started returns the startup value of each directive
     * @param given the names that appear in the configuration, which CONFIG REWRITE must keep
     */
    public Settings(DirectiveTable table, UnaryOperator<String> started, Collection<String> given) {
        this.table = table;
        table.all().forEach(directive -> values.put(directive.name(), started.apply(directive.name())));
        this.started = Map.copyOf(values);
        this.given = Set.copyOf(given);
    }

    /** Returns a copy with the same startup and current values, and without listeners. */
    public Settings withoutListeners() {
        Settings copy = new Settings(table, this::startValue, given);
        copy.values.putAll(values);
        return copy;
    }

    /** The value as CONFIG GET shows it. */
    public String value(String name) {
        String value = values.get(name);
        if (value == null) {
            throw new IllegalArgumentException("no setting " + name);
        }
        return value;
    }

    /** The value that the process has started with. */
    public String startValue(String name) {
        return started.getOrDefault(name, "");
    }

    /** Registers a listener for a dynamic setting, and calls it with the current value. */
    public synchronized void onChange(String name, Applier applier) {
        appliers.computeIfAbsent(name, any -> new ArrayList<>()).add(applier);
        String refused = applier.apply(value(name));
        if (refused != null) {
            throw new ConfigFile.ConfigException(name + ": " + refused);
        }
    }

    /** Like {@link #onChange}, for a listener that accepts every value. */
    public void follow(String name, Consumer<String> listener) {
        onChange(name, value -> {
            listener.accept(value);
            return null;
        });
    }

    public void followNumber(String name, LongConsumer listener) {
        follow(name, value -> listener.accept(Long.parseLong(value)));
    }

    /** Returns a supplier of the current value of a dynamic numeric setting. */
    public LongSupplier number(String name) {
        AtomicLong number = new AtomicLong();
        followNumber(name, number::set);
        return number::get;
    }

    /**
     * Registers a listener for settings that one CONFIG SET may change together. It is called once, after the listeners
     * of {@link #onChange}, even if the value is unchanged: the value may name a file whose content has changed.
     */
    public synchronized void onAnyChange(Collection<String> names, JointApplier applier) {
        together.add(new Together(Set.copyOf(names), applier));
    }

    /**
     * Called after all components of the process have registered their listeners.
     *
     * @throws IllegalStateException if a dynamic setting has no listener
     */
    public synchronized void checkAllAreFollowed() {
        List<String> idle = table.all().stream()
                .filter(row -> row.effect() == Effect.AT_ONCE)
                .map(Directive::name)
                .filter(name -> !appliers.containsKey(name)
                        && together.stream()
                                .noneMatch(several -> several.names().contains(name)))
                .toList();
        if (!idle.isEmpty()) {
            throw new IllegalStateException("changes of " + idle + " would have no effect");
        }
    }

    /** Overrides the reported value of a setting that the process determines itself, such as its id. */
    public void found(String name, String value) {
        values.put(name, value);
    }

    /** Returns the name and value of every setting that matches one of {@code patterns}, in table order. */
    public Map<String, String> matching(List<String> patterns) {
        Map<String, String> found = new LinkedHashMap<>();
        for (String name : table.names()) {
            Directive directive = table.find(name);
            for (String pattern : patterns) {
                boolean fits =
                        table.isHidden(name) ? pattern.equalsIgnoreCase(name) : Glob.matchesInAnyCase(pattern, name);
                if (directive != null && fits) {
                    found.put(name, value(directive.name()));
                    break;
                }
            }
        }
        return found;
    }

    /** Applies all changes or none. Returns null on success, or Redis' error line. */
    public synchronized @Nullable String set(List<Change> changes) {
        Map<String, String> checked = new LinkedHashMap<>();
        for (Change change : changes) {
            Directive directive = table.find(change.name());
            if (directive == null) {
                return "ERR Unknown option or number of arguments for CONFIG SET - '" + Args.cText(change.name()) + "'";
            }
            if (checked.containsKey(directive.name())) {
                return failed(change.name(), "duplicate parameter");
            }
            if (change.value().equals(value(directive.name()))) {
                // The current value is always valid. Apply it again: the file that it names may have changed.
                checked.put(directive.name(), change.value());
                continue;
            }
            switch (directive.kind().check(List.of(change.value()))) {
                case Checked.Bad(String reason) -> {
                    return failed(change.name(), reason);
                }
                case Checked.Good(String text) -> {
                    String refused = refused(directive, text);
                    if (refused != null) {
                        return failed(change.name(), refused);
                    }
                    checked.put(directive.name(), text);
                }
            }
        }
        return apply(checked);
    }

    private @Nullable String refused(Directive directive, String text) {
        if (directive.settable() || text.equals(value(directive.name()))) {
            return directive.refusal(text);
        }
        return PROTECTED.contains(directive.name()) ? "can't set protected config" : "can't set immutable config";
    }

    private @Nullable String apply(Map<String, String> checked) {
        Map<String, String> before = new LinkedHashMap<>();
        for (Map.Entry<String, String> change : checked.entrySet()) {
            String name = change.getKey();
            before.put(name, value(name));
            for (Applier applier : appliers.getOrDefault(name, List.of())) {
                String refused = applier.apply(change.getValue());
                if (refused != null) {
                    before.forEach((again, old) ->
                            appliers.getOrDefault(again, List.of()).forEach(undo -> undo.apply(old)));
                    return failed(name, refused);
                }
            }
        }
        String refused = applyTogether(checked);
        if (refused != null) {
            before.forEach(
                    (again, old) -> appliers.getOrDefault(again, List.of()).forEach(undo -> undo.apply(old)));
            return refused;
        }
        warn(checked);
        values.putAll(checked);
        return null;
    }

    private void warn(Map<String, String> checked) {
        List<String> changed = checked.keySet().stream()
                .filter(name -> !checked.getOrDefault(name, "").equals(value(name)))
                .toList();
        String ignored = Ignored.sentence(table, changed, name -> checked.getOrDefault(name, ""));
        if (!ignored.isEmpty()) {
            LOG.warn("CONFIG SET: {}", ignored);
        }
        for (String name : changed) {
            Directive directive = table.find(name);
            if (directive != null && directive.effect() == Effect.AT_START) {
                LOG.warn("CONFIG SET: {} takes effect at the next start; run CONFIG REWRITE to save it", name);
            }
        }
    }

    private @Nullable String applyTogether(Map<String, String> checked) {
        for (int i = 0; i < together.size(); i++) {
            for (String name : checked.keySet()) {
                if (together.get(i).names().contains(name)) {
                    String refused = together.get(i).applier().apply(any -> checked.getOrDefault(any, value(any)));
                    if (refused != null) {
                        // Roll back the listeners that were already called.
                        together.subList(0, i).forEach(other -> other.applier().apply(this::value));
                        return failed(name, refused);
                    }
                    break;
                }
            }
        }
        return null;
    }

    private static String failed(String name, String reason) {
        return "ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + reason;
    }

    /**
     * Returns the values that a file needs to reproduce the current configuration: only those that were configured
     * explicitly or changed by CONFIG SET.
     */
    public Map<String, String> toKeep() {
        Map<String, String> kept = new LinkedHashMap<>();
        for (Directive directive : table.all()) {
            String name = directive.name();
            boolean settable = directive.settable();
            String before = started.getOrDefault(name, "");
            if (given.contains(name) || (settable && !value(name).equals(before))) {
                kept.put(name, settable ? value(name) : before);
            }
        }
        return kept;
    }

    /** Returns whether CONFIG SET has changed a dynamic setting. */
    public boolean isChanged() {
        return table.all().stream()
                .anyMatch(row -> row.effect() == Effect.AT_ONCE
                        && !value(row.name()).equals(started.getOrDefault(row.name(), "")));
    }

    public DirectiveTable table() {
        return table;
    }
}

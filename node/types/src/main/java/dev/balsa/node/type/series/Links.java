package dev.balsa.node.type.series;

import dev.balsa.proto.slot.Slots;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The compaction rules in which a series takes part. Both ends name each other, and a rule holds only while they agree.
 * Deleting or replacing either key therefore ends the rule, and restoring both keys in any order brings it back.
 *
 * @param key the name of the series itself; under another name, as after COPY, the links do not hold
 * @param source the series whose rule writes to this one
 */
public record Links(String key, @Nullable String source, List<Rule> rules) {
    public static final int RULES_MAX = 1000;
    public static final Links NONE = new Links("", null, List.of());

    /** The tag of the series that have a rule with a destination in another slot. No label has this tag. */
    public static final String CROSS_SLOT_TAG = "";

    private static final int LINK_HEAP_BYTES = 256;

    public boolean isEmpty() {
        return source == null && rules.isEmpty();
    }

    /** Returns the links that hold for the series under this name. */
    public Links under(String name) {
        return key.equals(name) ? this : new Links(name, null, List.of());
    }

    public @Nullable Rule ruleFor(String destination) {
        return rules.stream()
                .filter(rule -> rule.destination().equals(destination))
                .findFirst()
                .orElse(null);
    }

    public Links withSource(@Nullable String name) {
        return new Links(key, name, rules);
    }

    public Links withRules(Stream<Rule> changed) {
        return new Links(key, source, changed.toList());
    }

    /** Returns the keys at the other ends. */
    public List<String> partners() {
        return source != null
                ? List.of(source)
                : rules.stream().map(Rule::destination).toList();
    }

    public static boolean shareSlot(String key, String other) {
        return slot(key) == slot(other);
    }

    public static int slot(String key) {
        return Slots.slot(key.getBytes(StandardCharsets.ISO_8859_1), 0, key.length());
    }

    boolean crossSlots() {
        return rules.stream().anyMatch(rule -> !shareSlot(key, rule.destination()));
    }

    /** Returns links whose rules can change independently of these. */
    public Links copy() {
        return rules.isEmpty() ? this : withRules(rules.stream().map(rule -> rule.to(rule.destination())));
    }

    long heapBytes() {
        return isEmpty()
                ? 0
                : key.length()
                        + partners().stream()
                                .mapToLong(name -> (long) LINK_HEAP_BYTES + name.length())
                                .sum();
    }
}

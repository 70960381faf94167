package dev.balsa.proto.acl;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The databases that a selector allows, with the rules of Valkey 9.1. Immutable.
 *
 * @param numbers in ascending order; empty if all are allowed
 */
record Databases(boolean areAll, List<Integer> numbers) {
    static final Databases ALL = new Databases(true, List.of());
    static final Databases NONE = new Databases(false, List.of());
    static final String ALL_RULE = "alldbs";
    static final String NONE_RULE = "resetdbs";
    static final String LIST_RULE = "db=";

    private static final Pattern NUMBER = Pattern.compile("[+-]?[0-9]{1,100}");

    /** Returns the error of the list in a {@code db=} rule, or null. */
    static @Nullable RuleError check(String list) {
        for (String word : list.split(",", -1)) {
            if (!NUMBER.matcher(word).matches()) {
                return RuleError.SYNTAX;
            }
            BigInteger number = new BigInteger(word);
            if (number.signum() < 0 || number.bitLength() >= Integer.SIZE) {
                return RuleError.DATABASE_RANGE;
            }
        }
        return null;
    }

    /** Reads a list that {@link #check} has accepted. */
    static Databases of(String list) {
        return new Databases(
                false,
                Arrays.stream(list.split(",", -1))
                        .map(Integer::valueOf)
                        .distinct()
                        .sorted()
                        .toList());
    }

    boolean allow(int database) {
        return areAll || numbers.contains(database);
    }

    /** Returns the rule that reproduces this set. */
    String rule() {
        return areAll
                ? ALL_RULE
                : numbers.isEmpty()
                        ? NONE_RULE
                        : LIST_RULE
                                + String.join(
                                        ",",
                                        numbers.stream().map(String::valueOf).toList());
    }
}

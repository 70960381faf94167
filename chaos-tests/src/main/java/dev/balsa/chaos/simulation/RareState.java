package dev.balsa.chaos.simulation;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The states of the protocols that only faults or races produce. The class loader adds a counter to the method that
 * handles each, so the product has no code for them.
 */
public enum RareState {
    SNAPSHOT_INSTALLED("SlotGroup.restored");

    private static final long[] COUNTS = new long[values().length];
    private static final Map<String, List<RareState>> BY_METHOD =
            Arrays.stream(values()).collect(Collectors.groupingBy(state -> state.method));

    private final String method;
    private final String callee;

    /** The state is reached when the method, given as {@code Class.method}, is entered. */
    RareState(String method) {
        this(method, "");
    }

    /** The state is reached when the method, or a lambda in it, calls another. */
    RareState(String method, String callee) {
        this.method = method;
        this.callee = callee;
    }

    /** Called by the rewritten classes. */
    public static void reached(int ordinal) {
        COUNTS[ordinal]++;
    }

    @SuppressWarnings("EnumOrdinal") // The bytecode needs a constant.
    long count() {
        return COUNTS[ordinal()];
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    static List<RareState> in(String owner, String method) {
        boolean isLambda = method.startsWith("lambda$");
        String name = isLambda ? method.substring("lambda$".length(), method.lastIndexOf('$')) : method;
        return BY_METHOD.getOrDefault(owner.substring(owner.lastIndexOf('/') + 1) + "." + name, List.of()).stream()
                .filter(state -> !isLambda || !state.callee.isEmpty()).toList();
    }

    /** @param call such as {@code java/lang/System.nanoTime}; empty for the start of the method */
    boolean isAt(String call) {
        return callee.isEmpty() ? call.isEmpty() : call.endsWith(callee);
    }
}

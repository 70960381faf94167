package dev.balsa.node.state;

import java.util.ArrayList;
import java.util.List;

/**
 * The resource limits of scripts. They determine where a script is aborted, so they must be the same on all replicas of
 * a group.
 *
 * @param instructions the number of instructions per run; about a hundred million execute per second
 * @param memoryBytes the memory that one run may allocate before it must request the same amount again
 * @param evaluatedMax the number of cached scripts that were evaluated but not loaded
 */
public record ScriptLimits(long instructions, long memoryBytes, long evaluatedMax) {
    /** The directives, in the order of the components. */
    public static final List<String> DIRECTIVES =
            List.of("script-instructions-max", "script-memory-max-bytes", "script-cache-max-scripts");

    public static final ScriptLimits DEFAULT = new ScriptLimits(2_000_000_000L, 64L << 20, 500);

    /** The inverse of {@link #values}. */
    public static ScriptLimits of(List<Long> v) {
        return new ScriptLimits(v.get(0), v.get(1), v.get(2));
    }

    /** The values in the order of {@link #DIRECTIVES}. */
    public List<Long> values() {
        return List.of(instructions, memoryBytes, evaluatedMax);
    }

    /** Returns a copy with one limit changed, or this instance if the directive is unknown. */
    public ScriptLimits with(String directive, long value) {
        int place = DIRECTIVES.indexOf(directive);
        if (place < 0) {
            return this;
        }
        List<Long> values = new ArrayList<>(values());
        values.set(place, value);
        return of(values);
    }
}

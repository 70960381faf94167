package dev.balsa.node.replica;

import dev.balsa.node.engine.EvictionPolicy;
import java.util.List;

/**
 * The eviction settings.
 *
 * @param policy {@code maxmemory-policy}
 * @param samples {@code maxmemory-samples}: the number of keys sampled for each eviction
 * @param lfuLogFactor {@code lfu-log-factor}: with a larger value, a key's counter needs more accesses to increase
 * @param lfuDecayMinutes {@code lfu-decay-time}: the idle time after which the counter is decremented, 0 = never
 */
public record EvictionSettings(EvictionPolicy policy, int samples, int lfuLogFactor, int lfuDecayMinutes) {
    private static final int SAMPLES_MAX = 64;

    /** Redis' defaults. */
    public static final EvictionSettings DEFAULT = new EvictionSettings(EvictionPolicy.NOEVICTION, 5, 10, 1);

    /** The directives, in the order of the components. */
    public static final List<String> DIRECTIVES =
            List.of("maxmemory-policy", "maxmemory-samples", "lfu-log-factor", "lfu-decay-time");

    /** Returns a copy with a new value for one directive. */
    public EvictionSettings with(String directive, String value) {
        return switch (directive) {
            case "maxmemory-policy" ->
                new EvictionSettings(EvictionPolicy.of(value), samples, lfuLogFactor, lfuDecayMinutes);
            case "maxmemory-samples" ->
                new EvictionSettings(
                        policy, Math.min(SAMPLES_MAX, Integer.parseInt(value)), lfuLogFactor, lfuDecayMinutes);
            case "lfu-log-factor" -> new EvictionSettings(policy, samples, Integer.parseInt(value), lfuDecayMinutes);
            case "lfu-decay-time" -> new EvictionSettings(policy, samples, lfuLogFactor, Integer.parseInt(value));
            default -> throw new IllegalArgumentException(directive);
        };
    }
}

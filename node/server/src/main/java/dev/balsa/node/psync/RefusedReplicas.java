package dev.balsa.node.psync;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Redis replicas that cannot hold the data, by address. Such a replica retries every second. It must not resume
 * before the change that it cannot apply, and its attempts at a full copy are paced. Thread-safe (synchronized).
 */
final class RefusedReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(RefusedReplicas.class);
    /** The pause after a refused copy, as a multiple of the time that the copy has taken. */
    private static final int PAUSE_FACTOR = 10;

    private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Map<String, Refusal> refusals = new HashMap<>();

    private record Refusal(String reason, long retryNanos, long seenNanos) {}

    /** @param spentNanos the time that a full copy has taken to find the reason */
    synchronized void add(String replica, String reason, long spentNanos) {
        long now = System.nanoTime();
        Refusal before = current().put(replica, new Refusal(reason, now + PAUSE_FACTOR * spentNanos, now));
        if (before == null || !before.reason.equals(reason)) {
            LOG.warn("refusing the Redis replica at {}: {}", replica, reason);
        }
    }

    /** Notes an attempt of a replica. Returns the reason of its refusal during the pause, or else null. */
    synchronized @Nullable String attempt(String replica) {
        long now = System.nanoTime();
        Refusal refusal = current().computeIfPresent(replica, (_, old) -> new Refusal(old.reason, old.retryNanos, now));
        return refusal != null && now - refusal.retryNanos < 0 ? refusal.reason : null;
    }

    synchronized boolean contains(String replica) {
        return refusals.containsKey(replica);
    }

    synchronized void remove(String replica) {
        refusals.remove(replica);
    }

    synchronized void clear() {
        refusals.clear();
    }

    synchronized List<String> lines() {
        return current().entrySet().stream()
                .map(one -> "the Redis replica at " + one.getKey() + " is refused: " + one.getValue().reason)
                .sorted()
                .toList();
    }

    /** Forgets the replicas that have stopped trying. */
    private Map<String, Refusal> current() {
        refusals.values().removeIf(refusal -> System.nanoTime() - refusal.seenNanos > SILENCE_NANOS);
        return refusals;
    }
}

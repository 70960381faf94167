package dev.balsa.chaos.simulation.runtime;

import java.security.SecureRandom;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collector;
import java.util.stream.Collectors;

/** Substitutes for random numbers, and for the iteration order of immutable collections, which each JVM chooses. */
public final class Entropy {
    private static final Comparator<Object> ORDER = Comparator.comparing(String::valueOf);

    private Entropy() {}

    private static RandomGenerator random() {
        return Fiber.isInitializing()
                ? new SplittableRandom(0)
                : Scheduler.current().random();
    }

    public static int nextInt(ThreadLocalRandom receiver, int bound) {
        return random().nextInt(bound);
    }

    public static int nextInt(ThreadLocalRandom receiver, int origin, int bound) {
        return random().nextInt(origin, bound);
    }

    public static long nextLong(ThreadLocalRandom receiver) {
        return random().nextLong();
    }

    public static long nextLong(ThreadLocalRandom receiver, long bound) {
        return random().nextLong(bound);
    }

    public static long nextLong(ThreadLocalRandom receiver, long origin, long bound) {
        return random().nextLong(origin, bound);
    }

    public static int nextInt(SecureRandom receiver, int bound) {
        return random().nextInt(bound);
    }

    public static long nextLong(SecureRandom receiver) {
        return random().nextLong();
    }

    public static long nextLong(SecureRandom receiver, long origin, long bound) {
        return random().nextLong(origin, bound);
    }

    public static void nextBytes(SecureRandom receiver, byte[] bytes) {
        random().nextBytes(bytes);
    }

    public static UUID randomUUID() {
        return new UUID(random().nextLong(), random().nextLong());
    }

    /** Receives the result of {@code Set.of} and {@code Set.copyOf}. */
    public static <T> Set<T> ordered(Set<T> set) {
        return set.size() < 2
                ? set
                : Collections.unmodifiableSet(
                        new LinkedHashSet<>(set.stream().sorted(ORDER).toList()));
    }

    /** Receives the result of {@code Map.of}, {@code Map.ofEntries} and {@code Map.copyOf}. */
    public static <K, V> Map<K, V> ordered(Map<K, V> map) {
        if (map.size() < 2) {
            return map;
        }
        Map<K, V> sorted = new LinkedHashMap<>();
        map.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(ORDER))
                .forEach(entry -> sorted.put(entry.getKey(), entry.getValue()));
        return Collections.unmodifiableMap(sorted);
    }

    /** Receives the collectors of immutable sets and maps. */
    public static <T, A> Collector<T, A, Object> ordered(Collector<T, A, Object> collector) {
        return Collectors.collectingAndThen(
                collector, result -> result instanceof Set<?> set ? ordered(set) : ordered((Map<?, ?>) result));
    }
}

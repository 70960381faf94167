package dev.balsa.testkit;

/**
 * Seeds for randomized tests. Each test has its own fixed seed by default, so results are reproducible.
 * {@code -Dbalsa.seed=new} uses a new seed in each run; a failure can be replayed with the printed seed. Stateless.
 */
public final class Seed {
    private Seed() {}

    public static long of(Class<?> test) {
        String given = System.getProperty("balsa.seed", "");
        long seed = switch (given) {
            case "" -> test.getSimpleName().hashCode() & 0xffffffffL;
            case "new" -> System.nanoTime();
            default -> Long.parseLong(given);
        };
        System.out.println(test.getSimpleName() + ": -Dbalsa.seed=" + seed);
        return seed;
    }
}

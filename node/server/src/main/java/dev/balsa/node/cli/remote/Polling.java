package dev.balsa.node.cli.remote;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Polls a cluster until a condition holds. Stateless. */
public final class Polling {
    private static final int LOOK_MILLIS = 300;

    private Polling() {}

    /** Returns false on timeout. */
    public static boolean until(long untilNanos, BooleanSupplier is) throws InterruptedException {
        while (!is.getAsBoolean()) {
            if (System.nanoTime() - untilNanos > 0) {
                return false;
            }
            Thread.sleep(LOOK_MILLIS);
        }
        return true;
    }

    /**
     * Waits until {@code left} returns no groups.
     *
     * @param progress receives the remaining groups whenever they change
     * @return false on timeout
     */
    public static boolean forGroups(long untilNanos, Supplier<List<Integer>> left, Consumer<String> progress)
            throws InterruptedException {
        AtomicReference<List<Integer>> told = new AtomicReference<>(List.of());
        return until(untilNanos, () -> {
            List<Integer> now = left.get();
            if (!now.isEmpty() && !now.equals(told.getAndSet(now))) {
                progress.accept("members are still changing in " + (now.size() == 1 ? "group " : "groups ")
                        + now.stream().map(String::valueOf).collect(Collectors.joining(", ")));
            }
            return now.isEmpty();
        });
    }
}

package dev.balsa.node.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The wait for nodes that start. On a machine with much else to do, or with much data, that takes its time: it goes on
 * as long as the nodes get on, and says now and then what is missing. Used by one thread.
 */
final class UpStart {
    private static final long PERIOD_MILLIS = 50;
    private static final long TELL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** So much work is a step forward; a node that only waits for others does less in a minute. */
    private static final long STEP_SECONDS = 5;

    /** A node that ends so often of itself will not do better the next time. */
    private static final int STARTS_MAX = 3;

    private final UpBoard board;
    private final List<NodeProcess> nodes;
    private final LongSupplier nanos;

    UpStart(UpBoard board, List<NodeProcess> nodes) {
        this(board, nodes, System::nanoTime);
    }

    /** @param nanos the clock */
    UpStart(UpBoard board, List<NodeProcess> nodes, LongSupplier nanos) {
        this.board = board;
        this.nodes = nodes;
        this.nanos = nanos;
    }

    /**
     * Waits until every node answers and every group is led.
     *
     * @param stillMaxMillis how long nothing may get on
     * @return whether that came to pass
     */
    boolean awaitReady(long stillMaxMillis) throws InterruptedException {
        long moved = nanos.getAsLong();
        long told = moved;
        long steps = steps();
        while (!missing().isEmpty()) {
            TimeUnit.MILLISECONDS.sleep(PERIOD_MILLIS);
            long now = nanos.getAsLong();
            long done = steps();
            if (done != steps) {
                steps = done;
                moved = now;
            }
            if (now - moved > TimeUnit.MILLISECONDS.toNanos(stillMaxMillis)
                    || nodes.stream().anyMatch(node -> !board.isUp(node.number()) && node.starts() > STARTS_MAX)) {
                return false;
            }
            if (now - told > TELL_NANOS) {
                told = now;
                board.say("still waiting: " + missing());
            }
        }
        return true;
    }

    /** Changes whenever something gets on. */
    private long steps() {
        long steps = board.terms() - board.unled().size();
        for (NodeProcess node : nodes) {
            // What one does that serves is no step, and neither is what one does that fails again and again.
            steps += board.isUp(node.number()) ? 1_000_000
                    : node.starts() > 1 ? 0 : node.worked().toSeconds() / STEP_SECONDS;
        }
        return steps;
    }

    /** What is not there yet, for people; empty: nothing. */
    String missing() {
        List<String> missing = new ArrayList<>();
        for (NodeProcess node : nodes) {
            if (!board.isUp(node.number())) {
                missing.add("node " + node.number() + " does not answer");
            }
        }
        board.unled().forEach(group -> missing.add("group " + group + " has no leader"));
        return String.join(", ", missing);
    }
}

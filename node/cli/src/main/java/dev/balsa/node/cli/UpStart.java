package dev.balsa.node.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Waits for the nodes to start. Startup can be slow on a busy machine or with much data, so the wait continues as long
 * as the nodes make progress, and periodically prints what is missing. Used by one thread.
 */
final class UpStart {
    private static final long PERIOD_MILLIS = 50;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** This much CPU time counts as progress. A node that hangs uses less in a minute, and a starved one more. */
    private static final long STEP_SECONDS = 1;

    /** The files are counted in one of this many polls. */
    private static final int POLLS_PER_COUNT = 20;

    /** Startup fails after a node has exited this many times. */
    private static final int STARTS_MAX = 3;

    private final UpBoard board;
    private final List<NodeProcess> nodes;
    private final LongSupplier nanos;
    private long polls;
    private long files;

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
     * Waits until every node responds and every group has a leader.
     *
     * @param stillMaxMillis the maximum time without progress
     * @return whether the cluster became ready
     */
    boolean awaitReady(long stillMaxMillis) throws InterruptedException {
        long moved = nanos.getAsLong();
        long reported = moved;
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
            if (now - reported > REPORT_NANOS) {
                reported = now;
                board.println("still waiting: " + missing());
            }
        }
        return true;
    }

    /** Returns a value that changes whenever there is progress. */
    private long steps() {
        if (polls++ % POLLS_PER_COUNT == 0) {
            // A node that waits for a slow disk uses no CPU time, but creates one file after another.
            files = nodes.stream()
                    .filter(node -> node.starts() <= 1)
                    .mapToLong(NodeProcess::files)
                    .sum();
        }
        long steps = board.terms() - board.unled().size() + files;
        for (NodeProcess node : nodes) {
            // CPU time does not count as progress for a node that is already up or is in a crash loop.
            steps += board.isUp(node.number())
                    ? 1_000_000
                    : node.starts() > 1 ? 0 : node.worked().toSeconds() / STEP_SECONDS;
        }
        return steps;
    }

    /** Describes what is not ready yet; empty if the cluster is ready. */
    String missing() {
        List<String> missing = new ArrayList<>();
        for (NodeProcess node : nodes) {
            if (!board.isUp(node.number())) {
                missing.add(board.name(node.number()) + " is not responding");
            }
        }
        board.unled().forEach(group -> missing.add("group " + group + " has no leader"));
        return String.join(", ", missing);
    }
}

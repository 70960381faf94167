package dev.balsa.chaos.simulation.cluster;

import java.util.Random;
import java.util.concurrent.TimeUnit;

/** The pauses between the operations of some clients. They grow during a long episode, which keeps it cheap. */
final class Pace {
    private static final int OPERATIONS_AT_FULL_SPEED = 150;
    private static final int DOUBLINGS_MAX = 5;

    private final long meanMicros;
    private final Cluster cluster;
    private long phase;
    private int operations;

    Pace(long meanMicros, Cluster cluster) {
        this.meanMicros = meanMicros;
        this.cluster = cluster;
    }

    /** The clients return to full speed in each {@linkplain Cluster#phase phase}. */
    void pause(Random random) throws InterruptedException {
        if (phase != cluster.phase()) {
            phase = cluster.phase();
            operations = 0;
        }
        int doublings = Math.min(DOUBLINGS_MAX, operations++ / OPERATIONS_AT_FULL_SPEED);
        TimeUnit.MICROSECONDS.sleep(random.nextLong(2 * meanMicros << doublings));
    }
}

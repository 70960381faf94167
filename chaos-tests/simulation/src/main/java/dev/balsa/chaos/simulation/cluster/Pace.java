package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.RareState;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** The pauses between the operations of some clients. They grow during a long run, which keeps it cheap. */
final class Pace {
    private static final int OPERATIONS_AT_FULL_SPEED = 150;
    private static final int DOUBLINGS_MAX = 5;
    private static final int SPRINTS_MAX = 3;

    private final long meanMicros;
    private int operations;
    private int sprints;

    /** The clients return to full speed when slots begin to migrate. */
    Pace(long meanMicros) {
        this.meanMicros = meanMicros;
        SimulatedProcess.current().onDeath(RareState.MIGRATION_BEGUN.listen(() -> {
            if (operations > OPERATIONS_AT_FULL_SPEED && sprints++ < SPRINTS_MAX) {
                operations = 0;
            }
        }));
    }

    void pause(Random random) throws InterruptedException {
        int doublings = Math.min(DOUBLINGS_MAX, operations++ / OPERATIONS_AT_FULL_SPEED);
        TimeUnit.MICROSECONDS.sleep(random.nextLong(2 * meanMicros << doublings));
    }
}

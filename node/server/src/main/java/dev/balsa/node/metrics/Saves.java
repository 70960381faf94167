package dev.balsa.node.metrics;

import dev.balsa.node.replica.SavedState;
import java.util.List;

/**
 * Several snapshots as one: those of all groups here, or the dump. Immutable.
 *
 * @param tookSeconds the longest of the last ones, -1 = none yet
 * @param runningSeconds since the first of those being written was begun, -1 = none is
 */
record Saves(boolean allOk, boolean running, long tookSeconds, long runningSeconds) {
    static Saves of(List<SavedState.View> all, long nowMillis) {
        boolean ok = true;
        long began = Long.MAX_VALUE;
        long took = -1;
        for (SavedState.View saved : all) {
            ok &= saved.lastOk();
            took = Math.max(took, saved.lastTookMillis() < 0 ? -1 : saved.lastTookMillis() / 1000);
            began = saved.runningSinceMillis() == 0 ? began : Math.min(began, saved.runningSinceMillis());
        }
        boolean running = began != Long.MAX_VALUE;
        return new Saves(ok, running, took, running ? Math.max(0, (nowMillis - began) / 1000) : -1);
    }
}

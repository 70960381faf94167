package dev.balsa.node.metrics;

import dev.balsa.node.replica.SavedState;
import java.util.List;

/**
 * The combined state of the snapshots of all local groups, or the state of the dump. Immutable.
 *
 * @param tookSeconds the longest duration among the most recent ones; -1 if there is none yet
 * @param runningSeconds the time since the oldest running one started; -1 if none is running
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

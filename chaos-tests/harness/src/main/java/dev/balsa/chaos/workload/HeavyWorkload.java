package dev.balsa.chaos.workload;

/** A workload whose commands may be slow, both when first executed and when a restarting node replays its log. */
interface HeavyWorkload extends Workload {
    /** Long enough for a busy machine, so that a timeout indicates a hang. */
    @Override
    default int timeoutMillis() {
        return 60_000;
    }

    /**
     * A restart replays the tail of the log, which may be as large as the data set and contain seconds of script
     * execution. If all nodes failed, they all do so at the same time.
     */
    @Override
    default int recoveryMaxMillis() {
        return 30_000;
    }
}

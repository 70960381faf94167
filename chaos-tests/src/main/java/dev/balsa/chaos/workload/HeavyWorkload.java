package dev.balsa.chaos.workload;

/** A workload whose commands may take long, at first and when a node that starts runs its log again. */
interface HeavyWorkload extends Workload {
    /** Long enough for a machine that has other work: whoever waits longer waits for ever. */
    @Override
    default int timeoutMillis() {
        return 60_000;
    }

    /**
     * A start runs the newest part of the log again, up to as many bytes as there are data, and seconds of scripts: on
     * every node at once if all had failed.
     */
    @Override
    default int recoveryMaxMillis() {
        return 30_000;
    }
}

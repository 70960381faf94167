package dev.balsa.proxy.backend;

/** What the clients of a listener know of the cluster. */
public enum Mode {
    /** Nothing: every command is brought to where it belongs. */
    PLAIN,
    /** They follow MOVED. */
    CLUSTER
}

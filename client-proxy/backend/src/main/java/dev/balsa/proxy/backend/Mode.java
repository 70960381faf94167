package dev.balsa.proxy.backend;

/** The kind of client that a listener serves. */
public enum Mode {
    /** Non-cluster clients: every command is routed to its group. */
    PLAIN,
    /** Cluster-aware clients, which follow MOVED redirections. */
    CLUSTER
}

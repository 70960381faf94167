package dev.balsa.proxy.backend;

/** Routing settings, which may change at any time. */
public interface RouteLimits {
    /** The time for which a request waits for its group to have a leader. */
    long routeTimeoutMillis();

    /** The time for which a request waits while too many requests are in flight. */
    long busyWaitMillis();

    /** The timeout for recovering the outcome of a write whose leader was lost. */
    default long resumeWritesMillis() {
        return 0;
    }

    /** True if cross-group commands are allowed. */
    default boolean spansGroups() {
        return false;
    }

    /** True if even the cross-group commands that could be split by group run atomically. */
    default boolean splitsNothing() {
        return false;
    }

    /** The number of databases. */
    default int databases() {
        return 16;
    }

    /** The maximum size of the remote values in a cross-group transaction, in bytes. */
    default int crossGroupMaxBytes() {
        return 64 << 20;
    }
}

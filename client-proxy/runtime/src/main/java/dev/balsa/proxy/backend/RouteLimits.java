package dev.balsa.proxy.backend;

/** Settings that may change at any time. */
public interface RouteLimits {
    /** How long a request waits for a group to have a leader. */
    long routeTimeoutMillis();

    /** How long a request waits while too much is in flight. */
    long busyWaitMillis();

    /** How long a write whose leader is lost waits to hear what became of it. */
    default long resumeWritesMillis() {
        return 0;
    }

    /** Whether commands run whose keys belong to several groups. */
    default boolean spansGroups() {
        return false;
    }

    /** Whether even those are atomic over several groups that could be split. */
    default boolean splitsNothing() {
        return false;
    }

    /** How many databases there are. */
    default int databases() {
        return 16;
    }

    /** The most bytes of remote values in a cross-group transaction. */
    default int crossGroupMaxBytes() {
        return 64 << 20;
    }
}

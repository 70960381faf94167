package dev.balsa.proxy.backend;

/** The time by which slow nodes currently prolong an election. Every wait for a leader grows by it. Thread-safe. */
public final class ExtraWait {
    private volatile long millis;

    public void set(long newMillis) {
        millis = newMillis;
    }

    /** A timeout of 0 never waits. */
    public long extend(long timeoutMillis) {
        return timeoutMillis == 0 ? 0 : timeoutMillis + millis;
    }
}

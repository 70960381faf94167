package dev.balsa.node.state;

import java.nio.charset.StandardCharsets;

/** How far the log time of a group has been set back. Replicated state, owned by the engine thread. */
public final class Rewinds {
    private long totalMillis;
    /** Set only while an entry is applied. */
    private long requestedMillis;

    /** Returns the sum of all rewinds. */
    public long totalMillis() {
        return totalMillis;
    }

    void add(long millis) {
        totalMillis += millis;
    }

    /** Asks for the log time to be set back at the end of the current entry. */
    public void request(long logMillis) {
        requestedMillis = logMillis;
    }

    /** Returns and clears the requested log time; 0 if there is none. */
    public long takeRequest() {
        long millis = requestedMillis;
        requestedMillis = 0;
        return millis;
    }

    byte[] toBytes() {
        return (totalMillis == 0 ? "" : Long.toString(totalMillis)).getBytes(StandardCharsets.US_ASCII);
    }

    void restore(byte[] bytes) {
        totalMillis = Long.parseLong(new String(bytes, StandardCharsets.US_ASCII));
    }
}

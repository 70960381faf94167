package dev.balsa.proxy.tracking;

import java.util.List;

/** Subscribes to key changes in other processes. Called on any thread. */
public interface KeyChangeSource {
    /** For a process that leads all groups itself. */
    KeyChangeSource NONE = new KeyChangeSource() {
        @Override
        public void wanted(List<byte[]> prefixes) {}

        @Override
        public boolean onSubscribed(String address) {
            return true;
        }

        @Override
        public void whenEstablished(Runnable then) {
            then.run();
        }
    };

    /** Sets the prefixes that local clients track. An empty list unsubscribes. */
    void wanted(List<byte[]> prefixes);

    /** Returns whether all changes on a node are received here. If not, values read from it must not be cached. */
    boolean onSubscribed(String address);

    /**
     * Runs {@code then} on any thread once every reachable node has confirmed the prefixes, or after a short timeout.
     */
    void whenEstablished(Runnable then);
}

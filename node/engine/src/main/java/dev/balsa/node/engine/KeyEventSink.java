package dev.balsa.node.engine;

import java.util.List;

/** Receives the key events of a replica. Called on the engine thread. */
public interface KeyEventSink {
    KeyEventSink NONE = new KeyEventSink() {
        @Override
        public boolean wanted() {
            return false;
        }

        @Override
        public boolean missesWanted() {
            return false;
        }

        @Override
        public void event(char eventClass, String event, int database, byte[] key) {}
    };

    /** True if events are needed; otherwise none are collected. */
    boolean wanted();

    /** True if the events of hashes are needed with their fields. */
    default boolean fieldsWanted() {
        return false;
    }

    /** Reports the fields of an event of a hash, after the {@link #event} itself. */
    default void fieldEvent(String event, int database, byte[] key, List<byte[]> fields) {}

    /** True if key misses of reads are needed. */
    boolean missesWanted();

    /** True if a client uses client-side caching and must be notified of every changed key. */
    default boolean changesWanted() {
        return false;
    }

    /**
     * Reports changed keys, before the command that changed them is answered.
     *
     * @param origin identifies the client that does not want to be notified; 0 = none
     */
    default void changed(List<byte[]> keys, long origin) {}

    /** All keys may have changed. */
    default void allChanged() {}

    /**
     * Called when this replica becomes the leader (earlier notifications may have been lost) or steps down (another
     * replica reports later changes).
     */
    default void leaderChanged() {}

    /** Flushes the notifications from {@link #changed}, so that they are sent before anything else. */
    default void send() {}

    /** @param eventClass the letter of the class in {@code notify-keyspace-events} */
    void event(char eventClass, String event, int database, byte[] key);
}

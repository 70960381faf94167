package dev.balsa.node.backup;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A node from which the backups of its whole cluster are read. Thread-safe. */
public interface Origin {
    Copy copy() throws IOException;

    /** Streams the changes after an offset, or from the current position if the stream ID is empty or unknown. */
    Changes changes(String stream, long from) throws IOException;

    /**
     * Streams the changes after the given log index of each group, as recorded by another node. Returns null if some of
     * these changes are not available here.
     */
    default @Nullable Changes after(Map<Integer, Long> last) throws IOException {
        return null;
    }

    /** Returns whether the log indexes that a stream has recorded still mean the same entries on this node. */
    default boolean sharesHistory(String stream) {
        return true;
    }

    /** Returns the users as the lines of an ACL file, or null if the account may not read them. */
    @Nullable
    List<String> users() throws IOException;

    /** Sets whether changes are retained for {@link #after}. Called every second. */
    default void standBy(boolean wanted) {}

    /** A full copy in progress. Used by one thread. */
    interface Copy extends Closeable {
        /** Returns the ID of the stream that continues the copy. */
        String stream();

        /** Returns the stream offset at which {@link #changes} start. */
        long from();

        /** Writes all groups as one RDB file. Must be called first. */
        void data(OutputStream into, LongConsumer progress) throws IOException;

        /** Returns the changes of all groups up to the next recovery point. */
        byte[] changes() throws IOException;
    }

    /** A live stream of changes. */
    interface Changes extends Closeable {
        String stream();

        long from();

        /** Blocks until more data arrives, and returns the number of bytes read. */
        int read(byte[] into) throws IOException;

        /** Acknowledges the received offset. Called about once a second, from any thread. */
        void acknowledge(long place) throws IOException;
    }
}

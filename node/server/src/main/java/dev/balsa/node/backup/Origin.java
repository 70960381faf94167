package dev.balsa.node.backup;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A node, of whose cluster everything is to be kept. Thread-safe. */
public interface Origin {
    /** Asks for a copy of everything. */
    Copy copy() throws IOException;

    /** Asks for each change behind a place in a stream; or from now on, if the stream is empty or not there. */
    Changes changes(String stream, long from) throws IOException;

    /**
     * Each change behind the last entries of the groups, as another node has told of them; null: some of these changes
     * are not here.
     */
    default @Nullable Changes after(Map<Integer, Long> last) throws IOException {
        return null;
    }

    /** Returns the users as the lines of an ACL file, or null if the account may not read them. */
    @Nullable List<String> users() throws IOException;

    /** Whether changes are to be remembered for {@link #after}. Called each second. */
    default void standBy(boolean wanted) {}

    /** A copy on its way. Used by one thread. */
    interface Copy extends Closeable {
        /** The stream that tells what comes after it. */
        String stream();

        /** The place in the stream where {@link #changes} begin. */
        long from();

        /** Writes all groups as one file that Redis loads; comes first. */
        void data(OutputStream into, LongConsumer progress) throws IOException;

        /** What all groups did up to the next moment. */
        byte[] changes() throws IOException;
    }

    /** Changes as they come. */
    interface Changes extends Closeable {
        String stream();

        long from();

        /** Waits for more; returns how many bytes came. */
        int read(byte[] into) throws IOException;

        /** Says how much of the stream has come: about each second, by any thread. */
        void acknowledge(long place) throws IOException;
    }
}

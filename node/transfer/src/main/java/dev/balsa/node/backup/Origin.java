package dev.balsa.node.backup;

import dev.balsa.node.backup.store.Store;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that is backed up. It marks a recovery point each second, and buffers the changes until they are
 * released. One thread reads the changes, while another may take a copy.
 */
public interface Origin {
    /**
     * A consistent cut.
     *
     * @param state equal for two marks only if no change lies between them
     * @param users the lines of an ACL file; null if they are unknown
     */
    record Mark(
            String id, Instant time, String state, @Nullable List<String> users) {}

    /**
     * The mark after which the changes continue.
     *
     * @param witness lets the origin detect that the position belongs to another history
     */
    record Position(String id, String state, String witness) {
        static Position parse(String text) {
            String[] lines = text.split("\n", -1);
            return new Position(lines[0], lines[1], lines[2]);
        }

        String text() {
            return id + "\n" + state + "\n" + witness;
        }
    }

    /**
     * A full copy that has been written.
     *
     * @param stream the replication stream, which the log of an earlier release may continue
     * @param from the stream offset at which the changes of the copy start
     */
    record Copy(Mark mark, String stream, long from) {}

    /** Stores the two files of a full copy, in either order. */
    interface Target {
        /** All groups as one RDB file. */
        void data(Store.Content content) throws IOException;

        /** The changes that bring all groups to the mark, followed by its {@link RecoveryPointMarker}. */
        void changes(Store.Content content) throws IOException;
    }

    Owner owner() throws IOException;

    /** Writes a full copy. Its mark is also one of the {@link #marks}. */
    Copy copy(Target target) throws IOException;

    /** Returns a current position, at which a new timeline can begin. */
    Position start() throws IOException;

    /**
     * Returns the first marks after a position, without waiting for any.
     *
     * @throws GapException if the position cannot be continued
     */
    List<Mark> marks(Position after, int count) throws IOException;

    /**
     * Writes the changes up to the next mark, and returns its position. The call may be repeated.
     *
     * @throws GapException if some of the changes are lost
     */
    Position write(Position after, Mark mark, OutputStream into) throws IOException;

    /** Reports that the changes up to a position are archived. */
    void release(Position archived);
}

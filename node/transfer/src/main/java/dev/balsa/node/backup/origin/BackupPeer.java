package dev.balsa.node.backup.origin;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** What the writer of the backups asks of a node. A call fails if the node is unreachable. Thread-safe. */
public interface BackupPeer {
    /**
     * A point-in-time view of a replica. It closes by itself if it is not used.
     *
     * @param slots the encoded {@link SlotStates}
     */
    record View(long id, long index, ByteBuffer slots) {}

    /** See {@link ChangeBuffer#read}. */
    ChangeBuffer.@Nullable Batch changes(int group, long after, long until) throws IOException;

    /** Opens a view. The node keeps the changes after it until the view is first read. */
    View open(int group) throws IOException;

    /** Starts to save a view as an RDB file on the node. Returns its length, or -1 until it is complete. */
    long save(long view) throws IOException;

    /** Returns some bytes of a saved view. */
    byte[] read(long view, long offset) throws IOException;

    void close(long view);
}

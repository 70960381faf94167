package dev.balsa.node.state;

import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.rdb.AuxFields;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The part received so far of a command that is too long for one log entry. Its bytes arrive in parts, each in its own
 * entry and interleaved with other entries. The command runs at the position of its final, short entry. At most one
 * such command is in progress.
 *
 * <p>Part of the replicated state. An unfinished command is discarded when its leader's term ends. Owned by the engine
 * thread.
 */
public final class LongCommand {
    private static final int PIECE_BYTES = 1 << 20;
    private static final byte[] NOTHING = {};

    private final Slabs slabs;
    private Bytes bytes = new Bytes(NOTHING, 0, 0);
    private int arrived;
    /** The ID of the newest long command; 0 if there has never been one. */
    private long id;

    private long term;
    private long entryTerm;
    private @Nullable Bytes offered;
    private long offeredId;
    /** True if the bytes are shared with the leader's request, and are therefore already complete. */
    private boolean shared;

    private boolean prepared;

    LongCommand(Slabs slabs) {
        this.slabs = slabs;
    }

    /** The text of a whole command: {@code array[start, start + length)}. */
    @SuppressWarnings("ArrayRecordComponent") // a slice of the array, never compared
    public record Bytes(byte[] array, int start, int length) {}

    /** Returns whether there has ever been a long command, which implies that all members support them. */
    public boolean everUsed() {
        return id != 0;
    }

    public boolean isEmpty() {
        return bytes.length == 0;
    }

    /**
     * Called on the leader to share the bytes of command {@code ofId}, so that they are not stored twice. The bytes
     * must not be modified afterwards. Null withdraws them if the command is not proposed after all.
     */
    public void share(long ofId, @Nullable Bytes whole) {
        offeredId = ofId;
        offered = whole;
    }

    /** Called before an entry of this term is applied. */
    public void beginEntry(long newTerm) {
        entryTerm = newTerm;
        if (newTerm != term && !isEmpty()) {
            drop();
        }
        if (prepared && isEmpty()) {
            // The command has run or has been discarded.
            prepared = false;
            slabs.forgetPrepared();
        }
    }

    /** Starts a command of {@code total} bytes, whose parts follow. */
    public void begin(long newId, int total) {
        Bytes own = offered;
        drop();
        offered = null;
        shared = own != null && offeredId == newId;
        bytes = own != null && shared ? own : new Bytes(new byte[total], 0, total);
        id = newId;
        term = entryTerm;
        slabs.forgetPrepared();
    }

    /** Adds the part at {@code offset} of a command. The part is ignored if the command started in another term. */
    public void add(long ofId, int offset, byte[] from, int at, int length) {
        if (isEmpty() || ofId != id || offset != arrived) {
            return;
        }
        if (length > bytes.length - arrived) {
            throw new IllegalStateException(
                    "received " + (arrived + length) + " bytes for a command of " + bytes.length);
        }
        if (!shared) {
            System.arraycopy(from, at, bytes.array, bytes.start + arrived, length);
        }
        arrived += length;
        prepared = true;
        // Most long commands write a value that is nearly as long.
        slabs.prepare(bytes.length, length);
    }

    /** Removes and returns the complete command, or null if it is missing because the leader has changed. */
    public @Nullable Bytes take(long ofId) {
        if (isEmpty() || ofId != id || arrived < bytes.length) {
            return null;
        }
        Bytes whole = bytes;
        drop();
        return whole;
    }

    private void drop() {
        bytes = new Bytes(NOTHING, 0, 0);
        arrived = 0;
        shared = false;
    }

    // -- snapshots ------------------------------------------------------------------------------------------------

    /** Encodes the id, the term and the length; empty if there has never been a long command. */
    byte[] head() {
        return (id == 0 ? "" : id + " " + term + " " + bytes.length).getBytes(StandardCharsets.US_ASCII);
    }

    /** Captures the bytes that have arrived, without a copy. They are written in pieces, which bounds the memory. */
    StateSection.Image captureBytes() {
        Bytes prefix = new Bytes(bytes.array, bytes.start, arrived);
        long seed = id;
        return new StateSection.Image() {
            @Override
            public void write(String field, AuxFields.Sink sink) throws IOException {
                for (int at = 0; at < prefix.length; at += PIECE_BYTES) {
                    sink.field(field, prefix.array, prefix.start + at, Math.min(PIECE_BYTES, prefix.length - at));
                }
            }

            @Override
            public DataDigest addTo(DataDigest digest) {
                return digest.plus(seed, prefix.array, prefix.start, prefix.length);
            }
        };
    }

    void restoreHead(byte[] head) {
        String[] words = new String(head, StandardCharsets.US_ASCII).split(" ", -1);
        int total = Integer.parseInt(words[2]);
        drop();
        id = Long.parseLong(words[0]);
        term = Long.parseLong(words[1]);
        bytes = new Bytes(new byte[total], 0, total);
    }

    void restorePiece(byte[] next) {
        System.arraycopy(next, 0, bytes.array, arrived, next.length);
        arrived += next.length;
    }
}

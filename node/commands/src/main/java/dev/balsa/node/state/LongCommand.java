package dev.balsa.node.state;

import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.rdb.AuxFields;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A command too long for one entry of the log, as far as it has come. Its bytes arrive in parts, each in an entry of
 * its own between the entries of everybody else, and it runs where its last, short entry stands. At most one is under
 * way.
 *
 * <p>Part of the replicated state. What a leader has begun and not finished ends with its term. Owned by the engine's
 * thread.
 */
public final class LongCommand {
    private static final int PIECE_BYTES = 1 << 20;
    private static final byte[] NOTHING = {};

    private final Slabs slabs;
    private Bytes bytes = new Bytes(NOTHING, 0, 0);
    private int arrived;
    /** Of the newest one; 0: there never was any. */
    private long id;
    private long term;
    private long entryTerm;
    private @Nullable Bytes offered;
    private long offeredId;
    /** Whether the bytes were lent, and so are all there. */
    private boolean shared;
    private boolean prepared;

    LongCommand(Slabs slabs) {
        this.slabs = slabs;
    }

    /** The text of a whole command: {@code array[start, start + length)}. */
    @SuppressWarnings("ArrayRecordComponent") // a place in it, never compared
    public record Bytes(byte[] array, int start, int length) {}

    /** Whether there has ever been one: then everybody who has this log understands them. */
    public boolean everUsed() {
        return id != 0;
    }

    /** Whether none is under way. */
    public boolean isEmpty() {
        return bytes.length == 0;
    }

    /**
     * On the leader: these are the bytes that {@code ofId} will have, so that they are not kept twice. Nobody changes
     * them any more. Null: they are not sent after all.
     */
    public void share(long ofId, @Nullable Bytes whole) {
        offeredId = ofId;
        offered = whole;
    }

    /** An entry of this term is about to be applied. */
    public void beginEntry(long newTerm) {
        entryTerm = newTerm;
        if (newTerm != term && !isEmpty()) {
            drop();
        }
        if (prepared && isEmpty()) {
            // It has run, or never will.
            prepared = false;
            slabs.forgetPrepared();
        }
    }

    /** A command of {@code total} bytes begins; its parts follow. */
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

    /**
     * The part of a command that begins at {@code offset} in it. One whose beginning belongs to another term is left
     * out.
     */
    public void add(long ofId, int offset, byte[] from, int at, int length) {
        if (isEmpty() || ofId != id || offset != arrived) {
            return;
        }
        if (length > bytes.length - arrived) {
            throw new IllegalStateException("a command of " + bytes.length + " bytes got " + (arrived + length));
        }
        if (!shared) {
            System.arraycopy(from, at, bytes.array, bytes.start + arrived, length);
        }
        arrived += length;
        prepared = true;
        // Most long commands write a value that is nearly as long.
        slabs.prepare(bytes.length, length);
    }

    /** The whole command, which is over here; null if it is not there, because the leader changed in between. */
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

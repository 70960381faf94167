package dev.balsa.node.backup.origin;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The changes of one replica that are not archived yet, by log index. Thread-safe (synchronized). */
public final class ChangeBuffer {
    private static final int BLOCK_BYTES = 256 << 10;

    private final BufferSpace space;
    private final ArrayDeque<Sealed> sealed = new ArrayDeque<>();
    /** The newest changes. Readers share its array, which is only appended to. */
    private ByteBuffer open = ByteBuffer.allocate(0);
    /** The range of {@link #open}; null while the replica is not recorded. */
    private @Nullable Range range;

    private long logMillis;

    /**
     * The first changes after an index.
     *
     * @param logMillis the log time at that index, which tells two histories apart
     * @param last the index up to which the batch is complete
     * @param changes encoded {@link GroupChange}s
     */
    public record Batch(long logMillis, long last, ByteBuffer changes) {}

    /** @param afterMillis the log time at {@code after} */
    private record Range(long after, long afterMillis, long last) {
        boolean continues(long index, long until) {
            return after <= index && (index < last || index == last && index == until);
        }
    }

    private record Sealed(Range range, BufferSpace.Block block) {}

    public ChangeBuffer(BufferSpace space) {
        this.space = space;
    }

    /** Starts to record after an index. Earlier changes stay readable. */
    public synchronized void start(long index, long millis) {
        stop();
        range = new Range(index, millis, index);
        logMillis = millis;
    }

    public synchronized void stop() {
        if (range != null && range.last > range.after) {
            sealed.add(new Sealed(
                    range,
                    space.add(open.hasRemaining() ? Arrays.copyOf(open.array(), open.position()) : open.array())));
            while (!sealed.isEmpty() && !sealed.getFirst().block.exists()) {
                sealed.removeFirst();
            }
        }
        open = ByteBuffer.allocate(0);
        range = null;
    }

    public synchronized void append(GroupChange change) {
        if (range == null) {
            return;
        }
        int bytes = change.encodedBytes();
        if (open.position() + (long) bytes > BLOCK_BYTES) {
            start(range.last, logMillis);
            open = ByteBuffer.allocate(Math.max(bytes, BLOCK_BYTES));
        } else if (bytes > open.remaining()) {
            open = ByteBuffer.allocate(Math.min(BLOCK_BYTES, 2 * (open.position() + bytes)))
                    .put(open.flip());
        }
        change.encode(open);
        logMillis = change.logMillis();
        advance(change.index());
        if (bytes > BLOCK_BYTES) {
            start(change.index(), logMillis);
        }
    }

    /** Records that no further entry up to an index has changes. Raft's own entries never reach a state machine. */
    public synchronized void advance(long index) {
        if (range != null && index > range.last) {
            range = new Range(range.after, range.afterMillis, index);
        }
    }

    /** Returns the last index that was recorded, or 0 while the replica is not recorded. */
    public synchronized long last() {
        return range == null ? 0 : range.last;
    }

    /** Returns whether the replica is recorded, but has not reached an index. */
    public synchronized boolean isBefore(long index) {
        return range != null && range.last < index;
    }

    /** Frees changes up to an index. */
    public synchronized void release(long index) {
        if (range != null && range.after < index) {
            start(range.last, logMillis);
        }
        while (!sealed.isEmpty() && sealed.getFirst().range.last <= index) {
            sealed.removeFirst().block.free();
        }
    }

    /**
     * Returns the first changes after an index, or null if this buffer will never have them.
     *
     * @throws IOException if the replica has not applied them yet
     */
    public @Nullable Batch read(long after, long until) throws IOException {
        Range found;
        Sealed block;
        ByteBuffer newest;
        synchronized (this) {
            block = sealed.stream()
                    .filter(one -> one.range.continues(after, until) && one.block.exists())
                    .findFirst()
                    .orElse(null);
            found = block == null ? range : block.range;
            newest = open.slice(0, open.position());
        }
        if (found == null || found.after > after) {
            return null;
        }
        if (!found.continues(after, until)) {
            throw new IOException("the replica has not applied index " + after + " and its successor");
        }
        if (block == null) {
            return select(found, newest, after, until);
        }
        byte[] bytes = block.block.read();
        return bytes == null ? null : select(found, ByteBuffer.wrap(bytes), after, until);
    }

    private static Batch select(Range range, ByteBuffer changes, long after, long until) {
        long millis = range.afterMillis;
        int from = 0;
        int to = 0;
        while (changes.hasRemaining()) {
            GroupChange change = GroupChange.decode(changes);
            if (change.index() > until) {
                break;
            }
            to = changes.position();
            if (change.index() <= after) {
                millis = change.logMillis();
                from = to;
            }
        }
        return new Batch(millis, Math.min(until, range.last), changes.slice(from, to - from));
    }
}

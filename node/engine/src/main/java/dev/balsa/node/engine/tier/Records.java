package dev.balsa.node.engine.tier;

import dev.balsa.node.engine.memory.RefStack;
import dev.balsa.node.engine.memory.Slabs;
import java.io.IOError;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/*
 *     record   | content | CRC32C of the position, the serial and the content: 4 |
 *
 * The checksum covers the ID, so a store that returns another record is detected like one that damages bytes. Such a
 * failure is an IOError. Neither a command nor a script catches an Error, so it cannot become a reply that the other
 * replicas do not compute.
 */
/** Writes, verifies and deletes the records of a keyspace. Owned by the engine thread; any thread may read. */
public final class Records {
    /** The longest content. A record is copied on the heap, and is loaded in one step. */
    public static final int CONTENT_MAX_BYTES = 4 << 20;

    private static final int CHECKSUM_BYTES = Integer.BYTES;
    private static final int LENGTH_BITS = 23;

    private final Slabs slabs;
    private @Nullable RecordStore store;
    private long serial;
    private long count;

    // Deleted records that the open view may read, and those that no view needs any more. Each takes two numbers.
    private RefStack waiting;
    private final ArrayDeque<RefStack> released = new ArrayDeque<>();

    public Records(Slabs slabs) {
        this.slabs = slabs;
        waiting = new RefStack(slabs);
    }

    public void attach(RecordStore to) {
        store = to;
    }

    private RecordStore store() {
        return Objects.requireNonNull(store, "the keyspace has no disk tier");
    }

    /** Returns the number of records, including those whose deletion is deferred. */
    public long count() {
        return count;
    }

    /** Returns the highest serial so far. */
    public long lastSerial() {
        return serial;
    }

    public static int contentLength(RecordId id) {
        return id.length() - CHECKSUM_BYTES;
    }

    public RecordId write(long position, MemorySegment content, long offset, int length) {
        byte[] record = new byte[length + CHECKSUM_BYTES];
        MemorySegment.copy(content, ValueLayout.JAVA_BYTE, offset, record, 0, length);
        RecordId id = new RecordId(position, ++serial, record.length);
        ByteBuffer.wrap(record).putInt(length, checksum(id, record));
        store().put(id, record);
        count++;
        return id;
    }

    private static int checksum(RecordId id, byte[] record) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(id.position())
                .putLong(id.serial())
                .array());
        crc.update(record, 0, contentLength(id));
        return (int) crc.getValue();
    }

    // -- reading ------------------------------------------------------------------------------------------------

    /** Returns an array that begins with the content of a record, and must not be modified. */
    public byte[] read(RecordId id) {
        return read(store()::get, id);
    }

    /** As {@link #read(RecordId)}, through a result of {@link #scan}. */
    public byte[] read(RecordStore.Scan from, RecordId id) {
        try {
            byte[] record = from.get(id);
            if (record == null) {
                throw new IOException("it is missing");
            }
            if (record.length != id.length()
                    || ByteBuffer.wrap(record).getInt(contentLength(id)) != checksum(id, record)) {
                throw new IOException("its checksum is wrong");
            }
            return record;
        } catch (IOException e) {
            throw failure(id, e);
        }
    }

    /** Reports a record that cannot be used, and returns the error to throw. */
    public IOError failure(RecordId id, Exception cause) {
        IOException failure = new IOException(
                "cannot read record " + id.serial() + " of the disk tier: " + cause.getMessage(), cause);
        store().failed(failure);
        return new IOError(failure);
    }

    public RecordStore.Scan scan() {
        return store().scan();
    }

    public void fetch(RecordId id, Runnable done) {
        store().fetch(id, done);
    }

    public void readAhead(RecordId id) {
        store().readAhead(id);
    }

    // -- deleting -----------------------------------------------------------------------------------------------

    /** @param viewed whether the open view may read the record, which then stays until the view closes */
    public void delete(RecordId id, boolean viewed) {
        if (viewed) {
            push(id, waiting);
        } else {
            store().delete(id);
            count--;
        }
    }

    public static void push(RecordId id, RefStack onto) {
        onto.push(id.position());
        onto.push(id.serial() << LENGTH_BITS | id.length());
    }

    public static RecordId pop(RefStack from) {
        long word = from.pop();
        return new RecordId(from.pop(), word >>> LENGTH_BITS, (int) word & (1 << LENGTH_BITS) - 1);
    }

    public void viewClosed() {
        if (!waiting.isEmpty()) {
            released.add(waiting);
            waiting = new RefStack(slabs);
        }
    }

    public boolean hasGarbage() {
        return !released.isEmpty();
    }

    /** Deletes at most {@code limit} records that closed views have kept. */
    public void reclaim(int limit) {
        for (int i = 0; i < limit && hasGarbage(); i++) {
            delete(pop(released.getFirst()), false);
            if (released.getFirst().isEmpty()) {
                released.removeFirst();
            }
        }
    }

    public void close() {
        if (store != null) {
            store.close();
        }
    }
}

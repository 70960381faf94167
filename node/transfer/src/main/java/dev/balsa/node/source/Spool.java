package dev.balsa.node.source;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the data that the source has sent and the target has not applied yet. It overflows from memory into a file,
 * so that a slow target never stalls the link, which the source would disconnect. The data is read once, in order.
 * Thread-safe (synchronized).
 */
public final class Spool implements AutoCloseable {
    /** A larger file is truncated as soon as all of it has been read. */
    private static final long KEPT_BYTES = 64L << 20;

    /** While the target keeps up, no byte of the stream touches the disk. */
    private static final int MEMORY_BYTES = 1 << 20;

    private final FileChannel file;
    private final byte[] memory = new byte[MEMORY_BYTES];
    /** The stream offsets at which the memory buffer starts, the file starts, and the data ends. */
    private long begin;

    private long first;
    private long end;
    private @Nullable IOException broken;
    /** Arrival times, as pairs of end offset and milliseconds. The resolution gets coarser as the list grows. */
    private final ArrayDeque<long[]> arrivals = new ArrayDeque<>();

    /** @param offset the stream offset of the first byte */
    public Spool(Path directory, long offset) throws IOException {
        Path path = Files.createTempFile(directory, "changes-", ".resp");
        file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        Files.delete(path);
        begin = offset;
        first = offset;
        end = offset;
    }

    /**
     * Returns the arrival time of the data that ends at an offset, in milliseconds since the epoch. Must be called
     * before the next {@link #read}.
     */
    public synchronized long arrivalMillis(long offset) {
        for (long[] mark : arrivals) {
            if (mark[0] >= offset) {
                return mark[1];
            }
        }
        return System.currentTimeMillis();
    }

    private void mark(long to) {
        long now = System.currentTimeMillis();
        long[] last = arrivals.peekLast();
        if (last != null && now - last[1] < arrivals.size()) {
            last[0] = to;
        } else {
            arrivals.add(new long[] {to, now});
        }
    }

    public synchronized void add(byte[] bytes, int length) throws IOException {
        mark(end + length);
        if (first == end && end - begin + length <= MEMORY_BYTES) {
            System.arraycopy(bytes, 0, memory, (int) (end - begin), length);
            end += length;
            first = end;
            notifyAll();
            return;
        }
        ByteBuffer left = ByteBuffer.wrap(bytes, 0, length);
        while (left.hasRemaining()) {
            file.write(left, end - first + left.position());
        }
        end += length;
        notifyAll();
    }

    /** Marks the end of the stream. */
    public synchronized void end(IOException why) {
        broken = why;
        notifyAll();
    }

    public synchronized long end() {
        return end;
    }

    /**
     * Reads the available data from {@code offset}, or waits briefly if there is none.
     *
     * @return the number of bytes, which may be 0
     * @throws IOException when all data has been read and the stream has ended
     */
    @SuppressWarnings("WaitNotInLoop") // The caller retries after an empty read.
    public synchronized int read(long offset, byte[] into, int at, long millis)
            throws IOException, InterruptedException {
        while (!arrivals.isEmpty() && arrivals.getFirst()[0] <= offset) {
            arrivals.removeFirst();
        }
        if (offset == end) {
            if (broken != null) {
                throw broken;
            }
            if (end - first > KEPT_BYTES) {
                file.truncate(0);
            }
            begin = end;
            first = end;
            if (millis > 0) {
                wait(millis);
            }
        }
        if (offset < first) {
            int length = (int) Math.min(into.length - at, first - offset);
            System.arraycopy(memory, (int) (offset - begin), into, at, length);
            return length;
        }
        int length = (int) Math.min(into.length - at, end - offset);
        return length == 0 ? 0 : Math.max(0, file.read(ByteBuffer.wrap(into, at, length), offset - first));
    }

    @Override
    public synchronized void close() throws IOException {
        file.close();
    }
}

package dev.balsa.node.migrate;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * What the source has sent and the target has not taken yet. What memory does not hold is in a file, so the source
 * never waits for the target: it would cut who is slow. Read once, from its beginning on. Thread-safe by its lock.
 */
public final class Spool implements AutoCloseable {
    /** A longer file gives its room back as soon as all was taken. */
    private static final long KEPT_BYTES = 64L << 20;

    /** While the target keeps up, no byte of the stream touches the disk. */
    private static final int MEMORY_BYTES = 1 << 20;

    private final FileChannel file;
    private final byte[] memory = new byte[MEMORY_BYTES];
    /** Where in the stream the memory begins, then the file, then what is still to come. */
    private long begin;
    private long first;
    private long end;
    private @Nullable IOException broken;
    /** When something came: up to which place, and the milliseconds. The more there are, the rarer new ones. */
    private final ArrayDeque<long[]> came = new ArrayDeque<>();

    /** @param offset of the stream, where it begins */
    public Spool(Path directory, long offset) throws IOException {
        Path path = Files.createTempFile(directory, "changes-", ".resp");
        file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        Files.delete(path);
        begin = offset;
        first = offset;
        end = offset;
    }

    /** When what ends at a place came, in milliseconds since 1970. Asked before the next {@link #read}. */
    synchronized long cameMillis(long offset) {
        for (long[] mark : came) {
            if (mark[0] >= offset) {
                return mark[1];
            }
        }
        return System.currentTimeMillis();
    }

    private void mark(long to) {
        long now = System.currentTimeMillis();
        long[] last = came.peekLast();
        if (last != null && now - last[1] < came.size()) {
            last[0] = to;
        } else {
            came.add(new long[] {to, now});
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

    /** Nothing more will come. */
    public synchronized void end(IOException why) {
        broken = why;
        notifyAll();
    }

    /** Where the stream ends by now. */
    public synchronized long end() {
        return end;
    }

    /**
     * Reads what is there from {@code offset} on; waits a little if there is nothing.
     *
     * @return how many bytes, maybe none
     * @throws IOException when all was read and nothing more will come
     */
    @SuppressWarnings("WaitNotInLoop") // who gets nothing asks again
    public synchronized int read(long offset, byte[] into, int at, long millis)
            throws IOException, InterruptedException {
        while (!came.isEmpty() && came.getFirst()[0] <= offset) {
            came.removeFirst();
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

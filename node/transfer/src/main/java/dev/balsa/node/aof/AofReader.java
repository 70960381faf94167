package dev.balsa.node.aof;

import dev.balsa.proto.resp.Args;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;

/*
 *     *2 \r\n $6 \r\n SELECT \r\n $1 \r\n 0 \r\n          a command
 *     #TS:1700000000 \r\n                                 an annotation, only between commands
 *
 * The buffer holds one command, so memory use depends on the largest command, not on the file size. A file that ends
 * within a command was truncated by a crash; any other syntax error is corruption.
 */

/** Reads the commands of an append-only file in sequence. Owned by one thread. */
public final class AofReader {
    private static final int BUFFER_BYTES = 1 << 20;
    private static final int COMMAND_MAX_BYTES = Integer.MAX_VALUE - 64;
    private static final int ARGUMENTS_MAX = 1 << 28;
    private static final int END = -1;

    private final Path file;
    private final FileChannel channel;
    private byte[] buffer = new byte[BUFFER_BYTES];
    private long before; // The file offset of buffer[0].
    private int start; // The start of the current command.
    private int at;
    private int end;
    private boolean torn;

    /** @param from the offset of the first command */
    public AofReader(Path file, FileChannel channel, long from) throws IOException {
        this.file = file;
        this.channel = channel;
        before = from;
        channel.position(from);
    }

    /** Returns the offset of the command last read by {@link #next} or, at the end, of the truncated command. */
    public long offset() {
        return before + start;
    }

    /** Returns whether the file ended within a command. */
    public boolean isTorn() {
        return torn;
    }

    AofException problem(String text) {
        return new AofException(file, offset(), text);
    }

    /** Reads the next command into {@code into}, which is valid until the next call. Returns false at end of file. */
    public boolean next(Args into) throws IOException {
        do {
            start = at;
            if (!has(1)) {
                return false;
            }
        } while (buffer[at] == '#' && skipsLine());
        if (at == end) {
            return false;
        }
        if (buffer[at] != '*') {
            throw problem(
                    offset() == 0
                            ? "not an RDB dump or an append-only file"
                            : "expected the start of a command. 'redis-check-aof --fix' truncates the file before the"
                                    + " damage");
        }
        int count = number(ARGUMENTS_MAX);
        if (count == END) {
            return tears();
        }
        if (count == 0) {
            throw damaged();
        }
        int[] offsets = new int[Math.min(count, 1024)];
        int[] lengths = new int[offsets.length];
        for (int i = 0; i < count; i++) {
            if (i == offsets.length) {
                offsets = Arrays.copyOf(offsets, i * 2);
                lengths = Arrays.copyOf(lengths, i * 2);
            }
            if (!has(1)) {
                return tears();
            }
            int length = buffer[at] == '$' ? number(COMMAND_MAX_BYTES) : Integer.MIN_VALUE;
            if (length == Integer.MIN_VALUE) {
                throw damaged();
            }
            if (length == END || !has(length + 2L)) {
                return tears();
            }
            offsets[i] = at - start;
            lengths[i] = length;
            at += length + 2;
            if (buffer[at - 2] != '\r' || buffer[at - 1] != '\n') {
                throw damaged();
            }
        }
        into.reset(buffer);
        for (int i = 0; i < count; i++) {
            into.add(start + offsets[i], lengths[i]);
        }
        into.span(start, at);
        return true;
    }

    private AofException damaged() {
        return problem("a damaged command. 'redis-check-aof --fix' truncates the file before it");
    }

    private boolean tears() {
        torn = true;
        return false;
    }

    /** Parses the number after the current type byte, up to the line end. Returns {@link #END} if it is truncated. */
    private int number(int max) throws IOException {
        at++;
        long number = 0;
        int digits = 0;
        while (has(1) && buffer[at] != '\r') {
            int digit = buffer[at++] - '0';
            number = number * 10 + digit;
            if (digit < 0 || digit > 9 || number > max) {
                throw damaged();
            }
            digits++;
        }
        if (!has(2)) {
            return END;
        }
        if (digits == 0 || buffer[at + 1] != '\n') {
            throw damaged();
        }
        at += 2;
        return (int) number;
    }

    private boolean skipsLine() throws IOException {
        while (has(1)) {
            if (buffer[at++] == '\n') {
                return true;
            }
        }
        return false;
    }

    /** Returns whether this many more bytes exist, and reads them into the buffer if so. */
    private boolean has(long bytes) throws IOException {
        return end - at >= bytes || fill(bytes);
    }

    private boolean fill(long bytes) throws IOException {
        int kept = end - start;
        if (at - start + bytes > COMMAND_MAX_BYTES) {
            throw problem("a command of more than 2 GiB");
        }
        if (before + at + bytes > channel.size()) {
            return false;
        }
        int needed = (int) (at - start + bytes);
        byte[] to = buffer;
        if (needed > buffer.length) {
            to = new byte[(int) Math.min(COMMAND_MAX_BYTES, Math.max(needed, buffer.length * 2L))];
        } else if (buffer.length > BUFFER_BYTES && needed <= BUFFER_BYTES && kept <= BUFFER_BYTES) {
            to = new byte[BUFFER_BYTES];
        }
        System.arraycopy(buffer, start, to, 0, kept);
        buffer = to;
        before += start;
        at -= start;
        start = 0;
        end = kept;
        ByteBuffer into = ByteBuffer.wrap(buffer, end, buffer.length - end);
        while (end - at < bytes) {
            int read = channel.read(into);
            if (read < 0) {
                throw problem("the file was truncated while it was being read");
            }
            end += read;
        }
        return true;
    }
}

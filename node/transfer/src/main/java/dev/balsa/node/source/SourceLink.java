package dev.balsa.node.source;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.RespWriter;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * The replica side of the Redis replication protocol (PSYNC). Between replies and before the copy, the master sends
 * newlines as keepalives, possibly for minutes. Used by one thread; another one may call {@link #acknowledge}.
 */
public final class SourceLink implements AutoCloseable {
    private static final int CONNECT_MILLIS = 5_000;
    /** The read timeout. A live master sends a PING every ten seconds. */
    private static final int SILENCE_MILLIS = 60_000;

    private static final int BUFFER_BYTES = 256 << 10;
    private static final int LINE_BYTES_MAX = 1 << 16;
    private static final int MARK_BYTES = 40;
    private static final String UNTIL_MARK = "$EOF:";

    private final SourceAddress address;
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private long copyBytes;

    /**
     * The master's reply to PSYNC.
     *
     * @param copy whether a full copy comes first
     * @param id the replication ID
     * @param offset the offset at which the stream continues after the copy
     */
    public record Answer(boolean copy, String id, long offset) {}

    public SourceLink(SourceAddress address, ConnectOptions access) throws IOException {
        this.address = address;
        Socket plain = new Socket();
        try {
            plain.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_MILLIS);
            plain.setSoTimeout(SILENCE_MILLIS);
            socket = access.secure(plain, address.host());
            in = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
            out = new BufferedOutputStream(socket.getOutputStream());
            if (!access.password().isEmpty()) {
                String[] words = access.user().isEmpty()
                        ? new String[] {"AUTH", access.password()}
                        : new String[] {"AUTH", access.user(), access.password()};
                good(ask(words));
            }
            good(ask("PING"));
            // These options are optional, so errors are ignored.
            var _ = ask("REPLCONF", "listening-port", "0");
            var _ = ask("REPLCONF", "capa", "eof", "capa", "psync2");
            // Without it Valkey writes an old format, and fails at the first field with a TTL.
            var _ = ask("REPLCONF", "version", "9.0.0");
        } catch (IOException | RuntimeException e) {
            plain.close();
            throw e;
        }
    }

    private String good(String line) throws IOException {
        if (line.startsWith("-LOADING") || line.startsWith("-NOMASTERLINK") || line.startsWith("-MASTERDOWN")) {
            throw new IOException("the source replied: " + line.substring(1));
        }
        if (line.startsWith("-")) {
            throw address.refusal(line.substring(1));
        }
        return line;
    }

    private String ask(String... words) throws IOException {
        send(words);
        return line();
    }

    private synchronized void send(String... words) throws IOException {
        RespWriter text = new RespWriter(128);
        text.array(words.length);
        for (String word : words) {
            text.bulk(word.getBytes(StandardCharsets.UTF_8));
        }
        out.write(text.array(), 0, text.length());
        out.flush();
    }

    /** Sends a command that must succeed. */
    public void configure(String... words) throws IOException {
        good(ask(words));
    }

    /** Reads the next non-empty line. */
    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        while (line.length() < LINE_BYTES_MAX) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("the source has closed the connection");
            }
            if (next == '\n' && !line.isEmpty()) {
                return line.toString();
            }
            if (next != '\n' && next != '\r') {
                line.append((char) next);
            }
        }
        throw new IOException("the source does not use the Redis protocol");
    }

    /** Sends PSYNC for the data after {@code offset} of a stream. An empty ID requests a full copy. */
    public Answer follow(String id, long offset) throws IOException {
        String line = id.isEmpty() ? ask("PSYNC", "?", "-1") : ask("PSYNC", id, Long.toString(offset + 1));
        String[] words = good(line).split(" ", -1);
        if (words[0].equals("+CONTINUE")) {
            return new Answer(
                    false, words.length > 1 ? words[1] : id, words.length > 2 ? Long.parseLong(words[2]) : offset);
        }
        if (!words[0].equals("+FULLRESYNC") || words.length < 3) {
            throw new UserError("the source does not allow replication: " + line);
        }
        return new Answer(true, words[1], Long.parseLong(words[2]));
    }

    public void copy(Path file, LongConsumer progress) throws IOException {
        try (OutputStream into = Files.newOutputStream(file)) {
            copy(into, progress);
        }
    }

    /** Writes the initial full copy to a stream. */
    public void copy(OutputStream into, LongConsumer progress) throws IOException {
        String head = line();
        if (head.startsWith(UNTIL_MARK)) {
            copyUntil(head.substring(UNTIL_MARK.length()).getBytes(StandardCharsets.ISO_8859_1), into, progress);
            return;
        }
        if (!head.startsWith("$")) {
            throw new IOException("the source did not send a full copy: " + head);
        }
        byte[] buffer = new byte[BUFFER_BYTES];
        long length = Long.parseLong(head.substring(1));
        copyBytes = length;
        for (long done = 0; done < length; progress.accept(done)) {
            int read = in.read(buffer, 0, (int) Math.min(buffer.length, length - done));
            if (read < 0) {
                throw new EOFException("the source has closed the connection in the middle of its copy");
            }
            into.write(buffer, 0, read);
            done += read;
        }
    }

    /** Returns the length of the copy that is being read; 0 if the source has not announced one. */
    public long copyBytes() {
        return copyBytes;
    }

    /** Reads all remaining data until the source closes the connection. */
    public byte[] rest() throws IOException {
        return in.readAllBytes();
    }

    /** A diskless copy has no length and ends with an EOF mark, which may be split across reads. */
    private void copyUntil(byte[] mark, OutputStream into, LongConsumer progress) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        int kept = 0;
        long done = 0;
        while (true) {
            // The master waits for an ACK before it sends the stream, so no data can follow the mark here.
            int read = in.read(buffer, kept, buffer.length - kept);
            if (read < 0) {
                throw new EOFException("the source has closed the connection in the middle of its copy");
            }
            int filled = kept + read;
            int last = Math.max(0, filled - MARK_BYTES);
            into.write(buffer, 0, last);
            if (filled >= MARK_BYTES && Arrays.equals(buffer, last, filled, mark, 0, mark.length)) {
                return;
            }
            done += last;
            progress.accept(done);
            System.arraycopy(buffer, last, buffer, 0, filled - last);
            kept = filled - last;
        }
    }

    /** Blocks until more of the stream arrives, and returns the number of bytes read. */
    public int read(byte[] into) throws IOException {
        int read = in.read(into);
        if (read < 0) {
            throw new EOFException("the source has closed the connection");
        }
        return read;
    }

    /** Acknowledges the received offset. May be called from any thread. */
    public void acknowledge(long offset) throws IOException {
        send("REPLCONF", "ACK", Long.toString(offset));
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is closed regardless.
        }
    }

    /** Sends a command that must succeed, and returns its simple string. */
    public String query(String... words) throws IOException {
        return good(ask(words)).substring(1);
    }
}

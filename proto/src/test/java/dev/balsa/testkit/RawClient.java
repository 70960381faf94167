package dev.balsa.testkit;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespReplyDecoder;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * A client that sends valid or invalid bytes. It reads replies as raw bytes, as text (CR LF shown as a space, the last
 * one removed) or as a tree. Owned by one thread.
 */
public final class RawClient implements AutoCloseable {
    private final Socket socket;
    private final InputStream in;
    private final RespReplyDecoder decoder = new RespReplyDecoder();
    private byte[] received;
    private int from;
    private int to;

    public RawClient(int port) throws IOException {
        this(port, 1 << 16);
    }

    public RawClient(int port, int bufferBytes) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port), bufferBytes);
    }

    /** Wraps an established connection. */
    public RawClient(Socket connected) throws IOException {
        this(connected, 1 << 16);
    }

    /** Connects as soon as a server listens on the port. */
    public static RawClient connect(int port) {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(10))
                .ignoreException(ConnectException.class)
                .until(() -> new RawClient(port), _ -> true);
    }

    private RawClient(Socket connected, int bufferBytes) throws IOException {
        received = new byte[bufferBytes];
        socket = connected;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(20_000);
        in = socket.getInputStream();
    }

    public Socket socket() {
        return socket;
    }

    public static byte[] frame(String... words) {
        Args args = Args.of(words);
        return Arrays.copyOfRange(args.array(), args.start(), args.end());
    }

    public void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    public void send(String... words) throws IOException {
        send(frame(words));
    }

    /** Sends commands of space-separated words in one write. */
    public void sendPipeline(List<String> lines) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        lines.forEach(line -> all.writeBytes(frame(line.split(" ", -1))));
        send(all.toByteArray());
    }

    /** Sends commands in one write, and returns their replies. */
    public List<String> pipeline(List<String> lines) throws IOException {
        sendPipeline(lines);
        return replies(lines.size());
    }

    /** Sends space-separated words as one command and returns its reply. */
    public String call(String line) throws IOException {
        send(line.split(" ", -1));
        return reply();
    }

    /** Returns the next reply's raw text, with its lines separated by spaces. */
    public String reply() throws IOException {
        byte[] bytes = bytes();
        return new String(bytes, 0, bytes.length - 2, StandardCharsets.ISO_8859_1).replace("\r\n", " ");
    }

    /** The next reply as a tree. */
    public RespReply tree() throws IOException {
        byte[] bytes = bytes();
        return RespReply.parse(bytes, 0, bytes.length);
    }

    /** The next reply as raw bytes. */
    public byte[] bytes() throws IOException {
        while (true) {
            int length = decoder.decode(received, from, to);
            if (length < 0) {
                throw new IOException(decoder.error());
            }
            if (length > 0) {
                from += length;
                return Arrays.copyOfRange(received, from - length, from);
            }
            read();
        }
    }

    private void read() throws IOException {
        System.arraycopy(received, from, received, 0, to - from);
        to -= from;
        from = 0;
        if (to == received.length) {
            received = Arrays.copyOf(received, to * 2);
        }
        int n = in.read(received, to, received.length - to);
        if (n < 0) {
            throw new EOFException("closed by the server");
        }
        to += n;
    }

    /** Returns whether unread data is available. */
    public boolean hasMore() throws IOException {
        return from < to || in.available() > 0;
    }

    public List<String> replies(int count) throws IOException {
        List<String> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(reply());
        }
        return all;
    }

    /** Waits for input, and returns whether the server has closed the connection without further replies. */
    public boolean isClosedByServer() throws IOException {
        try {
            return from == to && in.read() < 0;
        } catch (SocketException _) {
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

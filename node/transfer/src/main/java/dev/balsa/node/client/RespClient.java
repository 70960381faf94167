package dev.balsa.node.client;

import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespReplyDecoder;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.transport.LinkSecret;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;

/** A blocking RESP client for tools. Used by one thread. */
public final class RespClient implements AutoCloseable {
    private static final String HTTP = "HTTP/";

    private Socket socket;
    private final RespReplyDecoder decoder = new RespReplyDecoder();
    private byte[] input = new byte[16 * 1024];
    private int from;
    private int to;
    private int replyBytesMax = Integer.MAX_VALUE;

    /** No connection could be established. */
    static final class Unreachable extends IOException {
        Unreachable(String address, IOException cause) {
            super("cannot reach " + address + ": " + IoErrors.reason(cause), cause);
        }
    }

    /** The server has not answered the TLS handshake with TLS. */
    static final class NoTls extends IOException {
        NoTls(IOException cause) {
            super("the TLS handshake failed (" + IoErrors.reason(cause) + ")", cause);
        }
    }

    /** The server has replied in HTTP. */
    static final class HttpReply extends IOException {
        HttpReply() {
            super("the server replied in HTTP");
        }
    }

    /** @param timeoutMillis the timeout for connecting and for each reply */
    public RespClient(String host, int port, int timeoutMillis) throws IOException {
        socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(host, port), timeoutMillis);
            socket.setSoTimeout(timeoutMillis);
            socket.setTcpNoDelay(true);
        } catch (IOException e) {
            socket.close();
            throw new Unreachable(host + ":" + port, e);
        }
    }

    /** Connects to {@code host:port}, and authenticates if credentials are given. */
    public static RespClient open(String address, ConnectOptions access, int timeoutMillis) throws IOException {
        int colon = address.lastIndexOf(':');
        String host = colon < 0 ? address : address.substring(0, colon);
        int port = colon < 0 ? 6379 : port(address.substring(colon + 1), address);
        RespClient client = new RespClient(host.isEmpty() ? "127.0.0.1" : host, port, timeoutMillis);
        try {
            client.secure(access, host.isEmpty() ? "127.0.0.1" : host);
            client.authenticate(access);
            return client;
        } catch (IOException | RuntimeException e) {
            client.close();
            throw e;
        }
    }

    private void secure(ConnectOptions access, String host) throws IOException {
        try {
            socket = access.secure(socket, host);
        } catch (IOException e) {
            // A plaintext server waits for the end of a line, replies with an error, or closes the connection.
            boolean spokeTls = e instanceof SSLHandshakeException
                    && !(e.getCause() instanceof EOFException)
                    && !String.valueOf(e.getMessage()).contains("terminated the handshake");
            throw spokeTls ? e : new NoTls(e);
        }
    }

    private void authenticate(ConnectOptions access) throws IOException {
        try {
            if (!access.user().isEmpty()) {
                ask("AUTH", access.user(), access.password());
            } else if (!access.password().isEmpty()) {
                ask("AUTH", access.password());
            }
        } catch (UserError e) {
            boolean link = access.user().equals(LinkSecret.USER)
                    && String.valueOf(e.getMessage()).startsWith("WRONGPASS");
            throw link ? new UserError("the cluster-secret is not accepted on this port") : e;
        }
    }

    /** Makes a longer reply fail, which protects the heap of a server from its peer. */
    public void limitReplies(int bytes) {
        replyBytesMax = bytes;
    }

    public String localAddress() {
        return socket.getLocalAddress().getHostAddress();
    }

    private static int port(String text, String address) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new UserError("'" + address + "' is not a valid address: use host:port");
        }
    }

    /** @throws UserError with the text of an error reply */
    public RespReply ask(String... words) throws IOException {
        return ask(words(words));
    }

    /** Encodes arguments as UTF-8. */
    public static byte[][] words(String... words) {
        byte[][] arguments = new byte[words.length][];
        for (int i = 0; i < words.length; i++) {
            arguments[i] = words[i].getBytes(StandardCharsets.UTF_8);
        }
        return arguments;
    }

    /** @throws UserError with the text of an error reply */
    public RespReply ask(byte[]... arguments) throws IOException {
        RespReply reply = exchange(arguments);
        if (reply instanceof RespReply.Error(String line)) {
            throw new UserError(line);
        }
        return reply;
    }

    /** Sends a request and returns its reply, even if it is an error. */
    RespReply exchange(List<String> words) throws IOException {
        return exchange(words(words.toArray(String[]::new)));
    }

    RespReply exchange(byte[][] words) throws IOException {
        send(words);
        return receive();
    }

    public void send(byte[]... arguments) throws IOException {
        send(List.<byte[][]>of(arguments));
    }

    /** Pipelines requests. The caller must {@link #receive} one reply for each. */
    public void send(List<byte[][]> requests) throws IOException {
        int size = 64;
        for (byte[][] request : requests) {
            for (byte[] argument : request) {
                size += argument.length + 32;
            }
        }
        RespWriter out = new RespWriter(size);
        for (byte[][] request : requests) {
            out.array(request.length);
            for (byte[] argument : request) {
                out.bulk(argument);
            }
        }
        socket.getOutputStream().write(out.array(), 0, out.length());
    }

    /** Returns the next reply, even if it is an error. */
    public RespReply receive() throws IOException {
        while (true) {
            int length = decoder.decode(input, from, to);
            if (length == RespReplyDecoder.ERROR) {
                throw new String(input, from, Math.min(to - from, HTTP.length()), StandardCharsets.ISO_8859_1)
                                .equals(HTTP)
                        ? new HttpReply()
                        : new IOException("the reply is not valid RESP: " + decoder.error());
            }
            if (length > 0) {
                RespReply reply = RespReply.parse(input, from, from + length);
                from += length;
                return reply;
            }
            read();
        }
    }

    private void read() throws IOException {
        if (from > 0) {
            System.arraycopy(input, from, input, 0, to - from);
            to -= from;
            from = 0;
        }
        if (to >= replyBytesMax) {
            throw new IOException("the reply is longer than " + replyBytesMax + " bytes");
        }
        if (to == input.length) {
            input = Arrays.copyOf(input, input.length * 2);
        }
        int read = socket.getInputStream().read(input, to, input.length - to);
        if (read < 0) {
            throw new EOFException("the server closed the connection");
        }
        to += read;
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is closed regardless.
        }
    }
}

package dev.balsa.node.client;

import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespReplyDecoder;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.config.UserError;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** A blocking RESP client for tools. Used by one thread. */
public final class RespClient implements AutoCloseable {
    private Socket socket;
    private final RespReplyDecoder decoder = new RespReplyDecoder();
    private byte[] input = new byte[16 * 1024];
    private int from;
    private int to;

    /** @param timeoutMillis the timeout for connecting and for each reply */
    public RespClient(String host, int port, int timeoutMillis) throws IOException {
        socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(host, port), timeoutMillis);
            socket.setSoTimeout(timeoutMillis);
            socket.setTcpNoDelay(true);
        } catch (IOException e) {
            socket.close();
            throw new IOException("cannot reach " + host + ":" + port + ": " + IoErrors.reason(e), e);
        }
    }

    /** Connects to {@code host:port}, and authenticates if credentials are given. */
    public static RespClient open(String address, ConnectOptions access, int timeoutMillis) throws IOException {
        int colon = address.lastIndexOf(':');
        String host = colon < 0 ? address : address.substring(0, colon);
        int port = colon < 0 ? 6379 : port(address.substring(colon + 1), address);
        RespClient client = new RespClient(host.isEmpty() ? "127.0.0.1" : host, port, timeoutMillis);
        try {
            client.socket = access.secure(client.socket, host.isEmpty() ? "127.0.0.1" : host);
            if (!access.user().isEmpty()) {
                client.ask("AUTH", access.user(), access.password());
            } else if (!access.password().isEmpty()) {
                client.ask("AUTH", access.password());
            }
            return client;
        } catch (IOException | RuntimeException e) {
            client.close();
            throw e;
        }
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
        send(arguments);
        RespReply reply = receive();
        if (reply instanceof RespReply.Error(String line)) {
            throw new UserError(line);
        }
        return reply;
    }

    /** Sends a request and returns its reply, even if it is an error. */
    RespReply exchange(List<String> words) throws IOException {
        send(words.stream().map(word -> word.getBytes(StandardCharsets.UTF_8)).toArray(byte[][]::new));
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
                throw new IOException("the reply is not valid RESP: " + decoder.error());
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

package dev.balsa.chaos.client;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import jdk.net.ExtendedSocketOptions;

/** A connection with the primitives of RESP: lines and byte strings of known length. Owned by one thread. */
record Wire(Socket socket, InputStream in, OutputStream out) {
    private static final int KEEPALIVE_SECONDS = 10;

    /** @param address a resolved address */
    static Wire connect(InetSocketAddress address, int timeoutMillis) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            // A congested link can drop the only reset of a killed server, which would look like a request that hangs.
            socket.setKeepAlive(true);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEPALIVE_SECONDS);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEPALIVE_SECONDS);
            socket.setSoTimeout(timeoutMillis);
            socket.connect(address, timeoutMillis);
            return new Wire(socket, new BufferedInputStream(socket.getInputStream()), socket.getOutputStream());
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Encodes a command as a RESP array. */
    static byte[] text(String... arguments) {
        StringBuilder request = new StringBuilder("*").append(arguments.length).append("\r\n");
        for (String argument : arguments) {
            request.append('$')
                    .append(argument.length())
                    .append("\r\n")
                    .append(argument)
                    .append("\r\n");
        }
        return request.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Reads a line, including its type prefix and excluding CR LF. */
    String line() throws IOException {
        StringBuilder text = new StringBuilder();
        for (int c = in.read(); c != '\r'; c = in.read()) {
            if (c < 0) {
                throw new EOFException("connection closed");
            }
            text.append((char) c);
        }
        if (in.read() != '\n' || text.isEmpty()) {
            throw new IOException("a reply's line does not end with CRLF");
        }
        return text.toString();
    }

    /** Reads a bulk string of the given length, with one char per byte. */
    String bulk(int length) throws IOException {
        byte[] bytes = in.readNBytes(length + 2);
        if (bytes.length < length + 2) {
            throw new EOFException("connection closed within a reply");
        }
        return new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
    }
}

package dev.balsa.chaos.testkit;

import dev.balsa.proto.resp.RespWriter;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** Sends commands whose replies are too long to keep. */
public final class FirstLine {
    private FirstLine() {}

    /** Checks that the reply is well-formed, and returns its first line. */
    public static String call(Socket client, List<String> words) {
        RespWriter request = new RespWriter(64);
        request.array(words.size());
        words.forEach(request::bulk);
        try {
            client.getOutputStream().write(request.copy());
            return readReply(client.getInputStream());
        } catch (IOException e) {
            throw new UncheckedIOException(String.format(Locale.ROOT, "no reply to %.80s", words), e);
        }
    }

    private static String readReply(InputStream socket) throws IOException {
        InputStream in = new BufferedInputStream(socket);
        String first = null;
        for (long values = 1; values > 0; values--) {
            StringBuilder line = new StringBuilder();
            for (int c = in.read(); c != '\n'; c = in.read()) {
                if (c < 0) {
                    throw new EOFException();
                }
                line.append((char) c);
            }
            String text = line.toString().strip();
            first = first == null ? text : first;
            switch (text.charAt(0)) {
                case '*' -> values += Math.max(0, Long.parseLong(text.substring(1)));
                case '$' -> in.skipNBytes(text.equals("$-1") ? 0 : Long.parseLong(text.substring(1)) + 2);
                case '+', '-', ':' -> {}
                default -> throw new IOException("malformed reply: " + text);
            }
        }
        return Objects.requireNonNull(first);
    }
}

package dev.balsa.chaos.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** A minimal client: one reply per command, and no hidden retries. Owned by one thread. */
public final class RespSocket implements AutoCloseable {
    private final Wire wire;

    private RespSocket(Wire wire) {
        this.wire = wire;
    }

    public static RespSocket connect(String host, int port, int timeoutMillis) throws IOException {
        return new RespSocket(Wire.connect(new InetSocketAddress(host, port), timeoutMillis));
    }

    /**
     * Sends a command and returns its reply as text: the type prefix and the content ({@code $-1} for null; arrays as
     * their elements joined by a space).
     */
    public String call(String... arguments) throws IOException {
        wire.out().write(Wire.text(arguments));
        wire.out().flush();
        return reply();
    }

    /** Like {@link #call}, but pipelines the commands. */
    public List<String> calls(List<List<String>> commands) throws IOException {
        for (List<String> command : commands) {
            wire.out().write(Wire.text(command.toArray(String[]::new)));
        }
        wire.out().flush();
        List<String> replies = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            replies.add(reply());
        }
        return replies;
    }

    private String reply() throws IOException {
        String line = wire.line();
        int length = switch (line.charAt(0)) {
            case '$', '*' -> Integer.parseInt(line, 1, line.length(), 10);
            default -> 0;
        };
        return switch (line.charAt(0)) {
            case '$' -> length < 0 ? line : "$" + wire.bulk(length);
            case '*' -> array(length);
            default -> line;
        };
    }

    private String array(int length) throws IOException {
        StringBuilder text = new StringBuilder("*");
        for (int i = 0; i < length; i++) {
            text.append(i == 0 ? "" : " ").append(reply());
        }
        return text.toString();
    }

    @Override
    public void close() throws IOException {
        wire.socket().close();
    }
}

package dev.balsa.chaos.client;

import dev.balsa.chaos.history.Value;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * A connection that sends one command at a time and never retries. It tracks whether a write is unanswered, in which
 * case a lost connection leaves the outcome unknown. Owned by one thread; any thread may call {@link #cut} and
 * {@link #cutWithinCommand}.
 */
public final class Client implements AutoCloseable {
    private static final byte[] CRLF = {'\r', '\n'};
    private static final int PING_AFTER_MILLIS = 1_000;

    private final Wire wire;
    private final boolean proxied;
    private final InputStream in;
    private final OutputStream out;
    private final AtomicBoolean breaksNext = new AtomicBoolean();
    private boolean unsure;
    private int silentMillis;

    private Client(Wire wire, boolean proxied) {
        this.wire = wire;
        this.proxied = proxied;
        this.in = wire.in();
        this.out = wire.out();
    }

    /**
     * Connects to a node or proxy.
     *
     * @param address a resolved address
     * @param proxied whether the address is that of a proxy
     */
    public static Client connect(InetSocketAddress address, boolean proxied, int timeoutMillis) throws IOException {
        return new Client(Wire.connect(address, timeoutMillis), proxied);
    }

    /** Returns whether the client is connected to a proxy. */
    public boolean proxied() {
        return proxied;
    }

    /** Returns whether the outcome of a write is unknown. */
    public boolean unsure() {
        return unsure;
    }

    /** Sends a command that does not itself modify data. */
    public Value read(String... command) throws IOException, Refused {
        send(command);
        return checked(reply());
    }

    /** Sends a command that may modify data. If no reply arrives, the outcome is unknown. */
    public Value write(String... command) throws IOException, Refused {
        unsure = true;
        send(command);
        Value reply = reply();
        unsure = false;
        return checked(reply);
    }

    /** Like {@link #write}, with a streamed last argument. */
    public Value write(Bulk last, String... command) throws IOException, Refused {
        unsure = true;
        byte[] words = Wire.text(command);
        int begin = new String(words, StandardCharsets.ISO_8859_1).indexOf('\n') + 1;
        String head = "*" + (command.length + 1) + "\r\n"
                + new String(words, begin, words.length - begin, StandardCharsets.ISO_8859_1) + "$" + last.length()
                + "\r\n";
        send(head.getBytes(StandardCharsets.ISO_8859_1));
        last.writeTo(out);
        out.write(CRLF);
        out.flush();
        Value reply = reply();
        unsure = false;
        return checked(reply);
    }

    /** Like {@link #read}, but streams each value of the reply to the consumer. Null values are skipped. */
    public void read(Bulk.ChunkConsumer taker, String... command) throws IOException, Refused {
        send(command);
        in.mark(1);
        int type = in.read();
        in.reset();
        if (type != '$' && type != '*') {
            checked(reply());
            return;
        }
        int count = type == '*' ? Integer.parseInt(wire.line().substring(1)) : 1;
        for (int i = 0; i < count; i++) {
            int length = Integer.parseInt(wire.line().substring(1));
            if (length >= 0) {
                taker.take(in, length);
                in.skipNBytes(CRLF.length);
            }
        }
    }

    /**
     * Returns the exception to throw after an error reply to a command that may have been partly executed. The outcome
     * counts as unknown, as after a timeout.
     */
    public IOException partly(Refused refused) {
        unsure = true;
        return new IOException(refused.reason());
    }

    // -- messages -----------------------------------------------------------------------------------------------------

    /** Subscribes to channels. The connection accepts no other commands afterwards. */
    public void subscribe(String... channels) throws IOException, Refused {
        read(Stream.concat(Stream.of("SUBSCRIBE"), Stream.of(channels)).toArray(String[]::new));
        for (int i = 1; i < channels.length; i++) {
            checked(reply());
        }
    }

    /**
     * Returns the messages that arrive within {@code millis}, in order. A silent connection is probed with PING: on a
     * congested link, the server's kernel discards a closed connection without a FIN, and resets it only on input.
     */
    public List<String> messages(int millis) throws IOException {
        List<String> texts = new ArrayList<>();
        int timeout = wire.socket().getSoTimeout();
        long until = System.nanoTime() + millis * 1_000_000L;
        try {
            for (long left = millis; left > 0; left = (until - System.nanoTime()) / 1_000_000) {
                wire.socket().setSoTimeout((int) left);
                if (!begins()) {
                    break;
                }
                // A message has started to arrive, so the normal timeout applies to the rest.
                wire.socket().setSoTimeout(timeout);
                List<Value> push = reply().asList();
                if (!push.getFirst().asText().equals("pong")) {
                    texts.add(push.getLast().asText());
                }
            }
        } finally {
            wire.socket().setSoTimeout(timeout);
        }
        silentMillis = texts.isEmpty() ? silentMillis + millis : 0;
        if (silentMillis >= PING_AFTER_MILLIS) {
            silentMillis = 0;
            send("PING");
        }
        return texts;
    }

    private boolean begins() throws IOException {
        in.mark(1);
        try {
            if (in.read() < 0) {
                throw new EOFException("connection closed");
            }
            in.reset();
            return true;
        } catch (SocketTimeoutException nothing) {
            return false;
        }
    }

    private static Value checked(Value reply) throws Refused {
        if (reply instanceof Value.Text(String text) && text.startsWith("\0-")) {
            throw new Refused(text.substring(2));
        }
        return reply;
    }

    private void send(String... command) throws IOException {
        send(Wire.text(command));
    }

    private void send(byte[] bytes) throws IOException {
        if (breaksNext.compareAndSet(true, false)) {
            out.write(bytes, 0, 1 + Math.floorMod(System.nanoTime(), bytes.length - 1));
            out.flush();
            wire.socket().close();
            // A partial command is never executed.
            unsure = false;
            throw new IOException("disconnected in the middle of a command");
        }
        out.write(bytes);
        out.flush();
    }

    private Value reply() throws IOException {
        String line = wire.line();
        String rest = line.substring(1);
        return switch (line.charAt(0)) {
            case '+' -> Value.word(rest);
            // The prefix keeps values from being mistaken for errors.
            case '-' -> Value.text("\0-" + rest);
            case ':' -> Value.of(Long.parseLong(rest));
            case '$' -> bulk(Integer.parseInt(rest));
            case '*' -> array(Integer.parseInt(rest));
            default -> throw new IOException("invalid reply: " + line);
        };
    }

    private Value array(int length) throws IOException {
        if (length < 0) {
            return Value.nil();
        }
        List<Value> items = new ArrayList<>(length);
        for (int i = 0; i < length; i++) {
            items.add(reply());
        }
        return Value.vector(items);
    }

    private Value bulk(int length) throws IOException {
        return length < 0 ? Value.nil() : Value.text(wire.bulk(length));
    }

    /** Converts a string or integer reply to a number; nil yields {@code otherwise}. */
    public static long number(Value reply, long otherwise) {
        return switch (reply) {
            case Value.Int(long number) -> number;
            case Value.Text(String text) -> Long.parseLong(text);
            case Value.Nil() -> otherwise;
            case Value.Word _, Value.Vector _, Value.Table _ ->
                throw new IllegalArgumentException("not a number: " + reply);
        };
    }

    /** Converts the elements of an array reply to numbers. */
    public static Value numbers(Value array) {
        return Value.numbers(
                array.asList().stream().map(item -> number(item, 0)).toList());
    }

    /**
     * Makes the client send only part of the next command and then disconnect, so that the command is never executed.
     */
    public void cutWithinCommand() {
        breaksNext.set(true);
    }

    /** Closes the connection, regardless of requests in flight. */
    public void cut() {
        try {
            wire.socket().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        cut();
    }
}

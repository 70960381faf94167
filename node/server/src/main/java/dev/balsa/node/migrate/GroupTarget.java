package dev.balsa.node.migrate;

import static dev.balsa.node.migrate.MigrationTarget.word;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.RespClient;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A group that takes data over. It knows how far it is, so everything may be said to it again whose outcome is unknown.
 * Used by one thread.
 */
final class GroupTarget implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(90);
    private static final int IN_FLIGHT_MAX = 8;
    private static final int PAUSE_MILLIS = 300;
    private static final Set<String> PASSING =
            Set.of("CLUSTERDOWN", "TRYAGAIN", "LOADING", "MASTERDOWN", "BUSY", "NOMASTERLINK");
    private final String address;
    private final String key;
    private final ConnectOptions access;
    private final Predicate<String> mine;
    private @Nullable RespClient client;
    private boolean reached;
    private final ArrayDeque<byte[][]> unanswered = new ArrayDeque<>();
    /** How many of them have left over this connection. */
    private int sent;

    /**
     * @param address of any node
     * @param key one of the group's
     * @param mine whether a stream of this name is meant by {@link #where}
     */
    GroupTarget(String address, ConnectOptions access, String key, Predicate<String> mine) {
        this.mine = mine;
        this.address = address;
        this.access = access;
        this.key = key;
    }

    /** All that it follows, nothing as one without an id. */
    List<MigrationTarget.Position> streams() throws IOException {
        return follow("WHERE");
    }

    /** Where it stands in the stream that is meant. If it follows others, that is worth no more than a part. */
    MigrationTarget.Position where() throws IOException {
        List<MigrationTarget.Position> all = streams();
        return all.stream()
                .filter(at -> at.id().isEmpty() || at.id().startsWith(MigrationTarget.PART) || mine.test(at.id()))
                .findFirst().orElse(new MigrationTarget.Position(MigrationTarget.PART, 0, 0));
    }

    /** Empties it and follows {@code id} from 0 on. */
    MigrationTarget.Position begin(String id) throws IOException {
        String before = streams().getFirst().id();
        return follow("BEGIN", before.isEmpty() ? "-" : before, id).getFirst();
    }

    /** It has what it has, under other ids and offsets. */
    void move(String id, long offset, Map<String, Long> streams) throws IOException {
        List<String> words = new ArrayList<>(List.of("MOVE", id, Long.toString(offset)));
        streams.forEach((name, place) -> words.addAll(List.of(name, Long.toString(place))));
        var _ = follow(words.toArray(String[]::new));
    }

    /** Clients may write from now on. */
    MigrationTarget.Position end(String id) throws IOException {
        return follow("END", id).getFirst();
    }

    private List<MigrationTarget.Position> follow(String... words) throws IOException {
        List<RespReply> parts = ((RespReply.Array) ask(InternalCommand.FOLLOW.array(word(key), List.of(words))))
                .items();
        List<MigrationTarget.Position> streams = new ArrayList<>();
        for (int i = 0; i < parts.size(); i += 3) {
            streams.add(new MigrationTarget.Position(((RespReply.Bulk) parts.get(i)).text(),
                    ((RespReply.Int) parts.get(i + 1)).value(), (int) ((RespReply.Int) parts.get(i + 2)).value()));
        }
        return streams;
    }

    /** Has it take changes, soon: the next ones need not wait for that. */
    void apply(String id, long from, List<byte[]> changes) throws IOException {
        byte[][] words = InternalCommand.APPLY.array(word(key), id, from, changes);
        if (unanswered.size() == IN_FLIGHT_MAX) {
            until(this::readReply);
        }
        unanswered.add(words);
        until(() -> {
            RespClient open = client();
            if (sent < unanswered.size()) {
                open.send(words);
                sent++;
            }
        });
    }

    /** Returns when it has taken all changes. */
    void awaitApplied() throws IOException {
        while (!unanswered.isEmpty()) {
            until(this::readReply);
        }
    }

    private void readReply() throws IOException {
        if (!unanswered.isEmpty()) {
            good(client().receive());
            unanswered.remove();
            sent--;
        }
    }

    /** A value as the source's commands see it, and its deadline. */
    byte[][] value(int database, byte[] name) throws IOException {
        RespReply reply = ask(InternalCommand.FOLLOW.array(name, "VALUE", database));
        List<RespReply> parts = ((RespReply.Array) reply).items();
        return parts.get(0) instanceof RespReply.Bulk(byte[] payload)
                ? new byte[][] {payload, word(Long.toString(((RespReply.Int) parts.get(1)).value()))} : new byte[0][];
    }

    /** A reply that is no error; what passes is waited for. */
    RespReply ask(String... words) throws IOException {
        return ask(RespClient.words(words));
    }

    /** Has it run commands, which may happen twice; their replies are no errors. */
    List<RespReply> all(List<byte[][]> commands) throws IOException {
        awaitApplied();
        List<RespReply> replies = new ArrayList<>();
        until(() -> {
            replies.clear();
            RespClient open = client();
            for (byte[][] command : commands) {
                open.send(command);
            }
            for (int i = 0; i < commands.size(); i++) {
                replies.add(good(open.receive()));
            }
        });
        return replies;
    }

    private RespReply ask(byte[]... words) throws IOException {
        awaitApplied();
        RespReply[] reply = new RespReply[1];
        until(() -> {
            RespClient open = client();
            open.send(words);
            reply[0] = good(open.receive());
        });
        return Objects.requireNonNull(reply[0]);
    }

    /** Something that may be done again. */
    private interface Step {
        void run() throws IOException;
    }

    /** Does it until it is done, over other connections if need be. */
    private void until(Step step) throws IOException {
        long since = System.nanoTime();
        while (true) {
            try {
                step.run();
                return;
            } catch (IOException e) {
                close();
                if (!reached) {
                    throw e;
                }
                if (System.nanoTime() - since > TIMEOUT_NANOS) {
                    throw new UserError(address + ": " + e.getMessage());
                }
                pause();
            }
        }
    }

    /** @throws IOException if the error passes */
    private RespReply good(RespReply reply) throws IOException {
        if (!(reply instanceof RespReply.Error(String line))) {
            return reply;
        }
        if (line.contains("does not follow that")) {
            unanswered.clear();
            sent = 0;
            throw new MigrationTarget.LeftException();
        }
        if (!PASSING.contains(line.split(" ", 2)[0])) {
            throw new UserError(address + " says: " + line);
        }
        throw new IOException(line);
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UserError("interrupted");
        }
    }

    private RespClient client() throws IOException {
        RespClient open = client;
        if (open == null) {
            open = RespClient.open(address, access, TIMEOUT_MILLIS);
            client = open;
            reached = true;
            // What it has taken of these it passes over.
            for (byte[][] words : unanswered) {
                open.send(words);
                sent++;
            }
        }
        return open;
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
            client = null;
            sent = 0;
        }
    }
}

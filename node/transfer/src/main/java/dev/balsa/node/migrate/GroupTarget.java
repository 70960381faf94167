package dev.balsa.node.migrate;

import static dev.balsa.node.migrate.MigrationTarget.word;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.Polling;
import dev.balsa.node.client.RespClient;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A connection to one target group of a migration. The group tracks its own offset, so any request with an unknown
 * outcome can be resent safely. Used by one thread.
 */
final class GroupTarget implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(90);
    private static final int IN_FLIGHT_MAX = 8;
    private static final Set<String> PASSING =
            Set.of("CLUSTERDOWN", "TRYAGAIN", "LOADING", "MASTERDOWN", "BUSY", "NOMASTERLINK");
    private final String address;
    private final String key;
    private final ConnectOptions access;
    private final Predicate<String> mine;
    private @Nullable RespClient client;
    private boolean reached;
    private final ArrayDeque<byte[][]> unanswered = new ArrayDeque<>();
    /** The number of unanswered requests that have been sent on the current connection. */
    private int sent;

    /**
     * @param address the address of any node
     * @param key a key that belongs to the group
     * @param mine selects the stream that {@link #where} reports, by name
     */
    GroupTarget(String address, ConnectOptions access, String key, Predicate<String> mine) {
        this.mine = mine;
        this.address = address;
        this.access = access;
        this.key = key;
    }

    /** Returns all streams that the group follows, or a single position with an empty ID if there are none. */
    List<MigrationTarget.Position> streams() throws IOException {
        return follow("WHERE");
    }

    /** Returns the position in the selected stream. Following only other streams counts as a partial copy. */
    MigrationTarget.Position where() throws IOException {
        List<MigrationTarget.Position> all = streams();
        return all.stream()
                .filter(at -> at.id().isEmpty() || at.id().startsWith(MigrationTarget.PART) || mine.test(at.id()))
                .findFirst()
                .orElse(new MigrationTarget.Position(MigrationTarget.PART, 0, 0));
    }

    /** Empties the group and makes it follow {@code id} from offset 0. */
    MigrationTarget.Position begin(String id) throws IOException {
        String before = streams().getFirst().id();
        return follow("BEGIN", before.isEmpty() ? "-" : before, id).getFirst();
    }

    /** Replaces the group's stream IDs and offsets, and keeps its data. */
    void move(String id, long offset, Map<String, Long> streams) throws IOException {
        List<String> words = new ArrayList<>(List.of("MOVE", id, Long.toString(offset)));
        streams.forEach((name, place) -> words.addAll(List.of(name, Long.toString(place))));
        var _ = follow(words.toArray(String[]::new));
    }

    /** Ends the migration for this group, which enables client writes. */
    MigrationTarget.Position end(String id) throws IOException {
        return follow("END", id).getFirst();
    }

    private List<MigrationTarget.Position> follow(String... words) throws IOException {
        List<RespReply> parts =
                ((RespReply.Array) ask(InternalCommand.FOLLOW.array(word(key), List.of(words)))).items();
        List<MigrationTarget.Position> streams = new ArrayList<>();
        for (int i = 0; i < parts.size(); i += 3) {
            streams.add(new MigrationTarget.Position(
                    ((RespReply.Bulk) parts.get(i)).text(), ((RespReply.Int) parts.get(i + 1)).value(), (int)
                            ((RespReply.Int) parts.get(i + 2)).value()));
        }
        return streams;
    }

    /** Sends changes without waiting for the reply (pipelined). */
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

    /** Blocks until the group has applied all changes. */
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

    /** Returns the DUMP payload and expiry time of a key, as the source's commands see it. */
    byte[][] value(int database, byte[] name) throws IOException {
        RespReply reply = ask(InternalCommand.FOLLOW.array(name, "VALUE", database));
        List<RespReply> parts = ((RespReply.Array) reply).items();
        return parts.get(0) instanceof RespReply.Bulk(byte[] payload)
                ? new byte[][] {payload, word(Long.toString(((RespReply.Int) parts.get(1)).value()))}
                : new byte[0][];
    }

    /** Sends a command and returns its reply. Transient errors are retried, and other errors are thrown. */
    RespReply ask(String... words) throws IOException {
        return ask(RespClient.words(words));
    }

    /** Runs commands, which may be executed twice, and returns their replies. Errors are retried or thrown. */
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
        return all(List.<byte[][]>of(words)).getFirst();
    }

    /** An idempotent operation. */
    private interface Step {
        void run() throws IOException;
    }

    /** Retries a step until it succeeds or times out, reconnecting as needed. */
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
                Polling.pause();
            }
        }
    }

    /** @throws IOException if the reply is a transient error */
    private RespReply good(RespReply reply) throws IOException {
        if (!(reply instanceof RespReply.Error(String line))) {
            return reply;
        }
        if (ErrorCode.NOT_FOLLOWING.matches(line)) {
            unanswered.clear();
            sent = 0;
            throw new MigrationTarget.LeftException();
        }
        if (!PASSING.contains(line.split(" ", 2)[0])) {
            throw new UserError(address + " replied: " + line);
        }
        throw new IOException(line);
    }

    private RespClient client() throws IOException {
        RespClient open = client;
        if (open == null) {
            open = RespClient.open(address, access, TIMEOUT_MILLIS);
            client = open;
            reached = true;
            // Resends these. The group skips the changes that it has already applied.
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

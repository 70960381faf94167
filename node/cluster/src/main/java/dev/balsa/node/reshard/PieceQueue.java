package dev.balsa.node.reshard;

import dev.balsa.node.controller.ClusterClient;
import dev.balsa.proto.internal.SlotMessages;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends the pieces of a migration attempt to the target: numbered, at most two in flight, and rate-limited. Used by one
 * thread.
 */
final class PieceQueue {
    private static final int IN_FLIGHT_MAX = 2;
    /** A larger piece may go through the log in parts, and the next piece could overtake it. */
    private static final int IN_ORDER_MAX_BYTES = 512 << 10;
    /** The maximum unused time that the rate limiter credits to later pieces. */
    private static final long SAVED_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);
    /** The target aborts an attempt that is silent for 30 s, so a longer pause is interrupted by empty pieces. */
    private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final SlotSource source;
    private final int target;
    private final long attempt;
    private final ArrayDeque<CompletableFuture<RespReply>> answers = new ArrayDeque<>();
    private int sent;
    private long sentBytes;
    private long dueNanos;

    PieceQueue(SlotSource source, int target, long attempt) {
        this.source = source;
        this.target = target;
        this.attempt = attempt;
        this.dueNanos = source.nanos();
    }

    /** Sends whole keys, as {@link SlotCopy} has read them. */
    void keys(List<byte[]> piece) throws IOException, InterruptedException {
        if (!piece.isEmpty()) {
            pace(send(SlotMessages.put(source.id(), attempt, ++sent, piece), piece));
        }
    }

    /** Sends commands on large values. */
    void commands(List<byte[]> piece) throws IOException, InterruptedException {
        if (!piece.isEmpty()) {
            pace(sendCommands(piece));
        }
    }

    /** @throws IOException if the target does not accept commands on large values */
    void probe() throws IOException, InterruptedException {
        long _ = sendCommands(List.of());
        drain();
    }

    /** Sends the last commands without rate limiting. Returns the number of the piece that ends the attempt. */
    int last(List<byte[]> commands) throws IOException, InterruptedException {
        if (!commands.isEmpty()) {
            // If this piece is lost, the target detects the gap and refuses the next one.
            long _ = sendCommands(commands);
        }
        return sent + 1;
    }

    private long sendCommands(List<byte[]> piece) throws IOException, InterruptedException {
        return send(SlotMessages.run(source.id(), attempt, ++sent, piece), piece);
    }

    private long send(List<byte[]> words, List<byte[]> piece) throws IOException, InterruptedException {
        answers.add(source.ask(target, words));
        long bytes = piece.stream().mapToLong(word -> word.length).sum();
        sentBytes += bytes;
        if (bytes > IN_ORDER_MAX_BYTES) {
            drain();
        }
        return bytes;
    }

    private void pace(long bytes) throws IOException, InterruptedException {
        long now = source.nanos();
        dueNanos = now
                + Math.max(dueNanos - now, -SAVED_NANOS_MAX)
                + TimeUnit.SECONDS.toNanos(bytes) / source.limits().bytesPerSecond();
        await(IN_FLIGHT_MAX - 1);
        while (dueNanos - source.nanos() > SILENCE_NANOS_MAX) {
            source.rest(SILENCE_NANOS_MAX);
            long _ = send(SlotMessages.put(source.id(), attempt, ++sent, List.of()), List.of());
            drain();
        }
        source.rest(Math.max(0, dueNanos - source.nanos()));
    }

    /** Waits until the target has acknowledged all pieces. */
    void drain() throws IOException, InterruptedException {
        await(0);
    }

    private void await(int left) throws IOException, InterruptedException {
        while (answers.size() > left) {
            if (ClusterClient.number(source.await(answers.remove())) != 1) {
                throw new IOException("group " + target + " has aborted the migration attempt");
            }
        }
    }

    long sentBytes() {
        return sentBytes;
    }
}

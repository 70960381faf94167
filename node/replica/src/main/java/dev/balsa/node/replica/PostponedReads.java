package dev.balsa.node.replica;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The reads that have passed their barrier and wait for the log time, in order: those that found a key which has
 * expired only by the leader's clock, and the later reads of their connections. Owned by the group's loop.
 */
final class PostponedReads {
    private final List<Read> reads = new ArrayList<>();
    /** The time of the first read of each connection. */
    private final Map<Long, Long> clients = new HashMap<>();

    private long bytes;
    private long earliestMillis = Long.MAX_VALUE;

    /** @param millis a time after the arrival of the read; it never decreases within a connection */
    record Read(Request request, Args args, long millis) {}

    void add(Read read) {
        reads.add(read);
        earliestMillis = Math.min(earliestMillis, read.millis);
        clients.putIfAbsent(read.request.clientId(), read.millis);
        bytes += read.args.end() - read.args.start();
    }

    boolean isEmpty() {
        return reads.isEmpty();
    }

    long bytes() {
        return bytes;
    }

    /** Returns whether a read with this time would overtake a postponed read of its connection. */
    boolean precede(Request request, long millis) {
        Long first = reads.isEmpty() || !request.isPipelined() ? null : clients.get(request.clientId());
        return first != null && first <= millis;
    }

    /** Removes and returns the reads whose time is at most {@code millis}. */
    List<Read> takeUpTo(long millis) {
        if (millis < earliestMillis) {
            return List.of();
        }
        List<Read> all = List.copyOf(reads);
        reads.clear();
        clients.clear();
        bytes = 0;
        earliestMillis = Long.MAX_VALUE;
        all.stream().filter(read -> read.millis > millis).forEach(this::add);
        return all.stream().filter(read -> read.millis <= millis).toList();
    }
}

package dev.balsa.proxy.flow;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proxy.route.Pending;

/**
 * Counts a connection's in-flight requests per group, so that they take effect in arrival order: a read that follows an
 * unanswered write is flagged, and a write waits for reads that are not otherwise ordered. Groups that share a counter
 * (ID modulo 64) merely wait longer than necessary. Owned by the connection's event loop.
 */
final class GroupOrder {
    private static final int PLACES = 64;
    private static final int[] NOTHING = {};

    private int[] writes = NOTHING;
    private int[] freeReads = NOTHING;
    private int inFlight;

    /** The number of requests in flight, over all groups. */
    int inFlight() {
        return inFlight;
    }

    boolean hasWrites(int group) {
        return writes.length > 0 && writes[place(group)] > 0;
    }

    /** Returns whether the command must wait for earlier requests of this connection. */
    boolean mustWait(CommandEntry entry, int group) {
        return entry.writes() && freeReads.length > 0 && freeReads[place(group)] > 0;
    }

    /** Must be called after {@link Pending#ordering} has been given the result of {@link #hasWrites}. */
    void submitted(Pending pending) {
        add(pending, 1);
    }

    void answered(Pending pending) {
        add(pending, -1);
    }

    private void add(Pending pending, int n) {
        if (pending.split() != null) {
            // The parts of a split request are counted instead.
            return;
        }
        inFlight += n;
        if (pending.group() < 0) {
            return;
        }
        if (writes.length == 0) {
            writes = new int[PLACES];
            freeReads = new int[PLACES];
        }
        if (pending.entry().writes()) {
            writes[place(pending.group())] += n;
        } else if (!pending.followsWrite()) {
            freeReads[place(pending.group())] += n;
        }
    }

    /** Releases the counters if nothing is in flight. */
    void trim() {
        if (inFlight == 0) {
            writes = NOTHING;
            freeReads = NOTHING;
        }
    }

    private static int place(int group) {
        return group & (PLACES - 1);
    }
}

package dev.balsa.proxy.flow;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.PendingRun;
import org.jspecify.annotations.Nullable;

/**
 * Counts a connection's in-flight requests per group, so that they take effect in arrival order: a read that follows an
 * unanswered write is flagged, and any other request waits for the reads that it could overtake. Groups that share a
 * counter (ID modulo 64) merely wait longer than necessary. Owned by the connection's event loop.
 */
final class GroupOrder {
    private static final int PLACES = 64;
    private static final int SEVERAL = Integer.MIN_VALUE;
    private static final int[] NOTHING = {};
    private static final @Nullable Object[] NO_PATHS = {};
    private static final @Nullable Backend[] NO_BACKENDS = {};

    private int[] writes = NOTHING;
    private int[] freeReads = NOTHING;
    /** The reads that follow a write, and that the leader keeps in order with the writes. */
    private int[] orderedReads = NOTHING;
    /** The part of the free reads that the local follower serves. */
    private int[] leasedReads = NOTHING;
    /** The path that the free reads have taken; see {@code Router.path}. */
    private @Nullable Object[] readPaths = NO_PATHS;
    /** The backend that the writes and the ordered reads have taken, and its group. */
    private @Nullable Backend[] backends = NO_BACKENDS;

    private int[] backendGroups = NOTHING;
    /** The database and protocol of the last request; see {@link #link}. */
    private int[] links = NOTHING;

    private int inFlight;
    /** The group of all requests since none was in flight, or {@link #SEVERAL}. */
    private int onlyGroup;

    /** The number of requests in flight, over all groups. */
    int inFlight() {
        return inFlight;
    }

    boolean hasWrites(int group) {
        return writes.length > 0 && writes[place(group)] > 0;
    }

    boolean hasReads(int group) {
        return freeReads.length > 0 && freeReads[place(group)] > 0;
    }

    boolean hasLeasedReads(int group) {
        return leasedReads.length > 0 && leasedReads[place(group)] > 0;
    }

    /** Returns whether requests are on their way to the leader, which a read at the local follower would overtake. */
    boolean hasLeaderRequests(int group) {
        return hasWrites(group) || hasReads(group) && !hasLeasedReads(group);
    }

    /** Returns whether the command must wait for earlier requests of this connection. */
    boolean mustWait(CommandEntry entry, int group) {
        return entry.writes() ? hasReads(group) : !hasWrites(group) && hasOrderedReads(group);
    }

    /** Records the path of the first free read. */
    void readsTake(int group, Object path) {
        readPaths = readPaths.length == 0 ? new @Nullable Object[PLACES] : readPaths;
        readPaths[place(group)] = path;
    }

    /** Returns whether a read on this path could overtake those in flight, for example at a new leader. */
    boolean isOtherPath(int group, Object path) {
        return readPaths.length > 0 && !path.equals(readPaths[place(group)]);
    }

    /** Records the backend of the first write. */
    void writesTake(int group, @Nullable Backend backend) {
        if (backends.length == 0) {
            backends = new @Nullable Backend[PLACES];
            backendGroups = new int[PLACES];
        }
        backends[place(group)] = backend;
        backendGroups[place(group)] = group;
    }

    /** Returns the recorded backend while writes, or the reads that follow them, are in flight; otherwise null. */
    @Nullable
    Backend backendOfWrites(int group) {
        boolean recorded = backends.length > 0 && backendGroups[place(group)] == group;
        return recorded && (hasWrites(group) || hasOrderedReads(group)) ? backends[place(group)] : null;
    }

    /** Returns whether requests are in flight with another database or protocol, each of which has its own links. */
    boolean isOtherLink(int group, int database, int protocol) {
        return (links.length == 0 ? 0 : links[place(group)]) != link(database, protocol) && hasRequests(group);
    }

    boolean hasRequests(int group) {
        return hasWrites(group) || hasReads(group) || hasOrderedReads(group);
    }

    /** Returns whether requests for another group may be in flight. */
    boolean hasRequestsOutside(int group) {
        return inFlight > 0 && onlyGroup != group;
    }

    private static int link(int database, int protocol) {
        return 2 * database + protocol - 2;
    }

    boolean hasOrderedReads(int group) {
        return orderedReads.length > 0 && orderedReads[place(group)] > 0;
    }

    /** Must be called after {@link Pending#ordering} has been given the result of {@link #hasWrites}. */
    void submitted(Pending pending) {
        recordPath(pending);
        add(pending, 1);
    }

    void submitted(PendingRun run) {
        recordPath(run.shared());
        add(run.shared(), run.writes(), run.size() - run.writes(), run.isOrdered());
    }

    private void recordPath(Pending pending) {
        onlyGroup = hasRequestsOutside(pending.group()) ? SEVERAL : pending.group();
        int link = link(pending.database(), pending.protocol());
        if (pending.group() >= 0 && (link != 0 || links.length > 0)) {
            links = links.length == 0 ? new int[PLACES] : links;
            links[place(pending.group())] = link;
        }
    }

    void answered(Pending pending) {
        add(pending, -1);
    }

    void answered(PendingRun run, int first, int count) {
        int written = run.writes(first, count);
        add(run.shared(), -written, written - count, run.isOrdered());
    }

    private void add(Pending pending, int n) {
        // The parts of a split request are counted instead.
        if (pending.split() == null) {
            boolean isWrite = pending.entry().writes();
            add(pending, isWrite ? n : 0, isWrite ? 0 : n, pending.followsWrite());
        }
    }

    /** @param pending has the destination of the requests */
    private void add(Pending pending, int moreWrites, int moreReads, boolean areOrdered) {
        inFlight += moreWrites + moreReads;
        if (pending.group() < 0) {
            return;
        }
        if (writes.length == 0) {
            writes = new int[PLACES];
            freeReads = new int[PLACES];
            orderedReads = new int[PLACES];
        }
        int place = place(pending.group());
        writes[place] += moreWrites;
        (areOrdered ? orderedReads : freeReads)[place] += moreReads;
        if (pending.ordering().isLeased()) {
            leasedReads = leasedReads.length == 0 ? new int[PLACES] : leasedReads;
            leasedReads[place] += moreReads;
        }
    }

    /** Releases the counters if nothing is in flight. */
    void trim() {
        if (inFlight == 0) {
            writes = NOTHING;
            freeReads = NOTHING;
            orderedReads = NOTHING;
            leasedReads = NOTHING;
            readPaths = NO_PATHS;
            backends = NO_BACKENDS;
            backendGroups = NOTHING;
            links = NOTHING;
        }
    }

    private static int place(int group) {
        return group & (PLACES - 1);
    }
}

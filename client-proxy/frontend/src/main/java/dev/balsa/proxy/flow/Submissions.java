package dev.balsa.proxy.flow;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.crossgroup.CrossGroupRouter;
import dev.balsa.proxy.frontend.Rejections;
import dev.balsa.proxy.frontend.Session;
import dev.balsa.proxy.route.Ordering;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.PendingRun;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.route.Split;
import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Submits a connection's requests to their groups. Requests for different groups run concurrently, as do the parts of a
 * split request; within a group they take effect in order. Refused requests are resubmitted in order once the
 * connection has nothing in flight. Owned by the connection's event loop.
 */
public final class Submissions implements Split.Owner {
    /**
     * A read follows earlier requests to the leader even if the local follower could serve it. After this many such
     * reads the connection drains once, because a busy one would otherwise never return to the follower.
     */
    private static final int DETOURS_MAX = 1_000;

    private final Router router;
    private final CrossGroupRouter crossGroupRouter;
    private final Session session;
    private final EventLoop loop;
    private final ReplyRing ring;
    private final GroupOrder order = new GroupOrder();
    private final ReservedSlots reserved = new ReservedSlots();
    private int refused;
    private int detours;
    private SlotMap routedBy;
    /** The map when the connection last had no unanswered request. A retry may still go to the group of that map. */
    private SlotMap admittedBy;
    /** A refused request whose keys span several groups after a migration. No request may overtake it. */
    private @Nullable Pending crossGroup;

    private boolean retryScheduled;
    private boolean closed;

    /** @param ring all unanswered requests; the connection adds and removes them */
    public Submissions(CrossGroupRouter crossGroupRouter, Session session, EventLoop loop, ReplyRing ring) {
        this.crossGroupRouter = crossGroupRouter;
        this.router = crossGroupRouter.router();
        this.session = session;
        this.loop = loop;
        this.ring = ring;
        this.routedBy = router.slots();
        this.admittedBy = routedBy;
    }

    /** True if requests are waiting to be resubmitted. No others may be submitted until then. */
    public boolean anyRefused() {
        return refused > 0 || crossGroup != null;
    }

    /** Returns whether the command must wait for earlier requests of this connection. */
    public boolean mustWait(CommandEntry entry, Args args, int group) {
        return mustWait(entry, group, session.database(), session.protocol())
                || admittedBy != routedBy
                || reserved.conflictsWith(router, entry, args);
    }

    private boolean mustWait(CommandEntry entry, int group, int database, int protocol) {
        if (order.inFlight() == 0) {
            routedBy = router.slots();
            if (refused == 0) {
                admittedBy = routedBy;
                reserved.clear();
            }
        }
        // Sent to its slot's new group, the command would overtake requests that the old group is about to refuse.
        return routedBy != router.slots()
                || order.mustWait(entry, group)
                || hasWritesAtFormerLeader(group)
                || order.isOtherLink(group, database, protocol) && !router.isLocal(group)
                || (order.hasLeasedReads(group)
                        ? !router.isLeasable(entry, group)
                        : order.hasReads(group) && order.isOtherPath(group, router.path(group)))
                || detours > DETOURS_MAX && !order.hasWrites(group) && order.hasLeaderRequests(group);
    }

    /** Detects a leader that has moved to or from this node. The links keep the order between two other nodes. */
    private boolean hasWritesAtFormerLeader(int group) {
        Backend taken = order.backendOfWrites(group);
        return taken != null && !taken.equals(router.backendOf(group));
    }

    /** Like {@link #mustWait(CommandEntry, Args, int)}, for every part. */
    public boolean mustWait(CommandEntry entry, Split split) {
        for (int i = 0; i < split.size(); i++) {
            if (mustWait(entry, split.request(i), split.group(i))) {
                return true;
            }
        }
        return false;
    }

    /** Registers a request that is not sent to a group; {@link #answered} ends it. */
    public void began(Pending pending) {
        order.submitted(pending);
    }

    public void submit(Pending pending, Args args) {
        boolean pinned = setOrdering(pending);
        Backend backend = pinned ? pinBackend(pending.group()) : null;
        order.submitted(pending);
        prepareRetry(pending, args);
        if (session.isFrontend()) {
            router.submitHere(pending, args);
        } else if (pinned) {
            router.submitTo(backend, pending, args);
        } else {
            router.submit(pending, args);
        }
    }

    /**
     * Submits a run. Returns false if its commands must be submitted one by one, because they
     * must wait or the backend declines.
     */
    public boolean trySubmit(PendingRun run) {
        Pending first = run.shared();
        if (mustWait(first.entry(), first.group(), session.database(), session.protocol())
                || admittedBy != routedBy
                || !reserved.isEmpty()) {
            return false;
        }
        Backend backend = setOrdering(first) ? pinBackend(first.group()) : router.backendOf(first);
        if (backend == null) {
            return false;
        }
        router.assign(backend, first);
        return backend.trySubmit(run);
    }

    /** Registers a run that its backend has accepted, and adds it to the ring. */
    public void accepted(PendingRun run) {
        order.submitted(run);
        ring.add(run);
    }

    /** Returns whether writes for the group are in flight, so that a read would be ordered with them. */
    public boolean hasWrites(int group) {
        return order.hasWrites(group);
    }

    /** Tells the request what precedes it. Returns whether it must go to the backend of the writes in flight. */
    private boolean setOrdering(Pending pending) {
        boolean isReadOnly = session.readOnly() && !pending.entry().writes();
        if (!pending.entry().writes() && pending.group() >= 0 && !order.hasReads(pending.group())) {
            order.readsTake(pending.group(), router.path(pending.group()));
        }
        boolean afterRead = order.hasReads(pending.group()) || order.hasOrderedReads(pending.group());
        pending.ordering(new Ordering(order.hasWrites(pending.group()), afterRead, isReadOnly, tryLease(pending)));
        return (pending.entry().writes() || pending.followsWrite())
                && pending.group() >= 0
                && session.mode() == Mode.PLAIN;
    }

    /** Records what the retry of an earlier request needs to know about this one. */
    public void prepareRetry(Pending pending, Args args) {
        if (pending.isPipelined() && (pending.entry().writes() || pending.followsWrite()) && !session.isFrontend()) {
            pending.retry().keySlots().record(router, pending.entry(), args, pending.slot());
        }
        if (pending.isPipelined() && !pending.entry().writes()) {
            pending.retry().keepRead(args);
            reserveSlots(pending);
        }
    }

    /** Keeps the backend of the writes in flight, because the leader may have changed since {@link #mustWait}. */
    private @Nullable Backend pinBackend(int group) {
        Backend backend = order.backendOfWrites(group);
        if (backend == null) {
            backend = router.backendOf(group);
            order.writesTake(group, backend);
        }
        return backend;
    }

    /** A read that has been refused may be followed by requests that were admitted without its reservation. */
    private void reserveSlots(Pending read) {
        if (read.followsWrite()
                && read.entry().singleKeyAt() == 0
                && !read.wasRefused()
                && session.mode() == Mode.PLAIN
                && router.map().groups().size() > 1) {
            read.retry().reservesSlots(reserved.tryReserve(read.retry().keySlots()));
        }
    }

    /** Returns whether the local follower gets the request. One that it has refused goes to the leader. */
    private boolean tryLease(Pending pending) {
        boolean leasable = !pending.wasRefused() && router.isLeasable(pending.entry(), pending.group());
        boolean follows = order.hasLeaderRequests(pending.group());
        detours = !follows ? 0 : leasable ? detours + 1 : detours;
        return leasable && !follows;
    }

    /** Submits the parts, whose merged replies answer {@code whole}. */
    public void submit(Split split, Pending whole) {
        split.begin(whole, this);
        submitParts(split);
    }

    private void submitParts(Split split) {
        for (int i = 0; i < split.size(); i++) {
            submit(split.part(i), split.request(i));
        }
    }

    /** Called when a request for a group, a part, or a request registered with {@link #began} has completed. */
    @Override
    public void answered(Pending pending) {
        order.answered(pending);
        crossGroup = pending == crossGroup ? null : crossGroup;
        // A completed part does not trigger the connection's endTurn, which would schedule the retry.
        scheduleRetry();
    }

    /** Called when commands of a run have completed without being expanded. */
    public void answered(PendingRun run, int first, int count) {
        order.answered(run, first, count);
        scheduleRetry();
    }

    // -- refused requests ---------------------------------------------------------------------------------------

    /** Called when a part of a split request was refused. */
    @Override
    public void refused(Pending part, Refusal why, Args args) {
        if (!router.refused(part, why, args, false)) {
            answered(part);
            keep(part, why, args);
        }
    }

    /** Stores a refused request for resubmission, after {@link #answered} was called for it. */
    public void keep(Pending pending, Refusal why, Args args) {
        if (!closed) {
            if (!pending.isRepeated() && order.hasRequests(pending.group())) {
                ring.repeatAfter(
                        pending, TimeUnit.MILLISECONDS.toNanos(router.limits().routeTimeoutMillis()));
            }
            pending.keepRefused(why, args);
            refused++;
            finishBegun();
            scheduleRetry();
        }
    }

    /**
     * Fetches multipart replies without waiting for their turn while refused requests precede them. Refused requests
     * are resubmitted only when nothing is in flight, so waiting would deadlock.
     */
    public void finishBegun() {
        for (long i = ring.head() + 1; refused > 0 && i < ring.tail(); i++) {
            Pending later = ring.at(i);
            Request.Rest rest = later.hasKept() ? later.kept().rest() : null;
            if (rest != null) {
                later.kept().rest(null);
                rest.next();
            }
        }
    }

    /** Schedules the resubmission of refused requests if nothing is in flight. */
    public void scheduleRetry() {
        if (retryScheduled || refused == 0 || order.inFlight() > 0 || closed) {
            return;
        }
        for (long i = ring.head(); i < ring.tail(); i++) {
            Pending pending = firstRefused(ring.at(i));
            if (pending != null) {
                retryScheduled = true;
                long delay =
                        Math.max(0, router.delayMillis(pending, pending.retry().refusal()));
                var _ = loop.schedule(this::retryAll, delay, TimeUnit.MILLISECONDS);
                return;
            }
        }
    }

    private static @Nullable Pending firstRefused(Pending pending) {
        Split split = pending.split();
        for (int i = 0; split != null && i < split.size(); i++) {
            Pending first = firstRefused(split.part(i));
            if (first != null) {
                return first;
            }
        }
        return split == null && pending.state() == Pending.State.REFUSED ? pending : null;
    }

    /** Resubmits refused requests in order. Those that have timed out get an error reply. */
    private void retryAll() {
        retryScheduled = false;
        if (order.inFlight() > 0) {
            // The previous round has set this timer and then submitted requests, which may overtake a refused one.
            return;
        }
        for (long i = ring.head(); i < ring.tail() && !closed; i++) {
            if (i >= ring.head() && !retry(i)) {
                return;
            }
        }
    }

    /** Retries the requests at one ring position. Returns false if later requests must wait. */
    private boolean retry(long place) {
        return retryIn(ring.at(place), place);
    }

    private boolean retryIn(Pending at, long place) {
        Split split = at.split();
        if (split == null) {
            return at.state() != Pending.State.REFUSED || retry(at, place);
        }
        for (int i = 0; i < split.size(); i++) {
            if (!retryIn(split.part(i), place)) {
                return false;
            }
        }
        return true;
    }

    private boolean retry(Pending pending, long place) {
        Refusal why = pending.retry().refusal();
        boolean late = router.delayMillis(pending, why) < 0;
        boolean alone = why instanceof Refusal.Migrating && pending.entry().singleKeyAt() > 0;
        int group = alone ? router.groupOf(pending.entry(), pending.retry().args()) : pending.group();
        if (!late
                && (mustWait(pending.entry(), group, pending.database(), pending.protocol())
                        || mayOvertake(pending, group))) {
            return false;
        }
        // Requests for other slots may overtake it. Its own slot is served again if the migration is aborted.
        int slot = why instanceof Refusal.Migrating(int refusing)
                        && (alone || pending.retry().reservesSlots())
                ? refusing
                : SlotMap.NONE;
        boolean overtaken = ring.isOvertaken(place, pending, slot);
        Args args = pending.resubmit();
        refused--;
        if (late || overtaken) {
            order.submitted(pending);
            if (!router.tryRedirectFromFollower(pending, why, args)) {
                router.giveUp(pending, overtaken ? Rejections.OVERTAKEN : why, args);
            }
        } else if (why instanceof Refusal.Migrating moving) {
            resubmit(pending, args, moving);
        } else {
            submit(pending, args);
        }
        return pending.state() != Pending.State.REFUSED && crossGroup == null;
    }

    /** Returns whether an earlier request for a migrated slot may be in flight in the slot's other group. */
    private boolean mayOvertake(Pending pending, int group) {
        boolean singleKey = pending.entry().singleKeyAt() > 0;
        if (pending.retry().refusal() instanceof Refusal.Migrating) {
            return singleKey ? group != pending.group() && order.hasRequests(pending.group()) : order.inFlight() > 0;
        }
        // The retry goes to the old group, but a node that leads both groups serves it in the new one.
        return admittedBy != routedBy
                && order.hasRequestsOutside(group)
                && (!singleKey
                        || router.groupOf(pending.entry(), pending.retry().args()) != group);
    }

    /** Reroutes a request after a slot migration: its keys may belong to another group, or to several. */
    private void resubmit(Pending pending, Args args, Refusal.Migrating why) {
        int group = router.reroute(pending, args, why);
        if (group >= 0) {
            submit(pending, args);
        } else if (crossGroupRouter.isSplit(pending.entry(), group, args)) {
            resubmitInParts(pending, args);
        } else {
            order.submitted(pending);
            crossGroup = pending;
            crossGroupRouter.submit(pending, group, args);
        }
    }

    private void resubmitInParts(Pending pending, Args args) {
        String problem = router.splitProblem(pending.entry(), args);
        if (!problem.isEmpty()) {
            order.submitted(pending);
            router.giveUp(pending, new Refusal.Unavailable(problem), args);
            return;
        }
        Split split = router.split(pending.entry(), args);
        split.begin(pending.split(split), this);
        for (int i = 0; i < split.size(); i++) {
            split.part(i).retry().reservesSlots(pending.retry().reservesSlots());
        }
        submitParts(split);
    }

    // -- cleanup ------------------------------------------------------------------------------------------------

    /** Releases spare memory if nothing is in flight. */
    public void trim() {
        order.trim();
    }

    /** Stops all further submissions. */
    public void close() {
        closed = true;
    }
}

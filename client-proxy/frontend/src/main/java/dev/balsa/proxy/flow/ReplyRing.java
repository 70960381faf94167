package dev.balsa.proxy.flow;

import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.Pending.State;
import dev.balsa.proxy.route.PendingRun;
import dev.balsa.proxy.route.Split;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered requests of a connection, in order. Positions increase monotonically, from {@link #head()} to
 * {@link #tail()}. Owned by the connection's event loop; the connection bounds its size.
 */
public final class ReplyRing {
    private static final @Nullable Request[] NOTHING = {};
    private static final int FIRST = 4;
    /** A larger ring is released when it becomes empty. */
    private static final int KEPT = 1024;

    private @Nullable Request[] slots = NOTHING;
    private long head;
    private long tail;

    public int size() {
        return (int) (tail - head);
    }

    public boolean isEmpty() {
        return head == tail;
    }

    public long head() {
        return head;
    }

    public long tail() {
        return tail;
    }

    /** Returns the request at a position. A command of a run is expanded for that. */
    public Pending at(long position) {
        Request request = slot(position);
        return request instanceof PendingRun.Command command ? command.expand() : (Pending) request;
    }

    /** Returns null if the ring is empty, or begins with a command of a run to which nothing has happened yet. */
    public @Nullable Pending first() {
        Request request = isEmpty() ? null : slot(head);
        return request instanceof PendingRun.Command command ? command.expanded() : (Pending) request;
    }

    public boolean isFirst(PendingRun.Command command) {
        return !isEmpty() && command.equals(slots[place(head)]);
    }

    private int place(long position) {
        return (int) position & (slots.length - 1);
    }

    private Request slot(long position) {
        Request request = slots[place(position)];
        if (position < head || position >= tail || request == null) {
            throw new IndexOutOfBoundsException(position + " is not between " + head + " and " + tail);
        }
        return request;
    }

    /**
     * Returns whether a later request of the same group has already executed, so that this one no longer may.
     *
     * @param pending the request at {@code position}, or a part of it
     * @param slot only the requests for this slot count; {@link SlotMap#NONE} for all
     */
    boolean isOvertaken(long position, Pending pending, int slot) {
        for (long i = position + 1; i < tail; i++) {
            if (at(i).anyMatch(later -> isExecuted(later, pending.group(), slot))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isExecuted(Pending request, int group, int slot) {
        return request.state() == State.REPLIED
                && request.split() == null
                && request.group() == group
                && (slot == SlotMap.NONE || request.retry().keySlots().contains(slot));
    }

    /**
     * Marks the reads in flight behind a refused request for repetition, so that they do not overtake it. A read that a
     * write follows must keep its reply.
     */
    void repeatAfter(Pending refused, long timeoutNanos) {
        int group = refused.group();
        Predicate<Pending> isLimit = request -> request == refused
                || request.group() == group
                        && request.state() != State.REFUSED
                        && request.entry().writes();
        for (long i = tail - 1; i >= head && !at(i).anyMatch(isLimit); i--) {
            repeat(at(i), group, timeoutNanos);
        }
    }

    private static void repeat(Pending read, int group, long timeoutNanos) {
        Split split = read.split();
        for (int i = 0; split != null && i < split.size(); i++) {
            repeat(split.part(i), group, timeoutNanos);
        }
        if (read.state() == State.SUBMITTED && read.group() == group && !read.hasBegun()) {
            read.retry().repeat(timeoutNanos);
        }
    }

    public void add(Pending pending) {
        reserve(1);
        slots[place(tail++)] = pending;
    }

    /** Gives each command of the run its own position. */
    void add(PendingRun run) {
        reserve(run.size());
        if (place(tail) + run.size() <= slots.length) {
            run.copyRequests(slots, place(tail));
            tail += run.size();
        } else {
            for (int i = 0; i < run.size(); i++) {
                slots[place(tail++)] = run.request(i);
            }
        }
    }

    Pending remove() {
        Pending pending = at(head);
        dropFirst(1);
        return pending;
    }

    void dropFirst(int count) {
        for (int i = 0; i < count; i++) {
            slots[place(head++)] = null;
        }
        if (head == tail && slots.length > KEPT) {
            slots = NOTHING;
        }
    }

    /** Releases the array if the ring is empty. */
    public void trim() {
        if (isEmpty()) {
            slots = NOTHING;
        }
    }

    private void reserve(int more) {
        if (size() + more <= slots.length) {
            return;
        }
        @Nullable Request[] larger = new @Nullable Request[Math.max(FIRST, 2 * Integer.highestOneBit(size() + more))];
        for (long i = head; i < tail; i++) {
            larger[(int) i & (larger.length - 1)] = slots[place(i)];
        }
        slots = larger;
    }
}

package dev.balsa.proxy.flow;

import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.PendingRun;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered requests of a connection, in order. Positions increase monotonically, from {@link #head()} to
 * {@link #tail()}. Owned by the connection's event loop; the connection bounds its size.
 */
public final class ReplyRing {
    private static final @Nullable Request[] NOTHING = {};
    private static final int FIRST = 4;
    /** A larger ring is released when it becomes empty. */
    private static final int KEPT = 64;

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
        return !isEmpty() && command.equals(slot(head));
    }

    private Request slot(long position) {
        Request request = slots[(int) position & (slots.length - 1)];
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
            if (at(i).isExecuted(pending.group(), slot)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Marks the reads in flight behind a refused request for repetition, so that they do not overtake it. A read that a
     * write follows must keep its reply.
     */
    void repeatAfter(Pending refused, long timeoutNanos) {
        for (long i = tail - 1; i >= head && !at(i).includes(refused) && !at(i).writesTo(refused.group()); i--) {
            at(i).repeat(refused.group(), timeoutNanos);
        }
    }

    public void add(Pending pending) {
        append(pending);
    }

    /** Gives each command of the run its own position. */
    void add(PendingRun run) {
        for (int i = 0; i < run.size(); i++) {
            append(run.request(i));
        }
    }

    private void append(Request request) {
        if (size() == slots.length) {
            grow();
        }
        slots[(int) tail & (slots.length - 1)] = request;
        tail++;
    }

    Pending remove() {
        Pending pending = at(head);
        dropFirst();
        return pending;
    }

    void dropFirst() {
        slots[(int) head & (slots.length - 1)] = null;
        head++;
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

    private void grow() {
        @Nullable Request[] larger = new @Nullable Request[Math.max(FIRST, slots.length * 2)];
        for (long i = head; i < tail; i++) {
            larger[(int) i & (larger.length - 1)] = slots[(int) i & (slots.length - 1)];
        }
        slots = larger;
    }
}

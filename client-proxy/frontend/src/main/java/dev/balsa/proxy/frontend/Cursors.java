package dev.balsa.proxy.frontend;

import dev.balsa.proto.acl.IndexAccess;
import dev.balsa.proto.acl.User;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.search.Batches;
import dev.balsa.proto.search.SearchException;
import dev.balsa.proxy.buffer.ClientHeap;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The open cursors of FT.AGGREGATE in one process. A cursor belongs to the user who opened it. Thread-safe
 * (synchronized).
 */
public final class Cursors {
    private final ClientHeap.Account heap;
    private final Map<Long, Cursor> open = new HashMap<>();
    private final SecureRandom ids = new SecureRandom();

    public Cursors(ClientHeap.Account heap) {
        this.heap = heap;
    }

    /** @param mayRead whether the user's rules still allow the aggregation */
    public record Owner(String name, Predicate<User> mayRead) {}

    /** @param rows null until the first page has been read */
    public record Cursor(long id, Owner owner, @Nullable Batches rows, long usedNanos) {
        private long bytes() {
            return rows == null ? 0 : rows.heapBytes();
        }

        private boolean hasExpired() {
            return rows != null
                    && System.nanoTime() - usedNanos
                            > TimeUnit.MILLISECONDS.toNanos(
                                    rows.fetched().request().cursorIdleMillis());
        }
    }

    /** Returns a new cursor, which its first {@link #read} opens. */
    public Cursor create(Owner owner) {
        return new Cursor(ids.nextLong(1, 1L << 53), owner, null, 0);
    }

    public synchronized int count() {
        removeExpired();
        return open.size();
    }

    public synchronized void removeExpired() {
        if (open.values().removeIf(Cursor::hasExpired)) {
            heap.add(open.values().stream().mapToLong(Cursor::bytes).sum() - heap.bytes());
        }
    }

    /** Returns an open cursor that a user may read, and restarts its idle time. */
    public synchronized Cursor find(long id, User user) {
        Cursor cursor = owned(id, user, notFound(id));
        SearchException.require(cursor.owner.mayRead.test(user), IndexAccess.DENIED);
        Cursor used = new Cursor(id, cursor.owner, cursor.rows, System.nanoTime());
        open.put(id, used);
        return used;
    }

    public synchronized void delete(long id, User user) {
        heap.add(-owned(id, user, "Cursor does not exist").bytes());
        open.remove(id);
    }

    private Cursor owned(long id, User user, String error) {
        removeExpired();
        Cursor cursor = open.get(id);
        if (cursor == null || !cursor.owner.name.equals(user.name())) {
            throw new SearchException(error);
        }
        return cursor;
    }

    private static String notFound(long id) {
        return "Cursor not found, id: " + id;
    }

    /**
     * Replies with a page, and keeps the other rows.
     *
     * @param rows those of the cursor, with the batches that were fetched for this page
     */
    @SuppressWarnings("ReferenceEquality") // another read replaces the object
    public synchronized void read(Cursor cursor, Batches rows, long count, RespWriter out) {
        removeExpired();
        SearchException.require(cursor.rows == null || open.get(cursor.id) == cursor, notFound(cursor.id));
        long more = rows.heapBytes() - cursor.bytes();
        SearchException.require(
                more <= 0 || heap.fits(more),
                "ERR the open cursors would exceed " + (heap.limitBytes() >> 20) + " MB: read or delete some");
        int size = (int) Math.min(rows.fetched().rows().size(), count);
        // As in Redis, only a page that is not full closes the cursor.
        boolean staysOpen = size == count || rows.after() != null;
        if (staysOpen) {
            open.put(cursor.id, new Cursor(cursor.id, cursor.owner, rows.without(size), System.nanoTime()));
        } else {
            open.remove(cursor.id);
        }
        heap.add(staysOpen ? more : -cursor.bytes());
        out.array(2);
        rows.fetched().page(0, size).reply(out);
        out.integer(staysOpen ? cursor.id : 0);
    }
}

package dev.balsa.proxy.frontend;

import dev.balsa.proto.acl.IndexAccess;
import dev.balsa.proto.acl.User;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.search.ResultRow;
import dev.balsa.proto.search.SearchException;
import dev.balsa.proto.search.SearchResult;
import dev.balsa.proto.search.Words;
import dev.balsa.proxy.buffer.ClientHeap;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The open cursors of FT.AGGREGATE in one process. A cursor holds the rest of a finished result, and belongs to the
 * user who opened it. Thread-safe (synchronized).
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

    private record Cursor(SearchResult result, Owner owner, int position, long bytes, long usedNanos) {
        boolean hasExpired() {
            return System.nanoTime() - usedNanos
                    > TimeUnit.MILLISECONDS.toNanos(result.request().cursorIdleMillis());
        }
    }

    /** Replies with the first rows of a result, and keeps the others. */
    public synchronized void open(SearchResult result, Owner owner, RespWriter out) {
        removeExpired();
        long bytes = result.rows().stream().mapToLong(ResultRow::heapBytes).sum();
        SearchException.require(
                heap.fits(bytes),
                "ERR the open cursors would exceed " + (heap.limitBytes() >> 20) + " MB: read or delete some");
        read(
                ids.nextLong(1, 1L << 53),
                new Cursor(result, owner, 0, bytes, 0),
                result.request().cursorCount(),
                out);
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

    /** Executes FT.CURSOR. */
    public synchronized void execute(List<String> command, User user, RespWriter out) {
        removeExpired();
        Words words = new Words(command, 3);
        long id = words.integer("the cursor", 0, Long.MAX_VALUE);
        long count = words.take("COUNT") ? words.integer("COUNT", 1, Integer.MAX_VALUE) : 0;
        boolean deletes = command.get(1).equalsIgnoreCase("DEL");
        SearchException.require(
                !words.hasNext() && (deletes || command.get(1).equalsIgnoreCase("READ")),
                "Unknown subcommand: use READ or DEL");
        Cursor cursor = open.get(id);
        if (cursor == null || !cursor.owner.name.equals(user.name())) {
            throw new SearchException(deletes ? "Cursor does not exist" : "Cursor not found, id: " + id);
        }
        SearchException.require(deletes || cursor.owner.mayRead.test(user), IndexAccess.DENIED);
        open.remove(id);
        heap.add(-cursor.bytes);
        if (deletes) {
            out.ok();
        } else {
            read(id, cursor, count == 0 ? cursor.result.request().cursorCount() : count, out);
        }
    }

    private void read(long id, Cursor cursor, long count, RespWriter out) {
        int size = cursor.result.rows().size();
        int end = (int) Math.min(size, cursor.position + count);
        // As in Redis, only a page that is not full closes the cursor.
        boolean full = end - cursor.position == count;
        if (full) {
            open.put(id, new Cursor(cursor.result, cursor.owner, end, cursor.bytes, System.nanoTime()));
            heap.add(cursor.bytes);
        }
        out.array(2);
        cursor.result.page(cursor.position, end).reply(out);
        out.integer(full ? id : 0);
    }
}

package dev.balsa.proto.search;

/** Limits the heap that the intermediate result of one search takes. Owned by one thread. */
public final class HeapBudget {
    public static final long MAX_BYTES = 128 << 20;

    private long bytes;

    /** @param more negative for memory that is released */
    public void spend(long more) {
        bytes += more;
        if (bytes > MAX_BYTES) {
            throw new SearchException("ERR the result needs more than " + (MAX_BYTES >> 20)
                    + " MB: narrow the query, load fewer fields, or use a smaller LIMIT");
        }
    }
}

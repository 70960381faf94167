package dev.balsa.node.search;

import dev.balsa.proto.search.SearchException;

/**
 * Bounds the heap and the time for indexing one key. The limit is fixed, because a search in a script must find the
 * same documents on every replica. Owned by the engine thread.
 */
final class DocumentLimit {
    private static final long MAX_BYTES = 8 << 20;

    private boolean enforced;
    private boolean exceeded;

    /** Rejects a document whose indexed values have this size, if that is too large. */
    void check(long bytes) {
        if (bytes > MAX_BYTES) {
            if (enforced) {
                throw SearchException.limit("the indexed values of the document are too large");
            }
            exceeded = true;
        }
    }

    /** Returns true, once, if documents above the limit have been indexed. */
    boolean enforce() {
        boolean outdated = exceeded && !enforced;
        enforced = true;
        return outdated;
    }
}

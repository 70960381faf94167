package dev.balsa.proxy.buffer;

import static dev.balsa.proxy.backend.HeapLimits.AVAILABLE_BYTES;

import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proxy.backend.HeapLimits;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The heap that clients keep between their commands, with one account for each kind of state. The accounts share
 * {@link HeapLimits#LASTING_BYTES} with the data. Thread-safe.
 */
public final class ClientHeap {
    private static final long RESULT_BYTES = Math.min(HeapBudget.MAX_BYTES, HeapLimits.WORKING_BYTES);

    public final Account subscriptions = new Account(AVAILABLE_BYTES / 20, AVAILABLE_BYTES / 5 * 2);
    public final Account remoteSubscriptions = new Account(AVAILABLE_BYTES / 80, AVAILABLE_BYTES / 5);
    public final Account cursors = new Account(RESULT_BYTES / 2, 2 * RESULT_BYTES);
    public final Account trackedKeys = new Account(AVAILABLE_BYTES / 80, AVAILABLE_BYTES / 4);
    public final Account trackedPrefixes = new Account(AVAILABLE_BYTES / 160, AVAILABLE_BYTES / 16);
    public final Account watchedKeys = new Account(AVAILABLE_BYTES / 80, AVAILABLE_BYTES / 8);

    private final AtomicLong totalBytes = new AtomicLong();
    private volatile LongSupplier dataBytes = () -> 0;

    /** One kind of state. Threads check and add independently, so each may exceed the limit by one request. */
    public final class Account {
        private final AtomicLong bytes = new AtomicLong();
        private final long grantedBytes;
        private final long maxBytes;

        /** @param grantedBytes available even if the data fills the shared heap, as that of a cache always may */
        private Account(long grantedBytes, long maxBytes) {
            this.grantedBytes = grantedBytes;
            this.maxBytes = maxBytes;
        }

        public long bytes() {
            return bytes.get();
        }

        public long limitBytes() {
            return Math.clamp(bytes() + freeBytes(), grantedBytes, maxBytes);
        }

        public boolean fits(long moreBytes) {
            return allows(bytes() + moreBytes);
        }

        /** Returns whether the account may have this size. Within the granted share, the data is not summed. */
        public boolean allows(long sizeBytes) {
            return sizeBytes <= grantedBytes || sizeBytes <= limitBytes();
        }

        public void add(long deltaBytes) {
            bytes.addAndGet(deltaBytes);
            totalBytes.addAndGet(deltaBytes);
        }

        /** Returns the error for state that does not fit. */
        public String refusal(String state, String remedy) {
            return "OOM the " + state + " of this process would exceed " + (limitBytes() >> 20) + " MB: " + remedy
                    + ", connect to another node or proxy, or raise -Xmx";
        }
    }

    /** Returns the sum of all accounts. */
    public long bytes() {
        return totalBytes.get();
    }

    /** Returns what the accounts and the data have left of their share. */
    public long freeBytes() {
        return HeapLimits.LASTING_BYTES - bytes() - dataBytes.getAsLong();
    }

    /** Sets the source of the heap that the data of this process takes. */
    public void shareWith(LongSupplier data) {
        dataBytes = data;
    }
}

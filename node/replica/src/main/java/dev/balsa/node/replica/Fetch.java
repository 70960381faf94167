package dev.balsa.node.replica;

import dev.balsa.node.command.call.ValueKeys;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.tier.RecordId;
import dev.balsa.proto.resp.Args;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reads the records of some cold values on other threads, so that loading them does not block. A value that is left out
 * is read when it is needed. Used once, on the group's loop.
 */
final class Fetch implements ValueKeys.Sink {
    /** The records wait on the heap. */
    private static final long MAX_BYTES = 4 << 20;

    private final Keyspace keyspace;
    private List<RecordId> records = List.of();
    private long coldBytes;

    Fetch(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    @Override
    public void key(int database, Args args, int at) {
        boolean _ = tryAdd(database, args.array(), args.offset(at), args.length(at));
    }

    /** Returns whether the value of the key is cold, and will be read. */
    boolean tryAdd(int index, byte[] key, int offset, int length) {
        if (index >= keyspace.databases()) {
            return false;
        }
        Database database = keyspace.database(index);
        long ref = database.findStored(key, offset, length);
        if (ref == Keyspace.MISSING || !database.isCold(ref)) {
            return false;
        }
        boolean fits = coldBytes < MAX_BYTES;
        coldBytes += database.memoryBytes(ref);
        if (fits) {
            records = records.isEmpty() ? new ArrayList<>() : records;
            records.add(keyspace.tier().record(database, ref));
        }
        return fits;
    }

    boolean isEmpty() {
        return records.isEmpty();
    }

    /** Returns the memory that all cold values would take, including those that are left out. */
    long coldBytes() {
        return coldBytes;
    }

    /** Starts those reads for which the store has capacity. Nothing waits for them. */
    void readAhead() {
        records.forEach(keyspace.tier()::readAhead);
    }

    /** @param done called on any thread when all reads have ended, successfully or not */
    void start(Runnable done) {
        AtomicInteger left = new AtomicInteger(records.size());
        Runnable each = () -> {
            try {
                if (left.decrementAndGet() == 0) {
                    done.run();
                }
            } catch (RejectedExecutionException _) {
                // The process is stopping.
            }
        };
        records.forEach(record -> keyspace.tier().fetch(record, each));
    }
}

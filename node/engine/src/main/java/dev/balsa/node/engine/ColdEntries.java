package dev.balsa.node.engine;

import dev.balsa.node.engine.tier.RecordId;
import dev.balsa.node.engine.tier.RecordStore;
import dev.balsa.node.engine.tier.Records;
import dev.balsa.node.engine.value.EncodingLimits;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Presents the cold values of a view like resident ones, one at a time, in a small keyspace of its own. Owned by the
 * view's reader.
 */
final class ColdEntries implements AutoCloseable {
    private static final long ARENA_BYTES = 256 << 20;

    private final Tier tier;
    private final Blobs blobs;
    private final Stubs stubs;
    private final Records records;
    private final EncodingLimits limits;
    private @Nullable Open open;

    private record Open(Keyspace scratch, RecordStore.Scan scan) {}

    ColdEntries(Tier tier, Blobs blobs, Stubs stubs, Records records, EncodingLimits limits) {
        this.tier = tier;
        this.blobs = blobs;
        this.stubs = stubs;
        this.records = records;
        this.limits = limits;
    }

    /** @param at the offset of a blob with a stub */
    void visit(long at, Consumer<EntryView> visitor) {
        if (open == null) {
            open = new Open(new Keyspace(1, ARENA_BYTES), records.scan());
            open.scratch.limits(limits);
        }
        Database database = open.scratch.database(0);
        byte[] key = blobs.key(at);
        RecordId id = stubs.id(at);
        byte[] record = records.read(open.scan, id);
        if (Blobs.isLarge(stubs.kind(at))) {
            tier.decode(id, record, database, key, blobs.expireAt(at));
        } else {
            int length = Records.contentLength(id);
            long ref = database.put(
                    database.locateForWrite(key, 0, key.length), stubs.kind(at), length, blobs.expireAt(at));
            MemorySegment.copy(record, 0, database.segment(), ValueLayout.JAVA_BYTE, database.valueOffset(ref), length);
        }
        long ref = database.locate(key, 0, key.length);
        visitor.accept(database.entry(ref));
        database.removeLocated(ref, true);
        while (Blobs.isLarge(stubs.kind(at)) && open.scratch.reclaim(Integer.MAX_VALUE)) {
            // Free the large value.
        }
    }

    @Override
    public void close() {
        if (open != null) {
            open.scan.close();
            open.scratch.close();
        }
    }
}

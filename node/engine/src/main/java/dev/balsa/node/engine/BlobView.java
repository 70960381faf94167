package dev.balsa.node.engine;

import dev.balsa.node.engine.value.LargeValue;
import java.lang.foreign.MemorySegment;

/** A reusable view of one blob. Owned by one thread. */
final class BlobView implements EntryView {
    private final Blobs blobs;
    private final LargeValues.View large;
    private long at;

    BlobView(Blobs blobs, LargeValues.View large) {
        this.blobs = blobs;
        this.large = large;
    }

    /** Positions the view at the blob with the given byte offset. */
    BlobView moveTo(long at) {
        this.at = at;
        return this;
    }

    @Override
    public ValueType type() {
        return ValueType.ofCode(Blobs.type(blobs.flags(at)));
    }

    @Override
    public long expireAtMillis() {
        return blobs.ownExpiry(at);
    }

    @Override
    public byte[] key() {
        return blobs.key(at);
    }

    @Override
    public MemorySegment segment() {
        return blobs.memory();
    }

    @Override
    public long keyOffset() {
        return blobs.keyOffset(at);
    }

    @Override
    public int keyLength() {
        return blobs.keyLength(at);
    }

    @Override
    public boolean isInteger() {
        return Blobs.isInteger(blobs.flags(at));
    }

    @Override
    public long integer() {
        return blobs.integer(at);
    }

    @Override
    public long valueOffset() {
        return blobs.valueOffset(at);
    }

    @Override
    public int valueLength() {
        return blobs.valueLength(at);
    }

    @Override
    public boolean isLarge() {
        return Blobs.isLarge(blobs.flags(at));
    }

    @Override
    public LargeValue large() {
        return large.get(at);
    }

    @Override
    public boolean hasFieldExpiry() {
        return blobs.hasFieldExpiry(at);
    }

    @Override
    public boolean isShortRawString() {
        return Blobs.form(blobs.flags(at)) == Blobs.RAW && valueLength() <= Database.EMBSTR_MAX_BYTES;
    }

    @Override
    public boolean isIntset() {
        return Blobs.isIntset(blobs.flags(at));
    }
}

package dev.balsa.node.type.json;

import dev.balsa.node.engine.memory.Relocator;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.ValueSpace;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The root of a document that is a {@link Rope}, or of one that is not stored yet. */
final class LargeDocument extends ModuleValue {
    private static final int HEAP_BYTES = 80;

    private byte[] root;
    private long textBytes;
    private long nodeBytes;
    /** The nodes that remain to be freed; null before {@link #free}. */
    private @Nullable ArrayDeque<Long> unfreed;

    private @Nullable RopeCompaction compaction;

    private LargeDocument(ModuleType type, ValueSpace space, byte[] root, long textBytes, long nodeBytes) {
        super(type, space);
        this.root = root;
        this.textBytes = textBytes;
        this.nodeBytes = nodeBytes;
    }

    static LargeDocument of(ModuleType type, ValueSpace space, JsonValue root, long textBytes, long nodeBytes) {
        space.heapChanged(HEAP_BYTES);
        return new LargeDocument(
                type, space, Arrays.copyOfRange(root.bytes(), root.at(), root.end()), textBytes, nodeBytes);
    }

    JsonValue root() {
        return new JsonValue(root, 0, space.memory());
    }

    void update(JsonValue newRoot, long newTextBytes, long grownBytes) {
        root = Arrays.copyOfRange(newRoot.bytes(), newRoot.at(), newRoot.end());
        textBytes = newTextBytes;
        nodeBytes += grownBytes;
    }

    @Override
    public byte @Nullable [] packed() {
        return root().isRope() ? null : root;
    }

    /** Returns the {@link TextSize} of the document. */
    @Override
    public long size() {
        return textBytes;
    }

    @Override
    protected LargeValue fork(ValueSpace to) {
        LargeDocument twin = new LargeDocument(type(), to, root, textBytes, nodeBytes);
        twin.compaction = compaction;
        return twin;
    }

    @Override
    public LargeValue copy() {
        RopeWriter writer = new RopeWriter(space);
        byte[] twin = root.clone();
        if (root().isRope()) {
            Tag.LONG.set(twin, 1, writer.copy(root().ropeRoot()));
        }
        return of(type(), space, new JsonValue(twin, 0), textBytes, writer.commit());
    }

    @Override
    public int free(int limit) {
        if (unfreed == null) {
            space.heapChanged(-HEAP_BYTES);
            unfreed = new ArrayDeque<>(root().isRope() ? List.of(root().ropeRoot()) : List.of());
        }
        int work = 0;
        for (; work < limit && !unfreed.isEmpty(); work++) {
            long node = unfreed.pop();
            Rope.forEachBelow(space.memory(), node, unfreed::push);
            space.free(node);
        }
        return Math.max(1, work);
    }

    /** The position does not fit into a number, so the document keeps it. */
    @Override
    public long compact(long position, Relocator relocator) {
        RopeCompaction current = compaction == null ? new RopeCompaction(space.memory()) : compaction;
        Tag.LONG.set(root, 1, current.step(root().ropeRoot(), relocator));
        compaction = current.isDone() ? null : current;
        return current.isDone() ? COMPACTED : position;
    }

    @Override
    public boolean isFreed() {
        return unfreed != null && unfreed.isEmpty();
    }

    @Override
    public long memoryBytes() {
        return HEAP_BYTES + nodeBytes;
    }
}

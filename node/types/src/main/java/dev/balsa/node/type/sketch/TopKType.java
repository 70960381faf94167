package dev.balsa.node.type.sketch;

import dev.balsa.node.engine.module.ModuleInput;
import dev.balsa.node.engine.module.ModuleOutput;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.module.ModuleView;
import dev.balsa.node.engine.module.SharedContent;
import dev.balsa.node.engine.value.ValueSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/*
 *     k  width  depth  decay  buckets  heap  name  name ...           each name ends with a zero byte
 *     heap record: fingerprint  length of the name  a pointer (8 bytes, ignored)  count  padding
 *
 * The padding of the first record, which Redis ignores, holds the number of random draws.
 */

/** The value type of {@link TopK}, and its RDB format. */
public final class TopKType implements ModuleType {
    private static final int RECORD_BYTES = 24;
    private static final int COUNT_AT = 16;
    private static final int PADDING_AT = 20;

    @Override
    public String name() {
        return "TopK-TYPE";
    }

    @Override
    public String label() {
        return "topk";
    }

    @Override
    public int version() {
        return 0;
    }

    /** Redis draws other random numbers. */
    @Override
    public SharedContent sharedContent(ModuleView value) {
        return SharedContent.NONE;
    }

    @Override
    public ModuleValue read(ModuleInput in, int version, ValueSpace space) throws IOException {
        TopK.Shape shape = new TopK.Shape(
                in.readUnsigned("k", 1, Integer.MAX_VALUE),
                in.readUnsigned("width", 1, Integer.MAX_VALUE),
                in.readUnsigned("depth", 1, Integer.MAX_VALUE),
                in.readDouble());
        if (!(shape.decay() > 0 && shape.decay() <= 1)) {
            throw in.problem("impossible decay: " + shape.decay());
        }
        return SketchBytes.load(this, space, shape.length(), bytes -> {
            TopK top = TopK.initialize(bytes, shape);
            bytes.read(in, TopK.HEADER_BYTES, shape.width() * shape.depth() * TopK.BUCKET_BYTES);
            ByteBuffer records = in.readString();
            if (records.remaining() != shape.k() * RECORD_BYTES) {
                throw in.problem("the heap does not have k records");
            }
            ByteBuffer heap = ByteBuffer.allocate(records.remaining())
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .put(records);
            top.draws(heap.getInt(PADDING_AT));
            for (int i = 0; i < shape.k(); i++) {
                ByteBuffer name = in.readString();
                name.limit(Math.max(name.position(), name.limit() - 1));
                top.checkRoom(name.remaining());
                top.set(i, heap.getInt(i * RECORD_BYTES), heap.getInt(i * RECORD_BYTES + COUNT_AT), name);
            }
        });
    }

    @Override
    public void write(ModuleView value, ModuleOutput out) throws IOException {
        SketchBytes bytes = SketchBytes.of(value);
        TopK top = new TopK(bytes);
        TopK.Shape shape = top.shape();
        out.writeUnsigned(shape.k());
        out.writeUnsigned(shape.width());
        out.writeUnsigned(shape.depth());
        out.writeDouble(shape.decay());
        bytes.write(TopK.HEADER_BYTES, shape.width() * shape.depth() * TopK.BUCKET_BYTES, out);
        List<TopK.Entry> entries = top.entries();
        ByteBuffer heap = ByteBuffer.allocate(entries.size() * RECORD_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (TopK.Entry entry : entries) {
            heap.putInt((int) entry.fingerprint())
                    .putInt(entry.name().length)
                    .putLong(0)
                    .putInt((int) entry.count())
                    .putInt(0);
        }
        out.writeString(heap.putInt(PADDING_AT, (int) top.draws()).array(), heap.capacity());
        for (TopK.Entry entry : entries) {
            out.writeString(Arrays.copyOf(entry.name(), entry.name().length + 1), entry.name().length + 1);
        }
    }
}

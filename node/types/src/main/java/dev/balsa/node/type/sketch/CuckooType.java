package dev.balsa.node.type.sketch;

import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.engine.module.ModuleInput;
import dev.balsa.node.engine.module.ModuleOutput;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.module.ModuleView;
import dev.balsa.node.engine.value.ValueSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** The value type of {@link CuckooFilter}s: their RDB format, and that of CF.SCANDUMP. */
public final class CuckooType implements ModuleType {
    private static final int CHUNK_HEADER_BYTES = 38;
    private static final String INVALID_HEADER = "Invalid header";

    @Override
    public String name() {
        return "MBbloomCF";
    }

    @Override
    public String label() {
        return "cuckoo";
    }

    @Override
    public String commandGroup() {
        return "cf";
    }

    @Override
    public int version() {
        return 4;
    }

    @Override
    public ModuleValue read(ModuleInput in, int version, ValueSpace space) throws IOException {
        long layers = in.readUnsigned();
        long buckets = in.readUnsigned();
        long items = in.readUnsigned();
        long deletions = in.readUnsigned();
        CuckooFilter.Shape shape = shape(layers, buckets, in.readUnsigned(), in.readUnsigned(), in.readUnsigned());
        return SketchBytes.load(this, space, shape.length(layers), bytes -> {
            for (Chunk.Span layer :
                    CuckooFilter.initialize(bytes, shape, items, deletions).arrays()) {
                long _ = in.readUnsigned(
                        "number of buckets", layer.length() / shape.bucketSize(), layer.length() / shape.bucketSize());
                bytes.read(in, layer.at(), layer.length());
            }
        });
    }

    /** The bucket counts must be powers of two, so that the two buckets of a fingerprint lead to each other. */
    private static CuckooFilter.Shape shape(
            long layers, long buckets, long bucketSize, long iterations, long expansion) {
        boolean valid = layers > 0
                && layers <= CuckooFilter.LAYERS_LIMIT
                && buckets > 0
                && Long.bitCount(buckets) == 1
                && bucketSize > 0
                && bucketSize <= 0xff
                && iterations > 0
                && iterations <= 0xffff
                && expansion >>> Short.SIZE == 0
                && (Long.bitCount(expansion) == 1 || expansion == 0 && layers == 1);
        if (!valid) {
            throw new ModuleException(INVALID_HEADER);
        }
        return new CuckooFilter.Shape(buckets, (int) bucketSize, (int) iterations, (int) expansion);
    }

    @Override
    public void write(ModuleView value, ModuleOutput out) throws IOException {
        CuckooFilter filter = new CuckooFilter(SketchBytes.of(value));
        CuckooFilter.Shape shape = filter.shape();
        for (long field : new long[] {
            filter.layers(),
            shape.buckets(),
            filter.items(),
            filter.deletions(),
            shape.bucketSize(),
            shape.iterations(),
            shape.expansion()
        }) {
            out.writeUnsigned(field);
        }
        for (Chunk.Span layer : filter.arrays()) {
            out.writeUnsigned(layer.length() / shape.bucketSize());
            filter.bytes().write(layer.at(), layer.length(), out);
        }
    }

    // -- chunks -----------------------------------------------------------------------------------------------------

    /** Returns the chunk that follows an iterator, or null at the end. An empty filter has no chunks, as in Redis. */
    public static @Nullable Chunk dump(CuckooFilter filter, long iterator) {
        if (filter.items() == 0 || iterator != 0) {
            return filter.items() == 0 ? null : Chunk.after(iterator, filter.bytes(), filter.arrays());
        }
        CuckooFilter.Shape shape = filter.shape();
        return new Chunk(
                Chunk.HEADER,
                ByteBuffer.allocate(CHUNK_HEADER_BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putLong(filter.items())
                        .putLong(shape.buckets())
                        .putLong(filter.deletions())
                        .putLong(filter.layers())
                        .putShort((short) shape.bucketSize())
                        .putShort((short) shape.iterations())
                        .putShort((short) shape.expansion())
                        .array());
    }

    /** Creates an empty filter from the header chunk. */
    public static void loadHeader(ModuleKey key, byte[] chunk) {
        if (chunk.length != CHUNK_HEADER_BYTES) {
            throw new ModuleException(INVALID_HEADER);
        }
        ByteBuffer header = ByteBuffer.wrap(chunk).order(ByteOrder.LITTLE_ENDIAN);
        long items = header.getLong();
        long buckets = header.getLong();
        long deletions = header.getLong();
        long layers = header.getLong();
        CuckooFilter.Shape shape = shape(layers, buckets, header.getChar(), header.getChar(), header.getChar());
        CuckooFilter _ =
                CuckooFilter.initialize(SketchBytes.create(key, shape.length(layers)), shape, items, deletions);
    }

    public static void load(CuckooFilter filter, Chunk chunk) {
        Chunk.Span to = chunk.destination(filter.arrays());
        if (to == null || chunk.bytes().length == 0 || to.length() < chunk.bytes().length) {
            throw new ModuleException("Couldn't load chunk!");
        }
        filter.bytes().put(to.at(), ByteBuffer.wrap(chunk.bytes()));
    }
}

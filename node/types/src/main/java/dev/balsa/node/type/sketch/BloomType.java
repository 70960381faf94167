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
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The value type of {@link BloomFilter}s: their RDB format, and that of BF.SCANDUMP. */
public final class BloomType implements ModuleType {
    private static final int LAYERS_MAX = 2_048;
    private static final int HASHES_MAX = 2_048;
    private static final int CHUNK_HEADER_BYTES = 20;
    private static final int CHUNK_LAYER_BYTES = 53;
    private static final String BAD_DATA = "ERR received bad data";

    @Override
    public String name() {
        return "MBbloom--";
    }

    @Override
    public String label() {
        return "bloom";
    }

    @Override
    public String commandGroup() {
        return "bf";
    }

    @Override
    public int version() {
        return 4;
    }

    @Override
    public ModuleValue read(ModuleInput in, int version, ValueSpace space) throws IOException {
        long items = in.readUnsigned();
        long layers = in.readUnsigned("number of layers", 1, LAYERS_MAX);
        long options = in.readUnsigned();
        long growth = in.readUnsigned();
        check(options, growth);
        return SketchBytes.load(this, space, BloomFilter.HEADER_BYTES, bytes -> {
            BloomFilter filter = new BloomFilter(bytes);
            filter.initialize(items, options, growth);
            for (int i = 0; i < layers; i++) {
                readLayer(in, filter);
            }
        });
    }

    private static void readLayer(ModuleInput in, BloomFilter filter) throws IOException {
        long capacity = in.readUnsigned();
        double error = in.readDouble();
        long hashes = in.readUnsigned();
        double bitsPerItem = in.readDouble();
        long bits = in.readUnsigned();
        long logBits = in.readUnsigned();
        long at = filter.bytes().length();
        filter.bytes()
                .read(
                        in,
                        length -> BloomFilter.LAYER_HEADER_BYTES
                                + filter.append(checked(new BloomFilter.Layer(
                                        0, capacity, error, bitsPerItem, hashes, bits, logBits, length))));
        filter.bytes().setLong(at + BloomFilter.ITEMS, in.readUnsigned());
    }

    private static void check(long options, long growth) {
        if ((options & BloomFilter.HASH_64) == 0) {
            throw new ModuleException("ERR the filter has the 32-bit hashes of RedisBloom 1.0: build it again");
        }
        if (options >>> Integer.SIZE != 0
                || growth >>> Integer.SIZE != 0
                || growth == 0 && (options & BloomFilter.NOT_SCALING) == 0) {
            throw new ModuleException(BAD_DATA);
        }
    }

    private static BloomFilter.Layer checked(BloomFilter.Layer layer) {
        boolean valid = layer.capacity() > 0
                && layer.error() > 0
                && layer.error() < 1
                && layer.hashes() > 0
                && layer.hashes() <= HASHES_MAX
                && layer.bytes() > 0
                && layer.bytes() <= SketchBytes.MAX_BYTES
                && layer.bits() > 0
                && layer.bits() <= layer.bytes() * Byte.SIZE
                && (layer.logBits() == 0
                        || Long.bitCount(layer.bits()) == 1
                                && Long.numberOfTrailingZeros(layer.bits()) == layer.logBits());
        if (!valid) {
            throw new ModuleException(BAD_DATA);
        }
        return layer;
    }

    @Override
    public void write(ModuleView value, ModuleOutput out) throws IOException {
        BloomFilter filter = new BloomFilter(SketchBytes.of(value));
        List<BloomFilter.Layer> layers = filter.layers();
        out.writeUnsigned(filter.items());
        out.writeUnsigned(layers.size());
        out.writeUnsigned(filter.options());
        out.writeUnsigned(filter.growth());
        Iterator<Chunk.Span> arrays = filter.arrays().iterator();
        for (BloomFilter.Layer layer : layers) {
            out.writeUnsigned(layer.capacity());
            out.writeDouble(layer.error());
            out.writeUnsigned(layer.hashes());
            out.writeDouble(layer.bitsPerItem());
            out.writeUnsigned(layer.bits());
            out.writeUnsigned(layer.logBits());
            filter.bytes().write(arrays.next().at(), layer.bytes(), out);
            out.writeUnsigned(layer.items());
        }
    }

    // -- chunks -----------------------------------------------------------------------------------------------------

    /** Returns the chunk that follows an iterator, or null at the end. The iterator 0 yields the header. */
    public static @Nullable Chunk dump(BloomFilter filter, long iterator) {
        if (iterator != 0) {
            return Chunk.after(iterator, filter.bytes(), filter.arrays());
        }
        List<BloomFilter.Layer> layers = filter.layers();
        ByteBuffer header = ByteBuffer.allocate(CHUNK_HEADER_BYTES + CHUNK_LAYER_BYTES * layers.size())
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(filter.items())
                .putInt(layers.size())
                .putInt((int) filter.options())
                .putInt((int) filter.growth());
        for (BloomFilter.Layer layer : layers) {
            header.putLong(layer.bytes())
                    .putLong(layer.bits())
                    .putLong(layer.items())
                    .putDouble(layer.error())
                    .putDouble(layer.bitsPerItem())
                    .putInt((int) layer.hashes())
                    .putLong(layer.capacity())
                    .put((byte) layer.logBits());
        }
        return new Chunk(Chunk.HEADER, header.array());
    }

    /** Creates an empty filter from the header chunk. */
    public static void loadHeader(ModuleKey key, byte[] chunk) {
        ByteBuffer header = ByteBuffer.wrap(chunk).order(ByteOrder.LITTLE_ENDIAN);
        int count = chunk.length < CHUNK_HEADER_BYTES ? 0 : header.getInt(Long.BYTES);
        if (count < 1 || count > LAYERS_MAX || chunk.length != CHUNK_HEADER_BYTES + CHUNK_LAYER_BYTES * count) {
            throw new ModuleException(BAD_DATA);
        }
        long items = header.getLong();
        long options = Integer.toUnsignedLong(
                header.position(Long.BYTES + Integer.BYTES).getInt());
        long growth = Integer.toUnsignedLong(header.getInt());
        check(options, growth);
        List<BloomFilter.Layer> layers = new ArrayList<>();
        while (header.hasRemaining()) {
            long bytes = header.getLong();
            long bits = header.getLong();
            long added = header.getLong();
            double error = header.getDouble();
            double bitsPerItem = header.getDouble();
            int hashes = header.getInt();
            layers.add(checked(new BloomFilter.Layer(
                    added, header.getLong(), error, bitsPerItem, hashes, bits, header.get(), bytes)));
        }
        BloomFilter _ = BloomFilter.create(key, items, options, growth, layers);
    }

    public static void load(BloomFilter filter, Chunk chunk) {
        if (chunk.iterator() <= chunk.bytes().length) {
            throw new ModuleException(BAD_DATA);
        }
        Chunk.Span to = chunk.destination(filter.arrays());
        if (to == null || to.length() < chunk.bytes().length) {
            throw new ModuleException(
                    to == null
                            ? "ERR invalid offset - no link found"
                            : "ERR invalid chunk - Too big for current filter");
        }
        filter.bytes().put(to.at(), ByteBuffer.wrap(chunk.bytes()));
    }
}

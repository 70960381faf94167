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
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a filter or a sketch, whether they are packed or {@link PagedBytes}. Numbers are little-endian and must
 * be aligned. The key counts as changed from the first write on. Owned by one thread, for one command.
 */
final class SketchBytes {
    /** The limit for one value. Its payload must fit into a string. */
    static final long MAX_BYTES = 500L << 20;

    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final MemorySegment ZEROS = MemorySegment.ofArray(new byte[PagedBytes.PAGE_BYTES]);

    private final MemorySegment memory;
    /** The key that has to be made writable before the first write. */
    private final @Nullable ModuleKey key;

    private boolean writable;
    private @Nullable PagedBytes paged;
    private long packedAt;
    private int packedLength;

    /** Fills the bytes of a value that is being loaded. */
    @FunctionalInterface
    interface Loader {
        void load(SketchBytes bytes) throws IOException;
    }

    private SketchBytes(ModuleView view, @Nullable ModuleKey key) {
        this.key = key;
        memory = view.memory();
        paged = (PagedBytes) view.large();
        packedAt = view.offset();
        packedLength = view.length();
    }

    static SketchBytes of(ModuleView view) {
        return new SketchBytes(view, null);
    }

    static SketchBytes of(ModuleKey key) {
        return new SketchBytes(key.view(), key);
    }

    /** Stores zeros under a key. */
    static SketchBytes create(ModuleKey key, long length) {
        key.put(PagedBytes.of(key.type(), key.space(), checked((double) length)));
        return of(key);
    }

    /** Returns a value that is not stored under a key yet, and frees it if the loader throws. */
    static ModuleValue load(ModuleType type, ValueSpace space, long length, Loader loader) throws IOException {
        PagedBytes value = PagedBytes.of(type, space, checked((double) length));
        try {
            loader.load(of(value.view()));
        } catch (IOException | ModuleException e) {
            value.discard();
            throw e;
        }
        return value;
    }

    /** Refuses a size above the limit. It is a double, so that a product of arguments cannot overflow. */
    static long checked(double bytes) {
        if (bytes > MAX_BYTES) {
            throw ModuleException.limit(
                    "ERR the value would exceed " + (MAX_BYTES >> 20) + " MB: use smaller dimensions, or several keys");
        }
        return (long) bytes;
    }

    static long aligned(long bytes) {
        return (bytes + Long.BYTES - 1) & -Long.BYTES;
    }

    long length() {
        return paged == null ? packedLength : paged.length();
    }

    private long offset(long at) {
        return paged == null ? packedAt + Objects.checkIndex(at, packedLength) : paged.offset(at);
    }

    private long offsetForWrite(long at) {
        open();
        return paged == null ? offset(at) : paged.offsetForWrite(at);
    }

    private void open() {
        if (!writable && key != null) {
            if (paged == null) {
                packedAt = key.resize(packedLength);
            } else {
                paged = (PagedBytes) key.forWrite();
            }
        }
        writable = true;
    }

    /** Cuts the bytes off, or extends them with zeros. */
    void resize(long newLength) {
        open();
        if (paged != null) {
            long cut = Math.min(length(), Math.ceilDiv(newLength, PagedBytes.PAGE_BYTES) * PagedBytes.PAGE_BYTES);
            put(newLength, ByteBuffer.allocate((int) Math.max(0, cut - newLength)));
            paged.resize(newLength);
        } else if (newLength <= PagedBytes.PAGE_BYTES) {
            packedAt = Objects.requireNonNull(key).resize((int) newLength);
            memory.asSlice(packedAt + packedLength, Math.max(0, newLength - packedLength))
                    .fill((byte) 0);
            packedLength = (int) newLength;
        } else {
            ByteBuffer old = ByteBuffer.wrap(get(0, packedLength));
            ModuleKey owner = Objects.requireNonNull(key);
            paged = PagedBytes.of(owner.type(), owner.space(), newLength);
            put(0, old);
            owner.put(paged);
        }
    }

    // -- numbers ----------------------------------------------------------------------------------------------------

    int getByte(long at) {
        long offset = offset(at);
        return offset < 0 ? 0 : memory.get(ValueLayout.JAVA_BYTE, offset) & 0xff;
    }

    void setByte(long at, int value) {
        memory.set(ValueLayout.JAVA_BYTE, offsetForWrite(at), (byte) value);
    }

    /** Returns an unsigned 32-bit number. */
    long getInt(long at) {
        long offset = offset(at);
        return offset < 0 ? 0 : Integer.toUnsignedLong(memory.get(INT, offset));
    }

    void setInt(long at, long value) {
        memory.set(INT, offsetForWrite(at), (int) value);
    }

    long getLong(long at) {
        long offset = offset(at);
        return offset < 0 ? 0 : memory.get(LONG, offset);
    }

    void setLong(long at, long value) {
        memory.set(LONG, offsetForWrite(at), value);
    }

    void addLong(long at, long increment) {
        setLong(at, getLong(at) + increment);
    }

    double getDouble(long at) {
        return Double.longBitsToDouble(getLong(at));
    }

    void setDouble(long at, double value) {
        setLong(at, Double.doubleToLongBits(value));
    }

    // -- ranges -----------------------------------------------------------------------------------------------------

    /** Returns how many of {@code count} bytes lie in the page of {@code at}. */
    static int inPage(long at, long count) {
        return (int) Math.min(count, PagedBytes.PAGE_BYTES - at % PagedBytes.PAGE_BYTES);
    }

    /** Returns true if the page of {@code at} is known to be zeros. */
    boolean isZeroPage(long at) {
        return offset(at) < 0;
    }

    byte[] get(long from, int count) {
        byte[] bytes = new byte[count];
        for (int done = 0; done < count; done += inPage(from + done, count - done)) {
            if (!isZeroPage(from + done)) {
                MemorySegment.copy(
                        memory,
                        ValueLayout.JAVA_BYTE,
                        offset(from + done),
                        bytes,
                        done,
                        inPage(from + done, count - done));
            }
        }
        return bytes;
    }

    /** Copies the remaining bytes of a buffer. Zeros do not allocate a page. */
    void put(long to, ByteBuffer source) {
        MemorySegment from = MemorySegment.ofBuffer(source);
        for (long done = 0; done < from.byteSize(); ) {
            int count = inPage(to + done, from.byteSize() - done);
            if (!isZeroPage(to + done) || MemorySegment.mismatch(from, done, done + count, ZEROS, 0, count) >= 0) {
                MemorySegment.copy(from, done, memory, offsetForWrite(to + done), count);
            }
            done += count;
        }
        open();
    }

    /**
     * Reads a string into a range.
     *
     * @param place checks the length of the string, and returns the start of the range
     */
    void read(ModuleInput in, IntToLongFunction place) throws IOException {
        in.readString(new ModuleInput.Parts() {
            private long start;

            @Override
            public void begin(int length) {
                start = place.applyAsLong(length);
            }

            @Override
            public void accept(int offset, ByteBuffer part) {
                put(start + offset, part);
            }
        });
    }

    /** Reads a string that must fill a range. */
    void read(ModuleInput in, long to, long count) throws IOException {
        read(in, length -> {
            if (length != count) {
                throw new ModuleException("ERR an array has " + length + " bytes instead of " + count);
            }
            return to;
        });
    }

    /** Writes a range as one string. */
    void write(long from, long count, ModuleOutput out) throws IOException {
        out.beginString(count);
        for (long at = from; at < from + count; at += inPage(at, from + count - at)) {
            out.append(isZeroPage(at) ? ZEROS : memory, Math.max(0, offset(at)), inPage(at, from + count - at));
        }
    }
}

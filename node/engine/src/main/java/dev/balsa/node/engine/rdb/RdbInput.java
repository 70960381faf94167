package dev.balsa.node.engine.rdb;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.WorkingMemory;
import dev.balsa.node.engine.module.ModuleInput;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.Parted;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads RDB numbers and strings from a file or an array, and maintains the checksum of the bytes read. A read past the
 * end or an invalid number throws {@link RdbException}; lengths are checked against the remaining bytes before anything
 * is allocated. Owned by one thread.
 */
final class RdbInput {
    private static final int BUFFER_BYTES = 1 << 20;
    private static final int LONG_STRING_BYTES = 16 << 10;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INT_BIG_ENDIAN =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG_BIG_ENDIAN =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final @Nullable ReadableByteChannel channel;
    private final long totalBytes;
    private final byte[] buffer;
    private int start; // of the input within the array, so that offsets begin at 0
    private int at;
    private int end;
    private int summed; // the checksum covers the buffer up to here
    private long before; // bytes of the file before buffer[0]
    private long crc;

    /** The last string: {@code string[stringOffset, stringOffset + stringLength)}, valid until the next read. */
    private byte[] string;

    private int stringOffset;
    private int stringLength;
    private long expansionMaxBytes = Long.MAX_VALUE;
    private final byte[] digits = new byte[Decimal.LENGTH_MAX];
    private @Nullable Consumer<String> repaired;
    private @Nullable HashTemplates hashTemplates;
    private Consumer<Parted> onPart = _ -> {};

    /** Reads a file from its beginning. */
    RdbInput(FileChannel channel) throws IOException {
        this(channel.position(0), channel.size());
    }

    RdbInput(ReadableByteChannel channel, long totalBytes) {
        this.channel = channel;
        this.totalBytes = totalBytes;
        buffer = new byte[BUFFER_BYTES];
        string = digits;
    }

    RdbInput(byte[] bytes, int offset, int length) {
        channel = null;
        totalBytes = length;
        buffer = bytes;
        string = digits;
        start = offset;
        at = offset;
        summed = offset;
        end = offset + length;
    }

    /** Returns the templates that this input has defined so far. */
    HashTemplates hashTemplates() {
        if (hashTemplates == null) {
            hashTemplates = new HashTemplates(this);
        }
        return hashTemplates;
    }

    long offset() {
        return before + at - start;
    }

    long left() {
        return totalBytes - offset();
    }

    byte[] string() {
        return string;
    }

    int stringOffset() {
        return stringOffset;
    }

    int stringLength() {
        return stringLength;
    }

    byte[] copyOfString() {
        return Arrays.copyOfRange(string, stringOffset, stringOffset + stringLength);
    }

    RdbException problem(String text) {
        return new RdbException(offset(), text);
    }

    /** Returns the exception for an empty collection that has been read completely. */
    RdbException empty(String text) {
        return new RdbException(offset(), text, true);
    }

    /** Enables the repair of tolerable defects, which are reported to {@code listener}. */
    void enableRepair(Consumer<String> listener) {
        repaired = listener;
    }

    /** Reports a defect that redis-server tolerates. Throws unless repair is enabled. */
    void repair(String problem) throws RdbException {
        if (repaired == null) {
            throw problem(problem);
        }
        repaired.accept(problem);
    }

    int readByte() throws IOException {
        need(1);
        return buffer[at++] & 0xff;
    }

    int readShort() throws IOException {
        need(2);
        at += 2;
        return (short) SHORT.get(buffer, at - 2);
    }

    int readInt() throws IOException {
        need(4);
        at += 4;
        return (int) INT.get(buffer, at - 4);
    }

    long readLong() throws IOException {
        need(8);
        at += 8;
        return (long) LONG.get(buffer, at - 8);
    }

    /** Reads a length, or a number in length encoding. */
    long readLength() throws IOException {
        int first = readByte();
        if (first >= RdbFormat.ENCODED) {
            throw problem("expected a length, but found an encoded value");
        }
        return readLength(first);
    }

    /** Reads a count of at least one element; each element takes at least {@code elementBytes}. */
    int readCount(int elementBytes) throws IOException {
        long count = readLength();
        if (count == 0) {
            throw empty("no elements");
        }
        if (count < 0 || count > left() / elementBytes || count > Integer.MAX_VALUE) {
            throw problem("impossible number of elements: " + Long.toUnsignedString(count));
        }
        return (int) count;
    }

    private long readLength(int first) throws IOException {
        if (first < RdbFormat.LENGTH_14_BITS) {
            return first;
        }
        if (first < RdbFormat.LENGTH_32_BITS) {
            return ((first & 0x3fL) << 8) | readByte();
        }
        if (first == RdbFormat.LENGTH_32_BITS) {
            need(4);
            at += 4;
            return (int) INT_BIG_ENDIAN.get(buffer, at - 4) & 0xffff_ffffL;
        }
        if (first == RdbFormat.LENGTH_64_BITS) {
            need(8);
            at += 8;
            return (long) LONG_BIG_ENDIAN.get(buffer, at - 8);
        }
        throw problem("unknown form of a length: 0x" + Integer.toHexString(first));
    }

    /** Reads a string in any encoding into {@link #string}. */
    void readString() throws IOException {
        int first = readByte();
        switch (first) {
            case RdbFormat.ENCODED | RdbFormat.ENCODED_INT8 -> number((byte) readByte());
            case RdbFormat.ENCODED | RdbFormat.ENCODED_INT16 -> number(readShort());
            case RdbFormat.ENCODED | RdbFormat.ENCODED_INT32 -> number(readInt());
            case RdbFormat.ENCODED | RdbFormat.ENCODED_LZF -> compressed();
            default -> {
                if (first > RdbFormat.ENCODED) {
                    throw problem("unknown encoding of a string: 0x" + Integer.toHexString(first));
                }
                raw(stringLength(readLength(first)));
            }
        }
    }

    /** Reads a string in parts, so that a long one that is not compressed needs no copy on the heap. */
    void readString(ModuleInput.Parts parts) throws IOException {
        need(1);
        if ((buffer[at] & 0xff) >= RdbFormat.ENCODED) {
            readString();
            parts.begin(stringLength);
            parts.accept(0, ByteBuffer.wrap(string, stringOffset, stringLength));
            return;
        }
        int length = stringLength(readLength());
        parts.begin(length);
        for (int done = 0; done < length; done += stringLength) {
            raw(Math.min(length - done, BUFFER_BYTES));
            parts.accept(done, ByteBuffer.wrap(string, stringOffset, stringLength));
        }
    }

    /** Sets the longest compressed string that may be expanded on the heap. */
    void limitExpansion(long bytes) {
        expansionMaxBytes = bytes;
    }

    /** True if the next string has more than a few kilobytes in its stored form. */
    boolean isLongStringNext() throws IOException {
        if (left() < LONG_STRING_BYTES) {
            return false;
        }
        need(2 + Integer.BYTES);
        int from = (buffer[at] & 0xff) == (RdbFormat.ENCODED | RdbFormat.ENCODED_LZF) ? at + 1 : at;
        return (buffer[from] & 0xff) == RdbFormat.LENGTH_32_BITS
                && (int) INT_BIG_ENDIAN.get(buffer, from + 1) >= LONG_STRING_BYTES;
    }

    /** Reads such a string outside the heap. Its destination is requested only if the string is valid. */
    void readLongString(Keyspace keyspace, IntFunction<MemorySegment> destination) throws IOException {
        int first = readByte();
        if (first == RdbFormat.LENGTH_32_BITS) {
            readInto(destination.apply(stringLength(readLength(first))));
            return;
        }
        long compressedLength = readLength();
        int length = stringLength(readLength(), compressedLength);
        try (WorkingMemory memory = WorkingMemory.uncharged(keyspace)) {
            MemorySegment compressed = memory.zeros(stringLength(compressedLength));
            readInto(compressed);
            if (Lzf.expandedLength(compressed) != length) {
                throw problem("a compressed string does not expand to " + length + " bytes");
            }
            Lzf.expand(compressed, destination.apply(length));
        }
    }

    private void readInto(MemorySegment into) throws IOException {
        for (long copied = 0; copied < into.byteSize(); ) {
            need(1);
            int count = (int) Math.min(end - at, into.byteSize() - copied);
            MemorySegment.copy(buffer, at, into, ValueLayout.JAVA_BYTE, copied, count);
            at += count;
            copied += count;
        }
    }

    void skip(int bytes) throws IOException {
        need(bytes);
        at += bytes;
    }

    /** The checksum of everything read so far. */
    long checksum() {
        crc = Crc64.update(crc, buffer, summed, at);
        summed = at;
        return crc;
    }

    private void number(long value) {
        string = digits;
        stringOffset = 0;
        stringLength = Decimal.write(value, digits);
    }

    private void raw(int length) throws IOException {
        if (length <= buffer.length) {
            need(length);
            string = buffer; // no copy: it is used before the next read
            stringOffset = at;
            at += length;
        } else {
            string = new byte[length];
            readInto(MemorySegment.ofArray(string));
            stringOffset = 0;
        }
        stringLength = length;
    }

    private void compressed() throws IOException {
        long compressedLength = readLength();
        int length = stringLength(readLength(), compressedLength);
        if (length > expansionMaxBytes) {
            throw problem("an element of " + length + " bytes is too long for the heap");
        }
        raw(stringLength(compressedLength));
        byte[] expanded = new byte[length];
        if (!Lzf.expand(string, stringOffset, stringLength, expanded, length)) {
            throw problem("a compressed string does not expand to " + length + " bytes");
        }
        string = expanded;
        stringOffset = 0;
        stringLength = length;
    }

    private int stringLength(long length) throws IOException {
        if (length < 0 || length > RdbFormat.STRING_MAX_BYTES) {
            throw problem("impossible length of a string: " + Long.toUnsignedString(length));
        }
        if (length > left()) {
            throw problem("the file ends within a string of " + length + " bytes");
        }
        return (int) length;
    }

    private int stringLength(long length, long compressedLength) throws IOException {
        if (length < 0
                || length > RdbFormat.STRING_MAX_BYTES
                || compressedLength < 0
                || length > compressedLength * Lzf.EXPANSION_MAX) {
            throw problem("impossible length of a compressed string: " + Long.toUnsignedString(length));
        }
        return (int) length;
    }

    /** Ensures that {@code bytes} bytes (at most the buffer's length) are buffered. */
    private void need(int bytes) throws IOException {
        if (end - at < bytes) {
            fill(bytes);
        }
    }

    private void fill(int bytes) throws IOException {
        if (channel == null || bytes > left()) {
            throw problem("the file ends early: " + bytes + " more bytes belong here, " + left() + " are there");
        }
        crc = Crc64.update(crc, buffer, summed, at);
        System.arraycopy(buffer, at, buffer, 0, end - at);
        before += at;
        end -= at;
        at = 0;
        summed = 0;
        ByteBuffer into = ByteBuffer.wrap(buffer);
        into.position(end);
        while (end < bytes) {
            int count = channel.read(into);
            if (count < 0) {
                throw problem("the file became shorter while it was read");
            }
            end += count;
        }
    }

    /** Sets the listener for the parts of a list or a stream that is being read. */
    void onPart(Consumer<Parted> listener) {
        onPart = listener;
    }

    void partRead(Parted value) {
        onPart.accept(value);
    }
}

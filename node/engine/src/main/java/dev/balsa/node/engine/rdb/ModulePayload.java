package dev.balsa.node.engine.rdb;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.module.ModuleView;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channel;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.function.Predicate;

/**
 * The DUMP payload of a module value that is too large for one command. The sender appends its parts to a string, which
 * is then restored in place. Neither side holds the payload on the heap. Stateless.
 */
public final class ModulePayload {
    private static final int BLOCK_BYTES = 64 << 10;

    /** Takes all remaining bytes of each part of a payload. */
    @FunctionalInterface
    public interface Parts {
        void accept(ByteBuffer part) throws IOException;
    }

    private ModulePayload() {}

    public static void dump(ModuleView value, Parts parts) throws IOException {
        RdbOutput out = new RdbOutput(new Sink(parts), (_, _) -> {}, false);
        DumpPayload.write(RdbFormat.TYPE_MODULE, to -> ModuleFormat.write(value, to), out);
        long _ = out.flush();
    }

    /**
     * Replaces the string of a key with the value whose payload it is. Nothing changes unless the result is DONE.
     *
     * @param isAllowed tests the name of the type
     */
    public static DumpPayload.Restored restoreInPlace(
            Database database, byte[] key, long deadlineMillis, Predicate<String> isAllowed) {
        long ref = database.find(key, 0, key.length);
        if (ref == Keyspace.MISSING || database.type(ref) != ValueType.STRING || database.isInteger(ref)) {
            return DumpPayload.Restored.WRONG_VERSION_OR_CHECKSUM;
        }
        MemorySegment payload = database.segment().asSlice(database.valueOffset(ref), database.valueLength(ref));
        long length = payload.byteSize() - DumpPayload.FOOTER_BYTES;
        if (length < 0 || !hasChecksum(payload)) {
            return DumpPayload.Restored.WRONG_VERSION_OR_CHECKSUM;
        }
        try {
            RdbInput in = new RdbInput(new Source(payload), length);
            if (in.readByte() != RdbFormat.TYPE_MODULE) {
                return DumpPayload.Restored.BAD_FORMAT;
            }
            long id = in.readLength();
            if (!isAllowed.test(ModuleFormat.name(id))) {
                return DumpPayload.Restored.BAD_FORMAT;
            }
            ModuleFormat.read(id, in, new Target(database, key, deadlineMillis, null));
            return DumpPayload.Restored.DONE;
        } catch (IOException e) {
            return DumpPayload.Restored.BAD_FORMAT;
        }
    }

    private static boolean hasChecksum(MemorySegment payload) {
        long end = payload.byteSize() - RdbFormat.CHECKSUM_BYTES;
        byte[] block = new byte[BLOCK_BYTES];
        long crc = 0;
        for (long at = 0; at < end; at += BLOCK_BYTES) {
            int count = (int) Math.min(BLOCK_BYTES, end - at);
            MemorySegment.copy(payload, ValueLayout.JAVA_BYTE, at, block, 0, count);
            crc = Crc64.update(crc, block, 0, count);
        }
        return crc == payload.get(ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN), end);
    }

    /** A channel over memory, which needs no closing. */
    private interface MemoryChannel extends Channel {
        @Override
        default boolean isOpen() {
            return true;
        }

        @Override
        default void close() {}
    }

    private record Sink(Parts parts) implements MemoryChannel, WritableByteChannel {
        @Override
        public int write(ByteBuffer part) throws IOException {
            int length = part.remaining();
            parts.accept(part);
            return length;
        }
    }

    private static final class Source implements MemoryChannel, ReadableByteChannel {
        private MemorySegment rest;

        Source(MemorySegment payload) {
            rest = payload;
        }

        @Override
        public int read(ByteBuffer into) {
            int count = (int) Math.min(into.remaining(), rest.byteSize());
            MemorySegment.copy(rest, 0, MemorySegment.ofBuffer(into), 0, count);
            into.position(into.position() + count);
            rest = rest.asSlice(count);
            return count == 0 ? -1 : count;
        }
    }
}

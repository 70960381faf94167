package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.RefStack;
import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.StringView;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** The temporary data of one command, outside the heap. It never moves, and is freed at once. Owned by that command. */
public final class WorkingMemory implements AutoCloseable {
    private static final int BLOCK_BYTES = 4 << 10;

    private final Slabs slabs;
    private final MemoryAccount account;
    private final RefStack blobs;
    private long charged;
    private long next;
    private long end;

    public WorkingMemory(Keyspace keyspace) {
        this(keyspace, keyspace.account());
    }

    private WorkingMemory(Keyspace keyspace, MemoryAccount account) {
        this.account = account;
        slabs = keyspace.slabs();
        blobs = new RefStack(slabs);
    }

    /** Returns memory for a command that can no longer be refused, and whose need is in proportion to one value. */
    public static WorkingMemory uncharged(Keyspace keyspace) {
        return new WorkingMemory(keyspace, MemoryAccount.unlimited());
    }

    /** The memory that the offsets refer to, which also holds the values. */
    public MemorySegment segment() {
        return slabs.memory();
    }

    /** Returns the offset of bytes with undefined content, which is a multiple of eight. */
    public long allocate(long bytes) {
        account.charge(bytes);
        charged += bytes;
        return take(bytes);
    }

    /** Returns an array of zeros. */
    public MemorySegment zeros(long bytes) {
        return segment().asSlice(allocate(bytes), bytes).fill((byte) 0);
    }

    /** Returns the offset of a string's text, which is valid until the keyspace changes. */
    public long locate(StringView string) {
        if (!string.isNumber()) {
            return string.offset();
        }
        // Not charged, because only the layout decides whether digits are stored as a number.
        byte[] digits = string.copy();
        long at = take(digits.length);
        MemorySegment.copy(digits, 0, segment(), ValueLayout.JAVA_BYTE, at, digits.length);
        return at;
    }

    /** Returns the offset of a copy of a string's text. */
    public long copy(StringView string) {
        long at = allocate(string.length());
        MemorySegment.copy(segment(), locate(string), segment(), at, string.length());
        return at;
    }

    private long take(long bytes) {
        long rounded = Math.ceilDiv(bytes, Long.BYTES) * Long.BYTES;
        if (rounded > BLOCK_BYTES / 4) {
            return newBlob(rounded);
        }
        if (end - next < rounded) {
            next = newBlob(BLOCK_BYTES);
            end = next + BLOCK_BYTES;
        }
        next += rounded;
        return next - rounded;
    }

    private long newBlob(long bytes) {
        long ref = slabs.allocate(bytes);
        blobs.push(ref);
        return Slabs.offset(ref);
    }

    @Override
    public void close() {
        account.refund(charged);
        while (!blobs.isEmpty()) {
            slabs.free(blobs.pop());
        }
    }
}

package dev.balsa.node.engine;

import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.engine.tier.RecordId;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/*
 * A key whose value is in the disk tier keeps an ordinary blob, with the eighth type code and a stub as its value:
 *
 *     | serial: 6 | database: 1 | kind: 1 | length of the record: 3 | module type: 1 | cold bytes: 4 |
 *
 * The kind and the module type are those of the value. The cold bytes are the memory that the key would take in addition
 * if its value were resident. With a name of 16 bytes, the blob has 40 bytes.
 *
 * The position of the record consists of the database, the slot and the hash, so a snapshot reads records in their
 * order. The database is the one at the time of the write, modulo 256: it serves only locality.
 */
/** Reads and writes the stubs of cold values. {@code at} is the byte offset of a blob. Immutable. */
final class Stubs {
    static final int KIND = Blobs.kind(Blobs.COLD, Blobs.EMBSTR);
    static final int BYTES = 2 * Long.BYTES;

    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED;
    private static final int DATABASE_SHIFT = 48;

    private final Blobs blobs;
    private final MemorySegment memory;

    Stubs(Blobs blobs) {
        this.blobs = blobs;
        memory = blobs.memory();
    }

    static long position(int database, byte[] key) {
        return (long) (database & 0xff) << DATABASE_SHIFT | KeyHash.position(key, 0, key.length);
    }

    static int slot(RecordId id) {
        return KeyHash.slotOf(id.position()) & KeyHash.SLOTS - 1;
    }

    void write(long at, RecordId id, int kind, int moduleType, int coldBytes) {
        long to = blobs.valueOffset(at);
        memory.set(LONG, to, id.serial() << 16 | id.position() >>> DATABASE_SHIFT << 8 | kind);
        memory.set(
                LONG, to + Long.BYTES, (long) id.length() << 40 | (long) moduleType << 32 | coldBytes & 0xffff_ffffL);
    }

    private long word(long at, long number) {
        return memory.get(LONG, blobs.valueOffset(at) + number * Long.BYTES);
    }

    RecordId id(long at) {
        long first = word(at, 0);
        return new RecordId(position((int) first >> 8, blobs.key(at)), first >>> 16, (int) (word(at, 1) >>> 40));
    }

    int kind(long at) {
        return (int) word(at, 0) & 0xff;
    }

    ValueType type(long at) {
        return ValueType.ofCode(Blobs.type(kind(at)));
    }

    ModuleType moduleType(long at) {
        return ModuleTypes.numbered((int) (word(at, 1) >>> 32) & 0xff);
    }

    int coldBytes(long at) {
        return (int) word(at, 1);
    }
}

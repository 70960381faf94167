package dev.balsa.node.engine;

import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.module.ModuleView;
import dev.balsa.node.engine.value.ValueSpace;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** A key that is missing or holds a value of one module type, opened for one command. Owned by the engine thread. */
public final class ModuleKey {
    private final Database database;
    private final ModuleType type;
    private final byte[] array;
    private final int offset;
    private final int length;
    private long ref;

    /** @param ref the reference of the key, or {@link Keyspace#MISSING} */
    public ModuleKey(Database database, ModuleType type, byte[] array, int offset, int length, long ref) {
        this.database = database;
        this.type = type;
        this.array = array;
        this.offset = offset;
        this.length = length;
        this.ref = ref;
    }

    public boolean exists() {
        return ref != Keyspace.MISSING;
    }

    public long ref() {
        return ref;
    }

    public ModuleType type() {
        return type;
    }

    public ValueSpace space() {
        return database.keyspace().space();
    }

    public MemoryAccount account() {
        return database.keyspace().account();
    }

    public ModuleView view() {
        return database.entry(ref).module();
    }

    /** Returns the large value for changing it. */
    public ModuleValue forWrite() {
        return (ModuleValue) database.largeForWrite(ref);
    }

    /** Runs a change of the large value that may change its {@link ModuleValue#tags}. */
    public void retag(Runnable change) {
        database.untag(ref);
        try {
            change.run();
        } finally {
            database.tag(ref);
        }
    }

    /** Announces that the large value is about to be changed in place, by a command that may still undo that. */
    public void overwriting() {
        database.overwriting(array, offset, length);
    }

    /** Resizes the packed value, makes it writable in place, and returns the offset of its bytes. */
    public long resize(int bytes) {
        ref = database.resizePacked(array, offset, length, 1 + bytes);
        return database.valueOffset(ref) + 1;
    }

    /** Replaces the value with a packed one, and keeps the TTL. */
    public void put(byte[] packed, int from, int bytes) {
        put(packed, from, bytes, deadlineMillis());
    }

    /** Replaces the value, and keeps the TTL. The keyspace then owns {@code value}, and may pack and free it. */
    public void put(ModuleValue value) {
        put(value, deadlineMillis());
    }

    /** @param deadlineMillis the expiry time; 0 = none */
    public void put(ModuleValue value, long deadlineMillis) {
        byte[] packed = value.packed();
        if (packed == null) {
            ref = database.putLarge(array, offset, length, ValueType.MODULE, value, deadlineMillis);
        } else {
            value.discard();
            put(packed, 0, packed.length, deadlineMillis);
        }
    }

    private void put(byte[] packed, int from, int bytes, long deadlineMillis) {
        ref = database.putPacked(array, offset, length, ValueType.MODULE, false, 1 + bytes, deadlineMillis);
        long at = database.valueOffset(ref);
        database.segment().set(ValueLayout.JAVA_BYTE, at, (byte) ModuleTypes.number(type));
        MemorySegment.copy(packed, from, database.segment(), ValueLayout.JAVA_BYTE, at + 1, bytes);
    }

    private long deadlineMillis() {
        return exists() ? database.expireAtMillis(ref) : 0;
    }

    public void remove() {
        boolean _ = database.remove(array, offset, length);
        ref = Keyspace.MISSING;
    }
}

package dev.balsa.node.engine;

import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.module.ModuleView;
import dev.balsa.node.engine.value.LargeValue;
import java.lang.foreign.MemorySegment;

/** A key and its value as stored in memory. The provider reuses the instance. */
public interface EntryView {
    ValueType type();

    /** The expiry time in Unix milliseconds; 0 = none. */
    long expireAtMillis();

    /** Returns a copy of the key. */
    byte[] key();

    MemorySegment segment();

    long keyOffset();

    int keyLength();

    /**
     * True if a string is stored as a number ({@link #integer}); otherwise offset and length apply, as for packed
     * values.
     */
    boolean isInteger();

    long integer();

    long valueOffset();

    int valueLength();

    /** True if the value is large; see {@link #large}. */
    boolean isLarge();

    LargeValue large();

    /**
     * True if fields of the hash have or had TTLs. A packed hash then consists of the key's own expiry time (8 bytes),
     * followed by {@link dev.balsa.node.engine.value.PackedFields} triples of field, value and expiry time (0 = none).
     * Expired fields may be among them.
     */
    boolean hasFieldExpiry();

    /** True if a packed set is an intset. Packed hashes are PackedFields; all other packed values are listpacks. */
    boolean isIntset();

    /** True if a string has the encoding raw, although SET would give its bytes another one. */
    boolean isShortRawString();

    /** Returns a value of the type {@link ValueType#MODULE}. */
    default ModuleView module() {
        return isLarge() ? ((ModuleValue) large()).view() : ModuleView.packed(segment(), valueOffset(), valueLength());
    }

    /** Returns the lower-case word for the type in reports. */
    default String typeLabel() {
        return type() == ValueType.MODULE ? module().type().label() : type().shown();
    }
}

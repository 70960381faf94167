package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.TableValue;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * The read accessors of {@link Database}, by reference. A reference is valid until the next change to any database of
 * the keyspace. Owned by the engine thread.
 */
public abstract sealed class References permits KeyPlaces {
    final Keyspace keyspace;
    final Slabs slabs;
    final Blobs blobs;
    /** Number of the database. */
    int index;
    /** True while expired data is being removed. That changes no reply, and each replica does it at its own pace. */
    boolean housekeeping;

    private final BlobView entry;
    private AccessPolicy accessPolicy = AccessPolicy.RECENCY;

    References(Keyspace keyspace, int index) {
        this.keyspace = keyspace;
        this.index = index;
        slabs = keyspace.slabs();
        blobs = keyspace.blobs();
        entry = new BlobView(blobs, keyspace.large()::get);
    }

    public Keyspace keyspace() {
        return keyspace;
    }

    public ValueType type(long ref) {
        int flags = blobs.flags(at(ref));
        return Blobs.isCold(flags) ? keyspace.stubs().type(at(ref)) : ValueType.ofCode(Blobs.type(flags));
    }

    /**
     * True if the value is in the disk tier. Only {@link Database#findKey} and the methods that visit or sample keys
     * return such a reference. It gives the name, the type, the TTL, the size and the access statistics of the key.
     */
    public boolean isCold(long ref) {
        return Blobs.isCold(blobs.flags(at(ref)));
    }

    /** Returns the name in the reply of TYPE. */
    public String typeName(long ref) {
        return type(ref) == ValueType.MODULE
                ? moduleType(ref).name()
                : type(ref).shown();
    }

    /** Returns the lower-case word for the type in reports. */
    public String typeLabel(long ref) {
        return type(ref) == ValueType.MODULE
                ? moduleType(ref).label()
                : type(ref).shown();
    }

    private ModuleType moduleType(long ref) {
        return isCold(ref)
                ? keyspace.stubs().moduleType(at(ref))
                : entry(ref).module().type();
    }

    /** Redis' name: int, embstr, raw, listpack, intset, hashtable, quicklist, skiplist, stream. */
    public String encoding(long ref) {
        int flags = blobs.flags(at(ref));
        boolean large = Blobs.isLarge(flags);
        return switch (ValueType.ofCode(Blobs.type(flags))) {
            case STRING -> Blobs.isInteger(flags) ? "int" : Blobs.form(flags) == Blobs.EMBSTR ? "embstr" : "raw";
            case LIST -> large ? "quicklist" : "listpack";
            case SET -> large ? "hashtable" : Blobs.isIntset(flags) ? "intset" : "listpack";
            case ZSET -> large ? "skiplist" : "listpack";
            case HASH -> large ? "hashtable" : Blobs.form(flags) == Blobs.TIMED ? "listpackex" : "listpack";
            case STREAM -> "stream";
            case MODULE -> entry(ref).module().type().encoding();
        };
    }

    /** The expiry time in Unix milliseconds; 0 = none. */
    public long expireAtMillis(long ref) {
        return blobs.ownExpiry(at(ref));
    }

    /** The memory that offsets refer to. */
    public MemorySegment segment() {
        return blobs.memory();
    }

    /** Returns a copy of the key. */
    public byte[] key(long ref) {
        return blobs.key(at(ref));
    }

    /** Copies as much of the key as fits, and returns the number of bytes. */
    public int copyKey(long ref, byte[] into) {
        int length = Math.min(into.length, keyLength(ref));
        MemorySegment.copy(segment(), ValueLayout.JAVA_BYTE, keyOffset(ref), into, 0, length);
        return length;
    }

    public long keyOffset(long ref) {
        return blobs.keyOffset(at(ref));
    }

    public int keyLength(long ref) {
        return blobs.keyLength(at(ref));
    }

    /** True if the string is stored as a number ({@link #integer}); otherwise its bytes are at {@link #valueOffset}. */
    public boolean isInteger(long ref) {
        return Blobs.isInteger(blobs.flags(at(ref)));
    }

    public long integer(long ref) {
        return blobs.integer(at(ref));
    }

    public long valueOffset(long ref) {
        return blobs.valueOffset(at(ref));
    }

    /** Length of a string's or packed value's bytes at {@link #valueOffset} (not for numbers). */
    public int valueLength(long ref) {
        return blobs.valueLength(at(ref));
    }

    public EncodingLimits limits() {
        return keyspace.limits();
    }

    /** True if the value is large ({@link #large}); otherwise it is packed at {@link #valueOffset}. */
    public boolean isLarge(long ref) {
        return Blobs.isLarge(blobs.flags(at(ref)));
    }

    /** True if a packed set is an intset. Packed hashes are PackedFields; all other packed values are listpacks. */
    public boolean isIntset(long ref) {
        return Blobs.isIntset(blobs.flags(at(ref)));
    }

    /** True if fields of the hash have or had TTLs. */
    boolean hasFieldExpiry(long ref) {
        return blobs.hasFieldExpiry(at(ref));
    }

    /** Returns a large value for reading. */
    public LargeValue large(long ref) {
        return keyspace.large().get(at(ref));
    }

    void index(int number) {
        index = number;
    }

    /** Records that a key is about to change or has changed. */
    void changed(byte[] key, int offset, int length) {
        changed(key, offset, length, false, Keyspace.MISSING);
    }

    /**
     * @param created whether the key is new
     * @param old the value that is being replaced or removed, or MISSING
     */
    void changed(byte[] key, int offset, int length, boolean created, long old) {
        if (housekeeping) {
            return;
        }
        keyspace.countChange();
        if (keyspace.observer().isActive()) {
            keyspace.observer().changed(index, key, offset, length);
        }
        KeyChanges changes = keyspace.changes();
        if (changes != null) {
            changes.changed(index, key, offset, length, created, old == Keyspace.MISSING ? null : type(old));
        }
    }

    /** See {@link KeyObserver#overwriting}. */
    void overwriting(byte[] key, int offset, int length) {
        if (keyspace.observer().isActive()) {
            keyspace.observer().overwriting(index, key, offset, length);
        }
    }

    /** Records a key miss and returns {@link Keyspace#MISSING}. */
    long missed(byte[] key, int offset, int length) {
        KeyChanges changes = keyspace.changes();
        if (changes != null) {
            changes.missed(index, key, offset, length);
        }
        return Keyspace.MISSING;
    }

    /** Records a change to the live key with this reference. */
    void changed(long ref) {
        if (accessPolicy == AccessPolicy.MODIFICATION && !housekeeping) {
            touchWritten(at(ref));
        }
        if (keyspace.observer().isActive() || keyspace.changes() != null) {
            byte[] name = blobs.key(at(ref));
            changed(name, 0, name.length);
        }
    }

    /**
     * Returns a large value that may be changed until the next snapshot. An earlier result of {@link #large} may be
     * stale afterwards. Each change of a {@link TableValue} must be followed by {@link KeyPlaces#storeRoots}.
     */
    public LargeValue largeForWrite(long ref) {
        changed(ref);
        return largeUnmarked(ref);
    }

    /** As {@link #largeForWrite}, for a write that may be a no-op. If it is not, call {@link #changed(long)} too. */
    LargeValue largeUnmarked(long ref) {
        if (!housekeeping) {
            keyspace.countChange();
        }
        editing(ref);
        return keyspace.large().forWrite(at(ref));
    }

    /** Called before the large value of a key is changed. */
    abstract void editing(long ref);

    /**
     * Preserves the result of {@link #large}, or a string, across changes to the key, so that it can be read in slices.
     * Parts that are changed or removed meanwhile occupy memory twice.
     */
    public Held hold(long ref) {
        return isLarge(ref)
                ? keyspace.large().hold(at(ref))
                : keyspace.strings().hold(ref);
    }

    /** The key and value as stored in memory. The view is reused, and is valid as long as the reference. */
    public EntryView entry(long ref) {
        return entry.moveTo(at(ref));
    }

    /** The memory used by the key, the value and their metadata, in bytes, as if the value were resident. */
    public long memoryBytes(long ref) {
        boolean deadline = Blobs.hasExpiry(blobs.flags(at(ref)));
        long value = isLarge(ref)
                ? large(ref).memoryBytes()
                : isCold(ref) ? keyspace.stubs().coldBytes(at(ref)) : 0;
        return value + slabs.capacity(ref) + Long.BYTES + (deadline ? ExpiryIndex.ENTRY_BYTES : 0);
    }

    /** As {@link #memoryBytes}, for a value that is not large, without the spare capacity of this replica's copy. */
    public long fittedMemoryBytes(long ref) {
        int flags = blobs.flags(at(ref));
        boolean deadline = Blobs.hasExpiry(flags);
        int length = isInteger(ref) ? 0 : valueLength(ref);
        int fitted = Blobs.flags(Blobs.kind(flags), keyLength(ref), length, deadline);
        return Slabs.capacityFor(Blobs.bytes(fitted, keyLength(ref), length))
                + Long.BYTES
                + (deadline ? ExpiryIndex.ENTRY_BYTES : 0);
    }

    // -- access statistics: local to this replica, not replicated state -----------------------------------------

    /** The kind of statistics that this database keeps. */
    public final AccessPolicy accessPolicy() {
        return accessPolicy;
    }

    public final void accessPolicy(AccessPolicy policy) {
        accessPolicy = policy;
    }

    /** Records an access (LRU clock or LFU counter, as configured). */
    public void touch(long ref) {
        if (accessPolicy == AccessPolicy.MODIFICATION) {
            return;
        }
        long at = at(ref);
        int before = blobs.clock(at);
        writeClock(at, before, keyspace.accessClock().touched(accessPolicy, before, keyspace.nowMillis()));
    }

    /** Seconds since the last access. */
    public long idleSeconds(long ref) {
        return keyspace.accessClock().idleSeconds(accessPolicy, blobs.clock(at(ref)), keyspace.nowMillis());
    }

    /** The raw 24 bits from which {@link #idleSeconds} and {@link #frequency} are derived. */
    public int accessClock(long ref) {
        return blobs.clock(at(ref));
    }

    /** Logarithmic access counter, 0 to 255; 0 unless the policy is {@link AccessPolicy#FREQUENCY}. */
    public int frequency(long ref) {
        return keyspace.accessClock().frequency(accessPolicy, blobs.clock(at(ref)), keyspace.nowMillis());
    }

    /** Sets the statistics of a key for RESTORE with IDLETIME. */
    public void setIdleSeconds(long ref, long seconds) {
        int clock = keyspace.accessClock().idle(accessPolicy, seconds, keyspace.nowMillis());
        if (clock >= 0) {
            blobs.writeClock(at(ref), clock);
        }
    }

    /** Sets the statistics of a key for RESTORE with FREQ. */
    public void setFrequency(long ref, int frequency) {
        int clock = keyspace.accessClock().counted(accessPolicy, frequency, keyspace.nowMillis());
        if (clock >= 0) {
            blobs.writeClock(at(ref), clock);
        }
    }

    final void touchWritten(long at) {
        int before = blobs.clock(at);
        writeClock(at, before, keyspace.accessClock().changed(accessPolicy, before, keyspace.nowMillis()));
    }

    private void writeClock(long at, int before, int after) {
        if (after != before) {
            blobs.writeClock(at, after);
        }
    }

    final long at(long ref) {
        slabs.verify(ref);
        return Slabs.offset(ref);
    }

    /** Length of a string, or of a number's text. */
    int stringLength(long ref) {
        return isInteger(ref) ? Decimal.length(integer(ref)) : valueLength(ref);
    }

    /** Copies the bytes of a value from blob to blob. */
    void copyValue(long from, long to) {
        if (Blobs.isInteger(blobs.flags(from))) {
            blobs.writeInteger(to, blobs.integer(from));
        } else {
            long length = blobs.valueLength(from);
            MemorySegment.copy(blobs.memory(), blobs.valueOffset(from), blobs.memory(), blobs.valueOffset(to), length);
        }
    }
}

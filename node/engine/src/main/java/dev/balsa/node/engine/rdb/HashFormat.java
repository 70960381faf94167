package dev.balsa.node.engine.rdb;

import dev.balsa.node.engine.EntryView;
import dev.balsa.node.engine.HashBuilder;
import dev.balsa.node.engine.value.LargeHash;
import dev.balsa.node.engine.value.Listpack;
import dev.balsa.node.engine.value.PackedFields;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.node.engine.value.Ziplist;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/*
 *     4    count, field, value ...        read and written, for large hashes
 *     9    a zipmap                       read (2.4 and older)
 *     13   a ziplist                      read (6.2 and older)
 *     16   a listpack                     read and written
 *     22   as 24, without the first expiry time; times are absolute  read (7.4 release candidates)
 *     23   as 25, without the first expiry time                      read (7.4 release candidates)
 *     24   first expiry (8 bytes), count, { expiry, field, value } ...     read and written, for large hashes;
 *          an expiry is encoded as a length: 0 = none, otherwise its offset from the first expiry plus 1
 *     22   count, { field, value, expiry (8 bytes, -1 = none) } ...       read and written, for Valkey 9
 *     25   first expiry (8 bytes), a listpack of field, value, expiry (0 = none) ..., ascending     read and written
 *
 * zipmap:  count (1)  { length, field, length, spare (1), value, spare bytes } ...  0xff
 *          a length is one byte up to 253, or 254 and four little-endian bytes
 */

/** The RDB encoding of hashes. Stateless. */
final class HashFormat {
    private static final int TYPE_HASH = 4;
    private static final int TYPE_ZIPMAP = 9;
    private static final int TYPE_ZIPLIST = 13;
    private static final int TYPE_LISTPACK = 16;
    private static final int TYPE_TIMED_EARLY = 22;
    private static final int TYPE_TIMED_LISTPACK_EARLY = 23;
    private static final int TYPE_TIMED = 24;
    private static final int TYPE_TIMED_LISTPACK = 25;

    /** The internal code for Valkey's type 22, which differs from Redis' type 22. */
    static final int TYPE_VALKEY_TIMED = 0x100 | TYPE_TIMED_EARLY;

    private static final int OWN_DEADLINE_BYTES = 8;
    /** Redis allows 48 bits. */
    private static final long DEADLINE_MAX_MILLIS = (1L << 48) - 1;

    /** The latest time that Redis and Balsa accept in a command; Valkey accepts any. */
    private static final long SETTABLE_MAX_MILLIS = (1L << 46) - 1;

    private static final int ZIPMAP_WIDE = 254;
    private static final int ZIPMAP_END = 255;

    private HashFormat() {}

    static boolean isKnown(int code) {
        return code == TYPE_HASH
                || code == TYPE_ZIPMAP
                || code == TYPE_ZIPLIST
                || code == TYPE_LISTPACK
                || isTimed(code)
                || code == TYPE_VALKEY_TIMED;
    }

    /** True for the types that version 12 introduced for field expiry. */
    static boolean isTimed(int code) {
        return code >= TYPE_TIMED_EARLY && code <= TYPE_TIMED_LISTPACK;
    }

    static int code(EntryView entry, RdbDialect dialect) {
        int code = code(entry);
        return !isTimed(code)
                ? code
                : dialect == RdbDialect.VALKEY_9 ? TYPE_VALKEY_TIMED : dialect.hasFieldTtls() ? code : TYPE_HASH;
    }

    private static int code(EntryView entry) {
        if (!entry.isLarge()) {
            return entry.hasFieldExpiry() ? TYPE_TIMED_LISTPACK : TYPE_LISTPACK;
        }
        return ((LargeHash) entry.large()).timed() > 0 ? TYPE_TIMED : TYPE_HASH;
    }

    /** Returns whether a field has a TTL. A small hash keeps its encoding when the last TTL is removed. */
    static boolean hasTtl(EntryView entry) {
        if (entry.isLarge() || !entry.hasFieldExpiry()) {
            return code(entry) == TYPE_TIMED;
        }
        PackedFields fields = new PackedFields(entry.segment());
        return fields.integer(fields.next(entry.valueOffset() + OWN_DEADLINE_BYTES, 2)) != 0;
    }

    /** The type code for {@link #writeAt}. */
    static int codeAt(EntryView entry, long millis) {
        int code = code(entry);
        return code == TYPE_TIMED && LiveFields.of((LargeHash) entry.large(), millis).firstExpiry == 0
                ? TYPE_HASH
                : code;
    }

    /** The form hint that makes a reader keep the hash's encoding, or null. */
    static @Nullable String form(EntryView entry) {
        return entry.isLarge() ? Target.HASHTABLE : null;
    }

    static void write(EntryView entry, int code, RdbOutput out) throws IOException {
        if (code != code(entry)) {
            writeConverted(entry, code == TYPE_VALKEY_TIMED, out);
        } else {
            writeAt(entry, 0, out);
        }
    }

    /** Writes a hash without the fields that have expired by {@code millis}. At least one field must be left. */
    static void writeAt(EntryView entry, long millis, RdbOutput out) throws IOException {
        if (!entry.isLarge()) {
            writePacked(entry, millis, out);
            return;
        }
        LargeHash hash = (LargeHash) entry.large();
        StringView view = new StringView(entry.segment());
        LiveFields live = LiveFields.of(hash, millis);
        long first = live.firstExpiry;
        if (first != 0) {
            out.writeLong(first);
        }
        out.writeLength(live.count);
        hash.table().forEach(field -> {
            long deadline = hash.expireAt(field);
            if (isExpired(deadline, millis)) {
                return;
            }
            if (first != 0) {
                out.putLength(deadline == 0 ? 0 : deadline - first + 1);
            }
            out.put(hash.name(field, view));
            out.put(hash.value(field, view));
        });
    }

    /** Writes a hash with field TTLs as Valkey's type 22, or without them as type 4. */
    private static void writeConverted(EntryView entry, boolean withTtls, RdbOutput out) throws IOException {
        StringView view = new StringView(entry.segment());
        if (entry.isLarge()) {
            LargeHash hash = (LargeHash) entry.large();
            out.writeLength(hash.size());
            hash.table().forEach(field -> {
                out.put(hash.name(field, view));
                out.put(hash.value(field, view));
                putValkeyExpiry(withTtls, hash.expireAt(field), out);
            });
            return;
        }
        PackedFields pack = new PackedFields(entry.segment());
        List<Long> fields = new ArrayList<>();
        long end = entry.valueOffset() + entry.valueLength();
        for (long p = entry.valueOffset() + OWN_DEADLINE_BYTES; p < end; p = pack.next(p, 3)) {
            fields.add(p);
        }
        out.writeLength(fields.size());
        for (long field : fields) {
            out.put(view.entry(field));
            out.put(view.entry(pack.next(field)));
            putValkeyExpiry(withTtls, pack.integer(pack.next(field, 2)), out);
        }
    }

    private static void putValkeyExpiry(boolean wanted, long millis, RdbOutput out) {
        try {
            if (wanted) {
                out.writeLong(millis == 0 ? -1 : millis);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void writePacked(EntryView entry, long millis, RdbOutput out) throws IOException {
        PackedFields fields = new PackedFields(entry.segment());
        long from = entry.valueOffset() + (entry.hasFieldExpiry() ? OWN_DEADLINE_BYTES : 0);
        long end = entry.valueOffset() + entry.valueLength();
        if (entry.hasFieldExpiry()) {
            while (isExpired(fields.integer(fields.next(from, 2)), millis)) {
                from = fields.next(from, 3);
            }
            out.writeLong(fields.integer(fields.next(from, 2)));
        }
        int bytes = fields.listpackBytes(from, end);
        MemorySegment pack = out.scratch(bytes);
        fields.toListpack(from, end, pack, 0);
        out.writeValue(pack, 0, bytes);
    }

    private static boolean isExpired(long deadlineMillis, long millis) {
        return deadlineMillis != 0 && deadlineMillis <= millis;
    }

    /** @param firstExpiry 0 if none of the fields has a TTL */
    private record LiveFields(long count, long firstExpiry) {
        static LiveFields of(LargeHash hash, long millis) {
            long[] count = {hash.size()};
            long[] first = {0};
            if (hash.timed() > 0) {
                hash.table().forEach(field -> {
                    long deadline = hash.expireAt(field);
                    if (isExpired(deadline, millis)) {
                        count[0]--;
                    } else if (deadline != 0 && (first[0] == 0 || deadline < first[0])) {
                        first[0] = deadline;
                    }
                });
            }
            return new LiveFields(count[0], first[0]);
        }
    }

    static void read(int code, RdbInput in, Target target) throws IOException {
        store(in, target, hash -> readFields(code, in, target, hash));
    }

    /** Adds the fields of one hash. */
    interface Fields {
        void addTo(HashBuilder hash) throws IOException;
    }

    /** Builds a hash and stores it under the key of the target. A failure changes nothing. */
    static void store(RdbInput in, Target target, Fields fields) throws IOException {
        HashBuilder hash = new HashBuilder(target.database());
        if (target.isPacked()) {
            hash.keepPacked();
        }
        boolean read = false;
        try {
            fields.addTo(hash);
            if (hash.hasTwins()) {
                throw in.problem("a hash has a duplicate field");
            }
            read = true;
        } finally {
            if (!read) {
                hash.discard();
            }
        }
        byte[] key = target.key();
        hash.store(key, 0, key.length, target.deadlineMillis());
    }

    private static void readFields(int code, RdbInput in, Target target, HashBuilder hash) throws IOException {
        switch (code) {
            case TYPE_HASH -> readPlainFields(in, target, hash);
            case TYPE_ZIPMAP -> readZipmap(in, hash);
            case TYPE_TIMED_EARLY -> readTimedFields(in, hash, 1);
            case TYPE_TIMED -> readTimedFields(in, hash, in.readLong());
            case TYPE_VALKEY_TIMED -> readValkeyFields(in, hash);
            case TYPE_TIMED_LISTPACK_EARLY, TYPE_TIMED_LISTPACK -> {
                if (code == TYPE_TIMED_LISTPACK) {
                    in.readLong(); // the first expiry time, which the fields repeat
                }
                in.readString();
                readListpack(in, in.copyOfString(), hash, true);
            }
            case TYPE_ZIPLIST -> {
                in.readString();
                byte[] pack = Ziplist.toListpack(in.string(), in.stringOffset(), in.stringLength());
                if (pack == null) {
                    throw in.problem("a damaged ziplist");
                }
                readListpack(in, pack, hash, false);
            }
            default -> {
                in.readString();
                readListpack(in, in.copyOfString(), hash, false);
            }
        }
    }

    private static void readPlainFields(RdbInput in, Target target, HashBuilder hash) throws IOException {
        int count = in.readCount(2);
        if (target.isForm(Target.HASHTABLE)) {
            hash.makeLarge();
        }
        for (int i = 0; i < count; i++) {
            in.readString();
            byte[] name = in.copyOfString();
            in.readString();
            hash.add(name, in.copyOfString());
        }
    }

    /** @param first the base time: a field's expiry time is {@code first} plus its stored number, minus one */
    private static void readTimedFields(RdbInput in, HashBuilder hash, long first) throws IOException {
        int count = in.readCount(3);
        hash.keepExpiry();
        hash.makeLarge();
        for (int i = 0; i < count; i++) {
            long beyond = in.readLength();
            in.readString();
            byte[] name = in.copyOfString();
            in.readString();
            hash.add(name, in.copyOfString(), beyond == 0 ? 0 : expireAt(in, first + beyond - 1));
        }
    }

    private static void readValkeyFields(RdbInput in, HashBuilder hash) throws IOException {
        int count = in.readCount(2 + Long.BYTES);
        hash.keepExpiry();
        hash.makeLarge();
        for (int i = 0; i < count; i++) {
            in.readString();
            byte[] name = in.copyOfString();
            in.readString();
            byte[] value = in.copyOfString();
            long deadline = in.readLong();
            hash.add(name, value, deadline < 0 ? 0 : Math.clamp(deadline, 1, SETTABLE_MAX_MILLIS));
        }
    }

    private static void readListpack(RdbInput in, byte[] bytes, HashBuilder hash, boolean timed) throws IOException {
        MemorySegment segment = MemorySegment.ofArray(bytes);
        Listpack pack = new Listpack(segment);
        int step = timed ? 3 : 2;
        if (!pack.isValid(0, bytes.length) || pack.count(0) % step != 0) {
            throw in.problem("a damaged listpack");
        }
        if (pack.first(0) == Listpack.NONE) {
            throw in.empty("a hash without fields");
        }
        if (timed) {
            hash.keepExpiry();
        }
        StringView view = new StringView(segment);
        long before = 0;
        for (long p = pack.first(0); p != Listpack.NONE; p = pack.next(p)) {
            byte[] name = view.entry(p).copy();
            p = pack.next(p);
            byte[] value = view.entry(p).copy();
            long deadline = 0;
            if (timed) {
                p = pack.next(p);
                deadline = !pack.isInteger(p) ? -1 : pack.integer(p) == 0 ? 0 : expireAt(in, pack.integer(p));
                long rank = deadline == 0 ? Long.MAX_VALUE : deadline;
                if (deadline < 0 || rank < before) {
                    throw in.problem("the fields of a hash are not sorted by expiry time");
                }
                before = rank;
            }
            hash.add(name, value, deadline);
        }
    }

    /** Validates and returns an expiry time. */
    private static long expireAt(RdbInput in, long millis) throws IOException {
        if (millis <= 0 || millis > DEADLINE_MAX_MILLIS) {
            throw in.problem("invalid expiry time of a hash field: " + millis);
        }
        return millis;
    }

    private static void readZipmap(RdbInput in, HashBuilder hash) throws IOException {
        in.readString();
        byte[] bytes = in.copyOfString();
        int at = 1;
        int fields = 0;
        while (at < bytes.length && (bytes[at] & 0xff) != ZIPMAP_END) {
            int name = zipmapLength(in, bytes, at);
            int nameAt = at + lengthBytes(bytes, at);
            int valueHead = nameAt + name;
            int value = zipmapLength(in, bytes, valueHead);
            int valueAt = valueHead + lengthBytes(bytes, valueHead) + 1;
            at = valueAt + value;
            if (at >= bytes.length) {
                throw in.problem("a damaged zipmap");
            }
            at += bytes[valueAt - 1] & 0xff;
            hash.add(
                    Arrays.copyOfRange(bytes, nameAt, nameAt + name),
                    Arrays.copyOfRange(bytes, valueAt, valueAt + value));
            fields++;
        }
        if (at != bytes.length - 1) {
            throw in.problem("a damaged zipmap");
        }
        if (fields == 0) {
            throw in.empty("a hash without fields");
        }
    }

    private static int lengthBytes(byte[] bytes, int at) {
        return (bytes[at] & 0xff) == ZIPMAP_WIDE ? 5 : 1;
    }

    /** Returns the length at {@code at}, after checking that its string lies within the bytes. */
    private static int zipmapLength(RdbInput in, byte[] bytes, int at) throws IOException {
        int first = at < bytes.length ? bytes[at] & 0xff : ZIPMAP_END;
        long length = first;
        if (first == ZIPMAP_WIDE && at + 5 <= bytes.length) {
            length = (bytes[at + 1] & 0xff)
                    | (bytes[at + 2] & 0xff) << 8
                    | (bytes[at + 3] & 0xff) << 16
                    | (bytes[at + 4] & 0xffL) << 24;
        } else if (first >= ZIPMAP_WIDE) {
            throw in.problem("a damaged zipmap");
        }
        if (at + lengthBytes(bytes, at) + length >= bytes.length) {
            throw in.problem("a damaged zipmap");
        }
        return (int) length;
    }
}

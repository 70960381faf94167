package dev.balsa.node.aof;

import dev.balsa.node.engine.EntryView;
import dev.balsa.node.engine.Snapshot;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.module.SharedContent;
import dev.balsa.node.engine.value.CountedTree;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.IdMap;
import dev.balsa.node.engine.value.Intset;
import dev.balsa.node.engine.value.LargeHash;
import dev.balsa.node.engine.value.LargeSet;
import dev.balsa.node.engine.value.LargeSortedSet;
import dev.balsa.node.engine.value.Listpack;
import dev.balsa.node.engine.value.PackedFields;
import dev.balsa.node.engine.value.QuickList;
import dev.balsa.node.engine.value.Score;
import dev.balsa.node.engine.value.Stream;
import dev.balsa.node.engine.value.StreamConsumer;
import dev.balsa.node.engine.value.StreamGroup;
import dev.balsa.node.engine.value.StreamId;
import dev.balsa.node.engine.value.StreamLookup;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.node.engine.value.Xxh3;
import dev.balsa.proto.slot.Slots;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A 128-bit digest of the client-visible content of keys, independent of their encoding and of the order of set
 * members. A master and its replica have the same digest, regardless of when the replica took its full copy. Immutable.
 *
 * @param high the sum of the first hash of each key
 * @param low the sum of the second hash of each key
 * @param keys the number of keys
 */
public record ContentDigest(long high, long low, long keys) {
    public static final ContentDigest NOTHING = new ContentDigest(0, 0, 0);

    private static final long P0 = 0x9e37_79b9_7f4a_7c15L;
    private static final long P1 = 0xbb67_ae85_84ca_a73bL;
    private static final long P2 = 0x243f_6a88_85a3_08d3L;
    private static final int OWN_DEADLINE_BYTES = 8;
    private static final int HLL_HEADER_BYTES = 16;
    private static final byte[] HLL_MAGIC = {'H', 'Y', 'L', 'L'};

    /** Returns the digest of each key as {@code "db 0 name"} and of each library; reads the view to its end. */
    static Map<String, ContentDigest> byKey(Snapshot snapshot) {
        Map<String, ContentDigest> digests = new HashMap<>();
        snapshot.libraries().forEach((name, code) -> digests.put("library " + name, of(bytes(code), 0)));
        snapshot.forEach((database, entry) -> {
            byte[] key = entry.key();
            digests.put(
                    "db " + database + " " + new String(key, StandardCharsets.ISO_8859_1),
                    of(hash(database, key, entry, true, snapshot.logMillis()), 1));
        });
        return digests;
    }

    /** Visits each library and key, omitting state that Redis does not replicate. Reads the view to its end. */
    static void forEachReplicated(Snapshot snapshot, boolean exact, Consumer<KeyDigest> visitor) {
        snapshot.libraries()
                .forEach((name, code) -> visitor.accept(new KeyDigest(
                        () -> "'" + name + "'",
                        KeyDigest.LIBRARY,
                        "library",
                        name.hashCode(),
                        SharedContent.of(bytes(code)),
                        0)));
        snapshot.forEach((database, entry) -> {
            byte[] key = entry.key();
            visitor.accept(new KeyDigest(
                    () -> "'" + KeyDigest.shown(key) + "' in database " + database,
                    Slots.slot(key, 0, key.length),
                    entry.typeLabel(),
                    bytes(key) + database,
                    entry.type() == ValueType.MODULE
                            ? entry.module().type().sharedContent(entry.module())
                            : SharedContent.of(new Value(entry, exact, true, snapshot.logMillis()).hash()),
                    exact ? entry.expireAtMillis() : Long.signum(entry.expireAtMillis())));
        });
    }

    private static ContentDigest of(long hash, int keys) {
        long[] sum = new long[2];
        add(sum, hash);
        return new ContentDigest(sum[0], sum[1], keys);
    }

    private static long hash(int database, byte[] key, EntryView entry, boolean exact, long now) {
        long deadline = exact ? entry.expireAtMillis() : Long.signum(entry.expireAtMillis());
        long state = fold(P0 ^ database, P1 ^ entry.type().ordinal());
        state = fold(fold(state ^ deadline, P2) ^ bytes(key), P1);
        return fold(state ^ new Value(entry, exact, false, now).hash(), P0);
    }

    /** Returns the digest of the union of two disjoint key sets. */
    public ContentDigest plus(ContentDigest other) {
        return new ContentDigest(high + other.high, low + other.low, keys + other.keys);
    }

    private static void add(long[] sum, long hash) {
        sum[0] += fold(hash ^ P1, P0);
        sum[1] += fold(hash ^ P2, P1);
    }

    private static long bytes(byte[] all) {
        return Xxh3.hash(MemorySegment.ofArray(all), 0, all.length);
    }

    private static long fold(long a, long b) {
        return (a * b) ^ Math.unsignedMultiplyHigh(a, b);
    }

    private static final class Value {
        private final EntryView entry;
        private final boolean exact;
        private final boolean replicatedOnly;
        private final long now;
        private final StringView view;
        private final byte[] digits = new byte[Decimal.LENGTH_MAX];
        private long state = P2;

        Value(EntryView entry, boolean exact, boolean replicatedOnly, long now) {
            this.replicatedOnly = replicatedOnly;
            this.entry = entry;
            this.exact = exact;
            this.now = now;
            view = new StringView(entry.segment());
        }

        long hash() {
            switch (entry.type()) {
                case STRING -> string();
                case LIST -> list();
                case SET -> set();
                case HASH -> fields();
                case ZSET -> sortedSet();
                case STREAM -> stream((Stream) entry.large());
                case MODULE -> next(entry.module().digest());
            }
            return state;
        }

        /** Adds a part whose order matters. */
        private void next(long part) {
            state = fold(state ^ part, P1) + 1;
        }

        /** Adds a part whose order does not matter. */
        private void with(long part) {
            state += fold(part ^ P0, P2);
        }

        /** A number and its decimal text have the same hash. */
        private long text(StringView of) {
            return of.isNumber()
                    ? Xxh3.hash(MemorySegment.ofArray(digits), 0, Decimal.write(of.number(), digits))
                    : Xxh3.hash(of.memory(), of.offset(), of.byteLength());
        }

        /** Redis' PFCOUNT caches its result in the header of a HyperLogLog, and Balsa's does not. */
        private void string() {
            if (entry.isInteger()) {
                next(text(view.number(entry.integer())));
                return;
            }
            int skipped = replicatedOnly
                            && entry.valueLength() >= HLL_HEADER_BYTES
                            && Arrays.equals(
                                    view.bytes(entry.valueOffset(), HLL_MAGIC.length)
                                            .copy(),
                                    HLL_MAGIC)
                    ? HLL_HEADER_BYTES
                    : 0;
            next(text(view.bytes(entry.valueOffset() + skipped, entry.valueLength() - skipped)));
        }

        private void list() {
            if (entry.isLarge()) {
                ((QuickList) entry.large()).forEachChunk((memory, at, _) -> pack(new Listpack(memory), at));
            } else {
                pack(new Listpack(entry.segment()), entry.valueOffset());
            }
        }

        private void pack(Listpack pack, long at) {
            StringView element = new StringView(pack.memory());
            for (long p = pack.first(at); p != Listpack.NONE; p = pack.next(p)) {
                next(text(element.entry(p)));
            }
        }

        private void set() {
            if (entry.isLarge()) {
                LargeSet set = (LargeSet) entry.large();
                set.table().forEach(member -> with(text(set.member(member, view))));
            } else if (entry.isIntset()) {
                Intset set = new Intset(entry.segment());
                for (int i = 0; i < set.count(entry.valueOffset()); i++) {
                    with(text(view.number(set.get(entry.valueOffset(), i))));
                }
            } else {
                Listpack pack = new Listpack(entry.segment());
                for (long p = pack.first(entry.valueOffset()); p != Listpack.NONE; p = pack.next(p)) {
                    with(text(view.entry(p)));
                }
            }
        }

        private void fields() {
            if (entry.isLarge()) {
                LargeHash hash = (LargeHash) entry.large();
                hash.table()
                        .forEach(field -> field(
                                text(hash.name(field, view)), text(hash.value(field, view)), hash.expireAt(field)));
                return;
            }
            PackedFields pack = new PackedFields(entry.segment());
            boolean timed = entry.hasFieldExpiry();
            long end = entry.valueOffset() + entry.valueLength();
            for (long p = entry.valueOffset() + (timed ? OWN_DEADLINE_BYTES : 0);
                    p < end;
                    p = pack.next(p, timed ? 3 : 2)) {
                long value = pack.next(p);
                field(text(view.entry(p)), text(view.entry(value)), timed ? pack.integer(pack.next(value)) : 0);
            }
        }

        /** Skips expired fields, which may or may not have been removed yet. */
        private void field(long name, long value, long deadline) {
            if (deadline == 0 || deadline > now) {
                with(fold(name ^ P1, P0) ^ fold(value ^ deadline, P1));
            }
        }

        private void sortedSet() {
            if (entry.isLarge()) {
                LargeSortedSet set = (LargeSortedSet) entry.large();
                CountedTree.Cursor cursor = new CountedTree.Cursor();
                cursor.seek(set.tree(), 0);
                for (long left = set.size(); left > 0; left--) {
                    member(
                            Xxh3.hash(
                                    set.elements().memory(),
                                    set.elements().nameOffset(cursor.ref()),
                                    set.elements().nameLength(cursor.ref())),
                            cursor.score());
                    if (left > 1) {
                        cursor.next();
                    }
                }
                return;
            }
            Listpack pack = new Listpack(entry.segment());
            for (long p = pack.first(entry.valueOffset()); p != Listpack.NONE; p = pack.next(pack.next(p))) {
                long member = text(view.entry(p));
                byte[] score = view.entry(pack.next(p)).copy();
                member(member, Score.parse(score, 0, score.length));
            }
        }

        private void member(long name, double score) {
            with(fold(name ^ P1, P0) ^ Double.doubleToLongBits(score + 0.0));
        }

        private void stream(Stream stream) {
            next(stream.size());
            next(stream.last());
            if (exact) {
                next(stream.entriesAdded());
                next(stream.maxDeleted());
            }
            stream.forEachEntry(cursor -> {
                StringView words = new StringView(cursor.memory());
                next(cursor.id());
                for (int i = cursor.fieldCount(); i > 0; i--) {
                    cursor.nextField();
                    next(text(words.entry(cursor.field())));
                    next(text(words.entry(cursor.value())));
                }
            });
            for (int i = 0; i < stream.groups(); i++) {
                group(stream, stream.group(i));
            }
        }

        private void next(StreamId id) {
            next(id.ms());
            next(id.seq());
        }

        /** Consumer activity times are not replicated. Before Redis 7, XCLAIM leaves deleted messages pending. */
        private void group(Stream stream, StreamGroup group) {
            next(bytes(group.name()));
            next(group.last());
            if (exact && !replicatedOnly) {
                next(group.entriesRead());
            }
            IdMap pending = group.pending();
            StreamLookup entries = stream.lookup();
            for (long place = pending.first(); place != IdMap.NONE; place = pending.next(place)) {
                StreamId id = new StreamId(pending.ms(place), pending.seq(place));
                if (exact || entries.has(id)) {
                    next(id);
                    // Redis does not replicate a read of the history, which changes these.
                    next(replicatedOnly ? 0 : group.deliveredAt(place));
                    next(replicatedOnly ? 0 : group.deliveries(place));
                    next(bytes(group.ownerName(place)));
                }
            }
            for (int i = 0; i < group.consumers() && !replicatedOnly; i++) {
                StreamConsumer consumer = group.consumer(i);
                with(bytes(consumer.name()));
            }
        }
    }
}

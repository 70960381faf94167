package dev.balsa.node.engine;

import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.LargeHash;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.PackedFields;
import dev.balsa.node.engine.value.StringView;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Locale;

/**
 * A 128-bit digest of a keyspace: the database, name, type, value and expiry time of each live key, and the function
 * libraries. The digest is independent of the order of writes and of encodings. It detects faults, not forgeries.
 *
 * @param high sum over the keys of their first hash
 * @param low sum over the keys of their second hash
 * @param keys how many live keys there are
 */
public record DataDigest(long high, long low, long keys) {
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final long P0 = 0x9e37_79b9_7f4a_7c15L;
    private static final long P1 = 0xbb67_ae85_84ca_a73bL;
    private static final long P2 = 0x243f_6a88_85a3_08d3L;

    /** Returns the digest of a view, which it reads to the end. */
    public static DataDigest of(Snapshot snapshot) {
        Sum sum = new Sum(snapshot.logMillis());
        snapshot.forEach(sum);
        DataDigest digest = new DataDigest(sum.high, sum.low, sum.keys);
        for (byte[] code : snapshot.libraries().values()) {
            digest = digest.plus(0, code, 0, code.length);
        }
        byte[] indexes = snapshot.indexDefinitions();
        return indexes.length == 0 ? digest : digest.plus(0, indexes, 0, indexes.length);
    }

    /** Returns this digest with a further part. The order of parts does not matter, and an empty part adds nothing. */
    public DataDigest plus(long seed, byte[] part, int offset, int length) {
        if (length == 0) {
            return this;
        }
        long hashed = Sum.hash(P2 ^ seed, MemorySegment.ofArray(part), offset, length);
        return new DataDigest(high + Sum.fold(hashed ^ P1, P0), low + Sum.fold(hashed ^ P2, P1), keys);
    }

    /** 32 hexadecimal digits. */
    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%016x%016x", high, low);
    }

    private static final class Sum implements Snapshot.Visitor, LargeValue.Content {
        private final byte[] digits = new byte[Decimal.LENGTH_MAX];
        private final MemorySegment digitsSegment = MemorySegment.ofArray(digits);
        private long high;
        private long low;
        private long keys;
        private long state;
        private final long logMillis;

        Sum(long logMillis) {
            this.logMillis = logMillis;
        }

        @Override
        public void visit(int database, EntryView entry) {
            long state = fold(P0 ^ database, P1 ^ entry.type().ordinal());
            state = fold(state ^ entry.expireAtMillis(), P2);
            state = hash(state, entry.segment(), entry.keyOffset(), entry.keyLength());
            if (entry.hasFieldExpiry()) {
                state = liveFields(state, entry);
            } else if (entry.type() == ValueType.MODULE) {
                state = fold(state ^ entry.module().digest(), P1);
            } else if (entry.isLarge()) {
                this.state = state;
                entry.large().content(this);
                state = this.state;
            } else {
                state = entry.isInteger()
                        ? hash(state, digitsSegment, 0, Decimal.write(entry.integer(), digits))
                        : hash(state, entry.segment(), entry.valueOffset(), entry.valueLength());
            }
            high += fold(state ^ P1, P0);
            low += fold(state ^ P2, P1);
            keys++;
        }

        /** Skips expired fields: their removal is local housekeeping, so they may or may not be present. */
        private long liveFields(long before, EntryView entry) {
            state = before;
            if (entry.isLarge()) {
                LargeHash hash = (LargeHash) entry.large();
                StringView view = new StringView(entry.segment());
                hash.table().forEach(field -> {
                    long deadline = hash.expireAt(field);
                    if (deadline == 0 || deadline > logMillis) {
                        text(hash.name(field, view));
                        text(hash.value(field, view));
                        number(deadline);
                    }
                });
                return state;
            }
            PackedFields pack = new PackedFields(entry.segment());
            StringView view = new StringView(entry.segment());
            long end = entry.valueOffset() + entry.valueLength();
            for (long p = entry.valueOffset() + Blobs.OWN_DEADLINE_BYTES; p < end; p = pack.next(p, 3)) {
                long value = pack.next(p);
                long deadline = pack.integer(pack.next(value));
                if (deadline == 0 || deadline > logMillis) {
                    text(view.entry(p));
                    text(view.entry(value));
                    number(deadline);
                }
            }
            return state;
        }

        private void text(StringView view) {
            if (view.isNumber()) {
                state = hash(state, digitsSegment, 0, Decimal.write(view.number(), digits));
            } else {
                state = hash(state, view.memory(), view.offset(), view.byteLength());
            }
        }

        @Override
        public void bytes(MemorySegment memory, long offset, int length) {
            state = hash(state, memory, offset, length);
        }

        @Override
        public void number(long value) {
            state = fold(state ^ value, P1);
        }

        private static long hash(long start, MemorySegment memory, long offset, int length) {
            long state = start ^ length;
            long at = offset;
            int left = length;
            for (; left >= 8; left -= 8, at += 8) {
                state = fold(state ^ memory.get(LONG, at), P1);
            }
            long rest = 0;
            for (int i = 0; i < left; i++) {
                rest |= (memory.get(ValueLayout.JAVA_BYTE, at + i) & 0xffL) << (8 * i);
            }
            return fold(state ^ rest, P2 ^ length);
        }

        private static long fold(long a, long b) {
            return (a * b) ^ Math.unsignedMultiplyHigh(a, b);
        }
    }
}

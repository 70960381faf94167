package dev.balsa.node.engine.rdb;

import dev.balsa.node.engine.AccessPolicy;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.EntryView;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.engine.value.Stream;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/*
 *     type | value | form hint | its length: 4 | idle seconds: 4 | frequency: 2 | "BLSA" | RDB version: 2 | CRC64: 8
 *                  \------------------------ trailer, big-endian ------------------------/
 *
 * Redis, Valkey and DumpPayload stop reading at the end of the value, so they ignore the trailer. A value whose own
 * bytes end like a trailer is incomplete without them, and is therefore not mistaken for one.
 *
 * Apart from the access statistics, all replicas write the same bytes: expired hash fields are left out, whether or not
 * the replica has removed them.
 */

/** A {@link DumpPayload} with a trailer for the properties of a value that its RDB type cannot express. Stateless. */
public final class HintedPayload {
    private static final int MAGIC = 0x424c_5341;
    private static final int FIXED_BYTES = 14;
    private static final int UNKNOWN = -1;

    private record Trailer(String form, int idleSeconds, int frequency) {
        int length() {
            return form.length() + FIXED_BYTES;
        }

        void write(RdbOutput out) throws IOException {
            byte[] bytes = new byte[length()];
            ByteBuffer.wrap(bytes)
                    .put(form.getBytes(StandardCharsets.ISO_8859_1))
                    .putInt(form.length())
                    .putInt(idleSeconds)
                    .putShort((short) frequency)
                    .putInt(MAGIC);
            out.writeBytes(bytes, bytes.length);
        }

        static @Nullable Trailer find(byte[] payload, int offset, int length) {
            int before = length - DumpPayload.FOOTER_BYTES - FIXED_BYTES;
            if (before <= 0) {
                return null;
            }
            ByteBuffer fixed = ByteBuffer.wrap(payload, offset + before, FIXED_BYTES);
            int formBytes = fixed.getInt();
            int idleSeconds = fixed.getInt();
            int frequency = fixed.getShort();
            return fixed.getInt() != MAGIC || formBytes < 0 || formBytes >= before
                    ? null
                    : new Trailer(
                            new String(payload, offset + before - formBytes, formBytes, StandardCharsets.ISO_8859_1),
                            idleSeconds,
                            frequency);
        }
    }

    private HintedPayload() {}

    /** Returns the reply of DUMP, which has a trailer only if it needs one, or null above {@code most} bytes. */
    public static byte @Nullable [] dump(Database database, long ref, int most) {
        EntryView entry = database.entry(ref);
        String form = mayNeedForm(database, ref) ? ValueFormat.form(entry) : null;
        return write(
                database, ref, code(database, ref), most, form == null ? null : new Trailer(form, UNKNOWN, UNKNOWN));
    }

    private static boolean mayNeedForm(Database database, long ref) {
        EncodingLimits limits = database.limits();
        return switch (database.type(ref)) {
            case STRING, MODULE -> false;
            case LIST, STREAM -> true;
            case HASH -> database.hashes().size(ref) <= limits.hashMaxListpackEntries();
            case SET ->
                !database.isLarge(ref)
                        || database.large(ref).size()
                                <= Math.max(limits.setMaxIntsetEntries(), limits.setMaxListpackEntries());
            case ZSET -> database.isLarge(ref) && database.large(ref).size() <= limits.zsetMaxListpackEntries();
        };
    }

    /**
     * Returns a payload that keeps the value's encoding under any limits, or null above {@code most} bytes.
     *
     * @param withStatistics whether to include this replica's access statistics, which does not change the length
     */
    public static byte @Nullable [] copy(Database database, long ref, int most, boolean withStatistics) {
        boolean recency = database.accessPolicy() != AccessPolicy.FREQUENCY;
        // The type itself holds the active times, for a group whose cluster version ignores the trailer.
        int code = database.type(ref) == ValueType.STREAM
                ? StreamFormat.wholeCode((Stream) database.large(ref))
                : code(database, ref);
        return write(
                database,
                ref,
                code,
                most,
                new Trailer(
                        Objects.requireNonNullElse(ValueFormat.form(database.entry(ref)), ""),
                        withStatistics && recency ? (int) database.idleSeconds(ref) : UNKNOWN,
                        withStatistics && !recency ? database.frequency(ref) : UNKNOWN));
    }

    private static int code(Database database, long ref) {
        EntryView entry = database.entry(ref);
        return entry.type() == ValueType.HASH
                ? HashFormat.codeAt(entry, database.keyspace().logMillis())
                : ValueFormat.code(entry, RdbDialect.BALSA);
    }

    private static byte @Nullable [] write(Database database, long ref, int code, int most, @Nullable Trailer trailer) {
        EntryView entry = database.entry(ref);
        long millis = database.keyspace().logMillis();
        return DumpPayload.limited(code, most, out -> {
            if (entry.type() == ValueType.HASH) {
                HashFormat.writeAt(entry, millis, out);
            } else if (!tryWriteAsInteger(entry, out)) {
                ValueFormat.write(entry, code, out);
            }
            if (trailer != null) {
                trailer.write(out);
            }
        });
    }

    /** A replica that has loaded an older snapshot may store as a number what the others store as text. */
    private static boolean tryWriteAsInteger(EntryView entry, RdbOutput out) throws IOException {
        if (entry.type() != ValueType.STRING || entry.isInteger() || entry.valueLength() > Decimal.LENGTH_MAX) {
            return false;
        }
        byte[] text = entry.segment()
                .asSlice(entry.valueOffset(), entry.valueLength())
                .toArray(ValueLayout.JAVA_BYTE);
        if (!Decimal.isCanonical(text, 0, text.length)) {
            return false;
        }
        out.writeInteger(Decimal.parse(text, 0, text.length));
        return true;
    }

    /** As {@link DumpPayload#restore}, and applies the trailer if there is one. */
    public static DumpPayload.Restored restore(
            byte[] payload, int offset, int length, Database database, byte[] key, long deadlineMillis) {
        Trailer trailer = Trailer.find(payload, offset, length);
        if (trailer == null
                || DumpPayload.restore(
                                payload,
                                offset,
                                length,
                                trailer.length(),
                                new Target(database, key, deadlineMillis, trailer.form))
                        != DumpPayload.Restored.DONE) {
            return DumpPayload.restore(payload, offset, length, database, key, deadlineMillis);
        }
        long ref = database.keyspace().atTime(0, () -> database.find(key, 0, key.length));
        if (ref != Keyspace.MISSING && trailer.idleSeconds >= 0) {
            database.setIdleSeconds(ref, trailer.idleSeconds);
        }
        if (ref != Keyspace.MISSING && trailer.frequency >= 0) {
            database.setFrequency(ref, trailer.frequency);
        }
        return DumpPayload.Restored.DONE;
    }
}

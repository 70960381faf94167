package dev.balsa.node.engine.rdb;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.EntryView;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.engine.value.Stream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import org.jspecify.annotations.Nullable;

/**
 * The serialized value of one key for DUMP and RESTORE: type, value in RDB format, RDB version (two bytes), and a CRC64
 * of these. Stateless.
 */
public final class DumpPayload {
    static final int FOOTER_BYTES = 2 + RdbFormat.CHECKSUM_BYTES;

    private DumpPayload() {}

    /** The outcome of a RESTORE. */
    public enum Restored {
        DONE,
        /** "DUMP payload version or checksum are wrong". */
        WRONG_VERSION_OR_CHECKSUM,
        /** "Bad data format". */
        BAD_FORMAT
    }

    /** The payload of a live key. */
    public static byte[] dump(Database database, long ref) {
        return dump(database.entry(ref));
    }

    /** As the other overload, but returns null, without buffering it all, if the payload exceeds {@code most} bytes. */
    public static byte @Nullable [] dump(Database database, long ref, int most) {
        EntryView entry = database.entry(ref);
        int code = ValueFormat.code(entry, RdbDialect.BALSA);
        return limited(code, most, out -> ValueFormat.write(entry, code, out));
    }

    static byte @Nullable [] limited(int code, int most, Body body) {
        try {
            return payload(code, most, body);
        } catch (RdbOutput.TooLongException e) {
            return null;
        }
    }

    /** The payload of a key and value. */
    public static byte[] dump(EntryView entry) {
        return dump(entry, RdbDialect.BALSA);
    }

    /** Returns the closest payload that a dialect can express. */
    public static byte[] dump(EntryView entry, RdbDialect dialect) {
        int code = ValueFormat.code(entry, dialect);
        return payload(code, out -> ValueFormat.write(entry, code, out));
    }

    /** The length of a payload without its type, version and checksum. */
    public static long valueLength(EntryView entry) {
        try {
            var out = new RdbOutput(Channels.newChannel(OutputStream.nullOutputStream()), RdbProgress.NONE, false);
            ValueFormat.write(entry, ValueFormat.code(entry, RdbDialect.BALSA), out);
            return out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The payload of a string without bytes. */
    public static byte[] ofEmptyString() {
        return payload(RdbFormat.TYPE_STRING, out -> out.writeByte(0));
    }

    /** The payload of an empty stream with the consumer groups of the given stream. */
    public static byte[] dumpGroups(Stream stream) {
        int code = StreamFormat.wholeCode(stream);
        return payload(code, out -> StreamFormat.writeWithoutEntries(stream, code, out));
    }

    /** As {@link #dump}, but includes the active times of stream consumers, which Redis 7.0 cannot read. */
    public static byte[] dumpWhole(EntryView entry) {
        if (entry.isLarge() && entry.large() instanceof Stream stream) {
            int code = StreamFormat.wholeCode(stream);
            return payload(code, out -> StreamFormat.write(stream, code, out));
        }
        return dump(entry);
    }

    interface Body {
        void write(RdbOutput out) throws IOException;
    }

    private static byte[] payload(int code, Body body) {
        return payload(code, Integer.MAX_VALUE, body);
    }

    private static byte[] payload(int code, int most, Body body) {
        RdbOutput out = new RdbOutput(64, most);
        try {
            write(code, body, out);
        } catch (IOException e) {
            throw new UncheckedIOException("Memory cannot fail", e);
        }
        return out.toByteArray();
    }

    static void write(int code, Body body, RdbOutput out) throws IOException {
        out.writeByte(code & 0xff);
        body.write(out);
        out.writeShort(RdbFormat.version(code));
        out.writeChecksum();
    }

    /** True if the checksum of {@code payload[offset, offset + length)} is correct. Every version is accepted. */
    public static boolean verify(byte[] payload, int offset, int length) {
        if (length < FOOTER_BYTES) {
            return false;
        }
        int end = offset + length;
        long written = 0;
        for (int i = 1; i <= RdbFormat.CHECKSUM_BYTES; i++) {
            written = (written << 8) | (payload[end - i] & 0xff);
        }
        return written == 0
                        && version(payload, end) >= RdbFormat.VERSION_HASH_TEMPLATES
                        && version(payload, end) < RdbFormat.VERSION_VALKEY
                || written == Crc64.update(0, payload, offset, end - RdbFormat.CHECKSUM_BYTES);
    }

    private static int version(byte[] payload, int end) {
        return (payload[end - FOOTER_BYTES] & 0xff) | ((payload[end - FOOTER_BYTES + 1] & 0xff) << 8);
    }

    /** Returns whether a payload claims a version far beyond those of Redis and Valkey. */
    public static boolean hasUnknownVersion(byte[] payload, int offset, int length) {
        return length > FOOTER_BYTES && version(payload, offset + length) >= 2 * RdbFormat.VERSION_VALKEY;
    }

    /** Returns the previous release's refusal of a payload that requires cluster version 3; null for any other. */
    public static @Nullable Restored refusalBeforeRedis8(byte[] payload, int offset, int length) {
        if (length <= FOOTER_BYTES) {
            return length == FOOTER_BYTES && version(payload, offset + length) > RdbFormat.VERSION_FIELD_EXPIRY
                    ? Restored.WRONG_VERSION_OR_CHECKSUM
                    : null;
        }
        return version(payload, offset + length) > RdbFormat.VERSION_FIELD_EXPIRY
                ? Restored.WRONG_VERSION_OR_CHECKSUM
                : (payload[offset] >= RdbFormat.TYPE_STREAM_4 || payload[offset] == RdbFormat.TYPE_MODULE)
                                && verify(payload, offset, length)
                        ? Restored.BAD_FORMAT
                        : null;
    }

    /** True if a payload holds a stream that no dialect below {@link RdbDialect#REDIS_8_8} can express. */
    public static boolean hasStreamExtensions(byte[] payload, int offset) {
        return payload[offset] == RdbFormat.TYPE_STREAM_5;
    }

    /** Returns the name of the module type in a payload, whatever its version; empty for any other payload. */
    public static String moduleName(byte[] payload, int offset, int length) {
        if (length <= FOOTER_BYTES) {
            return "";
        }
        ModuleType builtIn = ModuleTypes.ofRdbType(payload[offset]);
        if (builtIn != null) {
            return builtIn.name();
        }
        try {
            RdbInput in = new RdbInput(payload, offset, length - FOOTER_BYTES);
            return in.readByte() == RdbFormat.TYPE_MODULE ? ModuleFormat.name(in.readLength()) : "";
        } catch (IOException truncated) {
            return "";
        }
    }

    /** Returns whether the payload is that of a stream or a module type, whose root may be on the heap. */
    public static boolean isObject(byte[] payload, int offset) {
        return StreamFormat.isKnown(payload[offset])
                || payload[offset] == RdbFormat.TYPE_MODULE
                || payload[offset] == RdbFormat.TYPE_ARRAY;
    }

    /**
     * Sets {@code key} (the whole array) to the payload's value, replacing any existing value. Nothing has changed
     * unless the result is DONE.
     */
    public static Restored restore(
            byte[] payload, int offset, int length, Database database, byte[] key, long deadlineMillis) {
        return restore(payload, offset, length, 0, new Target(database, key, deadlineMillis, null));
    }

    /** @param trailerBytes the bytes before the footer that are not part of the value */
    static Restored restore(byte[] payload, int offset, int length, int trailerBytes, Target target) {
        if (!verify(payload, offset, length)) {
            return Restored.WRONG_VERSION_OR_CHECKSUM;
        }
        RdbInput in = new RdbInput(payload, offset, length - FOOTER_BYTES - trailerBytes);
        try {
            int type = in.readByte();
            boolean valkey = version(payload, offset + length) >= RdbFormat.VERSION_VALKEY;
            ValueFormat.read(
                    valkey ? RdbFormat.ofValkey(type) : type,
                    in,
                    target.database(),
                    target.key(),
                    target.deadlineMillis(),
                    target.form());
        } catch (IOException e) {
            return Restored.BAD_FORMAT;
        }
        return Restored.DONE;
    }
}

package dev.balsa.node.engine.rdb;

import dev.balsa.node.engine.EntryView;
import dev.balsa.node.engine.Snapshot;
import dev.balsa.node.engine.ValueType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/*
 *     "REDIS0010"
 *     AUX   redis-ver, redis-bits, ctime, used-mem, aof-base, balsa-forms, then the caller's fields
 *     FUNCTION2  code                                             for each library
 *     SELECTDB n   RESIZEDB keys expires                          for each database with keys
 *         [AUX balsa-next form]  [EXPIRETIME_MS millis]  type  key  value
 *                                                     for each key, in the snapshot's order
 *     EOF   CRC64 of everything before it, little-endian
 *
 * Replicas write their keys in the same order, because a snapshot's order depends only on the keys. Their files may
 * still differ: one replica may store a value as text that another, restored from a file, stores as a number.
 * DataDigest compares states.
 */

/**
 * Writes a snapshot as an RDB file of the lowest version that has all its types: 10, which redis-server 7.0 loads,
 * unless a value needs more. Used by one thread: the snapshot's reader.
 */
public final class RdbWriter {
    /** The Redis version whose formats and replies Balsa follows; tools display it. */
    private static final String REDIS_VERSION = "7.2.0";

    private final RdbOutput out;
    private final Snapshot snapshot;
    private final RdbSaveOptions options;
    private int database = -1;
    private int version = RdbFormat.VERSION;

    private RdbWriter(Snapshot snapshot, RdbOutput out, RdbSaveOptions options) {
        this.snapshot = snapshot;
        this.out = out;
        this.options = options;
    }

    /**
     * Writes a new file, syncs it and returns its length. The caller must fsync the directory after renaming the file.
     * The snapshot is read but not closed.
     */
    public static long save(Snapshot snapshot, Path file, RdbSaveOptions options) throws IOException {
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            long bytes = write(snapshot, channel, options);
            channel.force(true);
            return bytes;
        }
    }

    /** Writes to a channel, without forcing it; returns the number of bytes. */
    public static long write(Snapshot snapshot, FileChannel channel, RdbSaveOptions options) throws IOException {
        return write(snapshot, channel, options, true);
    }

    /** Like {@link #write(Snapshot, FileChannel, RdbSaveOptions)}, with the function libraries but no keys. */
    public static long writeFunctions(Snapshot snapshot, FileChannel channel, RdbSaveOptions options)
            throws IOException {
        return write(snapshot, channel, options, false);
    }

    private static long write(Snapshot snapshot, FileChannel channel, RdbSaveOptions options, boolean keys)
            throws IOException {
        RdbOutput out = new RdbOutput(channel, options.progress(), options.compress());
        RdbWriter writer = new RdbWriter(snapshot, out, options);
        try {
            return writer.write(keys);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private long write(boolean keys) throws IOException {
        byte[] magic = RdbFormat.magic(RdbFormat.VERSION);
        out.writeBytes(magic, magic.length);
        writeField("redis-ver", REDIS_VERSION);
        writeField("redis-bits", 64);
        writeField("ctime", options.createdSeconds());
        writeField("used-mem", options.usedBytes());
        writeField("aof-base", 0);
        writeField(RdbFormat.FORMS_FIELD, 1);
        if (snapshot.indexDefinitions().length > 0) {
            out.writeByte(RdbFormat.OPCODE_AUX);
            out.writeString(RdbFormat.INDEXES_FIELD);
            out.writeString(snapshot.indexDefinitions(), snapshot.indexDefinitions().length);
        }
        options.fields().writeTo((name, value, offset, length) -> {
            out.writeByte(RdbFormat.OPCODE_AUX);
            out.writeString(name);
            out.writeString(MemorySegment.ofArray(value), offset, length);
        });
        for (byte[] code : snapshot.libraries().values()) {
            FunctionPayload.write(code, out);
        }
        if (keys) {
            snapshot.forEach(this::visit);
        }
        out.writeByte(RdbFormat.OPCODE_EOF);
        if (version != RdbFormat.VERSION) {
            out.replaceStart(magic, RdbFormat.magic(version));
        }
        out.writeChecksum();
        return out.flush();
    }

    private void writeField(String name, String value) throws IOException {
        out.writeByte(RdbFormat.OPCODE_AUX);
        out.writeString(name);
        out.writeString(value);
    }

    private void writeField(String name, long value) throws IOException {
        out.writeByte(RdbFormat.OPCODE_AUX);
        out.writeString(name);
        out.writeInteger(value);
    }

    private void visit(int ofDatabase, EntryView entry) {
        try {
            if (ofDatabase != database) {
                database = ofDatabase;
                out.writeByte(RdbFormat.OPCODE_SELECT_DB);
                out.writeLength(database);
                out.writeByte(RdbFormat.OPCODE_RESIZE_DB);
                out.writeLength(snapshot.size(database));
                out.writeLength(snapshot.sizeWithExpiry(database));
            }
            writeEntry(entry);
            out.keyDone();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void writeEntry(EntryView entry) throws IOException {
        int code = ValueFormat.code(entry, options.dialect());
        String lacking = entry.type() == ValueType.MODULE
                ? options.lacks().apply(entry.module().type())
                : null;
        if (lacking != null) {
            options.lost().accept(lacking);
            return;
        }
        version = Math.max(version, RdbFormat.version(code));
        boolean lossy = options.dialect() != RdbDialect.BALSA
                && code != HashFormat.TYPE_VALKEY_TIMED
                && code != ValueFormat.code(entry, RdbDialect.BALSA);
        String form = ValueFormat.form(entry);
        if (lossy && entry.type() != ValueType.HASH) {
            options.lost().accept(RdbDialect.STREAM_EXTENSIONS);
        } else if (lossy && HashFormat.hasTtl(entry)) {
            options.lost().accept(RdbDialect.FIELD_TTLS);
        } else if (form != null) {
            writeField(RdbFormat.NEXT_FIELD, form);
        }
        long deadline = entry.expireAtMillis();
        if (deadline != 0) {
            out.writeByte(RdbFormat.OPCODE_EXPIRE_MILLIS);
            out.writeLong(deadline);
        }
        out.writeByte(code & 0xff);
        out.writeString(entry.segment(), entry.keyOffset(), entry.keyLength());
        ValueFormat.write(entry, code, out);
    }
}

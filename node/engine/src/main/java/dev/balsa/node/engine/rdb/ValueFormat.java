package dev.balsa.node.engine.rdb;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.EntryView;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.engine.value.Stream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of a value after its type code, in RDB files and DUMP payloads. Delegates to one class per type.
 * Stateless.
 */
final class ValueFormat {
    /** The form hint for a short string that was changed in place. */
    private static final String RAW = "raw";

    private ValueFormat() {}

    /** The type code with which the value will be written. */
    static int code(EntryView entry, RdbDialect dialect) {
        return switch (entry.type()) {
            case STRING -> RdbFormat.TYPE_STRING;
            case LIST -> ListFormat.code();
            case SET -> SetFormat.code(entry);
            case HASH -> HashFormat.code(entry, dialect);
            case ZSET -> SortedSetFormat.code(entry);
            case STREAM -> StreamFormat.code((Stream) entry.large(), dialect);
            case MODULE -> entry.module().type().rdbType();
        };
    }

    /**
     * Returns the form hint, or null: information beyond the type code that a replica needs to reproduce the value's
     * encoding, and that Redis does not need. A file stores it in the AUX field {@link RdbFormat#NEXT_FIELD} before the
     * key.
     */
    static @Nullable String form(EntryView entry) {
        return switch (entry.type()) {
            case LIST -> ListFormat.form(entry);
            case SET -> SetFormat.form(entry);
            case HASH -> HashFormat.form(entry);
            case ZSET -> SortedSetFormat.form(entry);
            case STREAM -> StreamFormat.form((Stream) entry.large());
            case STRING -> entry.isShortRawString() ? RAW : null;
            case MODULE -> null;
        };
    }

    /** Writes a value, without its code. */
    static void write(EntryView entry, int code, RdbOutput out) throws IOException {
        switch (entry.type()) {
            case STRING -> {
                if (entry.isInteger()) {
                    out.writeInteger(entry.integer());
                } else {
                    out.writeValue(entry.segment(), entry.valueOffset(), entry.valueLength());
                }
            }
            case LIST -> ListFormat.write(entry, out);
            case SET -> SetFormat.write(entry, out);
            case HASH -> HashFormat.write(entry, code, out);
            case ZSET -> SortedSetFormat.write(entry, out);
            case STREAM -> StreamFormat.write((Stream) entry.large(), code, out);
            case MODULE -> ModuleFormat.write(entry.module(), out);
        }
    }

    /** True if values with this type code can be read. That of modules also depends on the ID that follows. */
    static boolean isKnown(int code) {
        return code == RdbFormat.TYPE_STRING
                || ListFormat.isKnown(code)
                || SetFormat.isKnown(code)
                || HashFormat.isKnown(code)
                || HashTemplates.isKnown(code)
                || SortedSetFormat.isKnown(code)
                || StreamFormat.isKnown(code)
                || ModuleTypes.ofRdbType(code) != null;
    }

    /**
     * Reads a value and stores it under {@code key}, replacing any existing value. Nothing has changed if this throws.
     *
     * @param deadlineMillis the expiry time; 0 = none
     * @param form the writer's result of {@link #form}: empty if there was no hint, null if the writer does not use
     *     hints
     */
    static void read(int code, RdbInput in, Database database, byte[] key, long deadlineMillis, @Nullable String form)
            throws IOException {
        in.limitExpansion(database.keyspace().account().heapBytes());
        if (code == RdbFormat.TYPE_STRING && in.isLongStringNext()) {
            in.readLongString(database.keyspace(), length -> database.putString(key, length, deadlineMillis));
        } else if (code == RdbFormat.TYPE_STRING && RAW.equals(form)) {
            in.readString();
            database.setRaw(key, 0, key.length, in.string(), in.stringOffset(), in.stringLength(), deadlineMillis);
        } else if (code == RdbFormat.TYPE_STRING) {
            in.readString();
            database.setString(key, 0, key.length, in.string(), in.stringOffset(), in.stringLength(), deadlineMillis);
        } else if (ListFormat.isKnown(code)) {
            ListFormat.read(code, in, database, key, deadlineMillis, form);
        } else if (SetFormat.isKnown(code)) {
            SetFormat.read(code, in, new Target(database, key, deadlineMillis, form));
        } else if (HashFormat.isKnown(code)) {
            HashFormat.read(code, in, new Target(database, key, deadlineMillis, form));
        } else if (HashTemplates.isKnown(code)) {
            in.hashTemplates().readHash(code, new Target(database, key, deadlineMillis, form));
        } else if (SortedSetFormat.isKnown(code)) {
            SortedSetFormat.read(code, in, database, key, deadlineMillis, form);
        } else if (StreamFormat.isKnown(code)) {
            StreamFormat.read(code, in, database, key, deadlineMillis, form);
        } else if (code == RdbFormat.TYPE_MODULE) {
            ModuleFormat.read(in.readLength(), in, new Target(database, key, deadlineMillis, form));
        } else {
            ModuleType type = ModuleTypes.ofRdbType(code);
            if (type == null) {
                throw in.problem("unsupported value type " + code + " (" + RdbFormat.typeName(code) + ")");
            }
            ModuleFormat.read(type, type.version(), in, new Target(database, key, deadlineMillis, form));
        }
    }
}

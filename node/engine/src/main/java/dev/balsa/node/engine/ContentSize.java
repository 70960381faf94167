package dev.balsa.node.engine;

import dev.balsa.node.engine.module.ModuleOutput;
import dev.balsa.node.engine.module.ModuleView;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.Stream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;

/** Estimates the memory of a value from its content, so that all replicas get the same figure. Used once. */
public final class ContentSize implements LargeValue.Content, ModuleOutput {
    /** Smaller collections get a flat rate, because a replica may have packed them. */
    private static final int MEASURED_FROM_BYTES = 64 << 10;

    private static final int SMALL_BYTES = 1 << 10;

    private long total;

    private ContentSize() {}

    /** Reads the whole value, unless it is a string. */
    public static long of(Database db, long ref) {
        if (db.type(ref) == ValueType.STRING) {
            return db.isInteger(ref) ? Decimal.length(db.integer(ref)) : db.valueLength(ref);
        }
        ContentSize size = new ContentSize();
        if (db.type(ref) == ValueType.HASH) {
            db.hashes()
                    .forEach(
                            ref,
                            (field, value) ->
                                    size.total += MemoryAccount.ELEMENT_BYTES + field.length() + value.length());
        } else if (db.type(ref) == ValueType.MODULE) {
            size.add(db.entry(ref).module());
        } else if (db.isLarge(ref)) {
            db.large(ref).content(size);
        }
        return size.total < MEASURED_FROM_BYTES ? SMALL_BYTES : size.total;
    }

    /** Returns the number of heap objects that a copy of the value is charged for. */
    public static long objects(Database db, long ref) {
        if (db.type(ref) != ValueType.STREAM) {
            return db.type(ref) == ValueType.MODULE ? 1 : 0;
        }
        Stream stream = Streams.at(db, ref);
        long objects = 1;
        for (int i = 0; i < stream.groups(); i++) {
            objects += 1 + stream.group(i).consumers();
        }
        return objects;
    }

    private void add(ModuleView value) {
        try {
            value.type().write(value, this);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void bytes(MemorySegment memory, long offset, int length) {
        total += MemoryAccount.ELEMENT_BYTES + length;
    }

    @Override
    public boolean readsBytes() {
        return false;
    }

    @Override
    public void number(long value) {
        total += Long.BYTES;
    }

    @Override
    public void writeUnsigned(long value) {
        total += Integer.BYTES;
    }

    @Override
    public void writeDouble(double value) {
        total += Double.BYTES;
    }

    @Override
    public void beginString(long length) {
        total += length;
    }

    @Override
    public void append(MemorySegment from, long offset, int length) {}
}

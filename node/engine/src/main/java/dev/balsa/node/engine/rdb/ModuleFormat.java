package dev.balsa.node.engine.rdb;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.engine.module.ModuleInput;
import dev.balsa.node.engine.module.ModuleOutput;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.module.ModuleView;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/*
 *     module      nine letters of 6 bits, then the module's 10-bit version        encoded as a length
 *     kind value  kind value ...  0                                               the kind determines the value's form
 */

/** The RDB encoding of the values of module types. Stateless. */
final class ModuleFormat {
    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    private static final int NAME_LETTERS = 9;
    private static final int LETTER_BITS = 6;
    private static final int VERSION_BITS = 10;

    private ModuleFormat() {}

    static String name(long id) {
        StringBuilder name = new StringBuilder();
        for (int i = NAME_LETTERS - 1; i >= 0; i--) {
            name.append(LETTERS.charAt((int) (id >>> (VERSION_BITS + i * LETTER_BITS)) & (LETTERS.length() - 1)));
        }
        return name.toString();
    }

    private static long id(ModuleType type) {
        long letters = 0;
        for (int i = 0; i < NAME_LETTERS; i++) {
            letters = letters << LETTER_BITS | LETTERS.indexOf(type.name().charAt(i));
        }
        return letters << VERSION_BITS | type.version();
    }

    static void write(ModuleView value, RdbOutput out) throws IOException {
        Output fields = new Output(out, hasKinds(value.type()));
        if (fields.hasKinds) {
            out.writeLength(id(value.type()));
        }
        value.type().write(value, fields);
        fields.kind(RdbFormat.MODULE_EOF);
    }

    private static boolean hasKinds(ModuleType type) {
        return type.rdbType() == RdbFormat.TYPE_MODULE;
    }

    /** Returns the type that can read the values with this ID, or null. */
    static @Nullable ModuleType typeOf(long id) {
        ModuleType type = ModuleTypes.named(name(id));
        return type != null && type.reads(version(id)) ? type : null;
    }

    private static int version(long id) {
        return (int) id & ((1 << VERSION_BITS) - 1);
    }

    /** Reads the fields that follow a module's ID, and stores the value. Nothing has changed if this throws. */
    static void read(long id, RdbInput in, Target target) throws IOException {
        ModuleType type = typeOf(id);
        if (type == null) {
            throw in.problem("unsupported module type " + name(id) + ", version " + version(id));
        }
        read(type, version(id), in, target);
    }

    /** Reads the fields of a value, and stores it. Nothing has changed if this throws. */
    static void read(ModuleType type, int version, RdbInput in, Target target) throws IOException {
        Input fields = new Input(in, type);
        ModuleValue value;
        try {
            value = type.read(fields, version, target.database().keyspace().space());
        } catch (ModuleException e) {
            throw fields.problem(e.line());
        }
        try {
            fields.expect(RdbFormat.MODULE_EOF);
        } catch (IOException e) {
            value.discard();
            throw e;
        }
        new ModuleKey(target.database(), type, target.key(), 0, target.key().length, Keyspace.MISSING)
                .put(value, target.deadlineMillis());
    }

    private record Output(RdbOutput out, boolean hasKinds) implements ModuleOutput {
        void kind(int kind) throws IOException {
            if (hasKinds) {
                out.writeLength(kind);
            }
        }

        @Override
        public void writeUnsigned(long value) throws IOException {
            kind(RdbFormat.MODULE_UNSIGNED);
            out.writeLength(value);
        }

        @Override
        public void writeDouble(double value) throws IOException {
            kind(RdbFormat.MODULE_DOUBLE);
            out.writeLong(Double.doubleToLongBits(value));
        }

        @Override
        public void beginString(long length) throws IOException {
            kind(RdbFormat.MODULE_STRING);
            out.writeLength(length);
        }

        @Override
        public void append(MemorySegment from, long offset, int length) throws IOException {
            out.writeBytes(from, offset, length);
        }
    }

    private record Input(RdbInput in, ModuleType type) implements ModuleInput {
        void expect(int kind) throws IOException {
            if (hasKinds(type) && in.readLength() != kind) {
                throw problem("a field is missing or of the wrong kind");
            }
        }

        @Override
        public long readUnsigned() throws IOException {
            expect(RdbFormat.MODULE_UNSIGNED);
            return in.readLength();
        }

        @Override
        public long readBits() throws IOException {
            expect(RdbFormat.MODULE_DOUBLE);
            return in.readLong();
        }

        @Override
        public ByteBuffer readString() throws IOException {
            expect(RdbFormat.MODULE_STRING);
            in.readString();
            return ByteBuffer.wrap(in.string(), in.stringOffset(), in.stringLength());
        }

        @Override
        public void readString(Parts parts) throws IOException {
            expect(RdbFormat.MODULE_STRING);
            in.readString(parts);
        }

        @Override
        public IOException problem(String text) {
            return in.problem("a value of type " + type.name() + " cannot be loaded: " + text);
        }
    }
}

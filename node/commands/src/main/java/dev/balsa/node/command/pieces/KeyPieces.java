package dev.balsa.node.command.pieces;

import dev.balsa.node.engine.EntryView;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.module.ModuleView;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.engine.rdb.ModulePayload;
import dev.balsa.node.engine.value.CountedTree;
import dev.balsa.node.engine.value.Elements;
import dev.balsa.node.engine.value.LargeHash;
import dev.balsa.node.engine.value.LargeSet;
import dev.balsa.node.engine.value.LargeSortedSet;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.Listpack;
import dev.balsa.node.engine.value.QuickList;
import dev.balsa.node.engine.value.Stream;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.node.type.array.ArrayReader;
import dev.balsa.node.type.array.LargeArray;
import dev.balsa.proto.resp.RedisDouble;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/*
 *     small      RESTORE name <payload>
 *     string     APPEND name <1 MiB>          APPEND name <1 MiB>  ...
 *     list       RPUSH name e e e ...         RPUSH name e e e ...
 *     stream     RESTORE name <its groups>    XADD name id f v, XADD ...    XSETID name ...
 *     array      ARMSET name i e i e ...      ARSEEK name cursor
 *     module     APPEND name <1 MiB of the payload>  ...       RESTORE name 0 "" REPLACE INPLACE
 *
 * The value's size after each piece is known in advance, so a sender that lost a reply can find out what has arrived.
 */

/** Converts a key's value to commands of moderate size that recreate it. Pure functions. */
public final class KeyPieces {
    /** The size after these commands is not known in advance. */
    public static final long ANY_SIZE = -1;

    private static final int PIECE_BYTES = 1 << 20;
    /** The approximate overhead of an argument. */
    private static final int ARGUMENT_BYTES = 16;

    /** Receives the pieces in order. */
    @FunctionalInterface
    public interface Sink {
        /**
         * @param commands the commands of one piece
         * @param size the value's size after them, as {@link #sizeCommand} reports it; if it equals the size before, or
         *     is {@link #ANY_SIZE}, the commands may be repeated
         */
        void piece(List<byte[][]> commands, long size) throws IOException;
    }

    /**
     * A reference to a value that is not small; the value is not copied.
     *
     * @param large null for a string, whose bytes are at {@code offset}
     */
    public record Value(
            ValueType type,
            MemorySegment memory,
            long offset,
            int length,
            @Nullable LargeValue large) {
        public static Value of(EntryView entry) {
            return entry.isLarge()
                    ? new Value(entry.type(), entry.segment(), 0, 0, entry.large())
                    : new Value(entry.type(), entry.segment(), entry.valueOffset(), entry.valueLength(), null);
        }
    }

    /** The sink for the pieces, and their size. */
    private record Out(Sink sink, int pieceBytes) {}

    private KeyPieces() {}

    /** Returns whether a single RESTORE of moderate size can recreate the value. */
    public static boolean isSmall(EntryView entry) {
        return entry.isLarge()
                ? entry.large().memoryBytes() <= PIECE_BYTES
                : entry.isInteger() || entry.type() != ValueType.STRING || entry.valueLength() <= PIECE_BYTES;
    }

    /** The command that returns the size of a value. */
    public static byte[] sizeCommand(EntryView entry) {
        return word(
                switch (entry.type()) {
                    case STRING -> "STRLEN";
                    case MODULE -> entry.module().large() instanceof LargeArray ? "ARCOUNT" : "STRLEN";
                    case LIST -> "LLEN";
                    case SET -> "SCARD";
                    case HASH -> "HLEN";
                    case ZSET -> "ZCARD";
                    case STREAM -> "XLEN";
                });
    }

    /** Emits the pieces that recreate a value that is not small. The key {@code name} must not exist. */
    public static void make(EntryView entry, byte[] name, Sink sink) throws IOException {
        make(Value.of(entry), name, PIECE_BYTES, sink);
    }

    /** Like {@link #make(EntryView, byte[], Sink)}, with pieces of about {@code pieceBytes}. */
    public static void make(Value value, byte[] name, int pieceBytes, Sink sink) throws IOException {
        Out out = new Out(sink, pieceBytes);
        try {
            switch (value.large) {
                case null -> string(value, name, out);
                case QuickList list -> list(list, new Piece(out, "RPUSH", name));
                case LargeSet set -> set(set, value.memory, new Piece(out, "SADD", name));
                case LargeHash hash -> hash(hash, value.memory, name, out);
                case LargeSortedSet set -> sortedSet(set, new Piece(out, "ZADD", name));
                case LargeArray array -> array(array, name, out);
                case ModuleValue module -> module(module.view(), name, out);
                default -> stream((Stream) value.large, name, out);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static void string(Value value, byte[] name, Out out) throws IOException {
        for (int from = 0; from < value.length; from += out.pieceBytes) {
            int to = Math.min(value.length, from + out.pieceBytes);
            byte[] part = bytes(value.memory, value.offset + from, to - from);
            out.sink.piece(List.<byte[][]>of(new byte[][] {word("APPEND"), name, part}), to);
        }
    }

    private static void module(ModuleView value, byte[] name, Out out) throws IOException {
        long[] size = {0};
        ModulePayload.dump(value, bytes -> {
            while (bytes.hasRemaining()) {
                byte[] part = new byte[Math.min(bytes.remaining(), out.pieceBytes)];
                bytes.get(part);
                size[0] += part.length;
                out.sink.piece(List.<byte[][]>of(new byte[][] {word("APPEND"), name, part}), size[0]);
            }
        });
        out.sink.piece(
                List.<byte[][]>of(
                        new byte[][] {word("RESTORE"), name, word("0"), word(""), word("REPLACE"), word("INPLACE")}),
                ANY_SIZE);
    }

    private static void array(LargeArray array, byte[] name, Out out) throws IOException {
        Piece piece = new Piece(out, "ARMSET", name);
        ArrayReader reader = new ArrayReader(array.view());
        for (boolean more = reader.ceiling(0); more; more = reader.next()) {
            piece.add(
                    word(Long.toUnsignedString(reader.index())), reader.value().copy());
        }
        piece.end();
        byte[][] seek = {word("ARSEEK"), name, word(Long.toUnsignedString(array.cursor()))};
        out.sink.piece(List.<byte[][]>of(seek), array.size());
    }

    private static void list(QuickList list, Piece piece) {
        list.forEachChunk((memory, at, _) -> {
            Listpack pack = new Listpack(memory);
            StringView view = new StringView(memory);
            for (long p = pack.first(at); p != Listpack.NONE; p = pack.next(p)) {
                piece.add(view.entry(p).copy());
            }
        });
        piece.end();
    }

    private static void set(LargeSet set, MemorySegment memory, Piece piece) {
        StringView view = new StringView(memory);
        set.table().forEach(member -> piece.add(set.member(member, view).copy()));
        piece.end();
    }

    private static void hash(LargeHash hash, MemorySegment memory, byte[] name, Out out) {
        StringView view = new StringView(memory);
        Piece piece = new Piece(out, "HSET", name);
        hash.table()
                .forEach(field -> piece.add(
                        hash.name(field, view).copy(), hash.value(field, view).copy()));
        piece.end();
        if (hash.timed() > 0) {
            Batch batch = new Batch(out);
            batch.size = ANY_SIZE; // a field that has already expired is deleted immediately
            hash.table().forEach(field -> {
                if (hash.expireAt(field) != 0) {
                    batch.add(
                            word("HPEXPIREAT"),
                            name,
                            word(Long.toString(hash.expireAt(field))),
                            word("FIELDS"),
                            word("1"),
                            hash.name(field, view).copy());
                }
            });
            batch.end();
        }
    }

    private static void sortedSet(LargeSortedSet set, Piece piece) {
        Elements elements = set.elements();
        CountedTree.Cursor cursor = new CountedTree.Cursor();
        cursor.seek(set.tree(), 0);
        for (long left = set.size(); left > 0; left--) {
            piece.add(
                    word(RedisDouble.text(cursor.score())),
                    bytes(elements.memory(), elements.nameOffset(cursor.ref()), elements.nameLength(cursor.ref())));
            if (left > 1) {
                cursor.next();
            }
        }
        piece.end();
    }

    private static void stream(Stream stream, byte[] name, Out out) throws IOException {
        out.sink.piece(
                List.<byte[][]>of(
                        new byte[][] {word("RESTORE"), name, word("0"), DumpPayload.dumpGroups(stream), word("REPLACE")
                        }),
                0);
        Batch batch = new Batch(out);
        stream.forEachEntry(cursor -> {
            StringView view = new StringView(cursor.memory());
            byte[][] command = new byte[3 + 2 * cursor.fieldCount()][];
            command[0] = word("XADD");
            command[1] = name;
            command[2] = word(cursor.id().toString());
            for (int i = 3; i < command.length; i += 2) {
                cursor.nextField();
                command[i] = view.entry(cursor.field()).copy();
                command[i + 1] = view.entry(cursor.value()).copy();
            }
            batch.size++;
            batch.add(command);
        });
        batch.add(
                word("XSETID"),
                name,
                word(stream.last().toString()),
                word("ENTRIESADDED"),
                word(Long.toString(stream.entriesAdded())),
                word("MAXDELETEDID"),
                word(stream.maxDeleted().toString()));
        batch.end();
    }

    /** Collects commands and emits them as one piece when they are large enough. */
    private static final class Batch {
        private final Out out;
        private List<byte[][]> commands = new ArrayList<>();
        private long bytes;
        private long size;

        Batch(Out out) {
            this.out = out;
        }

        void add(byte[]... command) {
            commands.add(command);
            for (byte[] word : command) {
                bytes += word.length + ARGUMENT_BYTES;
            }
            if (bytes >= out.pieceBytes) {
                end();
            }
        }

        void end() {
            if (!commands.isEmpty()) {
                try {
                    out.sink.piece(commands, size);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                commands = new ArrayList<>();
                bytes = 0;
            }
        }
    }

    /** One command that collects elements until it is large enough. */
    private static final class Piece {
        private final Batch batch;
        private final byte[] command;
        private final byte[] name;
        private final List<byte[]> words = new ArrayList<>();
        private long bytes;

        Piece(Out out, String command, byte[] name) {
            batch = new Batch(out);
            this.command = word(command);
            this.name = name;
        }

        /** @param element its arguments: a single one, field and value, or score and member */
        void add(byte[]... element) {
            long more = 0;
            for (byte[] word : element) {
                more += word.length + ARGUMENT_BYTES;
            }
            if (bytes + more > batch.out.pieceBytes) {
                end();
            }
            words.addAll(List.of(element));
            bytes += more;
            batch.size++;
        }

        void end() {
            if (!words.isEmpty()) {
                words.addFirst(name);
                words.addFirst(command);
                batch.add(words.toArray(new byte[0][]));
                batch.end();
                words.clear();
                bytes = 0;
            }
        }
    }

    /** Encodes an ASCII argument. */
    public static byte[] word(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    public static byte[] bytes(MemorySegment segment, long offset, int length) {
        byte[] copy = new byte[length];
        MemorySegment.copy(segment, ValueLayout.JAVA_BYTE, offset, copy, 0, length);
        return copy;
    }
}

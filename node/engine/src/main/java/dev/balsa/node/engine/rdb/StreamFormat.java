package dev.balsa.node.engine.rdb;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Streams;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.memory.OutOfSpaceException;
import dev.balsa.node.engine.value.IdMap;
import dev.balsa.node.engine.value.Stream;
import dev.balsa.node.engine.value.StreamConsumer;
import dev.balsa.node.engine.value.StreamGroup;
import dev.balsa.node.engine.value.StreamId;
import dev.balsa.node.engine.value.ValueSpace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/*
 *     for each node:      ID of its first entry (string of 16 bytes, big-endian), listpack (string)
 *     entry count, last ID                                                       an ID is two lengths
 *     first ID, highest deleted ID, entries added                                from type 19 on
 *     for each group:     name, last ID, [entries read: from 19 on]
 *         for each pending entry: ID (16 bytes), delivered at (8 bytes), deliveries
 *         for each consumer: name, seen at (8 bytes), [active at (8 bytes): from 21 on], pending IDs (16 bytes each)
 *         released IDs (16 bytes each), in the order of their release            type 27
 *     seconds, IDs per producer, for each producer: name, { idempotent ID, entry ID } ...    from type 26 on
 *     IDs added, duplicates                                                                  from type 26 on
 *
 * Type 27 is written only for a stream that needs it. Otherwise type 19 is written, which redis-server 7.0 loads, and
 * the consumers' active times are stored in the form hint (ValueFormat): "active" and a number for each consumer, in
 * file order.
 */

/** The RDB encoding of streams. Stateless. */
final class StreamFormat {
    static final int CODE = RdbFormat.TYPE_STREAM_2;
    private static final String ACTIVE = "active";

    private StreamFormat() {}

    static boolean isKnown(int code) {
        return code == RdbFormat.TYPE_STREAM
                || code == RdbFormat.TYPE_STREAM_2
                || code == RdbFormat.TYPE_STREAM_3
                || code == RdbFormat.TYPE_STREAM_4
                || code == RdbFormat.TYPE_STREAM_5;
    }

    // -- writing ------------------------------------------------------------------------------------------------

    /** The lowest type that represents the stream completely. */
    static int wholeCode(Stream stream) {
        return hasExtensions(stream) ? RdbFormat.TYPE_STREAM_5 : form(stream) == null ? CODE : RdbFormat.TYPE_STREAM_3;
    }

    static int code(Stream stream, RdbDialect dialect) {
        return dialect.hasStreamExtensions() && hasExtensions(stream) ? RdbFormat.TYPE_STREAM_5 : CODE;
    }

    private static boolean hasExtensions(Stream stream) {
        boolean found = stream.producers() != null;
        for (int i = 0; i < stream.groups() && !found; i++) {
            found = stream.group(i).releasedCount() > 0;
        }
        return found;
    }

    static void write(Stream stream, int code, RdbOutput out) throws IOException {
        out.writeLength(stream.nodeIds().size());
        try {
            stream.forEachNode((ms, seq, memory, at, bytes) -> writeNode(ms, seq, memory, at, bytes, out));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        out.writeLength(stream.size());
        write(stream.last(), out);
        write(stream.first(), out);
        write(stream.maxDeleted(), out);
        out.writeLength(stream.entriesAdded());
        writeGroups(stream, code, out);
    }

    private static void writeNode(long ms, long seq, MemorySegment memory, long at, int bytes, RdbOutput out) {
        try {
            out.writeLength(StreamId.BYTES);
            out.writeLong(Long.reverseBytes(ms));
            out.writeLong(Long.reverseBytes(seq));
            out.writeValue(memory, at, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes an empty stream with the groups of the given one. */
    static void writeWithoutEntries(Stream stream, int code, RdbOutput out) throws IOException {
        out.writeLength(0);
        out.writeLength(0);
        write(StreamId.ZERO, out);
        write(StreamId.ZERO, out);
        write(StreamId.ZERO, out);
        out.writeLength(0);
        writeGroups(stream, code, out);
    }

    private static void writeGroups(Stream stream, int code, RdbOutput out) throws IOException {
        out.writeLength(stream.groups());
        for (int i = 0; i < stream.groups(); i++) {
            write(stream.group(i), code, out);
        }
        if (code == RdbFormat.TYPE_STREAM_5) {
            ProducerFormat.write(stream.producers(), out);
        }
    }

    private static void write(StreamGroup group, int code, RdbOutput out) throws IOException {
        out.writeString(group.name(), group.name().length);
        write(group.last(), out);
        out.writeLength(group.entriesRead());
        IdMap pending = group.pending();
        out.writeLength(pending.size());
        for (long place = pending.first(); place != IdMap.NONE; place = pending.next(place)) {
            writeRaw(pending, place, out);
            out.writeLong(group.deliveredAt(place));
            out.writeLength(group.deliveries(place));
        }
        List<StreamId> released = group.released();
        boolean substitutes = code != RdbFormat.TYPE_STREAM_5 && !released.isEmpty();
        out.writeLength(group.consumers() + (substitutes ? 1L : 0));
        for (int i = 0; i < group.consumers(); i++) {
            StreamConsumer consumer = group.consumer(i);
            out.writeString(consumer.name(), consumer.name().length);
            out.writeLong(consumer.seenMillis());
            if (code >= RdbFormat.TYPE_STREAM_3) {
                out.writeLong(consumer.activeMillis());
            }
            IdMap ids = consumer.pending();
            out.writeLength(ids.size());
            for (long place = ids.first(); place != IdMap.NONE; place = ids.next(place)) {
                writeRaw(ids, place, out);
            }
        }
        if (substitutes) {
            // Older types have no released entries, so assign them to a consumer with the shortest unused name.
            byte[] name = {};
            while (group.findConsumer(name, 0, name.length) >= 0) {
                name = new byte[name.length + 1];
            }
            out.writeString(name, name.length);
            out.writeLong(0);
        }
        if (substitutes || code == RdbFormat.TYPE_STREAM_5) {
            out.writeLength(released.size());
            for (StreamId id : released) {
                out.writeLong(Long.reverseBytes(id.ms()));
                out.writeLong(Long.reverseBytes(id.seq()));
            }
        }
    }

    private static void write(StreamId id, RdbOutput out) throws IOException {
        out.writeLength(id.ms());
        out.writeLength(id.seq());
    }

    private static void writeRaw(IdMap ids, long place, RdbOutput out) throws IOException {
        out.writeLong(Long.reverseBytes(ids.ms(place)));
        out.writeLong(Long.reverseBytes(ids.seq(place)));
    }

    /** The form hint with the consumers' active times, or null if they all equal the seen times. */
    static @Nullable String form(Stream stream) {
        StringBuilder text = new StringBuilder(ACTIVE);
        boolean differs = false;
        for (int i = 0; i < stream.groups(); i++) {
            StreamGroup group = stream.group(i);
            for (int j = 0; j < group.consumers(); j++) {
                StreamConsumer consumer = group.consumer(j);
                differs |= consumer.activeMillis() != consumer.seenMillis();
                text.append(' ').append(consumer.activeMillis());
            }
        }
        return differs ? text.toString() : null;
    }

    // -- reading ------------------------------------------------------------------------------------------------

    /** Reads a stream and puts it under a key; nothing has changed if this throws. */
    static void read(int code, RdbInput in, Database database, byte[] key, long deadlineMillis, @Nullable String form)
            throws IOException {
        Stream stream = read(code, in, form, database.keyspace().space());
        database.putLarge(key, 0, key.length, ValueType.STREAM, stream, deadlineMillis);
    }

    /** Reads a stream that belongs to no key yet. Its memory is freed if this throws. */
    private static Stream read(int code, RdbInput in, @Nullable String form, ValueSpace space) throws IOException {
        Stream stream = new Stream(space);
        boolean done = false;
        try {
            readEntries(code, in, stream);
            long groups = in.readLength();
            for (long i = 0; i != groups; i++) {
                readGroup(code, in, stream);
            }
            if (code >= RdbFormat.TYPE_STREAM_4) {
                ProducerFormat.read(in, stream);
            }
            if (form != null && !form.isEmpty()) {
                readForm(form, in, stream);
            }
            done = true;
            return stream;
        } catch (OutOfSpaceException e) {
            throw in.problem("a stream does not fit: " + e.getMessage());
        } finally {
            if (!done) {
                while (!stream.isFreed()) {
                    stream.free(Integer.MAX_VALUE);
                }
            }
        }
    }

    private static void readEntries(int code, RdbInput in, Stream stream) throws IOException {
        long nodes = in.readLength();
        for (long i = 0; i != nodes; i++) {
            in.readString();
            if (in.stringLength() != StreamId.BYTES) {
                throw in.problem("the id of a stream's node has " + in.stringLength() + " bytes");
            }
            ByteBuffer id = ByteBuffer.wrap(in.string(), in.stringOffset(), StreamId.BYTES);
            long ms = id.getLong();
            long seq = id.getLong();
            in.readString();
            MemorySegment bytes = MemorySegment.ofArray(in.string());
            if (!stream.addNode(ms, seq, bytes, in.stringOffset(), in.stringLength())) {
                throw in.problem("a stream's node is damaged");
            }
            in.partRead(stream);
        }
        long length = in.readLength();
        StreamId last = readId(in);
        if (length != stream.size()) {
            in.repair("a stream declares " + length + " entries but contains " + stream.size());
        }
        if (stream.last().compareTo(last) > 0) {
            in.repair("a stream has entries after its last ID");
            last = stream.last();
        }
        StreamId maxDeleted = StreamId.ZERO;
        long added = stream.size();
        if (code != RdbFormat.TYPE_STREAM) {
            readId(in); // the first ID, which follows from the entries
            maxDeleted = readId(in);
            added = in.readLength();
        }
        stream.counters(last, maxDeleted, added);
    }

    private static StreamId readId(RdbInput in) throws IOException {
        long ms = in.readLength();
        return new StreamId(ms, in.readLength());
    }

    private static StreamId readRaw(RdbInput in) throws IOException {
        long ms = Long.reverseBytes(in.readLong());
        return new StreamId(ms, Long.reverseBytes(in.readLong()));
    }

    private static void readGroup(int code, RdbInput in, Stream stream) throws IOException {
        in.readString();
        byte[] name = in.copyOfString();
        int missing = stream.findGroup(name, 0, name.length);
        if (missing >= 0) {
            throw in.problem("a stream has two groups of the same name");
        }
        StreamId last = readId(in);
        long entriesRead = code == RdbFormat.TYPE_STREAM ? Streams.entriesUpTo(stream, last) : in.readLength();
        StreamGroup group = stream.addGroup(missing, name, last, entriesRead);
        long pending = in.readLength();
        for (long i = 0; i != pending; i++) {
            StreamId id = readRaw(in);
            long deliveredAt = in.readLong();
            if (!group.restore(id, deliveredAt, in.readLength())) {
                throw in.problem("a stream's group has a duplicate pending ID");
            }
        }
        long consumers = in.readLength();
        long owned = 0;
        for (long i = 0; i != consumers; i++) {
            owned += readConsumer(code, in, group);
        }
        for (long left = code == RdbFormat.TYPE_STREAM_5 ? in.readLength() : 0; left != 0; left--) {
            StreamId id = readRaw(in);
            if (!group.restoreReleased(id)) {
                throw in.problem("a stream's group has released " + id + ", which is not pending or has a consumer");
            }
            owned++;
        }
        if (owned != pending) {
            in.repair("a stream's group has " + (pending - owned) + " pending IDs without a consumer");
            group.removeUnowned();
        }
    }

    private static long readConsumer(int code, RdbInput in, StreamGroup group) throws IOException {
        in.readString();
        byte[] name = in.copyOfString();
        int missing = group.findConsumer(name, 0, name.length);
        if (missing >= 0) {
            throw in.problem("a stream's group has two consumers of the same name");
        }
        long seen = in.readLong();
        long active = code >= RdbFormat.TYPE_STREAM_3 ? in.readLong() : seen;
        StreamConsumer consumer = group.addConsumer(missing, name, seen, active);
        long pending = in.readLength();
        long owned = 0;
        for (long i = 0; i != pending; i++) {
            if (group.restoreOwner(readRaw(in), consumer)) {
                owned++;
            } else {
                in.repair("a consumer's pending ID is not pending in its group, or belongs to another consumer");
            }
        }
        return owned;
    }

    private static void readForm(String form, RdbInput in, Stream stream) throws IOException {
        String[] words = form.split(" ", -1);
        int at = 1;
        try {
            for (int i = 0; i < stream.groups(); i++) {
                StreamGroup group = stream.group(i);
                for (int j = 0; j < group.consumers(); j++) {
                    group.consumer(j).active(Long.parseLong(words[at++]));
                }
            }
        } catch (NumberFormatException | ArrayIndexOutOfBoundsException e) {
            throw in.problem("invalid balsa-next field before a stream: " + form);
        }
        if (at != words.length || !words[0].equals(ACTIVE)) {
            throw in.problem("invalid balsa-next field before a stream: " + form);
        }
    }
}

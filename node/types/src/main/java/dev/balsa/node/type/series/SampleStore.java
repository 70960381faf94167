package dev.balsa.node.type.series;

import dev.balsa.node.engine.memory.Refs;
import dev.balsa.node.engine.memory.Relocator;
import dev.balsa.node.engine.module.ModuleInput;
import dev.balsa.node.engine.module.ModuleOutput;
import dev.balsa.node.engine.value.IdMap;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.ValueSpace;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.Consumer;

/*
 *     chunks   | first time, chunk | first time, chunk | ...      an IdMap
 *                              |
 *                            count: 9 bits, length: 14 bits, reference: 40 bits
 *
 * Appending, and replacing the newest sample, take constant time. Any other change rewrites one chunk. The chunks
 * follow from the commands alone, and a snapshot keeps their bounds, so all replicas have the same ones.
 */
/** The samples of a series, by time. Owned by the engine thread; a snapshot reads the one from which it was forked. */
public final class SampleStore {
    private static final int CHUNK_SAMPLES = 256;
    private static final int CHUNK_MAX_BYTES = CHUNK_SAMPLES * SampleCodec.SAMPLE_MAX_BYTES;
    private static final int ROOM_BYTES = SampleCodec.SAMPLE_MAX_BYTES + SampleCodec.SLACK_BYTES;
    private static final int LENGTH_BITS = 14;

    final IdMap chunks;

    private final ValueSpace space;
    private final boolean isCompressed;

    // The states after the newest sample and before it.
    private final SampleCodec tail;
    private final SampleCodec beforeTail;

    /** The last chunk while it is appended to, or 0. It supersedes the entry in the map, which saves cache misses. */
    private long open;

    private long size;
    private long encodedBytes;
    private long blobBytes;
    /** A copy of the size of {@link #chunks}, so that an append, which is accounted for, need not read the map. */
    private long mapBytes;

    /** The description of a chunk in TS.INFO. */
    public record Summary(long firstTime, long lastTime, int count, int bytes) {}

    SampleStore(ValueSpace space, boolean isCompressed) {
        this(space, isCompressed, new IdMap(space, 1));
    }

    private SampleStore(ValueSpace space, boolean isCompressed, IdMap chunks) {
        this.space = space;
        this.isCompressed = isCompressed;
        this.chunks = chunks;
        tail = codec();
        beforeTail = codec();
    }

    private SampleCodec codec() {
        return new SampleCodec(space.memory(), isCompressed);
    }

    public boolean isCompressed() {
        return isCompressed;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    long size() {
        return size;
    }

    public long chunkCount() {
        return chunks.size();
    }

    /** The length of all chunks, which is the same on all replicas. */
    public long encodedBytes() {
        return encodedBytes;
    }

    /** The time of the newest sample; 0 if there is none. */
    public long lastTime() {
        return tail.time();
    }

    public double lastValue() {
        return tail.value();
    }

    /** Returns the number of samples from one time to another, inclusive. */
    long count(long from, long to) {
        long count = 0;
        for (long place = around(from); place != IdMap.NONE && chunks.ms(place) <= to; place = chunks.next(place)) {
            if (isWithin(place, from, to)) {
                count += count(chunk(place));
            } else {
                Samples samples = decode(place);
                count += Math.max(0, samples.upTo(to) - samples.before(from));
            }
        }
        return count;
    }

    public void forEachChunk(Consumer<Summary> visitor) {
        for (long place = chunks.first(); place != IdMap.NONE; place = chunks.next(place)) {
            Samples samples = decode(place);
            int bytes = length(chunk(place));
            visitor.accept(new Summary(samples.times[0], samples.times[samples.count - 1], samples.count, bytes));
        }
    }

    /** Returns the chunk to which a time belongs. */
    long around(long time) {
        long place = chunks.floor(time, 0);
        return place == IdMap.NONE ? chunks.first() : place;
    }

    /** Returns true only if all samples of a chunk are in a range. */
    private boolean isWithin(long place, long from, long to) {
        long next = chunks.next(place);
        return chunks.ms(place) >= from && (next == IdMap.NONE ? lastTime() : chunks.ms(next) - 1) <= to;
    }

    /** Returns no samples for {@link IdMap#NONE}. */
    Samples decode(long place) {
        if (place == IdMap.NONE) {
            return new Samples(0);
        }
        long chunk = chunk(place);
        return decode(codec().begin(chunks.ms(place)), ref(chunk), count(chunk));
    }

    private static Samples decode(SampleCodec codec, long ref, int count) {
        Samples samples = new Samples(count);
        while (samples.count < count) {
            codec.read(ValueSpace.offset(ref));
            samples.add(codec.time(), codec.value());
        }
        return samples;
    }

    // -- changing ---------------------------------------------------------------------------------------------------

    /** Inserts or replaces a sample. */
    void put(long time, double value) {
        if (size > 0 && time < lastTime()) {
            long place = around(time);
            Samples samples = decode(place);
            samples.put(time, value);
            replace(place, samples);
            return;
        }
        boolean replacesLast = size > 0 && time == lastTime();
        if (replacesLast) {
            tail.set(beforeTail);
        } else if (size == 0 || count(open != 0 ? open : chunk(chunks.last())) == CHUNK_SAMPLES) {
            beginChunk(time);
        }
        int needed = tail.bytes() + ROOM_BYTES;
        if (open == 0 || space.capacity(ref(open)) < needed || !space.changeable(ref(open))) {
            openLast(needed + needed / 2);
        }
        beforeTail.set(tail);
        tail.write(ValueSpace.offset(ref(open)), time, value);
        open = recounted(open, ref(open), tail.bytes(), count(open) + (replacesLast ? 0 : 1));
    }

    /** A chunk is likely to become as long as its predecessor. */
    private void beginChunk(long time) {
        if (size > 0) {
            trim(chunks.last());
        }
        int expected = size == 0 ? 0 : tail.bytes();
        tail.begin(time);
        long _ = chunks.insert(time, 0);
        openLast(expected + ROOM_BYTES);
    }

    /** Moves the last chunk to a blob that can be changed. */
    private void openLast(int capacity) {
        long place = chunks.last();
        long chunk = chunk(place);
        link(place, moved(ref(chunk), tail.bytes(), capacity), length(chunk), count(chunk));
        open = chunk(place);
    }

    /** As {@link LargeValue#touch}: reads both cache lines of this object, then its codecs, then the open chunk. */
    int touch(int depth) {
        if (depth == 0 || open == 0) {
            return (int) open + (isCompressed ? 1 : 0);
        }
        return depth == 1
                ? tail.touch() + beforeTail.touch()
                : space.memory().get(ValueLayout.JAVA_BYTE, ValueSpace.offset(ref(open)) + tail.bytes());
    }

    /** Frees the spare capacity of a chunk. */
    private void trim(long place) {
        long chunk = chunk(place);
        link(
                place,
                moved(ref(chunk), length(chunk), length(chunk) + SampleCodec.SLACK_BYTES),
                length(chunk),
                count(chunk));
    }

    /** Removes the samples from one time to another, inclusive. */
    void remove(long from, long to) {
        long place = around(from);
        while (place != IdMap.NONE && chunks.ms(place) <= to) {
            long next = chunks.next(place);
            long nextTime = next == IdMap.NONE ? -1 : chunks.ms(next);
            Samples kept = decode(isWithin(place, from, to) ? IdMap.NONE : place);
            kept.remove(from, to);
            if (kept.count < count(chunk(place))) {
                replace(place, kept);
            }
            place = next == IdMap.NONE ? IdMap.NONE : chunks.find(nextTime, 0);
        }
    }

    /** Removes the chunks that end before a time, without decoding any. */
    void dropChunksBefore(long time) {
        while (chunks.size() > 1 && chunks.ms(chunks.next(chunks.first())) <= time) {
            unlink(chunks.first());
        }
    }

    private void replace(long place, Samples samples) {
        boolean isLast = place == chunks.last();
        unlink(place);
        int split = samples.count > CHUNK_SAMPLES ? samples.count / 2 : 0;
        insert(samples, 0, split);
        insert(samples, split, samples.count);
        if (isLast) {
            readTail();
        }
    }

    private void insert(Samples samples, int from, int to) {
        if (from == to) {
            return;
        }
        SampleCodec codec = codec().begin(samples.times[from]);
        long ref = allocate((long) (to - from) * SampleCodec.SAMPLE_MAX_BYTES + SampleCodec.SLACK_BYTES);
        for (int i = from; i < to; i++) {
            codec.write(ValueSpace.offset(ref), samples.times[i], samples.values[i]);
        }
        long place = chunks.insert(samples.times[from], 0);
        link(place, ref, codec.bytes(), to - from);
        trim(place);
    }

    private void readTail() {
        long last = chunks.last();
        long chunk = last == IdMap.NONE ? 0 : chunk(last);
        tail.begin(last == IdMap.NONE ? 0 : chunks.ms(last));
        for (int i = 0; i < count(chunk); i++) {
            beforeTail.set(tail);
            tail.read(ValueSpace.offset(ref(chunk)));
        }
    }

    // -- chunks -----------------------------------------------------------------------------------------------------

    private static long ref(long chunk) {
        return chunk & ((1L << Refs.BITS) - 1);
    }

    private static int length(long chunk) {
        return (int) (chunk >>> Refs.BITS) & ((1 << LENGTH_BITS) - 1);
    }

    private static int count(long chunk) {
        return (int) (chunk >>> (Refs.BITS + LENGTH_BITS));
    }

    private long chunk(long place) {
        return open != 0 && place == chunks.last() ? open : chunks.get(place, 0);
    }

    /** Returns the successor of a chunk, and counts the difference. */
    private long recounted(long old, long ref, long length, long count) {
        size += count - count(old);
        encodedBytes += length - length(old);
        return (count << LENGTH_BITS | length) << Refs.BITS | ref;
    }

    private void link(long place, long ref, long length, long count) {
        chunks.set(place, 0, recounted(chunk(place), ref, length, count));
        open = place == chunks.last() ? 0 : open;
        mapBytes = chunks.memoryBytes();
    }

    private void unlink(long place) {
        release(ref(chunk(place)));
        link(place, 0, 0, 0);
        chunks.remove(place);
        mapBytes = chunks.memoryBytes();
    }

    /** Replaces a blob, or 0, with a new one that begins with the same bytes. */
    private long moved(long ref, int bytes, long capacity) {
        long copy = allocate(capacity);
        if (ref != 0) {
            MemorySegment.copy(space.memory(), ValueSpace.offset(ref), space.memory(), ValueSpace.offset(copy), bytes);
            release(ref);
        }
        return copy;
    }

    private long allocate(long bytes) {
        long ref = space.allocate(bytes);
        blobBytes += space.capacity(ref);
        return ref;
    }

    private void release(long ref) {
        blobBytes -= space.capacity(ref);
        space.free(ref);
    }

    // -- RDB fields: the number of chunks, and the first time, the count and the bytes of each ------------------------

    void write(ModuleOutput out) throws IOException {
        out.writeUnsigned(chunks.size());
        for (long place = chunks.first(); place != IdMap.NONE; place = chunks.next(place)) {
            long chunk = chunk(place);
            out.writeUnsigned(chunks.ms(place));
            out.writeUnsigned(count(chunk));
            out.beginString(length(chunk));
            out.append(space.memory(), ValueSpace.offset(ref(chunk)), length(chunk));
        }
    }

    /** Fills an empty store. Each chunk is decoded, checked and encoded again. */
    void read(ModuleInput in) throws IOException {
        long newest = -1;
        for (long left = in.readUnsigned("number of chunks", 0, Long.MAX_VALUE); left > 0; left--) {
            Samples samples = readChunk(in);
            for (int i = 0; i < samples.count; i++) {
                if (samples.times[i] <= newest) {
                    throw in.problem("the samples are not in order");
                }
                newest = samples.times[i];
            }
            insert(samples, 0, samples.count);
        }
        readTail();
    }

    private Samples readChunk(ModuleInput in) throws IOException {
        SampleCodec codec = codec().begin(in.readUnsigned());
        int count = (int) in.readUnsigned("number of samples", 1, CHUNK_SAMPLES);
        MemorySegment bytes = MemorySegment.ofBuffer(in.readString());
        int room = count * SampleCodec.SAMPLE_MAX_BYTES + SampleCodec.SLACK_BYTES;
        if (bytes.byteSize() > Math.min(room, CHUNK_MAX_BYTES)) {
            throw in.problem("a chunk is too long");
        }
        long ref = allocate(room);
        space.memory().asSlice(ValueSpace.offset(ref), room).fill((byte) 0).copyFrom(bytes);
        Samples samples = decode(codec, ref, count);
        release(ref);
        if (codec.bytes() != bytes.byteSize()) {
            throw in.problem("a chunk has the wrong length");
        }
        return samples;
    }

    // -- the whole store --------------------------------------------------------------------------------------------

    SampleStore fork(ValueSpace to) {
        SampleStore twin = new SampleStore(to, isCompressed, chunks.fork(to));
        twin.tail.set(tail);
        twin.beforeTail.set(beforeTail);
        twin.open = open;
        twin.size = size;
        twin.encodedBytes = encodedBytes;
        twin.blobBytes = blobBytes;
        twin.mapBytes = mapBytes;
        return twin;
    }

    SampleStore copy() {
        SampleStore twin = new SampleStore(space.whole(), isCompressed);
        for (long place = chunks.first(); place != IdMap.NONE; place = chunks.next(place)) {
            long chunk = chunk(place);
            long ref = twin.allocate((long) length(chunk) + SampleCodec.SLACK_BYTES);
            MemorySegment.copy(
                    space.memory(),
                    ValueSpace.offset(ref(chunk)),
                    space.memory(),
                    ValueSpace.offset(ref),
                    length(chunk));
            twin.link(twin.chunks.insert(chunks.ms(place), 0), ref, length(chunk), count(chunk));
        }
        twin.readTail();
        return twin;
    }

    /** Frees at most {@code limit} chunks, and returns their number. */
    int free(int limit) {
        int work = 0;
        for (; work < limit && chunks.size() > 0; work++) {
            unlink(chunks.last());
        }
        return work;
    }

    long compact(long position, Relocator relocator) {
        long place = chunks.resume(position);
        for (; place != IdMap.NONE && relocator.hasBudget(); place = chunks.next(place)) {
            chunks.relocate(place, relocator);
            long chunk = chunk(place);
            link(place, relocator.move(ref(chunk)), length(chunk), count(chunk));
        }
        return place == IdMap.NONE ? LargeValue.COMPACTED : place;
    }

    long memoryBytes() {
        return mapBytes + blobBytes;
    }
}

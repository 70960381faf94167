package dev.balsa.node.replica;

import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespLimits;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Commands of many connections that go through the log as one entry, in the order in which they came:
 *
 * <pre>
 *   requests   [SET a] [GET a] [INCR b] [SET c]
 *   entry      [SET a]         [INCR b] [SET c]     what every replica applies
 *   reads              [GET a]                      ride along on the leader: they see the writes before them, and the
 *                                                   commit of the entry proves that the leader still led when they came
 * </pre>
 *
 * An entry without commands is a tick: it moves the log's time. Reused; owned by the group's loop.
 */
final class Batch {
    private static final RespLimits ANY_SIZE = RespLimits.DEFAULT.withBulkMaxBytes(Integer.MAX_VALUE - 64);

    private final EntryWriter entry = new EntryWriter();
    private final RespWriter reads = new RespWriter(256);
    private final RespDecoder decoder = new RespDecoder(ANY_SIZE);
    private Request[] requests = new Request[64];
    /** Where a read's text ends in {@link #reads}; -1 for a command of the entry. */
    private int[] readEnds = new int[64];

    private int size;
    private int writeBytes;
    private boolean tick;
    private LongWrites.@Nullable Write longWrite;
    private int longAt;

    /** Batches to be used again: their arrays have grown to the load. */
    static final class Pool {
        private static final int KEPT_MAX = 16;
        private static final int KEPT_BYTES_MAX = 4 * 1024 * 1024;

        private final ArrayDeque<Batch> spare = new ArrayDeque<>();

        Batch take() {
            Batch batch = spare.poll();
            return batch == null ? new Batch() : batch;
        }

        void giveBack(Batch batch) {
            boolean keep = spare.size() < KEPT_MAX && batch.bytes() <= KEPT_BYTES_MAX;
            batch.reset();
            if (keep) {
                spare.push(batch);
            }
        }
    }

    Batch() {
        entry.reset();
    }

    void addWrite(Request request, Args args) {
        ensureCapacity();
        entry.append(args, request.database());
        if (request.spec().has(CommandFlag.BLOCKING)) {
            entry.waits();
        }
        if (request.sessionId() != 0) {
            entry.sequence(request.sessionId(), request.number());
        }
        writeBytes += args.end() - args.start();
        readEnds[size] = -1;
        requests[size++] = request;
    }

    /** Adds the last word of a write whose bytes the log has already. At most one of them fits. */
    void addLong(LongWrites.Write write) {
        longAt = size;
        addWrite(write.request, write.lastWord());
        entry.parts();
        longWrite = write;
    }

    /** Its commands are looked at under this version of the group's slots, or a later one. */
    Batch under(int slotsVersion) {
        entry.slotsVersion(slotsVersion);
        return this;
    }

    /** Its commands have the effects of Redis 7.2 throughout. */
    void as72() {
        entry.as72();
    }

    void level3() {
        entry.level3();
    }

    /** What request {@code i} has asked for; its entry has {@code words}. */
    Args asked(int i, Args words) {
        return longWrite != null && i == longAt ? longWrite.args : words;
    }

    /** Whose last word is in it, null = nobody's. */
    LongWrites.@Nullable Write longWrite() {
        return longWrite;
    }

    /** Bytes of the commands that the log will get. */
    int writeBytes() {
        return writeBytes;
    }

    void addRead(Request request, Args args) {
        ensureCapacity();
        reads.raw(args.array(), args.start(), args.end() - args.start());
        readEnds[size] = reads.length();
        requests[size++] = request;
    }

    /** Makes an entry of it even if it has no write, so that log time moves. */
    void tick() {
        tick = true;
    }

    boolean isEmpty() {
        return size == 0 && !tick;
    }

    /** Whether nothing in it needs the log. */
    boolean hasNoEntry() {
        return entry.count() == 0 && !tick;
    }

    /** The longest that one of its requests waits to hear what became of it, when the leader is deposed. */
    long outcomeTimeoutMillis() {
        return longWrite != null ? 0
                : Arrays.stream(requests, 0, size).mapToLong(Request::outcomeTimeoutMillis).max().orElse(0);
    }

    int size() {
        return size;
    }

    int bytes() {
        return entry.bytes() + reads.length();
    }

    /** Whether request {@code i} is a read, which is not in the entry. */
    boolean isRead(int i) {
        return readEnds[i] >= 0;
    }

    Request request(int i) {
        return requests[i];
    }

    /** Decodes the read {@code i}, which begins at {@code from}; returns where it ends. */
    int readFrom(int from, int i, Args args) {
        if (decoder.decode(reads.array(), from, readEnds[i], args) != readEnds[i] - from) {
            throw new IllegalStateException("read " + i + " does not decode");
        }
        return readEnds[i];
    }

    /** The entry, to be given to the log; it belongs to the log from then on. */
    ByteBuffer finish(long leaderMillis, long seed) {
        return entry.finish(leaderMillis, seed);
    }

    void reset() {
        Arrays.fill(requests, 0, size, null);
        size = 0;
        writeBytes = 0;
        tick = false;
        longWrite = null;
        entry.reset();
        reads.reset();
    }

    private void ensureCapacity() {
        if (size == requests.length) {
            requests = Arrays.copyOf(requests, size * 2);
            readEnds = Arrays.copyOf(readEnds, size * 2);
        }
    }
}

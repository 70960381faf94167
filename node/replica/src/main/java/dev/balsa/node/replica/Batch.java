package dev.balsa.node.replica;

import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.log.MemoryBudget;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespLimits;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Commands from many connections that are replicated as one log entry, in arrival order:
 *
 * <pre>
 *   requests   [SET a] [GET a] [INCR b] [SET c]
 *   entry      [SET a]         [INCR b] [SET c]     applied by every replica
 *   reads              [GET a]                      run only on the leader: they see the preceding writes, and the
 *                                                   commit of the entry proves that it was the leader when they arrived
 * </pre>
 *
 * An entry without commands is a tick, which advances the log time. Instances are reused. Owned by the group's loop.
 */
final class Batch {
    private static final RespLimits ANY_SIZE = RespLimits.DEFAULT.withBulkMaxBytes(Integer.MAX_VALUE - 64);

    private final EntryWriter entry = new EntryWriter();
    private final RespWriter reads = new RespWriter(256);
    private final RespDecoder decoder = new RespDecoder(ANY_SIZE);
    /** The connections with a read that waits here for an eviction. */
    final Set<Long> evictionReaders = new HashSet<>();

    private Request[] requests = new Request[64];
    /** The run that begins at each position, or null. */
    private @Nullable Run[] runs = new Run[64];
    /** The end offset of each read in {@link #reads}, or -1 for a command that is in the entry. */
    private int[] readEnds = new int[64];

    private int size;
    private int writeBytes;
    private int readBytes;
    private int costly;
    private boolean tick;
    private LongWrites.@Nullable Write longWrite;
    private int longAt;

    /** A pool of batches, whose arrays have already grown to fit the load. */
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
        ensureCapacity(1);
        entry.append(args, request.database());
        if (request.spec().has(CommandFlag.BLOCKING)) {
            entry.waits();
        }
        if (request.sessionId() != 0) {
            entry.sequence(request.sessionId(), request.number());
        }
        writeBytes += args.end() - args.start();
        append(request, -1);
    }

    /** Adds the final command of a long write whose parts are already in the log. A batch holds at most one. */
    void addLong(LongWrites.Write write) {
        longAt = size;
        addWrite(write.request, write.lastWord());
        entry.parts();
        longWrite = write;
    }

    /** Records that the commands were checked against this version of the group's slots, or a later one. */
    Batch under(int slotsVersion) {
        entry.slotsVersion(slotsVersion);
        return this;
    }

    /** Sets the cluster version at which the commands run. */
    void version(ClusterVersion agreed) {
        entry.version(agreed);
    }

    void budget(MemoryBudget limits) {
        entry.budget(limits);
    }

    /** Returns the original arguments of request {@code i}, given its arguments {@code words} in the entry. */
    Args asked(int i, Args words) {
        return longWrite != null && i == longAt ? longWrite.args : words;
    }

    /** Returns the long write that this batch completes, or null. */
    LongWrites.@Nullable Write longWrite() {
        return longWrite;
    }

    /** Returns the size in bytes of the commands that go into the log. */
    int writeBytes() {
        return writeBytes;
    }

    void addRead(Request request, Args args) {
        ensureCapacity(1);
        if (!request.isInRun()) {
            reads.raw(args.array(), args.start(), args.end() - args.start());
        }
        readBytes += args.end() - args.start();
        append(request, reads.length());
    }

    /** Adds a run that has only writes or only reads. */
    void add(Run run) {
        ensureCapacity(run.size());
        Request first = run.request(0);
        if (run.writes() == 0) {
            readBytes += run.bytes().length;
        } else {
            entry.append(run.bytes(), run.size(), first.database());
            if (first.sessionId() != 0) {
                entry.sequence(first.sessionId(), first.number(), run.size());
            }
            writeBytes += run.bytes().length;
        }
        runs[size] = run;
        run.copyRequests(requests, size);
        Arrays.fill(readEnds, size, size + run.size(), run.writes() == 0 ? reads.length() : -1);
        size += run.size();
    }

    private void append(Request request, int readEnd) {
        costly += request.spec().has(CommandFlag.COSTLY) ? 1 : 0;
        readEnds[size] = readEnd;
        requests[size++] = request;
    }

    /** Returns the number of {@link CommandFlag#COSTLY} commands. */
    int costly() {
        return costly;
    }

    /** Forces an entry even if the batch has no write, so that the log time advances. */
    void tick() {
        tick = true;
    }

    boolean isEmpty() {
        return size == 0 && !tick;
    }

    /** Returns whether the batch needs no log entry. */
    boolean hasNoEntry() {
        return entry.count() == 0 && !tick;
    }

    /** Returns the longest time that any of the requests waits for its outcome after the leader has stepped down. */
    long outcomeTimeoutMillis() {
        return longWrite != null
                ? 0
                : Arrays.stream(requests, 0, size)
                        .mapToLong(Request::outcomeTimeoutMillis)
                        .max()
                        .orElse(0);
    }

    int size() {
        return size;
    }

    int bytes() {
        return entry.bytes() + readBytes;
    }

    /** Returns whether request {@code i} is a read, and therefore not in the entry. */
    boolean isRead(int i) {
        return readEnds[i] >= 0;
    }

    Request request(int i) {
        return requests[i];
    }

    /** Returns the run that begins with request {@code i}, or null. */
    @Nullable
    Run run(int i) {
        return runs[i];
    }

    /** Decodes read {@code i}, which starts at {@code from}, and returns its end offset. */
    int readFrom(int from, int i, Args args) {
        if (requests[i].isInRun()) {
            requests[i].args(args);
        } else if (decoder.decode(reads.array(), from, readEnds[i], args) != readEnds[i] - from) {
            throw new IllegalStateException("read " + i + " does not decode");
        }
        return readEnds[i];
    }

    /** Returns the encoded entry. Ownership of the buffer passes to the log. */
    ByteBuffer finish(long leaderMillis, long seed) {
        return entry.finish(leaderMillis, seed);
    }

    void reset() {
        Arrays.fill(requests, 0, size, null);
        Arrays.fill(runs, 0, size, null);
        size = 0;
        writeBytes = 0;
        readBytes = 0;
        costly = 0;
        tick = false;
        longWrite = null;
        evictionReaders.clear();
        entry.reset();
        reads.reset();
    }

    private void ensureCapacity(int more) {
        if (size + more > requests.length) {
            requests = Arrays.copyOf(requests, (size + more) * 2);
            runs = Arrays.copyOf(runs, requests.length);
            readEnds = Arrays.copyOf(readEnds, requests.length);
        }
    }
}

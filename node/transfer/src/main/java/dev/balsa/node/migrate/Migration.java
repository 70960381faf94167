package dev.balsa.node.migrate;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.source.SourceAddress;
import dev.balsa.node.source.SourceLink;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/*
 *     master --- link ---> spool ---> changes ---> target             the target stores its own offsets, so the
 *     master --- link ---> spool ---> changes -----/                   migration resumes there after any failure
 *            \-- copies -> files ---> load --------/
 */

/** Replicates a running Redis, with one or more masters, into a Balsa cluster. Used by one thread. */
public final class Migration {
    private static final int AGAIN_MILLIS = 1_000;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long BACKOFF_MAX_MILLIS = 60_000;

    /** Each copy makes the source fork, so a persistent failure must not be retried forever. */
    private static final int FAILED_COPIES_MAX = 5;

    private final SourceAddress source;
    private final ConnectOptions access;
    private final IndexCopy search;
    private final MigrationTarget target;
    private final Path directory;
    private final boolean replace;
    private final Consumer<String> out;
    /** The appliers, keyed by the slots of their masters. */
    private final Map<String, StreamApplier> takers = new LinkedHashMap<>();

    private long reportedNanos;
    private boolean reached;
    private boolean follows;
    private int failedCopies;

    /**
     * @param source the source, or any of its nodes if it is a cluster
     * @param directory buffers the data that arrives faster than the target applies it
     * @param replace whether the target's existing data may be deleted
     * @param out receives progress messages
     */
    public Migration(
            SourceAddress source,
            ConnectOptions access,
            IndexCopy search,
            MigrationTarget target,
            Path directory,
            boolean replace,
            Consumer<String> out) {
        this.source = source;
        this.access = access;
        this.search = search;
        this.target = target;
        this.directory = directory;
        this.replace = replace;
        this.out = out;
    }

    /** Runs until the migration is finished or aborted. */
    public void run() throws IOException, InterruptedException {
        check();
        try (SourceMasters masters = new SourceMasters(source, access)) {
            long pauseMillis = AGAIN_MILLIS;
            while (true) {
                try {
                    reconcile(masters);
                    pauseMillis = AGAIN_MILLIS;
                } catch (IOException e) {
                    if (!reached) {
                        throw e;
                    }
                    if (failedCopies == FAILED_COPIES_MAX) {
                        throw new UserError(failedCopies + " copies in a row have failed, the last with: "
                                + e.getMessage() + ". See the log of the source, or use --by scan");
                    }
                    // A partial resynchronization is cheap for the source, and its backlog is limited, so retry soon.
                    pauseMillis = Math.min(2 * pauseMillis, failedCopies > 0 ? BACKOFF_MAX_MILLIS : 4 * AGAIN_MILLIS);
                    out.accept("broken     " + e.getMessage() + "; retry in " + pauseMillis / 1000 + " s");
                }
                Thread.sleep(pauseMillis);
            }
        } catch (MigrationTarget.LeftException e) {
            out.accept("done       " + target + " no longer follows " + source);
        } catch (SourceMasters.SlotsMovedException e) {
            stop();
            target.spoil();
            throw new UserError("slots have moved between the masters of the source, so the order of changes is"
                    + " unknown: run the same command again when resharding has finished. It starts with a new full"
                    + " copy");
        } finally {
            stop();
        }
    }

    /** Runs the checks that precede any change. */
    private void check() throws IOException {
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new UserError(directory + " is not a writable directory: specify another one with --spool");
        }
        if (!replace && target.where().id().isEmpty()) {
            target.requireEmpty();
        }
        new Preflight(source, access, search, target, out).run(false, false);
    }

    /** Starts or resumes replication from every master that is not being followed. */
    private void reconcile(SourceMasters all) throws IOException, InterruptedException {
        List<SourceMaster> masters = all.ask();
        if (!takers.isEmpty()
                && !masters.stream().map(SourceMaster::slots).toList().containsAll(takers.keySet())) {
            throw new SourceMasters.SlotsMovedException();
        }
        IOException broken = null;
        for (SourceMaster master : masters) {
            try {
                StreamApplier taker = takers.get(master.slots());
                SourceStream copy = taker != null && isAtIt(master, taker) ? null : follow(master);
                if (copy != null) {
                    copy(all, masters, master, copy);
                    return;
                }
            } catch (IOException e) {
                // Continues with the other masters, because their backlogs are small.
                broken = new IOException(master.address() + ": " + e.getMessage(), e);
            }
        }
        if (broken != null) {
            throw broken;
        }
        report("following  "
                + takers.values().stream().mapToLong(StreamApplier::bytesBehind).sum()
                + " bytes behind, at "
                + String.join(
                        " ",
                        takers.values().stream()
                                .map(taker -> "" + taker.offset())
                                .toList()));
    }

    private boolean isAtIt(SourceMaster master, StreamApplier taker) throws IOException {
        try {
            taker.check();
            return true;
        } catch (IOException e) {
            takers.remove(master.slots());
            taker.close();
            throw e;
        }
    }

    /** Resumes at the target's offset and returns null or, if that is impossible, returns a stream with a full copy. */
    private @Nullable SourceStream follow(SourceMaster master) throws IOException {
        MigrationTarget.Position at;
        SourceStream stream;
        try (MigrationTarget mine = target.of(master)) {
            at = mine.where();
            if (follows && at.id().isEmpty()) {
                throw new MigrationTarget.LeftException();
            }
            boolean known = !at.id().isEmpty() && !at.id().startsWith(MigrationTarget.PART);
            stream = new SourceStream(master.address(), access, known ? SourceMaster.id(at.id()) : "", at.offset());
        }
        reached = true;
        if (stream.answer().copy()) {
            return stream;
        }
        out.accept("following  " + (master.isAlone() ? "" : master.address() + " ") + "from "
                + stream.answer().offset() + " on, the current offset of " + target);
        stream.read(directory);
        take(master, stream, at);
        return null;
    }

    private void take(SourceMaster master, SourceStream stream, MigrationTarget.Position at) throws IOException {
        MigrationTarget mine = target.of(master);
        try {
            // After a failover of the source, the stream has a new replication ID.
            String name = master.name(stream.answer().id());
            if (!name.equals(at.id())) {
                mine.rename(at.id(), name);
            }
            takers.put(
                    master.slots(),
                    new StreamApplier(
                            master, stream, mine, new MigrationTarget.Position(name, at.offset(), at.database())));
            follows = true;
        } catch (IOException | RuntimeException e) {
            stream.close();
            mine.close();
            throw e;
        }
    }

    /** If one master needs a full resynchronization, all masters are copied again. */
    private void copy(SourceMasters all, List<SourceMaster> masters, SourceMaster first, SourceStream stream)
            throws IOException, InterruptedException {
        stop();
        Map<SourceMaster, SourceStream> streams = new LinkedHashMap<>();
        streams.put(first, stream);
        List<CopyLoad> loads = new ArrayList<>();
        boolean followed = false;
        failedCopies++;
        try {
            all.requireStableSlots(masters);
            for (SourceMaster master : masters) {
                SourceStream one = streams.get(master);
                if (one == null) {
                    one = new SourceStream(master.address(), access, "", 0);
                    streams.put(master, one);
                }
                Path file = Files.createTempFile(directory, "copy-", ".rdb");
                loads.add(new CopyLoad(file, master.suppliesFunctions(), out));
                out.accept("copy       started; waiting for " + master.address() + " to write it");
                SourceLink link = one.link();
                Progress progress = new Progress();
                link.copy(file, bytes -> report("copy       " + progress.of(bytes, link.copyBytes(), "bytes")));
                one.read(directory);
            }
            load(loads, streams);
            for (Map.Entry<SourceMaster, SourceStream> one : streams.entrySet()) {
                try (MigrationTarget mine = target.of(one.getKey())) {
                    take(one.getKey(), one.getValue(), mine.where());
                }
            }
            followed = true;
            failedCopies = 0;
        } finally {
            if (!followed) {
                streams.values().forEach(SourceStream::close);
            }
            for (CopyLoad load : loads) {
                load.close();
            }
        }
    }

    private void load(List<CopyLoad> copies, Map<SourceMaster, SourceStream> streams) throws IOException {
        int databases = target.databases();
        for (CopyLoad copy : copies) {
            copy.check(databases);
        }
        String id = MigrationTarget.PART + UUID.randomUUID();
        target.begin(id);
        long place = 0;
        for (CopyLoad copy : copies) {
            place = copy.run(target, id, place);
        }
        Map<String, Long> places = new LinkedHashMap<>();
        streams.forEach((master, stream) ->
                places.put(master.name(stream.answer().id()), stream.answer().offset()));
        target.copied(id, place, places);
    }

    private void stop() {
        takers.values().forEach(StreamApplier::close);
        takers.clear();
    }

    private void report(String line) {
        if (System.nanoTime() - reportedNanos > REPORT_NANOS) {
            reportedNanos = System.nanoTime();
            out.accept(line);
        }
    }
}

package dev.balsa.node.dump;

import dev.balsa.node.engine.rdb.RdbMerge;
import dev.balsa.node.files.DumpNote;
import dev.balsa.node.files.WholeFile;
import dev.balsa.node.replica.Pace;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.replica.SavedState;
import dev.balsa.node.replica.SnapshotFiles;
import dev.balsa.node.state.SlotStates;
import dev.balsa.raft.jraft.SavedSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What SAVE and BGSAVE leave for backup scripts and for a redis-server that takes the directory over: one RDB file with
 * all keys of this node, made of its groups' snapshots. Thread-safe by its lock.
 *
 * <p>It is a copy and no link to the snapshot: who restores a backup by {@code cp} writes into the file that is there,
 * and would destroy the snapshot. Where the file system can (XFS, Btrfs), a copy shares the snapshot's blocks.
 */
public final class DumpFile {
    private static final Logger LOG = LoggerFactory.getLogger(DumpFile.class);
    private static final int PIECE_BYTES = 4 << 20;
    private static final int ATTEMPTS = 5;
    private static final long AFTER_FAILURE_MILLIS = 60_000;

    private final Path file;
    private final String address;
    private final Limits limits;
    private final ReplicaRegistry groups;
    private final Executor background;
    private final SavedState saved = new SavedState();
    private @Nullable CompletableFuture<Void> running;
    private @Nullable CompletableFuture<Void> next;
    private volatile SavePoints points = new SavePoints("");
    private long lookedMillis;

    /**
     * How gently it is written.
     *
     * @param none whether no file is wanted, and the snapshots are enough
     * @param reserveBytes of the disk that must stay free
     */
    public record Limits(boolean none, long bytesPerSecondMax, long reserveBytes) {}

    /**
     * @param file {@code dbfilename} in {@code dir}, beside the groups' directories
     * @param address of this node for clients
     * @param groups of this node; may still grow
     * @param background writes files
     */
    public DumpFile(Path file, String address, Limits limits, ReplicaRegistry groups, Executor background) {
        this.file = file;
        this.address = address;
        this.limits = limits;
        this.groups = groups;
        this.background = background;
    }

    /** When it was written last, and whether that went well. */
    public SavedState.View view() {
        return saved.view();
    }

    /** When to write it unasked. */
    public void saveAt(SavePoints changed) {
        points = changed;
    }

    /** Called about every second, by one thread. */
    public void tick(long nowMillis) {
        SavedState.View last = saved.view();
        long changes = appliedWrites() - last.writesAtLast();
        // Each attempt begins with snapshots of all groups.
        long rest = last.lastOk() ? 0 : Math.max(AFTER_FAILURE_MILLIS, 20 * last.lastTookMillis());
        boolean due = points.areReached(changes, (nowMillis - last.lastMillis()) / 1000)
                && nowMillis - lookedMillis >= rest;
        if (due && last.runningSinceMillis() == 0) {
            lookedMillis = nowMillis;
            LOG.info("{} changes since the last dump: writing {}", changes, file);
            var _ = save();
        }
    }

    /** Writes a file that has every write answered before. Completes when it is there. */
    public CompletableFuture<Void> save() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        synchronized (this) {
            if (running != null) {
                // What it writes may be older than this call.
                next = next == null ? done : next;
                return next;
            }
            running = done;
        }
        begin(done);
        return done;
    }

    private void begin(CompletableFuture<Void> done) {
        saved.writing(System.currentTimeMillis(), appliedWrites());
        var _ = CompletableFuture.allOf(groups.stream().map(DumpFile::fresh).toArray(CompletableFuture[]::new))
                .thenRunAsync(this::write, background)
                .whenComplete((_, failure) -> ended(done, failure));
    }

    /** A snapshot whose view is taken from now on. */
    private static CompletableFuture<Void> fresh(Replica group) {
        boolean taken = group.saved().isUnderWay();
        // Composed: if it cannot even begin, the future has failed.
        CompletableFuture<Void> snapshot = CompletableFuture.<Void>completedFuture(null).thenCompose(_ -> group.save());
        return taken ? snapshot.handle((_, _) -> group).thenCompose(Replica::save) : snapshot;
    }

    private void ended(CompletableFuture<Void> done, @Nullable Throwable failure) {
        CompletableFuture<Void> following;
        synchronized (this) {
            saved.written(System.currentTimeMillis(), failure == null);
            following = next;
            running = next;
            next = null;
        }
        if (failure == null) {
            done.complete(null);
        } else {
            Throwable cause = failure instanceof CompletionException && failure.getCause() != null
                    ? failure.getCause() : failure;
            LOG.warn("{} was not written: {}", file, cause.getMessage());
            done.completeExceptionally(cause);
        }
        if (following != null) {
            begin(following);
        }
    }

    /** Commands applied so far, of all groups. */
    public long appliedWrites() {
        return groups.stream().mapToLong(group -> group.stats().appliedWrites()).sum();
    }

    private void write() {
        if (limits.none()) {
            return;
        }
        Path draft = file.resolveSibling(file.getFileName() + ".new");
        try {
            for (int attempt = 1; !write(draft); attempt++) {
                if (attempt == ATTEMPTS) {
                    throw new IOException("the groups' snapshots change all the time");
                }
            }
            setForeignAside();
            DumpNote.know(List.of(draft, file));
            WholeFile.putInPlace(draft, file);
            // The one before may come back as a backup, and is somebody else's then.
            DumpNote.know(List.of(file));
        } catch (IOException e) {
            remove(draft);
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private static void remove(Path draft) {
        try {
            Files.deleteIfExists(draft);
        } catch (IOException e) {
            LOG.warn("{} is of no use and cannot be removed: {}", draft, e.getMessage());
        }
    }

    /** False: a snapshot was replaced by a newer one before it was opened. */
    private boolean write(Path draft) throws IOException {
        TreeMap<Integer, FileChannel> snapshots = new TreeMap<>();
        try (FileChannel into = FileChannel.open(draft, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE)) {
            long bytes = 0;
            for (Replica group : groups) {
                Path directory = file.resolveSibling(group.backend().name());
                List<Path> all = SavedSnapshot.list(directory);
                if (all.isEmpty()) {
                    throw new IOException("there is no snapshot in " + directory);
                }
                Path snapshot = all.getFirst().resolve(SnapshotFiles.FILE);
                snapshots.put(group.id(), FileChannel.open(snapshot, StandardOpenOption.READ));
                bytes += Files.size(snapshot);
            }
            checkFreeSpace(draft, bytes);
            Pace pace = new Pace(into, limits.bytesPerSecondMax());
            if (snapshots.size() == 1) {
                copy(snapshots.firstEntry().getValue(), into, pace);
            } else {
                RdbMerge.write(snapshots, SlotStates.OWNERSHIP, Map.of(), into, pace);
            }
            into.force(true);
            return true;
        } catch (NoSuchFileException e) {
            return false;
        } finally {
            for (FileChannel snapshot : snapshots.values()) {
                snapshot.close();
            }
        }
    }

    /** The log and its next snapshot, each about as large, must still fit beside it, or writes would be refused. */
    private void checkFreeSpace(Path draft, long bytes) throws IOException {
        long left = Files.getFileStore(draft).getUsableSpace() - bytes;
        long replaced = Files.isRegularFile(file) ? Files.size(file) : 0;
        if (left < limits.reserveBytes() || left + replaced < limits.reserveBytes() + 2 * bytes) {
            throw new IOException("there is no room for its " + bytes
                    + " bytes beside the log, its next snapshot and disk-reserve-bytes");
        }
    }

    private static void copy(FileChannel from, FileChannel into, Pace pace) throws IOException {
        long size = from.size();
        for (long at = 0; at < size; pace.moved(at, 0)) {
            at += from.transferTo(at, Math.min(PIECE_BYTES, size - at), into);
        }
    }

    /**
     * A dump that somebody has put there to restore it is not read: it gets another name, so that this node's own does
     * not replace it, and the log says what to do. First called before the groups make their directories.
     */
    public void setForeignAside() throws IOException {
        if (DumpNote.isKnown(file)) {
            return;
        }
        int number = 1;
        while (Files.exists(beside(number))) {
            number++;
        }
        Files.move(file, beside(number));
        String client = "redis-cli -h " + address.replace(":", " -p ");
        LOG.warn("{} was put there by somebody else and is NOT LOADED: only a server alone on an empty directory does "
                + "that. It is kept as {}. To have it in place of today's data: '{} SAVE', '{} FLUSHALL', "
                + "'balsa import {} --addr {}'",
                file, beside(number), client, client, beside(number), address);
    }

    private Path beside(int number) {
        return file.resolveSibling(file.getFileName() + "." + number);
    }
}

package dev.balsa.node.dump;

import dev.balsa.node.engine.rdb.RdbMerge;
import dev.balsa.node.engine.rdb.RdbProgress;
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
 * The file that SAVE and BGSAVE write, for backup scripts and for a redis-server that is started in the directory: one
 * RDB file with all keys of this node, built from its groups' snapshots. Thread-safe (synchronized).
 *
 * <p>It is a copy rather than a hard link, because restoring a backup with {@code cp} overwrites the existing file in
 * place, which would destroy the snapshot. It leaves out the state of the groups, such as the users.
 */
public final class DumpFile {
    private static final Logger LOG = LoggerFactory.getLogger(DumpFile.class);
    private static final int ATTEMPTS = 5;
    private static final String CANCELLED = "the save was cancelled";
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
    private volatile boolean cancelled;
    private long lookedMillis;

    /**
     * The limits for writing the dump.
     *
     * @param none true if only snapshots are taken and no file is written
     * @param reserveBytes the disk space that must stay free
     */
    public record Limits(boolean none, long bytesPerSecondMax, long reserveBytes) {}

    /**
     * @param file {@code dbfilename} in {@code dir}, next to the groups' directories
     * @param address this node's client address
     * @param groups this node's replicas, to which more may be added
     * @param background writes files
     */
    public DumpFile(Path file, String address, Limits limits, ReplicaRegistry groups, Executor background) {
        this.file = file;
        this.address = address;
        this.limits = limits;
        this.groups = groups;
        this.background = background;
    }

    /** Returns the time and the result of the last save. */
    public SavedState.View view() {
        return saved.view();
    }

    public void saveAt(SavePoints changed) {
        points = changed;
    }

    /** Called about every second, by one thread. */
    public void tick(long nowMillis) {
        SavedState.View last = saved.view();
        long changes = appliedWrites() - last.writesAtLast();
        // Backs off after a failure, because each attempt starts with snapshots of all groups.
        long rest = last.lastOk() ? 0 : Math.max(AFTER_FAILURE_MILLIS, 20 * last.lastTookMillis());
        boolean due =
                points.areReached(changes, (nowMillis - last.lastMillis()) / 1000) && nowMillis - lookedMillis >= rest;
        if (due && last.runningSinceMillis() == 0) {
            lookedMillis = nowMillis;
            LOG.info("{} changes since the last dump: writing {}", changes, file);
            var _ = save();
        }
    }

    /** Writes a file that contains every write acknowledged so far. The future completes when the file is in place. */
    public CompletableFuture<Void> save() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        synchronized (this) {
            if (running != null) {
                // The save in progress may contain data older than this call.
                next = next == null ? done : next;
                return next;
            }
            running = done;
        }
        begin(done);
        return done;
    }

    /** Abandons the save in progress and any that is scheduled. The groups finish their snapshots. */
    public boolean cancel() {
        CompletableFuture<Void> scheduled;
        synchronized (this) {
            if (running == null) {
                return false;
            }
            cancelled = true;
            scheduled = next;
            next = null;
        }
        if (scheduled != null) {
            scheduled.completeExceptionally(new IOException(CANCELLED));
        }
        return true;
    }

    private void checkCancelled() {
        if (cancelled) {
            throw new UncheckedIOException(CANCELLED, new IOException(CANCELLED));
        }
    }

    private void begin(CompletableFuture<Void> done) {
        saved.writing(System.currentTimeMillis(), appliedWrites());
        var _ = CompletableFuture.allOf(groups.stream().map(DumpFile::fresh).toArray(CompletableFuture[]::new))
                .thenRunAsync(this::write, background)
                .whenComplete((_, failure) -> ended(done, failure));
    }

    /** Returns a snapshot whose view is taken after this call. */
    private static CompletableFuture<Void> fresh(Replica group) {
        boolean taken = group.saved().isInProgress();
        // Composed, so that a failure to start also fails the future.
        CompletableFuture<Void> snapshot =
                CompletableFuture.<Void>completedFuture(null).thenCompose(_ -> group.save());
        return taken ? snapshot.handle((_, _) -> group).thenCompose(Replica::save) : snapshot;
    }

    private void ended(CompletableFuture<Void> done, @Nullable Throwable failure) {
        CompletableFuture<Void> following;
        synchronized (this) {
            if (cancelled && failure != null) {
                saved.cancelled();
            } else {
                saved.written(System.currentTimeMillis(), failure == null);
            }
            cancelled = false;
            following = next;
            running = next;
            next = null;
        }
        if (failure == null) {
            done.complete(null);
        } else {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            LOG.warn("failed to write {}: {}", file, cause.getMessage());
            done.completeExceptionally(cause);
        }
        if (following != null) {
            begin(following);
        }
    }

    /** Returns the number of writes applied so far, in all groups. */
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
                    throw new IOException("the groups' snapshots were replaced during every attempt to read them");
                }
            }
            checkCancelled();
            setForeignAside();
            DumpNote.know(List.of(draft, file));
            WholeFile.putInPlace(draft, file);
            // Forgets the previous dump, so that it counts as foreign if it is restored from a backup.
            DumpNote.know(List.of(file));
        } catch (IOException e) {
            remove(draft);
            throw new UncheckedIOException(e.getMessage(), e);
        } catch (UncheckedIOException e) {
            remove(draft);
            throw e;
        }
    }

    private static void remove(Path draft) {
        try {
            Files.deleteIfExists(draft);
        } catch (IOException e) {
            LOG.warn("cannot remove the incomplete dump {}: {}", draft, e.getMessage());
        }
    }

    /** Returns false if a snapshot was replaced by a newer one before it could be opened. */
    private boolean write(Path draft) throws IOException {
        TreeMap<Integer, FileChannel> snapshots = new TreeMap<>();
        try (FileChannel into = FileChannel.open(
                draft, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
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
            Pace throttle = new Pace(into, limits.bytesPerSecondMax());
            RdbProgress pace = (moved, keys) -> {
                checkCancelled();
                throttle.moved(moved, keys);
            };
            RdbMerge.write(snapshots, SlotStates.OWNERSHIP, Map.of(), into, pace);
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

    /** The log and its next snapshot, each about the same size, must still fit, or writes would be refused. */
    private void checkFreeSpace(Path draft, long bytes) throws IOException {
        long left = Files.getFileStore(draft).getUsableSpace() - bytes;
        long replaced = Files.isRegularFile(file) ? Files.size(file) : 0;
        if (left < limits.reserveBytes() || left + replaced < limits.reserveBytes() + 2 * bytes) {
            throw new IOException("not enough free space for its " + bytes
                    + " bytes in addition to the log, its next snapshot and disk-reserve-bytes");
        }
    }

    /**
     * Renames a dump that was placed in the directory for a restore, which is not loaded, so that this node's own dump
     * does not overwrite it. Logs how to import it. First called before the groups create their directories.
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
        LOG.warn(
                "{} was not written by this node and is NOT LOADED: a dump is loaded only at the first start of a"
                        + " standalone server. It was renamed to {}. To replace the current data with it:"
                        + " '{} SAVE', '{} FLUSHALL', 'balsa import {} --addr {}'",
                file,
                beside(number),
                client,
                client,
                beside(number),
                address);
    }

    private Path beside(int number) {
        return file.resolveSibling(file.getFileName() + "." + number);
    }
}

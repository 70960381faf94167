package dev.balsa.node;

import static dev.balsa.node.command.pieces.KeyPieces.word;

import dev.balsa.node.aof.RedisData;
import dev.balsa.node.aof.Staging;
import dev.balsa.node.command.Commands;
import dev.balsa.node.command.pieces.KeyPieces;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.dump.DumpFile;
import dev.balsa.node.engine.EntryView;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.files.DumpNote;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.config.ConfigFile.ConfigException;
import dev.balsa.raft.log.DiskSync;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Imports the data when a server first starts in a Redis data directory, as redis-server would load it. Every key goes
 * through the log like a client's SET, before the ports open. Owned by the main thread.
 *
 * <p>An interrupted import leaves a marker file. The next start then empties the groups and repeats the import, which
 * is safe because no client has written yet.
 */
final class FirstStart {
    private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);
    private static final String MARKER = "importing";
    private static final int IN_FLIGHT_MAX_BYTES = 4 << 20;
    /** The overhead of a key in flight, in addition to the bytes of key and value. */
    private static final int KEY_BYTES = 256;

    private final ReplicaRegistry groups;
    private final BooleanSupplier stopped;
    private final CommandSpec set;
    private final Semaphore room = new Semaphore(IN_FLIGHT_MAX_BYTES);
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
    private final LoadProgress progress;
    private long keys;

    /** @param stopped whether a group has failed, so that no more replies will arrive */
    FirstStart(ReplicaRegistry groups, BooleanSupplier stopped, LoadProgress progress) {
        this.progress = progress;
        this.groups = groups;
        this.stopped = stopped;
        this.set = Objects.requireNonNull(Commands.TABLE.find(Args.of("SET"))).spec();
    }

    /**
     * Reads the Redis files in the node's directory, unless an earlier start has completed. Returns null if there is
     * nothing to import. Runs before the groups create their directories, so unusable data leaves the directory
     * unchanged.
     *
     * @throws ConfigException if the data cannot be imported; the message gives the remedy
     */
    static @Nullable Staging begin(NodeConfig config, LoadProgress progress) throws IOException {
        Path directory = config.dir();
        Path marker = directory.resolve(MARKER);
        boolean interrupted = Files.exists(marker);
        if (!config.members().isEmpty() || !interrupted && Files.exists(directory.resolve("g0"))) {
            return null;
        }
        Staging staging = read(config, progress);
        if (staging == null && interrupted) {
            throw new ConfigException("an earlier import of Redis data was interrupted, and the Redis files are"
                    + " missing: restore them, or remove everything else in " + directory);
        }
        if (staging != null && !interrupted) {
            Files.createFile(marker);
            DiskSync.directory(directory);
        }
        return staging;
    }

    private static @Nullable Staging read(NodeConfig config, LoadProgress progress) {
        try {
            RedisData data = RedisData.in(
                    config.dir(),
                    new RedisData.Names(
                            config.dbFileName(),
                            config.value("appendfilename"),
                            config.value("appenddirname"),
                            config.value("appendonly").equals("yes")));
            if (data == null) {
                return null;
            }
            LOG.info("first start: reading Redis data from {}", data);
            data.passedOver()
                    .forEach(path -> LOG.info(
                            "first start: ignoring {}, {}",
                            path,
                            data.isAppendOnly()
                                    ? "because the append-only file takes precedence"
                                    : "because 'appendonly no' is configured"));
            Staging staging = Staging.streaming(data, new ImportLogger(progress));
            staging.fitsInto(config.databases());
            return staging;
        } catch (IOException e) {
            throw new ConfigException("cannot import the Redis data in the data directory: " + e.getMessage());
        }
    }

    /** Renames a dump that Redis has left and that is not imported, and warns about unused AOF files. */
    static void setRedisFilesAside(NodeConfig config, @Nullable Staging imported, DumpFile dump) {
        if (imported == null || imported.isAppendOnly()) {
            try {
                dump.setForeignAside(); // It may be newer than the AOF files.
            } catch (IOException e) {
                LOG.warn("{} is not loaded, and cannot be renamed: {}", config.dumpFile(), e.toString());
            }
        }
        if (imported == null) {
            warnOfUnusedAof(config);
        }
    }

    /** The AOF files are older than the data, but Redis would prefer them to the dump after a rollback. */
    private static void warnOfUnusedAof(NodeConfig config) {
        for (String name : List.of(config.value("appenddirname"), config.value("appendfilename"))) {
            Path file = config.dir().resolve(name);
            if (!name.isEmpty() && Files.exists(file)) {
                LOG.warn(
                        "ignoring {}: Balsa uses its own log. A redis-server with 'appendonly yes' would load it"
                                + " instead of the newer {}: move it away before you roll back to Redis",
                        file,
                        config.dbFileName());
            }
        }
    }

    /** Imports the data that {@link #begin} has read, and closes it. */
    void run(NodeConfig config, Staging data) throws IOException {
        groups.forEach(Replica::awaitLeadership);
        try (data) {
            write(data);
        }
        if (!config.dbFileName().isEmpty()) {
            DumpNote.know(List.of(config.dumpFile()));
        }
        end(config.dir());
    }

    /** Marks the import as complete. From here on, the Raft log is authoritative. */
    private static void end(Path directory) throws IOException {
        Files.delete(directory.resolve(MARKER));
        DiskSync.directory(directory);
    }

    /** Imports the data; returns when every key is in the log. */
    private void write(Staging staging) throws IOException {
        long start = System.nanoTime();
        long total = staging.keys();
        LOG.info("first start: writing {} keys to the log", total);
        try {
            groups.forEach(group -> submit(group, 0, Args.of("FLUSHALL")));
            staging.libraries().forEach(this::putLibrary);
            staging.forEach((database, entry) -> put(database, entry, total));
            byte[] indexes = staging.catalog().toBytes();
            if (indexes.length > 0) {
                groups.forEach(group -> submit(group, 0, InternalCommand.SET_INDEXES.args((Object) indexes)));
            }
            take(IN_FLIGHT_MAX_BYTES);
        } catch (UncheckedIOException e) {
            throw new IOException("importing " + staging + " failed: " + e.getMessage(), e);
        }
        LOG.info(
                "first start: imported {} in {} s",
                staging,
                String.format(Locale.ROOT, "%.1f", (System.nanoTime() - start) / 1e9));
    }

    /** Loads a library into every group, because each group has all functions. */
    private void putLibrary(byte[] code) {
        Args args = Args.of(word("FUNCTION"), word("LOAD"), word("REPLACE"), code);
        groups.forEach(group -> submit(group, 0, args));
    }

    private void put(int database, EntryView entry, long total) {
        byte[] key = entry.key();
        Replica group = groupOf(Slots.slot(key, 0, key.length));
        if (KeyPieces.isSmall(entry)) {
            submit(group, database, entry.type() == ValueType.STRING ? set(key, entry) : restore(key, entry));
        } else {
            putPieces(group, database, key, entry);
        }
        progress.report("first start: writing the keys to the log", ++keys, total);
    }

    /** Writes a large key in pieces. No client can read yet, so none sees a partial value. */
    private void putPieces(Replica group, int database, byte[] key, EntryView entry) {
        try {
            KeyPieces.make(entry, key, (commands, _) -> {
                for (byte[][] command : commands) {
                    submit(group, database, Args.of(command));
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (entry.expireAtMillis() != 0) {
            submit(group, database, Args.of(word("PEXPIREAT"), key, word(Long.toString(entry.expireAtMillis()))));
        }
    }

    private void submit(Replica group, int database, Args args) {
        int bytes = (int) Math.min(IN_FLIGHT_MAX_BYTES, (long) KEY_BYTES + args.end() - args.start());
        take(bytes);
        EventLoop loop = group.loop();
        Request request = new InternalRequest(set, loop, response -> {
                    if (response.failure() != null) {
                        failure.set(response.failure());
                    }
                    room.release(bytes);
                })
                .database(database);
        loop.execute(() -> group.backend().submit(request, args));
    }

    private static Args set(byte[] key, EntryView entry) {
        byte[] value = entry.isInteger()
                ? word(Long.toString(entry.integer()))
                : KeyPieces.bytes(entry.segment(), entry.valueOffset(), entry.valueLength());
        return entry.expireAtMillis() == 0
                ? Args.of(word("SET"), key, value)
                : Args.of(word("SET"), key, value, word("PXAT"), word(Long.toString(entry.expireAtMillis())));
    }

    private static Args restore(byte[] key, EntryView entry) {
        byte[] deadline = word(Long.toString(entry.expireAtMillis()));
        return Args.of(word("RESTORE"), key, deadline, DumpPayload.dumpWhole(entry), word("ABSTTL"));
    }

    /** Waits until {@code bytes} fit in the in-flight window. The failure of any earlier key aborts the import. */
    private void take(int bytes) {
        try {
            boolean taken = false;
            while (!taken && failure.get() == null && !stopped.getAsBoolean()) {
                taken = room.tryAcquire(bytes, 1, TimeUnit.SECONDS);
            }
            String failed = failure.get();
            if (failed != null || !taken) {
                String reason = failed != null ? failed : "the replica has stopped";
                throw new UncheckedIOException(reason, new IOException(reason));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UncheckedIOException("interrupted", new InterruptedIOException());
        }
    }

    private Replica groupOf(int slot) {
        for (Replica group : groups) {
            if (group.spec().slots().stream().anyMatch(range -> range.contains(slot))) {
                return group;
            }
        }
        throw new IllegalStateException("slot " + slot + " is in no group");
    }

    private record ImportLogger(LoadProgress progress) implements RedisData.Listener {
        @Override
        public void odd(String line) {
            LOG.warn("first start: {}", line);
        }

        @Override
        public void moved(Path file, long bytes) {
            progress.read(file, bytes);
        }
    }
}

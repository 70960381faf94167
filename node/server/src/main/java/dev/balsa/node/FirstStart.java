package dev.balsa.node;

import dev.balsa.node.aof.RedisData;
import dev.balsa.node.aof.Staging;
import dev.balsa.node.command.Commands;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.dump.DumpFile;
import dev.balsa.node.engine.EntryView;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.files.DumpNote;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.reshard.KeyPieces;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.config.ConfigFile.ConfigException;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
 * A server that starts for the first time on the directory of a Redis takes its data over, as redis-server would: every
 * key goes through the log like a client's SET, before the ports open. Owned by the main thread.
 *
 * <p>A start that is killed meanwhile leaves a file behind that says so, and the next start empties the groups and
 * imports again from the beginning: nobody else has written yet.
 */
final class FirstStart {
    private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);
    private static final String MARKER = "importing";
    private static final int IN_FLIGHT_MAX_BYTES = 4 << 20;
    /** What a key takes on its way, beside its bytes and its value's. */
    private static final int KEY_BYTES = 256;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ReplicaRegistry groups;
    private final BooleanSupplier stopped;
    private final CommandSpec set;
    private final Semaphore room = new Semaphore(IN_FLIGHT_MAX_BYTES);
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
    private long keys;
    private final Pace pace = new Pace();

    /** @param stopped whether a group has failed, so that no more replies come */
    FirstStart(ReplicaRegistry groups, BooleanSupplier stopped) {
        this.groups = groups;
        this.stopped = stopped;
        this.set = Objects.requireNonNull(Commands.TABLE.find(Args.of("SET"))).spec();
    }

    /**
     * Reads what is to be imported into the node's directory: a Redis has left it there, and no start before this one
     * got to its end; null: nothing. Comes before the groups make their directories, so what cannot be taken over
     * changes nothing.
     *
     * @throws ConfigException if it cannot: the message says what to do
     */
    static @Nullable Staging begin(NodeConfig config) throws IOException {
        Path directory = config.dir();
        Path marker = directory.resolve(MARKER);
        boolean interrupted = Files.exists(marker);
        if (!config.members().isEmpty() || !interrupted && Files.exists(directory.resolve("g0"))) {
            return null;
        }
        Staging staging = read(config);
        if (staging == null && interrupted) {
            throw new ConfigException("an earlier start was interrupted while it imported the data of a Redis, which is"
                    + " not there any more: put it back, or remove everything else in " + directory);
        }
        if (staging != null && !interrupted) {
            Files.createFile(marker);
            syncDirectory(directory);
        }
        return staging;
    }

    private static @Nullable Staging read(NodeConfig config) {
        try {
            RedisData data = RedisData.in(config.dir(), new RedisData.Names(config.dbFileName(),
                    config.value("appendfilename"), config.value("appenddirname"),
                    config.value("appendonly").equals("yes")));
            if (data == null) {
                return null;
            }
            LOG.info("first start: reading {}, which a Redis has left here", data);
            data.passedOver().forEach(path -> LOG.info("first start: {} is not read, {}", path, data.isAppendOnly()
                    ? "because the appendonly file counts" : "because the configuration says 'appendonly no'"));
            Staging staging = Staging.load(data, new ImportLogger());
            staging.fitsInto(config.databases());
            return staging;
        } catch (IOException e) {
            throw new ConfigException("the data that a Redis has left here cannot be taken over: " + e.getMessage());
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

    /** They are older than the data, and would win over the dump if Redis came back. */
    private static void warnOfUnusedAof(NodeConfig config) {
        for (String name : List.of(config.value("appenddirname"), config.value("appendfilename"))) {
            Path file = config.dir().resolve(name);
            if (!name.isEmpty() && Files.exists(file)) {
                LOG.warn("{} is not read: Balsa has a log of its own. A redis-server with 'appendonly yes' would load "
                        + "it and not the newer {}: move it away before you go back to Redis", file,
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

    /** The import is complete: from now on the directory's own log counts. */
    private static void end(Path directory) throws IOException {
        Files.delete(directory.resolve(MARKER));
        syncDirectory(directory);
    }

    /** Imports the data; returns when every key is in the log. */
    private void write(Staging staging) throws IOException {
        long start = System.nanoTime();
        long total = staging.keys();
        LOG.info("first start: writing to the log: {} keys", total);
        try {
            groups.forEach(group -> submit(group, 0, Args.of("FLUSHALL")));
            staging.libraries().forEach(this::putLibrary);
            staging.forEach((database, entry) -> put(database, entry, total));
            take(IN_FLIGHT_MAX_BYTES);
        } catch (UncheckedIOException e) {
            throw new IOException("importing " + staging + " failed: " + e.getMessage(), e);
        }
        LOG.info("first start: imported {} in {} s", staging,
                String.format(Locale.ROOT, "%.1f", (System.nanoTime() - start) / 1e9));
    }

    /** Every group has all functions. */
    private void putLibrary(byte[] code) {
        Args args = Args.of(ascii("FUNCTION"), ascii("LOAD"), ascii("REPLACE"), code);
        groups.forEach(group -> submit(group, 0, args));
    }

    private void put(int database, EntryView entry, long total) {
        byte[] key = bytes(entry.segment(), entry.keyOffset(), entry.keyLength());
        Replica group = groupOf(Slots.slot(key, 0, key.length));
        if (KeyPieces.isSmall(entry)) {
            submit(group, database, entry.type() == ValueType.STRING ? set(key, entry) : restore(key, entry));
        } else {
            putPieces(group, database, key, entry);
        }
        keys++;
        if (pace.isReportDue()) {
            LOG.info("first start: {} of {} keys written to the log", keys, total);
        }
    }

    /** Nobody reads yet, so nobody sees half of it. */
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
            submit(group, database, Args.of(ascii("PEXPIREAT"), key, ascii(Long.toString(entry.expireAtMillis()))));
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
        }).database(database);
        loop.execute(() -> group.backend().submit(request, args));
    }

    private static Args set(byte[] key, EntryView entry) {
        byte[] value = entry.isInteger()
                ? ascii(Long.toString(entry.integer()))
                : bytes(entry.segment(), entry.valueOffset(), entry.valueLength());
        return entry.expireAtMillis() == 0
                ? Args.of(ascii("SET"), key, value)
                : Args.of(ascii("SET"), key, value, ascii("PXAT"), ascii(Long.toString(entry.expireAtMillis())));
    }

    private static Args restore(byte[] key, EntryView entry) {
        byte[] deadline = ascii(Long.toString(entry.expireAtMillis()));
        return Args.of(ascii("RESTORE"), key, deadline, DumpPayload.dump(entry), ascii("ABSTTL"));
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Waits until so much less is on its way. A failure of any key before ends everything. */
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

    /** A line every few seconds says that it goes on. */
    private static final class Pace {
        private long toldNanos = System.nanoTime();

        boolean isReportDue() {
            long now = System.nanoTime();
            boolean tell = now - toldNanos >= PROGRESS_NANOS;
            if (tell) {
                toldNanos = now;
            }
            return tell;
        }
    }

    private static void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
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

    private static byte[] bytes(MemorySegment segment, long offset, int length) {
        byte[] copy = new byte[length];
        MemorySegment.copy(segment, ValueLayout.JAVA_BYTE, offset, copy, 0, length);
        return copy;
    }

    private static final class ImportLogger implements RedisData.Listener {
        private final Pace pace = new Pace();

        @Override
        public void odd(String line) {
            LOG.warn("first start: {}", line);
        }

        @Override
        public void moved(Path file, long bytes) {
            if (pace.isReportDue()) {
                LOG.info("first start: {} MiB of {} read", bytes >> 20, file.getFileName());
            }
        }
    }
}

package dev.balsa.node.aof;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Snapshot;
import dev.balsa.node.engine.rdb.RdbListener;
import dev.balsa.node.engine.rdb.RdbReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/*
 * The data files in a Redis directory, in order of precedence:
 *
 *     appendonlydir/appendonly.aof.manifest     since 7.0: a base file, then increments
 *     appendonly.aof                            up to 6.2: an optional RDB preamble, then commands
 *     dump.rdb                                  used if neither of these exists, or with appendonly no
 */

/** The data files of a Redis server, in the order in which they are read. Immutable. */
public final class RedisData {
    /**
     * The file names in a Redis configuration.
     *
     * @param dump empty if the server has no dump
     * @param appendOnly whether the append-only file is enabled
     */
    public record Names(String dump, String appendFile, String appendDirectory, boolean appendOnly) {
        static final Names DEFAULT = new Names("dump.rdb", "appendonly.aof", "appendonlydir", true);
    }

    /** Listener for warnings and progress while files are read. */
    public interface Listener {
        /** Discards everything, for a second pass over the same files. */
        Listener NONE = _ -> {};

        /** Reports that data was repaired or skipped, as one readable line. */
        void odd(String line);

        /** Reports how many bytes of a file have been read. */
        default void moved(Path file, long bytes) {}

        /** Reports an AUX field in the header of a dump. */
        default void field(String name, byte[] value) {}
    }

    private static final int ODD_MAX = 20;
    private static final long LARGE_DUMP_BYTES = 16 << 20;

    private final Path place;
    private final List<Path> files;
    private final boolean appendOnly;

    private final List<Path> passedOver;
    private final @Nullable EntryTimes times;

    private RedisData(Path place, List<Path> files, boolean appendOnly) {
        this(place, files, appendOnly, List.of());
    }

    private RedisData(Path place, List<Path> files, boolean appendOnly, List<Path> passedOver) {
        this(place, files, appendOnly, passedOver, null);
    }

    private RedisData(
            Path place, List<Path> files, boolean appendOnly, List<Path> passedOver, @Nullable EntryTimes times) {
        this.times = times;
        this.place = place;
        this.files = List.copyOf(files);
        this.appendOnly = appendOnly;
        this.passedOver = passedOver;
    }

    /** Returns the files that Redis would load when started in this directory, or null if there are none. */
    public static @Nullable RedisData in(Path directory, Names names) throws IOException {
        Path dump = directory.resolve(names.dump());
        boolean isDump = !names.dump().isEmpty() && Files.isRegularFile(dump);
        RedisData appended = appended(directory, names);
        if (appended != null && names.appendOnly()) {
            return new RedisData(appended.place, appended.files, true, isDump ? List.of(dump) : List.of());
        }
        List<Path> passedOver = appended == null ? List.of() : List.of(appended.place);
        return isDump ? new RedisData(dump, List.of(dump), false, passedOver) : null;
    }

    private static @Nullable RedisData appended(Path directory, Names names) throws IOException {
        Path file = directory.resolve(names.appendFile());
        Path files = directory.resolve(names.appendDirectory());
        Path manifest = files.resolve(names.appendFile() + AofManifest.SUFFIX);
        if (Files.exists(manifest)) {
            AofManifest read = AofManifest.read(manifest);
            // An interrupted upgrade to Redis 7.0: the manifest already lists the file, which has not been moved yet.
            boolean moves = names.appendFile().equals(read.base())
                    && read.increments().isEmpty()
                    && Files.exists(file)
                    && !Files.exists(files.resolve(names.appendFile()));
            return moves ? new RedisData(file, List.of(file), true) : listed(manifest, read);
        }
        return Files.isRegularFile(file) ? new RedisData(file, List.of(file), true) : null;
    }

    private static RedisData listed(Path manifest, AofManifest read) throws IOException {
        List<Path> files = new ArrayList<>();
        if (read.base() != null) {
            files.add(manifest.resolveSibling(read.base()));
        }
        read.increments().forEach(name -> files.add(manifest.resolveSibling(name)));
        for (Path file : files) {
            if (!Files.exists(file)) {
                throw new NoSuchFileException(file.toString(), null, "it is listed in the manifest");
            }
        }
        Path directory = manifest.getParent();
        return new RedisData(directory == null ? Path.of("") : directory, files, true);
    }

    /** Resolves a path to a dump, an append-only file, a manifest, an append-only directory or a Redis directory. */
    public static RedisData at(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            boolean manifest = path.toString().endsWith(AofManifest.SUFFIX);
            return manifest ? listed(path, AofManifest.read(path)) : new RedisData(path, List.of(path), !isDump(path));
        }
        List<Path> manifests;
        try (Stream<Path> all = Files.list(path)) {
            manifests = all.filter(file -> file.toString().endsWith(AofManifest.SUFFIX)
                            && !String.valueOf(file.getFileName()).startsWith("temp-"))
                    .sorted()
                    .toList();
        }
        if (manifests.size() > 1) {
            throw new IOException(path + " has several manifests: specify one, e.g. " + manifests.get(0));
        }
        RedisData found = manifests.isEmpty() ? in(path, Names.DEFAULT) : at(manifests.get(0));
        if (found == null) {
            throw new NoSuchFileException(
                    path.toString(),
                    null,
                    "there is no appendonlydir, appendonly.aof or dump.rdb; if the file has another name, specify it");
        }
        return found;
    }

    /** Returns whether a file starts with an RDB header, as an append-only file with a preamble also does. */
    private static boolean isDump(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return beginsWithDump(channel);
        }
    }

    /** Redis ignores data after a dump, but the file may be a renamed append-only file. */
    private static boolean commandsFollow(FileChannel channel, long from) throws IOException {
        ByteBuffer next = ByteBuffer.allocate(1);
        return channel.read(next, from) == 1 && (next.get(0) == '*' || next.get(0) == '#');
    }

    private static boolean beginsWithDump(FileChannel channel) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(6);
        while (head.hasRemaining() && channel.read(head, head.position()) > 0) {
            // Reads until the buffer is full or the file ends.
        }
        String magic = new String(head.array(), 0, head.position(), StandardCharsets.ISO_8859_1);
        return magic.startsWith("REDIS") || magic.equals("VALKEY");
    }

    public boolean isAppendOnly() {
        return appendOnly;
    }

    /** Returns the first file if it is a dump and command files follow it, or else null. */
    @Nullable
    Path base() throws IOException {
        return files.size() > 1 && isDump(files.getFirst()) ? files.getFirst() : null;
    }

    /** Returns a view that holds no keys in memory, or null unless the data is a large dump and nothing else. */
    @Nullable
    Snapshot viewOfLargeDump(Keyspace empty, Listener listener) throws IOException {
        if (files.size() != 1 || Files.size(files.getFirst()) < LARGE_DUMP_BYTES || !isDump(files.getFirst())) {
            return null;
        }
        Path dump = files.getFirst();
        Odd odd = new Odd(listener);
        long[] end = {0};
        Listener tracking = new Listener() {
            @Override
            public void odd(String line) {
                odd.add(line);
            }

            @Override
            public void moved(Path file, long bytes) {
                end[0] = bytes;
                listener.moved(file, bytes);
            }
        };
        try {
            Snapshot view = new PassingView(dump, new NamedKeys(), changes(), empty, tracking);
            odd.end();
            return end[0] == Files.size(dump) ? view : null;
        } catch (IOException e) {
            throw new IOException(dump + ": " + e.getMessage(), e);
        }
    }

    /** Returns the files after {@link #base}. */
    RedisData changes() {
        return new RedisData(place, files.subList(1, files.size()), true, List.of(), times);
    }

    /** Returns the same files, whose commands are replayed at the given times instead of the current time. */
    public RedisData replayedAt(EntryTimes entryTimes) {
        return new RedisData(place, files, appendOnly, passedOver, entryTimes);
    }

    /** Returns the file, or the directory of the files. */
    Path place() {
        return place;
    }

    List<Path> files() {
        return files;
    }

    /** Returns the other data files in the directory, which are ignored. */
    public List<Path> passedOver() {
        return passedOver;
    }

    /** Returns the file, or the directory with its number of files. */
    @Override
    public String toString() {
        return files.size() == 1 && place.equals(files.getFirst())
                ? place.toString()
                : place + " (" + files.size() + (files.size() == 1 ? " file)" : " files)");
    }

    /**
     * Reads all files into an empty keyspace, and leaves it in loading mode. Keys that have expired in the meantime
     * count as expired once the caller sets the time.
     *
     * @throws IOException with the file and the byte offset; the keyspace must then be discarded
     */
    public void load(Keyspace keyspace, Listener listener) throws IOException {
        Odd odd = new Odd(listener);
        AofRun run = new AofRun(keyspace, odd::add, times);
        keyspace.timeOfLoading(System.currentTimeMillis());
        for (Path file : files) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                load(file, channel, keyspace, run, odd);
            }
        }
        odd.end();
    }

    private void load(Path file, FileChannel channel, Keyspace keyspace, AofRun run, Odd odd) throws IOException {
        long from = 0;
        if (beginsWithDump(channel)) {
            try {
                from = RdbReader.loadForeign(channel, keyspace, new Head(file, odd));
            } catch (IOException e) {
                throw new IOException(file + ": " + e.getMessage(), e);
            }
            if (!appendOnly && !commandsFollow(channel, from)) {
                return;
            }
        }
        long cut = run.run(new AofReader(file, channel, from), (offset, commands) -> odd.listener.moved(file, offset));
        if (cut >= 0) {
            String what = file + " ends within a command or transaction that begins at byte " + cut;
            if (!file.equals(files.getLast())) {
                throw new IOException(what + ", and is not the last file: data is missing");
            }
            odd.add(what + ", as after a crash: the " + (channel.size() - cut) + " bytes from there on are ignored");
        }
    }

    /** Forwards the first warnings, and then reports the total. */
    private static final class Odd {
        private final Listener listener;
        private long lines;

        Odd(Listener listener) {
            this.listener = listener;
        }

        void add(String line) {
            if (++lines <= ODD_MAX) {
                listener.odd(line);
            }
        }

        void end() {
            if (lines > ODD_MAX) {
                listener.odd("... and " + (lines - ODD_MAX) + " more warnings, " + lines + " in total");
            }
        }
    }

    /** Forwards the AUX fields, progress and warnings of a dump. */
    private static final class Head implements RdbListener {
        private final Path file;
        private final Odd odd;

        Head(Path file, Odd odd) {
            this.file = file;
            this.odd = odd;
        }

        @Override
        public void field(String name, byte[] value) {
            odd.listener.field(name, value);
        }

        @Override
        public void moved(long bytes, long keys) {
            odd.listener.moved(file, bytes);
        }

        @Override
        public void repaired(String what) {
            odd.add(file + ": " + what);
        }
    }
}

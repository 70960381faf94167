package dev.balsa.node.aof;

import dev.balsa.node.engine.Keyspace;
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
 * What a Redis with these names has in its directory, and which of it counts:
 *
 *     appendonlydir/appendonly.aof.manifest     since 7.0: a base file, then increments
 *     appendonly.aof                            up to 6.2: maybe a dump first, then commands
 *     dump.rdb                                  counts if there is neither of these, or with appendonly no
 */

/** The files that hold the data of a Redis, in the order in which they are read. Immutable. */
public final class RedisData {
    /**
     * How a Redis calls its files.
     *
     * @param dump empty: it has none
     * @param appendOnly whether its appendonly file counts
     */
    public record Names(String dump, String appendFile, String appendDirectory, boolean appendOnly) {
        static final Names DEFAULT = new Names("dump.rdb", "appendonly.aof", "appendonlydir", true);
    }

    /** Hears what there is to say while files are read. */
    public interface Listener {
        /** Of one who has heard it all before. */
        Listener NONE = new Listener() {
            @Override
            public void odd(String line) {}

            @Override
            public void moved(Path file, long bytes) {}
        };

        /** Something was mended or left out: one line for people. */
        void odd(String line);

        /** How far the reading has come. */
        void moved(Path file, long bytes);

        /** A field in the head of a dump. */
        default void field(String name, byte[] value) {}
    }

    private static final int ODD_MAX = 20;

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

    private RedisData(Path place, List<Path> files, boolean appendOnly, List<Path> passedOver,
            @Nullable EntryTimes times) {
        this.times = times;
        this.place = place;
        this.files = List.copyOf(files);
        this.appendOnly = appendOnly;
        this.passedOver = passedOver;
    }

    /** What a Redis would load that starts in this directory; null: there is nothing. */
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
            // An upgrade to 7.0 that was interrupted: the file is named already, and not yet moved.
            boolean moves = names.appendFile().equals(read.base()) && read.increments().isEmpty()
                    && Files.exists(file) && !Files.exists(files.resolve(names.appendFile()));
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
                throw new NoSuchFileException(file.toString(), null, "the manifest beside it names it");
            }
        }
        Path directory = manifest.getParent();
        return new RedisData(directory == null ? Path.of("") : directory, files, true);
    }

    /** What a path names: a dump, an appendonly file, a manifest, an appendonly directory, or one of a Redis. */
    public static RedisData at(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            boolean manifest = path.toString().endsWith(AofManifest.SUFFIX);
            return manifest ? listed(path, AofManifest.read(path))
                    : new RedisData(path, List.of(path), !isDump(path));
        }
        List<Path> manifests;
        try (Stream<Path> all = Files.list(path)) {
            manifests = all.filter(file -> file.toString().endsWith(AofManifest.SUFFIX)
                    && !String.valueOf(file.getFileName()).startsWith("temp-")).sorted().toList();
        }
        if (manifests.size() > 1) {
            throw new IOException(path + " has several manifests: name the one meant, e.g. " + manifests.get(0));
        }
        RedisData found = manifests.isEmpty() ? in(path, Names.DEFAULT) : at(manifests.get(0));
        if (found == null) {
            throw new NoSuchFileException(path.toString(), null,
                    "there is no appendonlydir, appendonly.aof or dump.rdb; if they have other names, name the file");
        }
        return found;
    }

    /** Whether a file begins like a dump; an appendonly file may do that, too, and then says so. */
    private static boolean isDump(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return beginsWithDump(channel);
        }
    }

    /** Behind a dump, Redis reads nothing. But a file may be an appendonly one that was given another name. */
    private static boolean commandsFollow(FileChannel channel, long from) throws IOException {
        ByteBuffer next = ByteBuffer.allocate(1);
        return channel.read(next, from) == 1 && (next.get(0) == '*' || next.get(0) == '#');
    }

    private static boolean beginsWithDump(FileChannel channel) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(6);
        while (head.hasRemaining() && channel.read(head, head.position()) > 0) {
            // Reads on.
        }
        String magic = new String(head.array(), 0, head.position(), StandardCharsets.ISO_8859_1);
        return magic.startsWith("REDIS") || magic.equals("VALKEY");
    }

    /** Whether these are appendonly files. */
    public boolean isAppendOnly() {
        return appendOnly;
    }

    /** The dump that it begins with, if there is one and commands follow in files of their own; else null. */
    @Nullable Path base() throws IOException {
        return files.size() > 1 && isDump(files.getFirst()) ? files.getFirst() : null;
    }

    /** What comes behind {@link #base}. */
    RedisData changes() {
        return new RedisData(place, files.subList(1, files.size()), true, List.of(), times);
    }

    /** Returns the same files, whose commands are replayed at the given times instead of the current time. */
    public RedisData replayedAt(EntryTimes entryTimes) {
        return new RedisData(place, files, appendOnly, passedOver, entryTimes);
    }

    List<Path> files() {
        return files;
    }

    /** Other data that lies there and does not count. */
    public List<Path> passedOver() {
        return passedOver;
    }

    /** The file or directory, with the number of files in it. */
    @Override
    public String toString() {
        return files.size() == 1 && place.equals(files.getFirst()) ? place.toString()
                : place + " (" + files.size() + (files.size() == 1 ? " file)" : " files)");
    }

    /**
     * Reads everything into an empty keyspace. Its time is that of loading then: whoever goes on sets it, and what has
     * died meanwhile is dead.
     *
     * @throws IOException naming the file and the byte; the keyspace is to be thrown away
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
                throw new IOException(what + ", and is not the last file: some of it is missing");
            }
            odd.add(what + ", as after a crash: the " + (channel.size() - cut) + " bytes from there on are left out");
        }
    }

    /** Passes on the first lines, and then says how many there were. */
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
                listener.odd("... and " + (lines - ODD_MAX) + " more like these, " + lines + " in all");
            }
        }
    }

    /** What a dump says beside its keys. */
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

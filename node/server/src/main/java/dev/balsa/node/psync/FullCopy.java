package dev.balsa.node.psync;

import dev.balsa.node.engine.rdb.AuxFields;
import dev.balsa.node.engine.rdb.RdbDialect;
import dev.balsa.node.engine.rdb.RdbMerge;
import dev.balsa.node.engine.rdb.RdbSaveOptions;
import dev.balsa.node.engine.rdb.RdbWriter;
import dev.balsa.node.replica.Pace;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.state.SlotStates;
import dev.balsa.node.state.SourcePosition;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A point-in-time copy of all data in an unlinked RDB file, which disappears when its last reader releases it or the
 * process ends. Thread-safe.
 */
public final class FullCopy {
    private final FileChannel file;
    private final long length;
    private final byte[] changes;
    private final AtomicInteger readers;

    private FullCopy(FileChannel file, byte[] changes, int readers) throws IOException {
        this.file = file;
        this.length = file.size();
        this.changes = changes;
        this.readers = new AtomicInteger(readers);
    }

    /**
     * The directory and the limits for writing copies.
     *
     * @param reserveBytes the disk space that must stay free
     */
    public record Place(Path directory, long bytesPerSecondMax, long reserveBytes) {}

    /**
     * Writes the views, and closes each one as soon as it has been read.
     *
     * @param changes the stream's data up to the next consistent cut
     * @param readers readers with equal profiles
     * @throws OmissionException at the first data that they cannot hold, unless they allow omissions
     */
    static FullCopy write(List<Replica.View> views, byte[] changes, Place place, List<StreamReader> readers)
            throws IOException {
        if (views.stream().anyMatch(view -> view.state().data().indexDefinitions().length > 0)) {
            try {
                readers.forEach(one -> one.lost(RdbDialect.INDEXES));
            } catch (OmissionException e) {
                views.forEach(Replica.View::close);
                throw e;
            }
        }
        ReplicaProfile profile = readers.getFirst().profile();
        Consumer<String> lost = feature -> readers.forEach(one -> one.lost(feature));
        return write(
                views,
                changes,
                place,
                readers.size(),
                options -> options.withDialect(profile.dialect(), profile::lacks, lost));
    }

    /** Writes and closes the view of one group, for a backup. */
    public static FullCopy write(Replica.View view, Place place) throws IOException {
        return write(List.of(view), new byte[0], place, 1, options -> options);
    }

    private static FullCopy write(
            List<Replica.View> views, byte[] changes, Place place, int readers, UnaryOperator<RdbSaveOptions> dialect)
            throws IOException {
        long bytes = views.stream().mapToLong(Replica.View::usedBytes).sum() * (views.size() > 1 ? 2 : 1);
        ArrayDeque<Replica.View> left = new ArrayDeque<>(views);
        SequencedMap<String, byte[]> sources = sources(views);
        List<FileChannel> files = new ArrayList<>();
        try {
            if (Files.getFileStore(place.directory()).getUsableSpace() - bytes < place.reserveBytes()) {
                throw new IOException("not enough free space for a full copy in addition to disk-reserve-bytes");
            }
            while (!left.isEmpty()) {
                try (Replica.View view = left.remove()) {
                    FileChannel file = open(place);
                    files.add(file);
                    RdbWriter.write(
                            view.state().data(),
                            file,
                            dialect.apply(RdbSaveOptions.plain(System.currentTimeMillis() / 1000, view.usedBytes()))
                                    .withFields(AuxFields.of(sources))
                                    .withProgress(new Pace(file, place.bytesPerSecondMax(), view.urgent())));
                    file.position(0);
                }
            }
            if (files.size() > 1) {
                FileChannel whole = open(place);
                TreeMap<Integer, FileChannel> parts = new TreeMap<>();
                files.forEach(file -> parts.put(parts.size(), file));
                RdbMerge.write(parts, SlotStates.OWNERSHIP, sources, whole, new Pace(whole, place.bytesPerSecondMax()));
                files.add(whole);
            }
            return new FullCopy(files.removeLast(), changes, readers);
        } finally {
            for (FileChannel file : files) {
                file.close();
            }
            left.forEach(Replica.View::close);
        }
    }

    /** Writes only the function libraries, which every group has, and closes the views. */
    static FullCopy writeFunctions(List<Replica.View> views, Place place, int readers) throws IOException {
        try {
            FileChannel file = open(place);
            try {
                RdbWriter.writeFunctions(
                        views.getFirst().state().data(),
                        file,
                        RdbSaveOptions.plain(System.currentTimeMillis() / 1000, 0));
                return new FullCopy(file, new byte[0], readers);
            } catch (IOException | RuntimeException e) {
                file.close();
                throw e;
            }
        } finally {
            views.forEach(Replica.View::close);
        }
    }

    /** Encodes the groups' offsets in the streams of a migration's source, so that the copy can be compared with it. */
    private static SequencedMap<String, byte[]> sources(List<Replica.View> views) {
        String all = views.stream()
                .filter(view -> view.state().section(SourcePosition.FIELD).length > 0)
                .map(view -> view.group() + " "
                        + new String(view.state().section(SourcePosition.FIELD), StandardCharsets.US_ASCII))
                .collect(Collectors.joining(","));
        LinkedHashMap<String, byte[]> fields = new LinkedHashMap<>();
        if (!all.isEmpty()) {
            fields.put("balsa-sources", all.getBytes(StandardCharsets.US_ASCII));
        }
        return fields;
    }

    private static FileChannel open(Place place) throws IOException {
        Path path = Files.createTempFile(place.directory(), "copy-", ".rdb");
        try {
            return FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        } finally {
            Files.delete(path);
        }
    }

    public long length() {
        return length;
    }

    /** Returns the stream's data from the offset of the copy up to the next consistent cut. */
    byte[] changes() {
        return changes.clone();
    }

    /**
     * Reads at most {@code most} bytes at {@code from}. Returns the number of bytes, or 0 at the end.
     *
     * @param changed whether the changes up to the next consistent cut follow the file
     */
    public int read(long from, ByteBuf into, int most, boolean changed) throws IOException {
        if (from < length) {
            return Math.max(0, into.writeBytes(file, from, (int) Math.min(most, length - from)));
        }
        int at = (int) (from - length);
        int count = changed ? Math.min(most, changes.length - at) : 0;
        into.writeBytes(changes, at, count);
        return count;
    }

    /** Releases the copy for one reader. */
    public void release() {
        if (readers.decrementAndGet() == 0) {
            try {
                file.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}

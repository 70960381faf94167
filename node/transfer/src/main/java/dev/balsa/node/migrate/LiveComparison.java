package dev.balsa.node.migrate;

import dev.balsa.node.aof.KeyDigest;
import dev.balsa.node.aof.RedisData;
import dev.balsa.node.aof.Staging;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.IoErrors;
import dev.balsa.node.source.SourceAddress;
import dev.balsa.node.source.SourceLink;
import dev.balsa.node.source.Spool;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/*
 *     source    copy at X ------ changes -----> Y ---> Z     replayed locally on the copy
 *     group 0   ---------------- copy at Y                   each group records its offset in the source's stream,
 *     group 1   ----------------------- copy at Z            and is compared with the source's slots at that offset
 */

/**
 * Compares a running Redis with the cluster that follows it, value by value, without pausing either. Single use.
 *
 * @param directory an empty directory with free space for both copies
 */
public record LiveComparison(
        SourceAddress source, ConnectOptions access, MigrationTarget target, Path directory, Consumer<String> out) {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final int LOOK_MILLIS = 100;
    private static final int BUFFER_BYTES = 256 << 10;
    /** The time for an approximate comparison: nothing expires, and only the presence of a TTL is compared. */
    private static final long ROUGH = 0;

    private static final String PLACES = "balsa-sources";

    /**
     * The data and the stream of one master.
     *
     * @param name the target's name for its stream
     * @param files the directory with its copy and the subsequent changes
     */
    private record Side(SourceMaster master, SourceStream stream, String name, Path files) {}

    /** Returns whether every value is the same. */
    public boolean run() throws IOException, InterruptedException {
        Path targets = directory.resolve("target.rdb");
        List<Side> sides = new ArrayList<>();
        try (SourceMasters masters = new SourceMasters(source, access)) {
            for (SourceMaster master : masters.ask()) {
                sides.add(side(master, Files.createDirectory(directory.resolve("source" + sides.size()))));
            }
            for (Side side : sides) {
                await(side);
            }
            copyTarget(targets);
            // Keys that have expired by now are omitted on both sides, because one may have removed them already.
            return compare(sides, targets, masters.sendsAbsoluteTimes() ? System.currentTimeMillis() : ROUGH);
        } finally {
            sides.forEach(side -> side.stream().close());
        }
    }

    /** The link calls its server the source, which would mislead here. */
    private void copyTarget(Path file) throws IOException {
        try (SourceLink link = target.link()) {
            link.configure("REPLCONF", "rdb-only", "1");
            var _ = link.follow("", 0);
            link.copy(file, _ -> {});
        } catch (UserError e) {
            throw new UserError(String.valueOf(e.getMessage()).replace("the source", "the target"));
        } catch (IOException e) {
            throw new IOException(IoErrors.reason(e).replace("the source", "the target"), e);
        }
    }

    private Side side(SourceMaster master, Path files) throws IOException {
        String id;
        try (MigrationTarget mine = target.of(master)) {
            id = mine.where().id();
        }
        if (id.isEmpty()) {
            throw new UserError(target + " has no migration in progress: start one with 'balsa migrate'");
        }
        SourceStream stream = new SourceStream(master.address(), access, "", 0);
        try {
            if (!master.name(stream.answer().id()).equals(id)) {
                throw new UserError(
                        target + " does not follow " + master.address() + ", or has not finished the initial copy");
            }
            stream.link().copy(files.resolve("data.rdb"), _ -> {});
            Files.writeString(
                    files.resolve("appendonly.aof.manifest"),
                    "file data.rdb seq 1 type b\nfile changes.aof seq 1 type i\n");
            stream.read(directory);
            return new Side(master, stream, id, files);
        } catch (IOException | RuntimeException e) {
            stream.close();
            throw e;
        }
    }

    private void await(Side side) throws IOException, InterruptedException {
        long since = System.nanoTime();
        try (MigrationTarget mine = target.of(side.master())) {
            while (mine.where().offset() < side.stream().answer().offset()) {
                if (System.nanoTime() - since > TIMEOUT_NANOS) {
                    throw new UserError(target + " is too far behind: is 'balsa migrate' running?");
                }
                Thread.sleep(LOOK_MILLIS);
            }
        }
    }

    private boolean compare(List<Side> sides, Path targets, long now) throws IOException, InterruptedException {
        List<MigrationTarget.Group> groups = target.groups();
        Differences differences = new Differences();
        long[][] counts = new long[2][KeyDigest.LIBRARY + 1];
        PositionListener listener = new PositionListener(out);
        visit(sides, targets, listener, now, (key, ofSource) -> {
            differences.sum(key, ofSource);
            counts[ofSource ? 0 : 1][key.slot()]++;
        });
        BitSet differing = differences.slots();
        for (MigrationTarget.Group group : groups) {
            String places = sides.stream()
                    .map(side -> "" + listener.offset(group.id(), side.name()))
                    .collect(Collectors.joining(" "));
            boolean same = !differing.intersects(group.slots()) && !differing.get(KeyDigest.LIBRARY);
            out.accept(group.slots().stream().mapToLong(slot -> counts[0][slot]).sum() + " keys at " + source + ", "
                    + group.slots().stream().mapToLong(slot -> counts[1][slot]).sum() + " keys at "
                    + (groups.size() == 1 ? target : "group " + group.id()) + ", at offset " + places + ": "
                    + (same ? "all equal" : "NOT equal"));
        }
        differences.uncompared().forEach(out);
        if (!differing.isEmpty()) {
            visit(sides, targets, new PositionListener(_ -> {}), now, differences::collect);
            differences.lines().forEach(line -> out.accept("  " + line));
        }
        return differing.isEmpty();
    }

    /** Visits the keys of the target's copy, and then those of the source, which have the flag set. */
    private void visit(
            List<Side> sides, Path targets, PositionListener listener, long now, BiConsumer<KeyDigest, Boolean> visitor)
            throws IOException, InterruptedException {
        try (Staging staging = Staging.at(RedisData.at(targets), listener, now)) {
            staging.forEachDigest(now != ROUGH, key -> visitor.accept(key, false));
        }
        for (Side side : sides) {
            visit(side, listener, now, key -> visitor.accept(key, true));
        }
    }

    /** Visits what a master had in the slots of each group, at the offset where the group was. */
    private void visit(Side side, PositionListener listener, long now, Consumer<KeyDigest> visitor)
            throws IOException, InterruptedException {
        Map<Long, BitSet> slotsByOffset = new TreeMap<>(Comparator.reverseOrder());
        for (MigrationTarget.Group group : target.groups()) {
            long offset = listener.offset(group.id(), side.name());
            if (offset < 0) {
                throw new UserError(
                        target + " no longer follows " + side.master().address());
            }
            BitSet slots = slotsByOffset.computeIfAbsent(offset, _ -> new BitSet());
            slots.or(group.slots());
            // The target's copy has the functions of the group that is listed first.
            if (side.master().suppliesFunctions()
                    && group.equals(target.groups().getFirst())) {
                slots.set(KeyDigest.LIBRARY);
            }
        }
        long start = side.stream().answer().offset();
        Path all = side.files().resolveSibling(side.files().getFileName() + ".aof");
        if (!Files.exists(all)) {
            write(
                    side.stream().spool(),
                    start,
                    slotsByOffset.keySet().iterator().next(),
                    all);
        }
        Path changes = Files.copy(all, side.files().resolve("changes.aof"), StandardCopyOption.REPLACE_EXISTING);
        for (Map.Entry<Long, BitSet> part : slotsByOffset.entrySet()) {
            try (FileChannel file = FileChannel.open(changes, StandardOpenOption.WRITE)) {
                file.truncate(part.getKey() - start);
            }
            try (Staging staging = Staging.at(RedisData.at(side.files()), new PositionListener(out), now)) {
                staging.forEachDigest(now != ROUGH, key -> {
                    if (part.getValue().get(key.slot())) {
                        visitor.accept(key);
                    }
                });
            }
        }
    }

    private static void write(Spool spool, long from, long to, Path file) throws IOException, InterruptedException {
        byte[] bytes = new byte[BUFFER_BYTES];
        try (OutputStream into = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (long at = from; at < to; ) {
                int count = (int) Math.min(to - at, spool.read(at, bytes, 0, LOOK_MILLIS));
                into.write(bytes, 0, count);
                at += count;
            }
        }
    }

    /**
     * Reads each group's position in the source's streams from a copy: {@code 0 id offset database id ...,1 id ...}.
     */
    private static final class PositionListener implements RedisData.Listener {
        private final Consumer<String> out;
        private String places = "";

        PositionListener(Consumer<String> out) {
            this.out = out;
        }

        /** Returns a group's offset in a stream, or -1 if the group does not follow it. */
        long offset(int group, String name) {
            for (String place : places.split(",", -1)) {
                String[] words = place.split(" ", -1);
                for (int i = 1; i + 2 < words.length && words[0].equals(Integer.toString(group)); i += 3) {
                    if (words[i].equals(name)) {
                        return Long.parseLong(words[i + 1]);
                    }
                }
            }
            return -1;
        }

        @Override
        public void field(String name, byte[] value) {
            if (name.equals(PLACES)) {
                places = new String(value, StandardCharsets.US_ASCII);
            }
        }

        @Override
        public void odd(String line) {
            out.accept("  " + line);
        }
    }
}

package dev.balsa.node.replica;

import dev.balsa.node.engine.rdb.RdbProgress;
import dev.balsa.node.engine.rdb.RdbSaveOptions;
import dev.balsa.node.engine.rdb.RdbWriter;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.BooleanSupplier;

/** A group's snapshot on disk: one RDB file that redis-server can also load. Balsa's own state is in AUX fields. */
public final class SnapshotFiles {
    /** Name of the RDB file in a snapshot's directory. */
    public static final String FILE = "dump.rdb";

    private SnapshotFiles() {}

    /** Writes the view and syncs the file to disk. */
    static void write(Path directory, StateSnapshot view, SaveOptions options) throws IOException {
        try (FileChannel channel = FileChannel.open(
                directory.resolve(FILE),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE)) {
            RdbWriter.write(
                    view.data(),
                    channel,
                    new RdbSaveOptions(
                            options.createdMillis() / 1000,
                            options.usedBytes(),
                            view,
                            options.compress(),
                            new Pace(channel, options.bytesPerSecondMax(), options.urgent())));
            channel.force(true);
        }
    }

    /**
     * @param compress whether long strings are compressed
     * @param urgent see {@link Pace}
     */
    record SaveOptions(
            long createdMillis, long usedBytes, boolean compress, long bytesPerSecondMax, BooleanSupplier urgent) {
        SaveOptions(long createdMillis, long usedBytes, boolean compress, long bytesPerSecondMax) {
            this(createdMillis, usedBytes, compress, bytesPerSecondMax, () -> false);
        }
    }

    /** See {@link StateSnapshot#load}. */
    public static long load(Path directory, ReplicaState into) throws IOException {
        return load(directory, into, RdbProgress.NONE);
    }

    static long load(Path directory, ReplicaState into, RdbProgress progress) throws IOException {
        return StateSnapshot.load(directory.resolve(FILE), into, progress);
    }
}

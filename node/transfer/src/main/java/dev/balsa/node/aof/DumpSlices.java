package dev.balsa.node.aof;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Snapshot;
import dev.balsa.node.engine.rdb.RdbListener;
import dev.balsa.node.engine.rdb.RdbReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Reads a dump that may be larger than memory. Stateless. */
public final class DumpSlices {

    private DumpSlices() {}

    @FunctionalInterface
    public interface SliceConsumer {
        /** @param view the keys of the slice, including expired ones, and all functions; the caller closes it */
        void take(Snapshot view) throws IOException;
    }

    /** Delivers all keys of a file in slices. The functions come with the first slice. */
    public static void read(Path file, RedisData.Listener listener, SliceConsumer taker) throws IOException {
        try (Keyspace keyspace = Overflow.keyspaceFor(file);
                FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            keyspace.timeOfLoading(0);
            RdbReader.loadSlices(channel, keyspace, new Head(file, listener), () -> {
                try (Snapshot view = keyspace.snapshot()) {
                    taker.take(view);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private record Head(Path file, RedisData.Listener listener) implements RdbListener {
        @Override
        public void field(String name, byte[] value) {
            listener.field(name, value);
        }

        @Override
        public void moved(long bytes, long keys) {
            listener.moved(file, bytes);
        }

        @Override
        public void repaired(String what) {
            listener.odd(what);
        }
    }
}

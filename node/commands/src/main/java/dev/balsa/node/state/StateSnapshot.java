package dev.balsa.node.state;

import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.Snapshot;
import dev.balsa.node.engine.rdb.AuxFields;
import dev.balsa.node.engine.rdb.RdbListener;
import dev.balsa.node.engine.rdb.RdbProgress;
import dev.balsa.node.engine.rdb.RdbReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A point-in-time view of a {@link ReplicaState}. Its stored form is an RDB file that Redis can load, with the log time
 * and the sections in AUX fields. One background thread reads the snapshot once.
 */
public final class StateSnapshot implements AuxFields, AutoCloseable {
    private static final String LOG_TIME = "balsa-log-time";

    private final Map<String, StateSection.Image> sections = new LinkedHashMap<>();
    private final Snapshot data;

    StateSnapshot(ReplicaState state) {
        StateSection.ALL.forEach(
                section -> sections.put(section.field(), section.capture().apply(state)));
        data = state.keyspace().snapshot();
    }

    /** Loads a file into an empty state and returns its log time, which is 0 in a file that Redis wrote. */
    public static long load(Path file, ReplicaState into) throws IOException {
        return load(file, into, RdbProgress.NONE);
    }

    public static long load(Path file, ReplicaState into, RdbProgress progress) throws IOException {
        Loader loader = new Loader(into, progress);
        RdbReader.load(file, into.keyspace(), loader);
        loader.afterKeys.forEach(Runnable::run);
        return loader.logMillis;
    }

    /** Returns the keys and the function libraries. */
    public Snapshot data() {
        return data;
    }

    /** Returns the encoding of a section that occupies a single AUX field. */
    public byte[] section(String field) {
        if (sections.get(field) instanceof StateSection.Encoded encoded) {
            return encoded.bytes().get();
        }
        throw new IllegalArgumentException(field + " is not a section with a single field");
    }

    @Override
    public void writeTo(Sink sink) throws IOException {
        sink.field(LOG_TIME, Long.toString(data.logMillis()).getBytes(StandardCharsets.US_ASCII));
        for (Map.Entry<String, StateSection.Image> section : sections.entrySet()) {
            section.getValue().write(section.getKey(), sink);
        }
    }

    /** Returns a digest that is equal on all replicas at the same log index. */
    public DataDigest digest() {
        DataDigest digest = DataDigest.of(data);
        for (StateSection.Image section : sections.values()) {
            digest = section.addTo(digest);
        }
        return digest;
    }

    @Override
    public void close() {
        data.close();
    }

    private static final class Loader implements RdbListener {
        private final ReplicaState state;
        private final RdbProgress progress;
        private final List<Runnable> afterKeys = new ArrayList<>();
        private long logMillis;

        Loader(ReplicaState state, RdbProgress progress) {
            this.progress = progress;
            this.state = state;
        }

        @Override
        public void field(String name, byte[] value) {
            if (name.equals(LOG_TIME)) {
                logMillis = Long.parseLong(new String(value, StandardCharsets.US_ASCII));
                state.keyspace().timeOfLoading(logMillis); // The idle times of the keys start here.
            }
            for (StateSection section : StateSection.ALL) {
                if (section.field().equals(name) && section.afterKeys()) {
                    afterKeys.add(() -> section.restore().accept(state, value));
                } else if (section.field().equals(name)) {
                    section.restore().accept(state, value);
                }
            }
        }

        @Override
        public void moved(long bytes, long keys) {
            progress.moved(bytes, keys);
        }
    }
}

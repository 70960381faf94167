package dev.balsa.node.engine.rdb;

import java.io.IOException;
import java.util.Map;
import java.util.SequencedMap;

/** Writes AUX fields at the head of an RDB file. Redis ignores the names that it does not know. */
@FunctionalInterface
public interface AuxFields {
    AuxFields NONE = _ -> {};

    void writeTo(Sink sink) throws IOException;

    static AuxFields of(SequencedMap<String, byte[]> fields) {
        return sink -> {
            for (Map.Entry<String, byte[]> field : fields.entrySet()) {
                sink.field(field.getKey(), field.getValue());
            }
        };
    }

    /** Receives the fields in their order. A name may repeat. */
    @FunctionalInterface
    interface Sink {
        void field(String name, byte[] value, int offset, int length) throws IOException;

        default void field(String name, byte[] value) throws IOException {
            field(name, value, 0, value.length);
        }
    }
}

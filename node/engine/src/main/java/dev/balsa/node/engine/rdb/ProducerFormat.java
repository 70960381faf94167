package dev.balsa.node.engine.rdb;

import dev.balsa.node.engine.value.IdempotentProducers;
import dev.balsa.node.engine.value.Stream;
import dev.balsa.node.engine.value.StreamId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The idempotent producers at the end of a stream; {@link StreamFormat} shows the layout. Stateless. */
final class ProducerFormat {
    private ProducerFormat() {}

    static void write(@Nullable IdempotentProducers producers, RdbOutput out) throws IOException {
        if (producers == null) {
            for (int number : List.of(IdempotentProducers.DEFAULT_SECONDS, IdempotentProducers.DEFAULT_IDS, 0, 0, 0)) {
                out.writeLength(number);
            }
            return;
        }
        out.writeLength(producers.seconds());
        out.writeLength(producers.idsMax());
        out.writeLength(producers.all().size());
        for (var producer : producers.all().entrySet()) {
            writeName(producer.getKey(), out);
            out.writeLength(producer.getValue().size());
            for (var id : producer.getValue().entrySet()) {
                writeName(id.getKey(), out);
                out.writeLength(id.getValue().ms());
                out.writeLength(id.getValue().seq());
            }
        }
        out.writeLength(producers.added());
        out.writeLength(producers.duplicates());
    }

    private static void writeName(String name, RdbOutput out) throws IOException {
        out.writeString(name.getBytes(StandardCharsets.ISO_8859_1), name.length());
    }

    /** A stream with the default limits that has never had a producer stays an ordinary stream. */
    static void read(RdbInput in, Stream stream) throws IOException {
        long seconds = in.readLength();
        long idsMax = in.readLength();
        if (seconds < 1 || seconds > Integer.MAX_VALUE || idsMax < 1 || idsMax > Integer.MAX_VALUE) {
            throw in.problem("a stream has invalid limits for idempotent producers");
        }
        stream.configureProducers((int) seconds, (int) idsMax);
        for (long producers = in.readLength(); producers != 0; producers--) {
            String producer = readName(in);
            for (long ids = in.readLength(); ids != 0; ids--) {
                String id = readName(in);
                stream.producersForWrite().record(producer, id, new StreamId(in.readLength(), in.readLength()), 0);
            }
        }
        long added = in.readLength();
        long duplicates = in.readLength();
        if (added != 0 || duplicates != 0) {
            stream.producersForWrite().counters(added, duplicates);
        }
    }

    private static String readName(RdbInput in) throws IOException {
        in.readString();
        return new String(in.copyOfString(), StandardCharsets.ISO_8859_1);
    }
}

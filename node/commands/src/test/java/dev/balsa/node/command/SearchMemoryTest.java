package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.search.Indexes;
import dev.balsa.proto.search.Letters;
import dev.balsa.proto.search.Partial;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Indexes and searches return their memory, and leave enough of it for the log. */
class SearchMemoryTest {
    private static final int DIMENSIONS = 2_000;

    private final EngineServer server = new EngineServer(1, true, 64 << 20);
    private final Indexes indexes = server.state().indexes();
    private long nanos;

    @AfterEach
    void close() {
        server.close();
    }

    private void fill(int documents) throws IOException {
        for (int i = 0; i < documents; i++) {
            server.call("HSET", "d" + i, "v", "v".repeat(DIMENSIONS));
        }
    }

    private void createIndex() throws IOException {
        server.call(
                ("FT.CREATE i SCHEMA v VECTOR FLAT 6 TYPE INT8 DISTANCE_METRIC L2 DIM " + DIMENSIONS).split(" ", -1));
        work();
    }

    private void work() {
        while (indexes.hasWork()) {
            indexes.step();
        }
    }

    private Partial.Outcome search() throws IOException {
        Reply part = server.call("BALSA", "SEARCH", "id", "", "FT.SEARCH", "i", "*", "NOCONTENT");
        return Partial.of(Letters.bytes(((Reply.Bulk) part).bytes()), 0).outcome();
    }

    @Test
    void indexing_pauses_before_the_memory_is_used_up_and_resumes_when_keys_are_deleted() throws IOException {
        fill(6_000);
        createIndex();

        assertThat(indexes.lacksMemory()).isTrue();
        assertThat(search()).isInstanceOf(Partial.Building.class);
        assertThat(server.call("SET", "k", "v").shown()).isEqualTo("OK");

        for (int i = 1_000; i < 6_000; i++) {
            server.call("DEL", "d" + i);
        }
        work();

        assertThat(indexes.lacksMemory()).isFalse();
        assertThat(((Partial.Rows) search()).total()).isEqualTo(1_000);
    }

    @Test
    void a_dropped_index_returns_all_its_memory() throws IOException {
        fill(100);
        long used = server.keyspace().slabs().usedBytes();
        createIndex();
        assertThat(server.keyspace().slabs().usedBytes()).isGreaterThan(used + 100 * 5 * DIMENSIONS);

        server.call("FT.DROPINDEX", "i");
        work();

        assertThat(server.keyspace().slabs().usedBytes()).isEqualTo(used);
        assertThat(indexes.heapBytes()).isZero();
    }

    @Test
    void an_answer_that_no_frontend_fetches_is_dropped() throws IOException {
        fill(100);
        createIndex();
        indexes.sliceBy(() -> nanos += 5_000_000, () -> {});
        assertThat(search()).isInstanceOf(Partial.Running.class);
        work();
        assertThat(indexes.searches().dropAbandoned()).as("an answer is left").isTrue();

        nanos += TimeUnit.SECONDS.toNanos(10);

        assertThat(indexes.searches().dropAbandoned()).isFalse();
        assertThat(indexes.searches().poll("id")).isNull();
    }
}

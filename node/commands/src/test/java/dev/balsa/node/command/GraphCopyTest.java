package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.search.Graphs;
import dev.balsa.node.search.Indexes;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.search.Letters;
import dev.balsa.proto.search.Partial;
import dev.balsa.proto.search.ResultRow;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The HNSW graph of an index is copied, and restored in a later state. */
class GraphCopyTest {
    /** More than a search compares one by one. */
    private static final int VECTORS = 3_000;

    private static final int DIMENSIONS = 12;
    private static final int QUERIES = 30;

    private final Random random = new Random(Seed.of(GraphCopyTest.class));
    private final EngineServer server = new EngineServer(1, false);
    private final Indexes indexes = server.state().indexes();
    private final Graphs graphs = indexes.graphs();

    @BeforeEach
    void fill() throws IOException {
        server.state().raiseVersion(ClusterVersion.NEWEST);
        server.call(Transcript.split(
                "FT.CREATE i SCHEMA v VECTOR HNSW 8 TYPE INT8 DISTANCE_METRIC L2 EF_CONSTRUCTION 40 DIM "
                        + DIMENSIONS));
        for (int i = 0; i < VECTORS; i++) {
            write(i);
        }
        finishWork();
    }

    @AfterEach
    void close() {
        server.close();
    }

    private String vector() {
        byte[] elements = new byte[DIMENSIONS];
        random.nextBytes(elements);
        return Letters.of(elements);
    }

    private void write(int number) throws IOException {
        server.call("HSET", "d:" + number, "v", vector());
    }

    private void change() throws IOException {
        write(random.nextInt(VECTORS));
        finishWork();
    }

    private void finishWork() {
        while (indexes.hasWork()) {
            indexes.step();
        }
    }

    /** The graph changes between the chunks. */
    private List<byte[]> copy() throws IOException {
        List<byte[]> chunks = new ArrayList<>();
        Graphs.Copy copy = graphs.copy();
        for (byte[] chunk = copy.next(); chunk != null; chunk = copy.next()) {
            chunks.add(chunk);
            change();
        }
        return chunks;
    }

    private void restart() {
        indexes.replaced();
        graphs.hold();
        finishWork();
        assertThat(graphs.size()).isZero();
    }

    private void restore(byte @Nullable [] chunk) throws IOException {
        while (!graphs.restore(chunk)) {
            if (random.nextInt(20) == 0) {
                change();
            }
        }
    }

    private List<String> nearest(String vector, int effort) throws IOException {
        String query = "*=>[KNN 10 @v $q EF_RUNTIME " + effort + "]";
        Reply reply = server.call(
                "BALSA", "SEARCH", "id", "", "FT.SEARCH", "i", query, "PARAMS", "2", "q", vector, "DIALECT", "2");
        Partial part = Partial.of(Letters.bytes(((Reply.Bulk) reply).bytes()), 0);
        return ((Partial.Rows) part.outcome())
                .rows().stream().map(ResultRow::key).toList();
    }

    private double recall() throws IOException {
        long found = 0;
        for (int i = 0; i < QUERIES; i++) {
            String vector = vector();
            found += nearest(vector, 30).stream()
                    .filter(nearest(vector, VECTORS)::contains)
                    .count();
        }
        return found / (10.0 * QUERIES);
    }

    @ParameterizedTest
    @CsvSource({"0, 0.9", "10, 0.7", "25, 0.2", "50, 0"})
    void unchanged_vectors_get_their_links_back_and_searches_keep_their_recall(int changedPercent, double restoredShare)
            throws IOException {
        List<byte[]> chunks = copy();
        restart();
        for (int i = 0; i < VECTORS * changedPercent / 100; i++) {
            write(i);
        }
        finishWork();

        for (byte[] chunk : chunks) {
            restore(chunk);
        }
        assertThat(recall()).as("a held graph is searched exactly").isEqualTo(1);
        restore(null);

        assertThat(graphs.size()).isGreaterThanOrEqualTo((long) (restoredShare * VECTORS));
        finishWork();
        assertThat(graphs.size()).isEqualTo(VECTORS);
        assertThat(recall()).isGreaterThan(0.95);
    }

    @Test
    void an_index_may_be_dropped_while_it_is_copied_or_restored() throws IOException {
        List<byte[]> chunks = copy();
        Graphs.Copy interrupted = graphs.copy();
        assertThat(interrupted.next()).isNotEmpty();
        restart();
        assertThat(interrupted.next()).isNull();

        restore(chunks.getFirst());
        server.call("FLUSHALL");
        finishWork();
        restore(chunks.getLast());
        restore(null);

        assertThat(graphs.size()).isZero();
        assertThat(indexes.heapBytes()).isZero();
    }
}

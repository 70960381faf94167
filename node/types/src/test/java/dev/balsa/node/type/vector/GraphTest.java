package dev.balsa.node.type.vector;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.type.CheckedMemory;
import dev.balsa.testkit.Seed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the invariants of a graph while nodes come and go, and compares its searches with exact ones. */
class GraphTest {
    private static final int DIMENSIONS = 6;
    private static final int NEAREST = 10;

    private final Random random = new Random(Seed.of(GraphTest.class));

    @AutoClose
    private final CheckedMemory memory = new CheckedMemory();

    /** The vectors by the numbers of their nodes. */
    private final List<byte[]> model = new ArrayList<>();

    private byte[] vector() {
        float[] elements = new float[DIMENSIONS];
        for (int i = 0; i < DIMENSIONS; i++) {
            elements[i] = random.nextFloat();
        }
        return Metric.L2.encode(elements);
    }

    private void assertInvariants(Nodes nodes, Graph graph) {
        assertThat(nodes.size()).isEqualTo(model.size());
        assertThat(graph.topLevel())
                .isEqualTo(
                        IntStream.range(0, nodes.size()).map(nodes::level).max().orElse(0));
        for (int node = 0; node < nodes.size(); node++) {
            assertThat(nodes.vector(node)).isEqualTo(model.get(node));
            for (int layer = 0; layer <= nodes.level(node); layer++) {
                int[] links = nodes.links(node, layer);
                assertThat(links).doesNotHaveDuplicates().doesNotContain(node);
                assertThat(links.length).isLessThanOrEqualTo(nodes.shape().linksMax(layer));
                for (int neighbor : links) {
                    assertThat(nodes.level(neighbor) >= layer && nodes.hasLink(neighbor, layer, node))
                            .as("every link is mutual")
                            .isTrue();
                }
            }
        }
    }

    /** Returns how many of the nearest nodes of a random vector the graph finds. */
    private long found(Nodes nodes, Graph graph) {
        return nodes.withVector(vector(), query -> {
            Nearest exact = new Nearest();
            int _ = nodes.scan(query, 0, nodes.size(), null, exact, NEAREST);
            long[] matches = graph.search(query, 100, null, Long.MAX_VALUE).sorted();
            return Arrays.stream(exact.sorted())
                    .filter(match -> Arrays.binarySearch(matches, match) >= 0)
                    .count();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 16})
    void a_graph_stays_searchable_and_returns_its_memory(int m) {
        Nodes nodes = new Nodes(memory.space(), new Nodes.Shape(Metric.L2, DIMENSIONS, m));
        Graph graph = new Graph(nodes, _ -> true);
        for (int size : new int[] {1_100, 300, 900, 0, 200}) {
            while (model.size() != size) {
                if (model.isEmpty() || model.size() < size == random.nextInt(5) > 0) {
                    model.add(vector());
                    graph.link(
                            nodes.add(model.getLast(), Graph.level(random.nextLong(), m), new byte[0]),
                            50,
                            Long.MAX_VALUE);
                } else {
                    int node = random.nextInt(model.size());
                    graph.remove(node);
                    model.set(node, model.getLast());
                    model.removeLast();
                }
            }
            assertInvariants(nodes, graph);
            long hits =
                    IntStream.range(0, 50).mapToLong(_ -> found(nodes, graph)).sum();
            assertThat(hits).isGreaterThanOrEqualTo(50L * Math.min(size, NEAREST) * 9 / 10);
        }
        assertThat(nodes.free(Integer.MAX_VALUE)).isEqualTo(model.size());
        memory.assertNothingHasLeaked();
    }
}

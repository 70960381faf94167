package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.log.ClusterVersion;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Queries of GEOSHAPE fields. */
class SearchShapesTest {
    private static final Map<String, String> SHAPES = Map.of(
            "point", "POINT(5 5)",
            "corner", "POINT(9 9)",
            "far", "POINT(-500 5)",
            "triangle", "POLYGON((0 0, 12 0, 0 12, 0 0))",
            "frame", "POLYGON((-20 -20, 20 -20, 20 20, -20 20, -20 -20), (1 1, 10 1, 10 10, 1 10, 1 1))");

    private final EngineServer server = new EngineServer(1_000);

    @BeforeEach
    void store() throws IOException {
        server.state().raiseVersion(ClusterVersion.NEWEST);
        server.call(Transcript.split("FT.CREATE hashes SCHEMA s GEOSHAPE FLAT"));
        server.call(Transcript.split("FT.CREATE json ON JSON SCHEMA $.s AS s GEOSHAPE FLAT"));
        for (Map.Entry<String, String> shape : SHAPES.entrySet()) {
            server.call("HSET", "h:" + shape.getKey(), "s", shape.getValue());
            server.call("JSON.SET", "j:" + shape.getKey(), "$", "{\"s\":\"" + shape.getValue() + "\"}");
        }
        server.call("HSET", "h:none", "other", "1");
        server.call("HSET", "h:invalid", "s", "POINT(5)");
        server.call("JSON.SET", "j:array", "$", "{\"s\":[\"POINT(5 5)\"]}");
    }

    @AfterEach
    void close() {
        server.close();
    }

    private Reply search(String index, String query, String shape) throws IOException {
        return server.call("FT.SEARCH", index, query, "NOCONTENT", "PARAMS", "2", "p", shape, "DIALECT", "3");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            WITHIN     | POLYGON((0 0, 13 0, 0 13, 0 0))   | point triangle
            within     | POLYGON((5 5, 10 5, 10 10, 5 10, 5 5)) | corner
            CONTAINS   | POINT(5 5)                        | point triangle
            CONTAINS   | POLYGON((11 11, 12 11, 12 12, 11 11)) | frame
            INTERSECTS | POLYGON((8 8, 15 8, 8 15, 8 8))   | corner frame
            DISJOINT   | POLYGON((4 4, 6 4, 6 6, 4 6, 4 4)) | corner far frame
            """)
    void a_query_finds_the_shapes_in_a_relation(String relation, String shape, String names) throws IOException {
        for (String index : List.of("hashes", "json")) {
            List<Reply> found = ((Reply.Elements) search(index, "@s:[" + relation + " $p]", shape)).items();
            assertThat(found.stream()
                            .skip(1)
                            .map(key -> ((Reply.Bulk) key).bytes().substring(2)))
                    .as(index)
                    .containsExactlyInAnyOrder(names.split(" ", -1));
        }
    }

    @Test
    void the_limit_of_points_holds_for_all_shapes_of_a_query() throws IOException {
        String shape = IntStream.range(0, 1_000)
                .mapToObj(x -> x + " 0")
                .collect(Collectors.joining(",", "POLYGON((", ",1 1,0 0))"));
        assertThat(search("hashes", "@s:[WITHIN $p] ".repeat(100), shape).shown())
                .contains("100000 points");
    }

    @Test
    void an_earlier_cluster_version_refuses_the_field() throws IOException {
        server.version(ClusterVersion.V3);
        assertThat(server.call(Transcript.split("FT.CREATE old SCHEMA s GEOSHAPE"))
                        .shown())
                .contains("GEOSHAPE is not supported");
    }
}

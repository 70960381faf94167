package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.search.Letters;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The fields whose results cluster version 5 has corrected. An index that exists at the upgrade follows it. */
class ExactFieldsTest {
    private final EngineServer server = new EngineServer(1_000);

    @BeforeEach
    void start() {
        server.version(ClusterVersion.V4);
        server.state().raiseVersion(ClusterVersion.V4);
    }

    @AfterEach
    void close() {
        server.close();
    }

    private void upgrade() {
        server.version(ClusterVersion.V5);
        server.state().raiseVersion(ClusterVersion.V5);
    }

    private void create(String definition) throws IOException {
        assertThat(server.call(Transcript.split("FT.CREATE i " + definition)).shown())
                .isEqualTo("OK");
    }

    private List<String> search(String query, String parameter, String... options) throws IOException {
        Reply reply = server.call(Stream.concat(
                        Stream.of("FT.SEARCH", "i", query, "PARAMS", "2", "p", parameter, "DIALECT", "2"),
                        Stream.of(options))
                .toList());
        return texts(reply).toList();
    }

    private static Stream<String> texts(Reply reply) {
        return switch (reply) {
            case Reply.Elements all -> all.items().stream().flatMap(ExactFieldsTest::texts);
            case Reply.Bulk text -> Stream.of(text.bytes());
            case Reply.Failure(String line) -> Stream.of(line);
            default -> Stream.empty();
        };
    }

    private static String doubles(double... elements) {
        ByteBuffer bytes = ByteBuffer.allocate(elements.length * Double.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asDoubleBuffer().put(elements);
        return Letters.of(bytes.array());
    }

    @Test
    void a_spherical_edge_is_a_great_circle() throws IOException {
        create("SCHEMA s GEOSHAPE");
        server.call("HSET", "area", "s", "POLYGON((-60 50, 60 50, 60 55, -60 55, -60 50))");
        assertThat(search("@s:[CONTAINS $p]", "POINT(0 52)", "NOCONTENT")).containsExactly("area");

        upgrade();

        assertThat(search("@s:[CONTAINS $p]", "POINT(0 52)", "NOCONTENT")).isEmpty();
        assertThat(search("@s:[CONTAINS $p]", "POINT(0 69)", "NOCONTENT")).containsExactly("area");
    }

    @Test
    void a_shape_across_longitude_180_is_not_omitted() throws IOException {
        upgrade();
        create("SCHEMA s GEOSHAPE");
        server.call("HSET", "fiji", "s", "POLYGON((177 -19, -178 -19, -178 -16, 177 -16, 177 -19))");

        assertThat(search("@s:[CONTAINS $p]", "POINT(179 -17)"))
                .singleElement()
                .asString()
                .contains("'fiji'", "cut the polygon");
    }

    @Test
    void tags_of_all_scripts_are_folded() throws IOException {
        create("SCHEMA t TAG");
        server.call("HSET", "greek", "t", Letters.encode("ἈΘΗ"));
        server.call("HSET", "adlam", "t", Letters.encode("𞤀𞤁"));
        assertThat(search("@t:{$p}", Letters.encode("ἀθη"), "NOCONTENT")).isEmpty();

        upgrade();

        assertThat(search("@t:{$p}", Letters.encode("ἀθη"), "NOCONTENT")).containsExactly("greek");
        assertThat(search("@t:{$p}", Letters.encode("𞤢𞤁"), "NOCONTENT")).containsExactly("adlam");
    }

    @ParameterizedTest
    @ValueSource(strings = {"FLAT", "HNSW"})
    void vectors_that_differ_beyond_32_bits_keep_their_distances(String algorithm) throws IOException {
        create("SCHEMA v VECTOR " + algorithm + " 6 TYPE FLOAT64 DIM 2 DISTANCE_METRIC L2");
        for (int i = 1; i <= 3; i++) {
            server.call("HSET", "d" + i, "v", doubles(1e12 + i, 0));
        }
        String center = doubles(1e12 + 3.5, 0);
        String nearest = "*=>[KNN 2 @v $p AS d]";
        assertThat(search(nearest, center, "RETURN", "1", "d")).containsExactly("d1", "d", "0", "d2", "d", "0");

        upgrade();

        assertThat(search(nearest, center, "RETURN", "1", "d", "SORTBY", "d"))
                .containsExactly("d3", "d", "0.25", "d2", "d", "2.25");
        server.call("HSET", "d1", "v", doubles(1e12 + 4, 0));
        assertThat(search("@v:[VECTOR_RANGE 1 $p]", center, "NOCONTENT")).containsExactlyInAnyOrder("d1", "d3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"COSINE", "IP"})
    void angles_in_json_documents_have_64_bits(String metric) throws IOException {
        upgrade();
        create("ON JSON SCHEMA $.v AS v VECTOR FLAT 6 TYPE FLOAT64 DIM 2 DISTANCE_METRIC " + metric);
        for (int i = 1; i <= 3; i++) {
            double angle = (4 - i) * 1e-6;
            server.call("JSON.SET", "d" + i, "$", "{\"v\":[" + Math.cos(angle) + "," + Math.sin(angle) + "]}");
        }

        assertThat(search("*=>[KNN 1 @v $p]", doubles(1, 0), "NOCONTENT")).containsExactly("d3");
    }
}

package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.log.ClusterVersion;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The values of JSON documents in the results of searches. */
class SearchValuesTest {
    private final EngineServer server = new EngineServer(1_000);

    @BeforeEach
    void store() throws IOException {
        call("FT.CREATE i ON JSON SCHEMA $.price AS price NUMERIC $.name AS name TAG");
        server.call("JSON.SET", "a", "$", "{\"price\":9,\"name\":\"tea\",\"x\":30,\"id\":8301034833169298414}");
        server.call("JSON.SET", "b", "$", "{\"price\":20,\"name\":\"tea\",\"x\":4,\"id\":1767084395.123456}");
        server.call("JSON.SET", "c", "$", "{\"price\":100.0,\"name\":\"oil\",\"x\":null,\"id\":0.25}");
    }

    @AfterEach
    void close() {
        server.close();
    }

    private List<String> call(String request) throws IOException {
        return texts(server.call(Transcript.split(request))).toList();
    }

    private static Stream<String> texts(Reply reply) {
        return switch (reply) {
            case Reply.Elements all -> all.items().stream().flatMap(SearchValuesTest::texts);
            case Reply.Bulk text -> Stream.of(text.bytes());
            default -> Stream.of(reply.shown());
        };
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GROUPBY 0 REDUCE SUM 1 @price AS r",
                "GROUPBY 1 @name REDUCE MAX 1 @price AS r SORTBY 1 @r",
                "GROUPBY 0 REDUCE TOLIST 1 @x AS r",
                "GROUPBY 0 REDUCE FIRST_VALUE 4 @name BY @price DESC AS r",
                "FILTER \"@price > 10\" GROUPBY 0 REDUCE COUNT 0 AS r",
                "FILTER \"@name == 'tea'\" GROUPBY 0 REDUCE COUNT 0 AS r",
                "FILTER exists(@x) GROUPBY 0 REDUCE COUNT 0 AS r",
                "APPLY @price*2 AS p APPLY upper(@name) AS n GROUPBY 2 @p @n",
                "SORTBY 1 @price MAX 1 GROUPBY 1 @price"
            })
    void steps_compute_the_same_in_every_dialect(String steps) throws IOException {
        server.state().raiseVersion(ClusterVersion.NEWEST);
        String request = "FT.AGGREGATE i * LOAD 5 @price @name $.x AS x " + steps + " DIALECT ";
        List<String> expected = call(request + 2);

        assertThat(expected).hasSizeGreaterThan(2);
        assertThat(call(request + 3)).isEqualTo(expected);
        assertThat(call(request + 4)).isEqualTo(expected);
    }

    @Test
    void dialect_3_replies_with_arrays_in_the_order_of_their_values() throws IOException {
        String request = "FT.AGGREGATE i * LOAD 1 @price SORTBY 1 @price DIALECT 3";
        assertThat(call(request)).as("before version 4").containsSubsequence("[100.0]", "[20]", "[9]");
        server.state().raiseVersion(ClusterVersion.NEWEST);

        assertThat(call(request)).containsSubsequence("[9]", "[20]", "[100.0]");
    }

    @Test
    void a_number_is_returned_with_all_its_digits() throws IOException {
        server.state().raiseVersion(ClusterVersion.NEWEST);

        for (String request : List.of("FT.SEARCH i * RETURN 2 $.id price", "FT.AGGREGATE i * LOAD 2 $.id @price")) {
            assertThat(call(request)).contains("8301034833169298414", "1767084395.123456", "0.25", "100");
        }
    }

    @Test
    void a_step_can_read_a_path_that_is_not_loaded() throws IOException {
        server.state().raiseVersion(ClusterVersion.NEWEST);

        assertThat(call("FT.AGGREGATE i * SORTBY 1 @$.x")).containsSubsequence("4", "30");
    }

    @Test
    void another_database_cannot_search() throws IOException {
        call("SELECT 1");

        for (String request : List.of("FT.SEARCH i *", "FT.AGGREGATE i *", "FT.TAGVALS i name")) {
            assertThat(call(request)).as(request).singleElement().asString().contains("db != 0");
        }
        server.version(ClusterVersion.V3);
        assertThat(call("FT.TAGVALS i name")).containsExactly("oil", "tea");
    }
}

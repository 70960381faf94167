package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.MemoryBudget;
import dev.balsa.testkit.Integration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A logged command takes about as much memory as its entry allows, or is refused alike on every replica. */
class MemoryBudgetTest {
    private static final MemoryBudget SMALLEST = new MemoryBudget(1 << 20, 1 << 20);
    private static final MemoryBudget SMALL = new MemoryBudget(1 << 20, 2 << 20);
    private static final int COUNT = 2_000;
    private static final int WIDTH = 2_000;

    @TempDir
    Path directory;

    private final LoggedReplica leader = new LoggedReplica(new HashMap<>(), true);

    @AfterEach
    void close() {
        leader.close();
    }

    @ParameterizedTest
    @MethodSource("dev.balsa.node.command.ScaledData#all")
    @Integration
    void no_command_exceeds_the_budget(ScaledData data) throws IOException {
        data.filling(COUNT, WIDTH).forEach(words -> leader.apply(entry(words)));
        leader.apply(entry("COPY k original"));
        try (LoggedReplica follower = leader.restart(leader.state().snapshot(), directory.resolve("rdb"))) {
            for (ScaledData.Request request : data.requests()) {
                for (LoggedReplica replica : List.of(leader, follower)) {
                    replica.apply(entry("DEL d"));
                    replica.apply(entry("COPY original k REPLACE"));
                }
                long before = neededBytes();
                long changes = leader.state().keyspace().changeCount();
                LoggedReplica.Entry entry = entry(request.words(COUNT, WIDTH));

                boolean refused = leader.apply(entry, SMALL).startsWith("-OOM");

                assertThat(follower.apply(entry, SMALL).startsWith("-OOM"))
                        .as(request.line())
                        .isEqualTo(refused);
                assertThat(follower.state().keyspace().account().charged())
                        .as(request.line())
                        .isEqualTo(leader.state().keyspace().account().charged());
                if (refused) {
                    assertThat(leader.state().keyspace().changeCount())
                            .as(request.line())
                            .isEqualTo(changes);
                }
                // An index has a guard of its own.
                if (!request.line().startsWith("FT.CREATE")) {
                    assertThat(neededBytes() - before)
                            .as(request.line())
                            .isLessThanOrEqualTo(refused ? 0 : 3 * SMALL.dataBytes());
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SETRANGE k 2000000 v",
                "SETBIT k 16000000 1",
                "BITFIELD k SET u8 16000000 1",
                "EVAL \"local v = ('v'):rep(1000) for i = 1, 2000 do redis.call('RPUSH', 'k', v) end\" 1 k"
            })
    void a_short_command_with_a_large_result_is_refused_from_cluster_version_4_on(String line) {
        assertThat(leader.apply(new LoggedReplica.Entry(ClusterVersion.V3, 1, 1, Transcript.split(line)), SMALL))
                .doesNotStartWith("-");
        leader.apply(entry("DEL k"));

        assertThat(leader.apply(entry(line), SMALL)).startsWith("-OOM").contains("the 1 MB that are available");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'XADD', 'n' .. i, '*', 'f', 'v'",
                "'XGROUP', 'CREATE', 'k', 'n' .. i, 0",
                "'XGROUP', 'CREATECONSUMER', 'k', 'g', i",
                "'XREADGROUP', 'GROUP', 'g', i, 'STREAMS', 'k', 0",
                "'XCLAIM', 'k', 'g', i, 0, 1",
                "'XAUTOCLAIM', 'k', 'g', i, 0, 0",
                "'VADD', 'n' .. i, 'VALUES', 1, 1, 'e'",
                "'COPY', 'k', 'n' .. i",
                "'RESTORE', 'n' .. i, 0, dump"
            })
    void an_entry_creates_only_as_many_heap_objects_as_its_budget_allows(String command) {
        MemoryBudget budget = new MemoryBudget(1 << 30, 3 << 20);
        leader.apply(
                new LoggedReplica.Entry(ClusterVersion.V4, 1, 1, Transcript.split("XGROUP CREATE k g 0 MKSTREAM")));
        String script = "local dump = redis.call('DUMP', 'k') for i = 1, ARGV[1] do redis.call(" + command + ") end";

        // At this version, the script keeps its objects, so they can be counted.
        assertThat(leader.apply(
                        new LoggedReplica.Entry(ClusterVersion.V4, 1, 1, List.of("EVAL", script, "0", "9000")), budget))
                .startsWith("-OOM")
                .contains("Java heap");
        assertThat(leader.state().keyspace().space().heapBytes()).isBetween(200_000L, 1L << 20);
        assertThat(leader.apply(entry("XADD next * f v"), budget)).startsWith("$");
    }

    @Test
    void the_smallest_budget_allows_no_new_stream_and_keeps_the_existing_ones_usable() {
        leader.apply(entry("XGROUP CREATE k g 0 MKSTREAM"));
        leader.apply(entry("XGROUP CREATECONSUMER k g c"));

        assertThat(leader.apply(entry("XADD new * f v"), SMALLEST)).startsWith("-OOM");
        assertThat(leader.apply(entry("XADD k * f v"), SMALLEST)).startsWith("$");
        assertThat(leader.apply(entry("XREADGROUP GROUP g new STREAMS k >"), SMALLEST))
                .startsWith("-OOM");
        assertThat(leader.apply(entry("XREADGROUP GROUP g c STREAMS k >"), SMALLEST))
                .startsWith("*1");
    }

    @Test
    void loaded_scripts_are_refused_beyond_the_budget_and_evaluated_ones_are_evicted() throws IOException {
        List<String> loads = IntStream.range(0, 100)
                .mapToObj(i -> leader.apply(entry(List.of("SCRIPT", "LOAD", script(i, 10_000))), SMALL))
                .toList();
        assertThat(loads.subList(0, 50)).allMatch(reply -> reply.startsWith("$40"));
        assertThat(loads.subList(52, 100)).allMatch(reply -> reply.matches("(?s)-OOM .*SCRIPT FLUSH.*"));

        try (LoggedReplica follower = leader.restart(leader.state().snapshot(), directory.resolve("rdb"))) {
            for (LoggedReplica replica : List.of(leader, follower)) {
                assertThat(replica.apply(entry(List.of("SCRIPT", "LOAD", script(0, 10_000))), SMALLEST))
                        .isEqualTo(loads.getFirst());
                assertThat(replica.apply(entry(List.of("SCRIPT", "LOAD", script(99, 10_000))), SMALL))
                        .isEqualTo(loads.getLast());
                for (int i = 100; i < 200; i++) {
                    assertThat(replica.apply(entry(List.of("EVAL", script(i, 10_000), "0")), SMALL))
                            .startsWith(":" + i);
                }
                assertThat(replica.state().scripts().size()).isEqualTo(51 + 25);
            }
        }
        assertThat(leader.state().heapBytes())
                .isGreaterThan(leader.state().scripts().bytes());
    }

    @Test
    void code_that_is_too_long_to_compile_within_the_budget_is_refused_unless_it_is_loaded_already() {
        String script = script(7, 100_000);
        String library = "#!lua name=%s\nredis.register_function('%<s', function() return 1 end)" + " ".repeat(40_000);
        assertThat(leader.apply(entry(List.of("FUNCTION", "LOAD", library.formatted("a"))), SMALL))
                .startsWith("$");
        assertThat(leader.apply(entry(List.of("FUNCTION", "LOAD", "REPLACE", library.formatted("a"))), SMALL))
                .startsWith("$");

        for (List<String> words : List.of(
                List.of("EVAL", script, "0"),
                List.of("SCRIPT", "LOAD", script),
                List.of("FUNCTION", "LOAD", library.formatted("b")))) {
            assertThat(leader.apply(entry(words), SMALL)).startsWith("-OOM").contains("would exceed 64 KB");
        }
        assertThat(leader.state().scripts().size()).isZero();
        assertThat(leader.apply(entry(List.of("FUNCTION", "LOAD", "#!lua name=c\nlocal s = ('x'):rep(3e6)")), SMALL))
                .contains("memory limit");

        leader.apply(entry(List.of("SCRIPT", "LOAD", script)));
        assertThat(leader.apply(entry(List.of("EVAL", script, "0")), SMALL)).startsWith(":7");
    }

    private static String script(int result, int bytes) {
        return "return " + result + " ".repeat(bytes);
    }

    @Test
    void the_oldest_watched_keys_are_dropped_beyond_the_budget() {
        for (int i = 0; i < 100; i++) {
            leader.apply(entry(List.of("BALSA", "WATCH", i + "k".repeat(100_000))), SMALL);
        }

        assertThat(leader.state().marks().size()).isEqualTo(20);
        assertThat(leader.state().heapBytes()).isBetween(2_000_000L, SMALL.heapBytes());
    }

    @Test
    void a_long_text_is_indexed_and_an_oversized_one_only_until_the_upgrade() {
        String words =
                IntStream.range(0, 40_000).mapToObj(i -> "w" + i + " all").collect(Collectors.joining(" "));
        for (List<String> request : List.of(
                Transcript.split("FT.CREATE i SCHEMA t TEXT NOSTEM"),
                List.of("HSET", "long", "t", words),
                List.of("HSET", "oversized", "t", "all" + " ".repeat(9 << 20)))) {
            leader.apply(new LoggedReplica.Entry(ClusterVersion.V3, 1, 1, request));
        }
        assertThat(search("all")).contains("long", "oversized");

        leader.apply(new LoggedReplica.Entry(ClusterVersion.V4, 1, 1, Transcript.split("SET upgrade 1")));
        assertThat(search("all")).contains("long").doesNotContain("oversized");
        leader.apply(entry("SET upgrade 2"));
        assertThat(search("all")).contains("cannot hold the key 'oversized'");

        leader.apply(entry("DEL oversized"));
        assertThat(search("\"w39998 all w39999\"")).contains("long");
        leader.apply(entry("HSET long t w7"));
        assertThat(search("all|w39999")).doesNotContain("long");
        assertThat(search("w7")).contains("long");
    }

    private String search(String query) {
        return leader.read(0, 0, List.of("FT.SEARCH", "i", query, "NOCONTENT"));
    }

    private long neededBytes() {
        leader.housekeep(1_000_000);
        return leader.state().keyspace().usedBytes();
    }

    private static LoggedReplica.Entry entry(String line) {
        return entry(Transcript.split(line));
    }

    private static LoggedReplica.Entry entry(List<String> words) {
        return new LoggedReplica.Entry(ClusterVersion.NEWEST, 1_700_000_000_000L, 1, words);
    }
}

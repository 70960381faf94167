package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Held;
import dev.balsa.node.engine.module.ModuleView;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.series.Aggregator;
import dev.balsa.proto.series.Sample;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Time series against a model, and their memory, copies and payloads. Freed memory is overwritten immediately. */
class SeriesTest {
    private static final byte[] KEY = {'k'};
    private static final List<String> AGGREGATORS =
            Stream.of(Aggregator.values()).map(Aggregator::shown).toList();

    private final long seed = Seed.of(SeriesTest.class);
    private final Random random = new Random(seed);
    private final EngineServer server = new EngineServer(1, true);
    private final Database database = server.keyspace().database(0);
    private final NavigableMap<Long, Double> model = new TreeMap<>();
    private long retention;

    @AfterEach
    void close() {
        server.close();
    }

    private Reply call(Object... words) throws IOException {
        return server.call(Stream.of(words).map(String::valueOf).toList());
    }

    private double value() {
        return switch (random.nextInt(12)) {
            case 0 -> Double.NaN;
            case 1 -> -0.0;
            case 2 -> Math.scalb(random.nextDouble() - 0.5, random.nextInt(-1070, 1020));
            case 3 -> random.nextLong() >> random.nextInt(64);
            case 4 -> random.nextFloat();
            default -> random.nextInt(-5_000, 5_000) / Math.pow(10, random.nextInt(4));
        };
    }

    /** Changes the series k and the model alike. */
    private void change(int times) throws IOException {
        for (int i = 0; i < times; i++) {
            long newest = model.isEmpty() ? 0 : model.lastKey();
            long earlier = random.nextLong(Math.max(0, newest - (retention == 0 ? newest : retention)), newest + 1);
            int kind = random.nextInt(100);
            if (kind == 0) {
                long last = earlier + random.nextInt(random.nextInt(8) == 0 ? 4_000 : 40);
                Map<Long, Double> deleted = model.subMap(earlier, true, last, true);
                assertThat(call("TS.DEL", "k", earlier, last))
                        .as("seed " + seed)
                        .isEqualTo(new Reply.Whole(deleted.size()));
                deleted.clear();
                continue;
            }
            long time = kind < 15 ? earlier : kind < 25 ? newest : newest + 1 + random.nextInt(kind < 27 ? 300 : 5);
            model.put(time, value());
            assertThat(call("TS.ADD", "k", time, model.get(time), "ON_DUPLICATE", "LAST"))
                    .isEqualTo(new Reply.Whole(time));
            model.headMap(retention == 0 ? 0 : model.lastKey() - retention).clear();
        }
    }

    private List<Sample> range(Object... words) throws IOException {
        return ((Reply.Elements) call(words))
                .items().stream()
                        .map(row -> ((Reply.Elements) row).items())
                        .map(row -> new Sample(
                                ((Reply.Whole) row.getFirst()).value(),
                                Double.parseDouble(row.getLast().shown().replace("inf", "Infinity"))))
                        .toList();
    }

    private static List<Sample> samples(Map<Long, Double> values) {
        return values.entrySet().stream()
                .map(one -> new Sample(one.getKey(), one.getValue()))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"COMPRESSED, 0", "COMPRESSED, 5000", "UNCOMPRESSED, 0"})
    void every_bit_of_every_sample_returns_in_both_directions_and_after_a_restore(String encoding, long kept)
            throws IOException {
        retention = kept;
        call("TS.CREATE", "k", "ENCODING", encoding, "RETENTION", retention);
        for (int round = 0; round < 20; round++) {
            change(300);
            long from = random.nextLong(model.lastKey() + 1);
            long to = from + random.nextInt(10_000);
            assertThat(range("TS.RANGE", "k", "-", "+")).as("seed " + seed).isEqualTo(samples(model));
            assertThat(range("TS.REVRANGE", "k", from, to))
                    .as("seed " + seed)
                    .isEqualTo(samples(model.subMap(from, true, to, true).descendingMap()));
            Reply payload = call("DUMP", "k");
            call("RESTORE", "k", 0, ((Reply.Bulk) payload).bytes(), "REPLACE");
            assertThat(call("DUMP", "k")).as("seed " + seed).isEqualTo(payload);
        }
    }

    @Test
    void aggregates_are_those_of_the_samples_in_each_bucket() throws IOException {
        for (long time = 0; time < 20_000; time += 1 + random.nextInt(random.nextInt(50) == 0 ? 900 : 9)) {
            model.put(time, 1e9 + random.nextInt(100));
            call("TS.ADD", "k", time, model.get(time));
        }
        Map<String, ToDoubleFunction<double[]>> functions = Map.of(
                "sum", values -> DoubleStream.of(values).sum(),
                "min", values -> DoubleStream.of(values).min().orElseThrow(),
                "first", values -> values[0],
                "var.p",
                        values -> {
                            double mean = DoubleStream.of(values)
                                    .map(one -> one - 1e9)
                                    .average()
                                    .orElseThrow();
                            return DoubleStream.of(values)
                                    .map(one -> Math.pow(one - 1e9 - mean, 2))
                                    .average()
                                    .orElseThrow();
                        });
        for (var function : functions.entrySet()) {
            int duration = 1 + random.nextInt(700);
            int alignment = random.nextInt(2_000);
            int from = random.nextInt(3_000);
            Map<Long, List<Double>> buckets = new TreeMap<>();
            model.tailMap(from + 0L)
                    .forEach((time, value) -> buckets.computeIfAbsent(
                                    Math.max(0, Math.floorDiv(time - alignment, duration) * duration + alignment),
                                    _ -> new ArrayList<>())
                            .add(value));
            List<Sample> rows =
                    range("TS.RANGE", "k", from, "+", "ALIGN", alignment, "AGGREGATION", function.getKey(), duration);

            assertThat(rows).as("seed " + seed).extracting(Sample::time).containsExactlyElementsOf(buckets.keySet());
            for (Sample row : rows) {
                double[] values = buckets.getOrDefault(row.time(), List.of()).stream()
                        .mapToDouble(one -> one)
                        .toArray();
                assertThat(row.value())
                        .as("seed %d, %s", seed, function.getKey())
                        .isCloseTo(function.getValue().applyAsDouble(values), Offset.offset(1e-6));
            }
            assertThat(range(
                            "TS.REVRANGE",
                            "k",
                            from,
                            "+",
                            "ALIGN",
                            alignment,
                            "AGGREGATION",
                            function.getKey(),
                            duration))
                    .isEqualTo(rows.reversed());
        }
    }

    @Test
    void each_destination_equals_the_aggregation_of_its_source_after_late_samples_and_deletions() throws IOException {
        int duration = 5 + random.nextInt(60);
        int alignment = random.nextInt(100);
        call("TS.CREATE", "k");
        for (String aggregator : AGGREGATORS) {
            call("TS.CREATE", aggregator);
            call("TS.CREATERULE", "k", aggregator, "AGGREGATION", aggregator, duration, alignment);
        }
        for (int round = 0; round < 60; round++) {
            change(30);
            if (round % 7 == 0) {
                long from = Math.max(1, model.lastKey() - random.nextInt(150));
                call("TS.DEL", "k", from, "+");
                model.tailMap(from).clear();
            }
            call("RESTORE", "k", 0, ((Reply.Bulk) call("DUMP", "k")).bytes(), "REPLACE");
            for (String aggregator : AGGREGATORS) {
                assertThat(call("TS.RANGE", aggregator, "-", "+", "LATEST"))
                        .as("seed %d, %s", seed, aggregator)
                        .isEqualTo(call(
                                "TS.RANGE", "k", "-", "+", "ALIGN", alignment, "AGGREGATION", aggregator, duration));
            }
        }
    }

    @Test
    void deleting_a_source_s_samples_keeps_the_buckets_of_those_that_have_expired() throws IOException {
        call("TS.CREATE", "k", "RETENTION", 15);
        call("TS.CREATE", "d");
        call("TS.CREATERULE", "k", "d", "AGGREGATION", "sum", 10);
        call("TS.MADD", "k", 1, 1, "k", 11, 2, "k", 21, 3, "k", 31, 4);
        call("TS.DEL", "k", "-", "+");
        assertThat(range("TS.RANGE", "d", "-", "+", "LATEST")).containsExactly(new Sample(0, 1), new Sample(10, 2));
    }

    @Test
    void a_gauge_that_changes_with_every_sample_takes_less_than_two_bytes_for_each() throws IOException {
        int count = 50_000;
        long tenths = 215;
        call("TS.CREATE", "k");
        long before = server.keyspace().usedBytes();
        for (long i = 0; i < count; i++) {
            tenths += random.nextBoolean() ? 1 : -1;
            call("TS.ADD", "k", 1_700_000_000_000L + 10_000 * i, tenths / 10.0);
        }
        assertThat(server.keyspace().usedBytes() - before).as("seed " + seed).isBetween(count / 8L, 3L * count / 2);
    }

    @Test
    void a_slow_reader_keeps_its_state_and_all_memory_returns() throws IOException {
        call("TS.CREATE", "k", "LABELS", "a", "b");
        call("TS.CREATE", "d", "LABELS", "a", "b", "a", "b");
        call("TS.CREATERULE", "k", "d", "AGGREGATION", "avg", 10);
        change(3_000);
        long ref = database.find(KEY, 0, KEY.length);
        ModuleView before = database.entry(ref).module();
        long digest = before.digest();
        try (Held _ = database.hold(ref)) {
            change(1_000);
            call("TS.ALTER", "k", "LABELS", "c", "d");
            assertThat(before.digest()).as("seed " + seed).isEqualTo(digest);
        }
        Reply payload = call("DUMP", "k");
        call("COPY", "k", "copy");
        call("DEL", "k");
        server.keyspace().reclaim(Integer.MAX_VALUE);
        server.keyspace().compaction().start();
        while (server.keyspace().compaction().hasWork()) {
            server.keyspace().compaction().step(10);
        }
        assertThat(call("DUMP", "copy")).as("seed " + seed).isEqualTo(payload);
        call("DEL", "copy", "d");
        server.keyspace().reclaim(Integer.MAX_VALUE);
        assertThat(server.keyspace().space().heapBytes()).isZero();
        assertFreed();
    }

    private void assertFreed() throws IOException {
        call("FLUSHALL");
        server.keyspace().reclaim(Integer.MAX_VALUE);
        assertThat(server.keyspace().usedBytes()).as("seed " + seed).isZero();
    }

    @Test
    void the_index_follows_every_way_in_which_a_key_changes() throws IOException {
        List<String> forms = List.of(
                "TS.CREATE # LABELS a %",
                "TS.CREATE # LABELS a %",
                "TS.ALTER # LABELS a %",
                "TS.ALTER # LABELS",
                "DEL #",
                "SET # v",
                "RENAME # #",
                "COPY # # REPLACE",
                "MOVE # %",
                "SWAPDB 0 1",
                "SELECT %",
                "PEXPIREAT # 1",
                "EXPIRE # 1000",
                "COPY # # DB % REPLACE");
        for (int i = 0; i < 3_000; i++) {
            String request = i % 500 == 0 ? "FLUSHDB" : forms.get(random.nextInt(forms.size()));
            server.call(Stream.of(request.split(" "))
                    .map(word -> word.replace("#", "k" + random.nextInt(6)).replace("%", "" + random.nextInt(2)))
                    .toList());
            List<Reply> expected = new ArrayList<>();
            for (int key = 0; key < 6; key++) {
                if (call("TS.INFO", "k" + key).shown().contains("\"1\"")) {
                    expected.add(new Reply.Bulk("k" + key));
                }
            }
            assertThat(((Reply.Elements) call("TS.QUERYINDEX", "a=1")).items())
                    .as("seed %d, %s", seed, request)
                    .isEqualTo(expected);
        }
        assertFreed();
    }

    @Test
    void a_damaged_payload_is_refused_or_gives_a_series_that_works() throws IOException {
        call("TS.CREATE", "k", "LABELS", "a", "b");
        call("TS.CREATE", "d");
        call("TS.CREATERULE", "k", "d", "AGGREGATION", "twa", 10);
        change(20);
        String dump = ((Reply.Bulk) call("DUMP", "k")).bytes();
        int refused = 0;
        for (int i = 0; i < 4_000; i++) {
            char[] body = dump.substring(0, dump.length() - 10).toCharArray();
            body[random.nextInt(1, body.length)] = (char) random.nextInt(random.nextBoolean() ? 4 : 256);
            // From RDB version 15 on, a payload needs no checksum.
            Reply reply = call("RESTORE", "k", 0, new String(body) + "\17" + "\0".repeat(9), "REPLACE");
            refused += reply instanceof Reply.Failure ? 1 : 0;
            assertThat(reply.shown()).as("seed " + seed).matches("OK|.*ERR Bad data format");
            for (String request : List.of("TS.ADD k 9 1", "TS.ADD k 9999 1", "TS.DEL k 20 30", "TS.GET d LATEST")) {
                assertThat(server.call(request.split(" ")).shown())
                        .as("seed " + seed)
                        .doesNotContain("internal");
            }
            assertThat(range("TS.RANGE", "k", "-", "+"))
                    .extracting(Sample::time)
                    .isSorted();
        }
        assertThat(refused).isBetween(1, 3_999);
        assertFreed();
    }

    @Test
    void a_payload_is_refused_as_in_the_previous_release_until_the_upgrade_is_finalized() throws IOException {
        call("TS.ADD", "k", 1, 1);
        String dump = ((Reply.Bulk) call("DUMP", "k")).bytes();
        call("SET", "whole", dump);
        server.version(ClusterVersion.V3);
        assertThat(call("RESTORE", "d", 0, dump).shown()).contains("ERR Bad data format");
        assertThat(call("RESTORE", "whole", 0, "", "REPLACE", "INPLACE").shown())
                .contains("ERR Bad data format");
    }
}

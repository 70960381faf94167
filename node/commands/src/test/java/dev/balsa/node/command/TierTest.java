package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.command.LoggedReplica.Entry;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.LocalState;
import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Tier;
import dev.balsa.node.engine.TierPolicy.Retention;
import dev.balsa.node.engine.TierSweep.Placement;
import dev.balsa.node.engine.tier.RecordId;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Seed;
import java.io.IOError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No command can tell whether a value is in memory or in the disk tier. */
class TierTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final String VALUE = "v".repeat(1_000);

    private final Random random = new Random(Seed.of(TierTest.class));
    private final Map<List<Long>, byte[]> verdicts = new HashMap<>();
    private final LoggedReplica plain = new LoggedReplica(verdicts, true, null);
    private final LoggedReplica partial = new LoggedReplica(verdicts, false, Placement.RANDOM);
    private LoggedReplica cold = new LoggedReplica(verdicts, false, Placement.ALL);
    private long millis = NOW;

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        List.of(plain, partial, cold).forEach(LoggedReplica::close);
    }

    @Test
    @Integration
    void replicas_with_no_random_and_maximal_tiering_agree_on_every_command() throws IOException {
        long reads =
                compareInRounds(workload().stream().map(this::sometimesByScript).toList());

        assertThat(reads).isGreaterThan(10_000);
    }

    /** In a log entry, SELECT is no command. */
    private List<List<String>> workload() throws IOException {
        return TableWorkload.of(random.nextLong(), true).stream()
                .filter(request -> !request.getFirst().equalsIgnoreCase("SELECT"))
                .toList();
    }

    private List<String> sometimesByScript(List<String> request) {
        return random.nextInt(4) == 0 && !request.getFirst().equals("CONFIG")
                ? Stream.concat(Stream.of("EVAL", "return redis.pcall(unpack(ARGV))", "0"), request.stream())
                        .toList()
                : request;
    }

    @Test
    void lists_and_streams_agree_while_their_parts_move() throws IOException {
        List<List<String>> requests = new ArrayList<>(List.of(
                Transcript.split("CONFIG SET list-max-listpack-size 3 stream-node-max-entries 3"),
                Transcript.split("XGROUP CREATE s g 0 MKSTREAM")));
        List<String> templates = Arrays.asList("""
                RPUSH l # # # # # # # #|LPUSH l # # # # #|LPOP l 4|RPOP l 3|LINDEX l ^|LSET l ^ #|LRANGE l ^ -1|\
                LINSERT l BEFORE # x|LREM l 2 #|LREM l -2 #|LPOS l # RANK -1|LTRIM l 2 -3|LMOVE l l LEFT RIGHT|\
                SORT l ALPHA|SORT l BY nosort DESC|COPY l m REPLACE|RENAME m n|DUMP l|PEXPIRE n 30|\
                XADD s @ f #|XADD s @ f # g #|XADD s @ f #|XADD s @ f #|XADD s @ f #|XDEL s ! ! !|XRANGE s ! + COUNT 9|\
                XREVRANGE s + - COUNT 40|XREADGROUP GROUP g c COUNT 2 STREAMS s >|XREADGROUP GROUP g c STREAMS s 0|\
                XACK s g !|XAUTOCLAIM s g d 0 0 COUNT 9|XTRIM s MAXLEN 60|XTRIM s MINID ~ ! LIMIT 4|XINFO STREAM s FULL|\
                COPY s t REPLACE|DEBUG DIGEST-VALUE l s""".split("\\|", -1));
        for (int i = 1; i <= 3_000; i++) {
            int id = i;
            requests.add(Transcript.split(templates.get(random.nextInt(templates.size()))).stream()
                    .map(word -> switch (word) {
                        case "#" -> "e" + random.nextInt(30);
                        case "^" -> Integer.toString(random.nextInt(60));
                        case "@" -> id + "-0";
                        case "!" -> Math.max(1, id - random.nextInt(500)) + "-0";
                        default -> word;
                    })
                    .toList());
        }

        assertThat(compareInRounds(requests)).isGreaterThan(5_000);
    }

    /** Runs each round under an open view, which must keep its content. Returns the number of records read. */
    private long compareInRounds(List<List<String>> requests) throws IOException {
        long reads = 0;
        for (int from = 0, round = 0; from < requests.size(); round++) {
            int to = Math.min(requests.size(), from + 1 + random.nextInt(100));
            DataDigest before = plain.digest();
            assertThat(cold.digest()).isEqualTo(before);
            try (StateSnapshot view = round % 2 == 0 ? partial.state().snapshot() : null) {
                requests.subList(from, to).forEach(this::compare);
                assertThat(view == null ? before : view.digest()).isEqualTo(before);
            }
            partial.state().keyspace().compaction().start();
            partial.state().keyspace().compaction().step(1_000);
            assertBytesAreCounted(partial.state().keyspace());
            if (round % 8 == 7) {
                reads += cold.tier().reads.get();
                try (LoggedReplica old = cold) {
                    cold = old.restart(old.state().snapshot(), directory.resolve("dump.rdb"));
                }
            }
            from = to;
        }
        assertThat(List.of(partial.digest(), cold.digest())).containsOnly(plain.digest());
        assertEverythingIsFreed(partial);
        assertEverythingIsFreed(cold);
        return reads + cold.tier().reads.get();
    }

    private void compare(List<String> request) {
        Command row = Objects.requireNonNull(Commands.TABLE.find(LoggedReplica.args(request)));
        // The size in memory and the access statistics differ between replicas without a tier too.
        boolean local = row.localState() == LocalState.LARGE_VALUE_INTERNALS
                || row.spec().name().matches("object\\|(idletime|freq)|debug\\|object");
        Entry entry = new Entry(ClusterVersion.NEWEST, ++millis, random.nextLong(), request);
        String expected = apply(plain, entry);
        for (LoggedReplica replica : List.of(partial, cold)) {
            String actual = apply(replica, entry);
            assertThat(local ? expected : actual).as("%.200s", request).isEqualTo(expected);
        }
    }

    private static String apply(LoggedReplica replica, Entry entry) {
        String outcome = replica.apply(entry) + replica.instructions();
        replica.housekeep(Integer.MAX_VALUE);
        return outcome;
    }

    private static void assertBytesAreCounted(Keyspace keyspace) {
        Database database = keyspace.database(0);
        long[] bytes = {0};
        for (int slot = 0; slot < Slots.COUNT; slot++) {
            database.readStoredSlot(slot, 0, Integer.MAX_VALUE, ref -> bytes[0] += database.memoryBytes(ref));
        }
        assertThat(database.usedBytes()).isEqualTo(bytes[0]);
    }

    private void assertEverythingIsFreed(LoggedReplica replica) {
        run(replica, "FLUSHALL");
        assertThat(replica.state().keyspace().coldBytes()).isZero();
        replica.housekeep(Integer.MAX_VALUE);
        while (replica.state().keyspace().reclaim(1_000)) {}
        replica.tier().sweep();

        assertThat(replica.tier().records).isEmpty();
        assertThat(replica.state().keyspace().tier().coldKeys()).isZero();
        assertThat(replica.state().keyspace().tier().coldParts()).isZero();
        assertThat(replica.state().keyspace().slabs().usedBytes()).isZero();
    }

    private String run(LoggedReplica replica, String line) {
        return replica.apply(
                new Entry(ClusterVersion.NEWEST, ++millis, 1, Transcript.split(line.replace("~~", VALUE))));
    }

    @Test
    @Integration
    void a_command_reads_no_record_unless_its_row_says_so() throws IOException {
        Set<String> seen = new TreeSet<>();
        for (List<String> request : workload()) {
            Args args = LoggedReplica.args(request);
            Command row = Objects.requireNonNull(Commands.TABLE.find(args));
            long reads = cold.tier().reads.get();
            cold.apply(new Entry(ClusterVersion.NEWEST, ++millis, 1, request));
            if (row.spec().accepts(args.count()) && !row.readsValues().test(args)) {
                assertThat(cold.tier().reads).as("%.200s", request).hasValue(reads);
                seen.add(row.spec().name());
            }
        }
        assertThat(seen).contains("exists", "type", "ttl", "expire", "del", "set", "mset");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"GET string", "HGET hash f", "LINDEX list 50", "XRANGE stream 50 50", "SORT list BY * ALPHA"})
    void a_damaged_or_missing_record_is_no_reply_even_under_pcall(String command) {
        run(cold, "CONFIG SET list-max-listpack-size 3 stream-node-max-entries 3");
        run(cold, "SET string ~~");
        run(cold, "HSET hash f ~~");
        for (int i = 1; i <= 100; i++) {
            run(cold, "RPUSH list string");
            run(cold, "XADD stream " + i + " f v");
        }
        String script = "EVAL \"return {pcall(redis.pcall, unpack(ARGV))}\" 0 " + command;
        Map<RecordId, byte[]> records = cold.tier().records;
        Map<RecordId, byte[]> sound = Map.copyOf(records);
        byte[] other = sound.values().iterator().next();
        List<UnaryOperator<byte[]>> damages = List.of(
                record -> Arrays.copyOf(record, record.length - 1),
                record -> Arrays.equals(record, other) ? new byte[record.length] : other,
                record -> {
                    byte[] flipped = record.clone();
                    flipped[random.nextInt(flipped.length)] ^= 1;
                    return flipped;
                },
                _ -> null);

        for (UnaryOperator<byte[]> damage : damages) {
            sound.forEach((id, record) -> records.compute(id, (_, _) -> damage.apply(record)));
            cold.tier().failures.clear();

            assertThatThrownBy(() -> run(cold, script)).isInstanceOf(IOError.class);
            assertThatThrownBy(cold::digest).isInstanceOf(IOError.class);
            assertThat(cold.tier().failures).hasSize(2);
        }
    }

    @Test
    void a_value_that_is_only_read_is_not_written_again_and_stays_if_it_is_hot() {
        run(cold, "SET k ~~");
        cold.tier().retention(Retention.REPEATED);
        Tier tier = cold.state().keyspace().tier();

        assertThat(cold.read(0, 0, List.of("GET", "k"))).contains(VALUE);
        assertThat(tier.coldKeys()).isOne();
        assertThat(cold.read(0, 0, List.of("GET", "k"))).contains(VALUE);
        assertThat(tier.coldKeys()).isZero();
        assertThat(cold.tier().writes()).isOne();
        assertThat(cold.tier().records).isEmpty();
    }

    @Test
    void keys_that_are_read_in_turns_all_become_resident() {
        cold.tier().pause();
        IntStream.range(0, 6_000).forEach(i -> run(cold, "SET k" + i + " value"));
        cold.tier().sweep(Integer.MAX_VALUE);
        cold.tier().retention(Retention.REPEATED);

        for (int pass = 0; pass < 60; pass++) {
            IntStream.range(0, 6_000).forEach(i -> cold.read(0, 0, List.of("GET", "k" + i)));
        }

        assertThat(cold.state().keyspace().tier().coldKeys()).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"LTRIM l -1 -1", "XTRIM s MAXLEN 1", "XTRIM s MINID 999", "DEL l s", "LLEN l", "XADD s * f v"})
    void trimming_reads_only_the_parts_at_the_cut(String command) {
        for (int i = 1; i <= 1_000; i++) {
            run(cold, "RPUSH l ~~");
            run(cold, "XADD s " + i + " f ~~");
        }
        long reads = cold.tier().reads.get();
        assertThat(cold.state().keyspace().tier().coldParts()).isGreaterThan(300);

        assertThat(run(cold, command)).doesNotStartWith("-");
        assertThat(cold.tier().reads.get() - reads).isLessThanOrEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "EVAL \"for i = 1, 4000 do redis.call('APPEND', 'k' .. i, 'x') end\" 0",
                "EVAL \"for i = 1, 4000 do redis.call('STRLEN', 'k' .. i) end\" 0",
                "SORT numbers GET k* LIMIT 0 4000",
                "LPOS list missing",
                "LREM list 0 missing",
                "FT.AGGREGATE index * LOAD 1 @f GROUPBY 0 REDUCE COUNT 0"
            })
    void a_command_over_much_cold_data_takes_little_memory(String command) {
        cold.tier().pause();
        for (int i = 1; i <= 4_000; i++) {
            run(cold, "SET k" + i + " ~~");
            run(cold, "HSET h" + i + " f ~~ n 1");
            run(cold, "RPUSH numbers " + i);
            run(cold, "RPUSH list ~~");
        }
        run(cold, "FT.CREATE index PREFIX 1 h SCHEMA n NUMERIC");
        cold.tier().sweep(Integer.MAX_VALUE);
        cold.housekeep(Integer.MAX_VALUE);
        cold.tier().sweep(Integer.MAX_VALUE);
        long before = cold.state().keyspace().usedBytes();
        long reads = cold.tier().reads.get();
        cold.tier().resetPeak();

        assertThat(run(cold, command)).doesNotStartWith("-");
        assertThat(cold.tier().reads.get() - reads).isGreaterThan(400);
        assertThat(cold.tier().peakBytes() - before).isLessThan(1 << 20);
    }

    @Test
    void a_snapshot_is_loaded_in_little_memory() throws IOException {
        for (int i = 1; i <= 4_000; i++) {
            run(plain, "SET k" + i + " ~~");
            run(plain, "RPUSH list ~~");
            run(plain, "XADD stream * f ~~");
        }

        try (LoggedReplica loaded = cold.restart(plain.state().snapshot(), directory.resolve("dump.rdb"))) {
            assertThat(loaded.tier().peakBytes()).isLessThan(2 << 20);
            assertThat(loaded.digest()).isEqualTo(plain.digest());
        }
    }

    @Test
    void a_cold_key_with_a_name_of_16_bytes_takes_at_most_56() {
        Keyspace keyspace = cold.state().keyspace();
        int keys = 500_000;
        byte[] value = new byte[64];
        for (int i = 0; i < keys; i++) {
            byte[] key = Long.toHexString(1L << 60 | i).getBytes(StandardCharsets.US_ASCII);
            keyspace.database(0).setString(key, 0, key.length, value, 0, value.length, 0);
        }
        cold.tier().sweep(Integer.MAX_VALUE);

        assertThat(keyspace.tier().coldKeys()).isEqualTo(keys);
        assertThat(keyspace.usedBytes() / keys).isLessThanOrEqualTo(56);
    }

    @Test
    void the_least_recently_used_values_move_first_and_small_ones_never() {
        try (LoggedReplica replica = new LoggedReplica(verdicts, true, Placement.COLDEST)) {
            replica.tier().pause();
            for (int i = 0; i < 2_000; i++) {
                run(replica, "MSET idle" + i + " ~~ hot" + i + " ~~ small" + i + " short");
            }
            millis += 60_000;
            IntStream.range(0, 2_000).forEach(i -> run(replica, "TOUCH hot" + i));
            Keyspace keyspace = replica.state().keyspace();
            while (keyspace.tier().coldKeys() < 1_800) {
                replica.tier().sweep(1);
            }
            long reads = replica.tier().reads.get();
            IntStream.range(0, 2_000).forEach(i -> run(replica, "MGET hot" + i + " small" + i));
            assertThat(replica.tier().reads.get() - reads).isLessThan(10);

            for (int round = 0; round < 100; round++) {
                replica.tier().sweep();
            }
            assertThat(keyspace.tier().coldKeys()).isEqualTo(4_000);
            assertThat(keyspace.tier().sweep().isExhausted()).isTrue();
        }
    }
}

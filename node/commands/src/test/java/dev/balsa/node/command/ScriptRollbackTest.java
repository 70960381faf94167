package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.LoggedReplica.Entry;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.LocalState;
import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Held;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.TierSweep.Placement;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.node.state.Waiters;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.MemoryBudget;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A script that Balsa stops leaves nothing behind. The reference replica never runs the stopped scripts, and the others
 * must remain indistinguishable from it.
 */
class ScriptRollbackTest {
    /** Exceeds the limit of a string at once. */
    private static final String STOP = " string.rep('x', 2 ^ 30)";

    /** The arguments are commands, each preceded by its number of words. */
    private static final String RUN = """
            local at, reply = 2
            while at <= #ARGV do
                reply = redis.pcall(unpack(ARGV, at + 1, at + ARGV[at]))
                at = at + ARGV[at] + 1
            end
            if ARGV[1] == 'stop' then""" + STOP + " end return reply";

    private final Random random = new Random(Seed.of(ScriptRollbackTest.class));
    private final Map<List<Long>, byte[]> verdicts = new HashMap<>();
    private final LoggedReplica reference = new LoggedReplica(verdicts, true, null);
    private final LoggedReplica plain = new LoggedReplica(verdicts, true, null);
    private final LoggedReplica partial = new LoggedReplica(verdicts, true, Placement.RANDOM);
    private final LoggedReplica cold = new LoggedReplica(verdicts, true, Placement.ALL);
    private final List<LoggedReplica> replicas = List.of(plain, partial, cold);
    private final List<LoggedReplica> tiered = List.of(partial, cold);
    private long millis = 1_700_000_000_000L;

    @AfterEach
    void close() {
        reference.close();
        replicas.forEach(LoggedReplica::close);
    }

    @Test
    @Integration
    void every_command_is_rolled_back_with_and_without_a_tier_a_snapshot_and_slow_readers() throws IOException {
        compareInRounds(TableWorkload.of(random.nextLong(), true).stream()
                .filter(request -> !request.getFirst().equalsIgnoreCase("SELECT"))
                .toList());
    }

    @Test
    void large_values_flushes_and_swaps_are_rolled_back() {
        List<List<String>> requests = new ArrayList<>();
        List<String> templates = List.of("""
                HSET h ##|HDEL h #|HPEXPIRE h 900 FIELDS 1 #|SADD s ##|SREM s ##|SPOP s 40|ZADD z ##|ZREM z #|\
                ZREMRANGEBYRANK z 0 60|RPUSH l ##|LPOP l 90|LSET l 70 #|LREM l 3 #|XADD x * ##|XTRIM x MAXLEN 30|\
                XGROUP CREATE x g 0|XREADGROUP GROUP g # COUNT 3 STREAMS x >|SETRANGE b # #|APPEND b #|SETBIT b # 1|\
                PEXPIRE b 700|PEXPIRE h 2000|PERSIST z|RENAME l l2|COPY z z2 REPLACE|COPY h h DB 1 REPLACE|MOVE s 2|\
                VADD v VALUES 2 # # #|VREM v #|BF.MADD f ##|TS.ADD t * # LABELS l #|TS.ALTER t LABELS l #|\
                TS.MGET FILTER l=(1,2)|HGETALL h|LRANGE l 0 -1|VRANGE v - + 50""".split("\\|", -1));
        for (int i = 0; i < 600; i++) {
            String line = i % 60 == 59
                    ? List.of("SWAPDB 0 1", "SWAPDB 0 2", "FLUSHDB").get(random.nextInt(3))
                    : templates.get(random.nextInt(templates.size()));
            requests.add(Transcript.split(line.replace("##", "# ".repeat(300))).stream()
                    .map(word -> word.equals("#") ? "" + random.nextInt(line.startsWith("V") ? 40 : 5_000) : word)
                    .toList());
        }
        compareInRounds(requests);
    }

    /** Before a request takes effect, the replicas roll it back together with some of its successors. */
    private void compareInRounds(List<List<String>> requests) {
        tiered.forEach(replica -> replica.tier().pause());
        for (int from = 0, round = 0; from < requests.size(); round++) {
            int to = Math.min(requests.size(), from + 1 + random.nextInt(150));
            DataDigest before = data(reference);
            List<Held> readers = round % 3 == 0 ? holdLargeValues(partial) : List.of();
            try (StateSnapshot view = round % 2 == 0 ? partial.state().snapshot() : null) {
                for (int i = from; i < to; ) {
                    List<List<String>> some = requests.subList(i, Math.min(to, i + 1 + random.nextInt(12)));
                    tiered.forEach(replica -> replica.tier().sweep());
                    rollBack(some);
                    some.forEach(this::compare);
                    i += some.size();
                }
                assertThat(view == null ? before : DataDigest.of(view.data())).isEqualTo(before);
            }
            readers.forEach(Held::close);
            for (LoggedReplica replica : replicas) {
                assertThat(data(replica))
                        .as("%.2000s", requests.subList(from, to))
                        .isEqualTo(data(reference));
                assertCountsAreExact(replica.state().keyspace());
            }
            from = to;
        }
        compare(List.of("FLUSHALL"));
        replicas.forEach(ScriptRollbackTest::assertEverythingIsFreed);
    }

    private static List<Held> holdLargeValues(LoggedReplica replica) {
        Database database = replica.state().keyspace().database(0);
        List<Held> held = new ArrayList<>();
        database.scan(0, Integer.MAX_VALUE, ref -> {
            if (database.isLarge(ref)) {
                held.add(database.hold(ref));
            }
        });
        return held;
    }

    private static Command row(List<String> request) {
        return Objects.requireNonNull(Commands.TABLE.find(LoggedReplica.args(request)));
    }

    private static List<String> script(String ending, List<List<String>> commands) {
        List<String> words = new ArrayList<>(List.of("EVAL", RUN, "0", ending));
        for (List<String> command : commands) {
            words.add("" + command.size());
            words.addAll(command);
        }
        return words;
    }

    /** A script that adds enough data runs the sweep of the tier itself. */
    private List<List<String>> withSweep(List<List<String>> commands) {
        List<List<String>> all = new ArrayList<>(commands);
        if (random.nextInt(3) == 0) {
            all.add(random.nextInt(all.size() + 1), List.of("SETRANGE", "padding", "300000", "x"));
        }
        return all;
    }

    private void rollBack(List<List<String>> commands) {
        Entry entry = entry(script("stop", withSweep(commands)));
        for (LoggedReplica replica : replicas) {
            assertThat(replica.apply(entry)).as("%.300s", commands).matches("(?s)-.*(exceed|at most).* script: .*");
        }
    }

    private void compare(List<String> request) {
        Command row = row(request);
        Entry entry = entry(TableWorkload.allowsScripts(row) ? script("keep", List.of(request)) : request);
        String expected = reference.apply(entry);
        reference.housekeep(Integer.MAX_VALUE);
        for (LoggedReplica replica : replicas) {
            String actual = replica.apply(entry);
            replica.housekeep(Integer.MAX_VALUE);
            assertThat(row.localState() == LocalState.NONE ? actual : expected)
                    .as("%.200s", request)
                    .isEqualTo(expected);
        }
    }

    private static DataDigest data(LoggedReplica replica) {
        try (StateSnapshot snapshot = replica.state().snapshot()) {
            return DataDigest.of(snapshot.data());
        }
    }

    private void assertCountsAreExact(Keyspace keyspace) {
        for (int i = 0; i < 3; i++) {
            Database database = keyspace.database(i);
            Database expected = reference.state().keyspace().database(i);
            long[] bytes = {0};
            database.scan(0, Integer.MAX_VALUE, ref -> bytes[0] += database.memoryBytes(ref));
            assertThat(List.of(database.usedBytes(), database.sizeWithExpiry(), database.sizeWithFieldExpiry()))
                    .containsExactly(bytes[0], expected.sizeWithExpiry(), expected.sizeWithFieldExpiry());
        }
    }

    private static void assertEverythingIsFreed(LoggedReplica replica) {
        Keyspace keyspace = replica.state().keyspace();
        replica.housekeep(Integer.MAX_VALUE);
        while (keyspace.reclaim(1_000)) {}
        assertThat(List.of(
                        keyspace.usedBytes(),
                        keyspace.tier().coldKeys(),
                        keyspace.tier().coldParts()))
                .containsOnly(0L);
        assertThat(keyspace.tier().isEmpty()).isTrue();
    }

    private Entry entry(List<String> request) {
        return new Entry(ClusterVersion.NEWEST, ++millis, random.nextLong(), request);
    }

    private String run(String line) {
        return plain.apply(entry(Transcript.split(line)));
    }

    private String eval(String script) {
        return plain.apply(entry(List.of("EVAL", script, "0")), new MemoryBudget(8 << 20, 8 << 20));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            while true do end                                                | ERR script exceeded its instruction limit
            pcall(function() while true do end end)                          | ERR script exceeded its instruction limit
            pcall(string.rep, 'x', 1e8)                                      | ERR script exceeded its
            local t = {string.rep('x', 1e6)} for i = 2, 99 do t[i] = t[1] end return t | ERR script exceeded its memory limit
            redis.call('SETRANGE', 'long', 1e8, 'x')                         | OOM command not allowed
            redis.pcall('SETRANGE', 'long', 1e8, 'x')                        | OOM command not allowed
            pcall(redis.call, 'SETRANGE', 'long', 1e8, 'x')                  | OOM command not allowed
            local v = string.rep('x', 1e5) for i = 1, 99 do redis.pcall('SET', 'a', v) end | OOM command not allowed
            redis.pcall('CMS.INITBYDIM', 'sketch', 1, 5000)                  | ERR the depth can be at most
            redis.pcall('TDIGEST.CREATE', 't', 'COMPRESSION', 200000)        | ERR T-Digest: compression parameter
            redis.pcall('SRANDMEMBER', 's', -1e12)                           | ERR value is out of range
            redis.pcall('FT.SUGADD', 's', string.rep('x', 5000), 1)          | ERR a suggestion can have
            redis.pcall('FT.SUGGET', 's', 'x', 'MAX', 20000)                 | ERR MAX must be from
            redis.pcall('FT.SEARCH', 'i', string.rep('(', 200) .. 'x' .. string.rep(')', 200)) | ERR a query can be nested
            redis.call('JSON.SET', 'j', '$', 1) redis.pcall('JSON.GET', 'j', '$[?' .. string.rep('(', 99) .. '@' .. string.rep(')', 99) .. ']') | ERR invalid JSON path
            local l = {} for i = 1, 2002 do l[i] = i end redis.pcall('TS.CREATE', 't', 'LABELS', unpack(l)) | ERR TSDB: a series may have at most
            """)
    void each_limit_of_balsa_rolls_the_script_back(String stop, String error) {
        run("CONFIG SET script-instructions-max 1000000");
        run("FT.CREATE i SCHEMA t TEXT");
        run("SET a 1");

        assertThat(eval("redis.call('RENAME', 'a', 'b') " + stop)).startsWith("-" + error);
        assertThat(run("MGET a b")).isEqualTo("*2\r\n$1\r\n1\r\n$-1\r\n");
    }

    @Test
    void a_cold_value_that_was_loaded_between_two_commands_survives_a_flush() {
        tiered.forEach(replica -> replica.tier().pause());
        compare(List.of("SET", "k", "v".repeat(100)));
        cold.tier().sweep();

        // The script itself loads the value, to decide whether the reply differs between replicas.
        Entry entry = entry(script("stop", List.of(List.of("MEMORY", "USAGE", "k"), List.of("FLUSHALL"))));
        replicas.forEach(replica -> assertThat(replica.apply(entry)).contains("script exceeded"));

        compare(List.of("GET", "k"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"error('own')", "redis.call('LPOP', 'a')", "local function f() f() end f()"})
    void an_error_that_redis_has_too_keeps_the_writes(String error) {
        assertThat(eval("redis.call('SET', 'a', 1) " + error)).startsWith("-");
        assertThat(run("GET a")).isEqualTo("$1\r\n1\r\n");
    }

    @Test
    void entries_of_cluster_version_4_keep_their_writes() {
        plain.apply(new Entry(ClusterVersion.V4, millis, 1, List.of("EVAL", "redis.call('SET', 'a', 1)" + STOP, "0")));

        assertThat(run("GET a")).isEqualTo("$1\r\n1\r\n");
    }

    @Test
    void a_function_is_rolled_back() {
        String library =
                "#!lua name=l\nredis.register_function('f', function() redis.call('SET', 'a', 1)" + STOP + " end)";
        plain.apply(entry(List.of("FUNCTION", "LOAD", library)));

        assertThat(run("FCALL f 0")).startsWith("-ERR script exceeded");
        assertThat(run("EXISTS a")).isEqualTo(":0\r\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'SET', 'a', 2", "'FLUSHALL'", "'SWAPDB', 0, 1"})
    void a_watch_survives_only_the_rollback(String command) {
        run("SET a 1");
        byte[] key = {'a'};
        long mark = plain.state().watch(0, key, 0, 1);

        eval("redis.call(" + command + ")" + STOP);
        assertThat(plain.state().marks().holds(0, key, 0, 1, mark, millis)).isTrue();
        eval("redis.call(" + command + ")");
        assertThat(plain.state().marks().holds(0, key, 0, 1, mark, millis)).isFalse();
    }

    @Test
    void a_blocked_client_is_not_served_an_element_that_was_rolled_back() {
        byte[] pop = "*3\r\n$5\r\nBLPOP\r\n$1\r\nl\r\n$1\r\n0\r\n".getBytes(StandardCharsets.US_ASCII);
        run("DEL l");
        Waiters waiters = plain.state().waiters();
        waiters.add(0, new Waiters.BlockRequest(Waiters.Kind.LIST, new byte[0], List.of(new byte[] {'l'}), 0, pop));

        eval("redis.call('RPUSH', 'l', 1)" + STOP);
        assertThat(waiters.size()).isOne();
        eval("redis.call('RPUSH', 'l', 1)");
        assertThat(waiters.size()).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"'HSET', 'a', 't', 'hen'", "'DEL', 'a'", "'COPY', 'a', 'b'", "'FLUSHALL'", "'SWAPDB', 0, 1"})
    void an_index_that_has_seen_the_changes_returns_to_the_old_documents(String command) {
        run("FT.CREATE i SCHEMA t TEXT");
        run("HSET a t fox");
        String found = run("FT.SEARCH i fox");

        eval("redis.call(" + command + ") redis.pcall('FT.SEARCH', 'i', '*')" + STOP);

        assertThat(run("FT.SEARCH i fox")).startsWith("*3").isEqualTo(found);
    }

    @Test
    void a_series_and_the_state_of_its_compaction_rule_are_rolled_back() {
        List.of("TS.CREATE s", "TS.CREATE sums", "TS.CREATERULE s sums AGGREGATION sum 10", "TS.ADD s 1 5")
                .forEach(this::run);

        eval("redis.call('TS.MADD', 's', 2, 100, 's', 11, 100)" + STOP);
        run("TS.ADD s 12 1");

        assertThat(run("TS.RANGE sums - +")).isEqualTo("*1\r\n*2\r\n:0\r\n+5\r\n");
    }

    @Test
    void many_small_writes_to_a_long_string_and_a_large_hash_are_rolled_back() {
        run("SETBIT b 8000000 1");
        eval("for i = 1, 60000 do redis.call('HSET', 'h', i, 1) end");
        DataDigest before = data(plain);

        plain.apply(entry(List.of(
                "EVAL",
                "for i = 1, 50000 do redis.call('SETBIT', 'b', i * 100, 1) redis.call('HDEL', 'h', i) end" + STOP,
                "0")));

        assertThat(data(plain)).isEqualTo(before);
    }

    @Test
    void a_small_write_to_a_large_value_copies_little() {
        run("SETBIT b 80000000 1");
        run("PEXPIRE b 100000");
        IntStream.range(0, 4)
                .forEach(part -> eval("for i = 1, 20000 do local m = " + part + " .. i redis.call('HSET', 'h', m, 1)"
                        + " redis.call('ZADD', 'z', i, m) redis.call('RPUSH', 'l', m) end"));
        Keyspace keyspace = plain.state().keyspace();
        long before = keyspace.usedBytes();

        keyspace.savepoint().open();
        List.of("SETBIT b 7 1", "PEXPIRE b 200000", "HSET h new 1", "ZADD z 5 new", "RPUSH l new")
                .forEach(this::run);
        long copied = keyspace.usedBytes() - before;
        keyspace.savepoint().end(false);

        assertThat(copied).isBetween(1L, 24L << 10);
    }
}

package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.LoggedReplica.Entry;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.engine.AccessPolicy;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.slot.Slots;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A logged script stores the reply of every command that it may call, and all replicas must store the same bytes. The
 * leader serves reads, does its housekeeping and never restarts. The follower does neither, and applies each round of
 * entries with an open snapshot. It then restarts from that snapshot, and replays the round.
 */
class ScriptDeterminismTest {
    private static final int ROUND_ENTRIES_MAX = 120;
    private static final int RESULTS_DATABASE = 15;
    private static final String STORE = """
            redis.setresp(math.random(2, 3))
            local reply = redis.pcall(unpack(ARGV))
            redis.call('SELECT', 15)
            redis.call('SET', 'stored', cmsgpack.pack(reply, tostring(reply), collectgarbage('count')))
            return type(reply) == 'table' and reply.err or 1""";

    private final Map<List<Long>, byte[]> verdicts = new HashMap<>();
    private final LoggedReplica leader = new LoggedReplica(verdicts, true);
    private final Random random = new Random(Seed.of(ScriptDeterminismTest.class));
    private final Map<String, String> differences = new TreeMap<>();
    private final Set<String> exercised = new TreeSet<>();
    private LoggedReplica follower = new LoggedReplica(verdicts, false);
    private long millis = 1_700_000_000_000L;

    @TempDir
    private Path directory;

    private record Step(String name, List<String> request, Entry entry, String outcome) {}

    @AfterEach
    void close() {
        leader.close();
        follower.close();
    }

    @Test
    @Integration
    void all_replicas_store_the_same_reply_of_every_command() throws IOException {
        List<List<String>> requests = TableWorkload.of(random.nextLong(), true);
        for (int from = 0; from < requests.size(); ) {
            int to = Math.min(requests.size(), from + 1 + random.nextInt(ROUND_ENTRIES_MAX));
            leader.state().keyspace().accessPolicy(AccessPolicy.values()[random.nextInt(2)]);
            follow(requests.subList(from, to).stream().map(this::lead).toList());
            from = to;
        }
        assertThat(differences).isEmpty();
        assertThat(follower.digest()).isEqualTo(leader.digest());
        assertThat(TableWorkload.rows().map(row -> row.spec().name()).filter(name -> !exercised.contains(name)))
                .as("rows that no script has called with success; add a transcript")
                .isEmpty();
    }

    @Test
    void the_text_and_the_order_of_lua_objects_do_not_depend_on_earlier_scripts() {
        String script = """
                local all, seen = {}, {}
                for _, o in ipairs({{}, {}, function() end, redis, redis.call, cjson.null, string, KEYS, 'a', 'b',
                    coroutine.create(function() end)}) do all[o] = true end
                for o in pairs(all) do seen[#seen + 1] = tostring(o) end
                for name in pairs(_G) do seen[#seen + 1] = name end
                return {seen, cjson.encode({1 / 3}), math.random(1e6), gcinfo()}""";
        leader.apply(entry(List.of("DEL", "k")));
        assertThat(leader.read(
                        0,
                        1,
                        List.of(
                                "EVAL_RO",
                                "cjson.encode_number_precision(3) math.randomseed(1)"
                                        + " tostring(string) tostring(redis.call) " + script,
                                "0")))
                .startsWith("*4");
        Entry entry = entry(List.of("EVAL", script, "0"));
        assertThat(leader.apply(entry)).startsWith("*4").isEqualTo(follower.apply(entry));
    }

    @Test
    void a_script_gets_the_idle_time_of_the_leader() {
        follower.apply(lead(List.of("SET", "k", "v")).entry);
        leader.read(0, 20_000, List.of("GET", "k"));
        List<String> idleTime = List.of("EVAL", "return redis.call('OBJECT', 'IDLETIME', 'k')", "0");
        assertThat(leader.apply(entry(idleTime)))
                .as("after a read that was ahead of the log")
                .isEqualTo(":0\r\n");
        millis += 50_000;
        Entry entry = entry(idleTime);
        assertThat(List.of(leader.apply(entry), follower.apply(entry))).containsOnly(":30\r\n");
    }

    @Test
    void the_memory_usage_of_a_sketch_does_not_depend_on_its_history() throws IOException {
        String name = "n".repeat(150);
        for (String line :
                List.of("TOPK.RESERVE k 1", "TOPK.INCRBY k " + name + " 1", "TOPK.INCRBY k b 100", "MEMORY USAGE k")) {
            follow(List.of(lead(Transcript.split(line))));
        }
        assertThat(differences).isEmpty();
    }

    @Test
    void a_dry_run_follows_the_reply_of_the_leader() {
        follower.apply(lead(List.of("SET", "k", "v")).entry);
        leader.read(0, 20_000, List.of("GET", "k"));
        millis += 20_000;
        Entry entry = entry(List.of(
                "EVAL",
                "redis.call('SET', 'written', 1)"
                        + " if redis.call('OBJECT', 'IDLETIME', 'k') < 10 then redis.call('GET', 'foreign') end",
                "0"));
        for (LoggedReplica replica : List.of(leader, follower)) {
            replica.giveAway(Slots.slot(LoggedReplica.args(List.of("foreign")), 0));
            assertThat(replica.apply(entry)).contains("non local key");
            assertThat(replica.read(0, 0, List.of("EXISTS", "written"))).isEqualTo(":0\r\n");
        }
    }

    @Test
    void a_hash_enters_an_index_when_its_invalid_field_expires() {
        for (String line :
                List.of("FT.CREATE i SCHEMA n NUMERIC t TEXT", "HSET k t text", "HSETEX k PX 100 FIELDS 1 n invalid")) {
            leader.apply(entry(Transcript.split(line)));
        }
        List<String> count = Transcript.split("FT.SEARCH i * LIMIT 0 0");
        assertThat(leader.apply(entry(count))).isEqualTo("*1\r\n:0\r\n");
        millis += 100;
        assertThat(leader.apply(entry(count))).isEqualTo("*1\r\n:1\r\n");
    }

    @Test
    void idle_times_start_at_the_snapshot_after_a_restart() throws IOException {
        leader.apply(entry(List.of("SET", "k", "v")));
        try (LoggedReplica restarted = leader.restart(leader.state().snapshot(), directory.resolve("dump.rdb"))) {
            millis += 7_000;
            assertThat(restarted.apply(entry(List.of("OBJECT", "IDLETIME", "k"))))
                    .isEqualTo(":7\r\n");
        }
    }

    @Test
    void small_values_read_only_scripts_and_cluster_version_3_need_no_logged_reply() {
        String idleTime = "return redis.call('OBJECT', 'IDLETIME', 'k')";
        leader.apply(new Entry(ClusterVersion.V3, millis, 1, List.of("SET", "k", "v")));
        assertThat(leader.apply(new Entry(ClusterVersion.V3, millis, 2, List.of("EVAL", idleTime, "0"))))
                .isEqualTo(":0\r\n");
        assertThat(leader.apply(entry(List.of("EVAL_RO", idleTime, "0")))).isEqualTo(":0\r\n");
        assertThat(leader.apply(entry(List.of("EVAL", "return redis.call('MEMORY', 'USAGE', 'k')", "0"))))
                .isEqualTo(leader.read(0, 0, List.of("MEMORY", "USAGE", "k")));
        assertThat(verdicts).isEmpty();
    }

    private Entry entry(List<String> request) {
        return new Entry(ClusterVersion.NEWEST, ++millis, random.nextLong(), request);
    }

    private Step lead(List<String> request) {
        Command row = Objects.requireNonNull(Commands.TABLE.find(LoggedReplica.args(request)));
        if (!row.spec().isWrite() && !row.isServedElsewhere()) {
            leader.read(0, random.nextInt(50), request);
        }
        Entry entry = entry(
                !TableWorkload.allowsScripts(row)
                        ? request
                        : Stream.concat(Stream.of("EVAL", STORE, "0"), request.stream())
                                .toList());
        String outcome = outcome(leader, entry);
        if (outcome.startsWith(":1") || outcome.contains("command is not allowed from script")) {
            exercised.add(row.spec().name());
        }
        leader.housekeep(random.nextInt(20));
        return new Step(row.spec().name(), request, entry, outcome);
    }

    private void follow(List<Step> round) throws IOException {
        LoggedReplica before = follower;
        StateSnapshot snapshot = before.state().snapshot();
        round.forEach(this::compare);
        follower = before.restart(snapshot, directory.resolve("dump.rdb"));
        before.close();
        round.forEach(this::compare);
    }

    private void compare(Step step) {
        String outcome = outcome(follower, step.entry);
        if (!outcome.equals(step.outcome)) {
            differences.putIfAbsent(
                    step.name,
                    "%s: %.200s%n  leader   %.300s%n  follower %.300s%n"
                            .formatted(
                                    step.entry.millis(),
                                    step.request,
                                    Reply.quoted(step.outcome),
                                    Reply.quoted(outcome)));
        }
    }

    private static String outcome(LoggedReplica replica, Entry entry) {
        return replica.apply(entry) + replica.instructions() + " instructions, "
                + replica.read(RESULTS_DATABASE, 0, List.of("GET", "stored"));
    }
}

package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.LoggedReplica.Entry;
import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.ValueCopies;
import dev.balsa.node.engine.AccessPolicy;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.Args;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Reference;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two replicas run the same commands. One replaces the values of each command with copies first. */
class ValueCopiesTest {
    private static final int COPIED_MAX_BYTES = 1 << 17;

    private final LoggedReplica original = new LoggedReplica(new HashMap<>(), true);
    private final LoggedReplica copying = new LoggedReplica(new HashMap<>(), true);
    private long millis = 1_700_000_000_000L;
    private ClusterVersion version = ClusterVersion.NEWEST;

    enum Method {
        INTERNAL,
        DUMP,
        COPY
    }

    @AfterEach
    void close() {
        original.close();
        copying.close();
    }

    @ParameterizedTest
    @EnumSource
    @Integration
    void no_command_distinguishes_a_copy_from_its_original(Method method) throws IOException {
        Random random = new Random(Seed.of(ValueCopiesTest.class));
        Map<String, String> differences = new TreeMap<>();
        // As in Redis, RESTORE converts a compact value that exceeds the current limits.
        for (List<String> request : TableWorkload.of(random.nextLong(), method != Method.DUMP)) {
            Args args = LoggedReplica.args(request);
            Command row = Objects.requireNonNull(Commands.TABLE.find(args));
            if (row.word().equals("SELECT")) {
                continue; // Not a command in a log entry.
            }
            SpecTable.keys(row.spec(), args, at -> replace(method, request.get(at)));
            Entry entry = new Entry(version, ++millis, random.nextLong(), request);
            String expected = original.apply(entry);
            String actual = copying.apply(entry);
            if (!actual.equals(expected) && !mayDiffer(method, row.spec().name(), request)) {
                differences.putIfAbsent(
                        row.spec().name(),
                        "%s: %.200s%n  original %.300s%n  copy     %.300s%n"
                                .formatted(millis, request, Reply.quoted(expected), Reply.quoted(actual)));
            }
            original.state().keyspace().removeDue(Integer.MAX_VALUE);
            copying.state().keyspace().removeDue(Integer.MAX_VALUE);
        }
        assertThat(differences).isEmpty();
        assertThat(copying.digest()).isEqualTo(original.digest());
    }

    private boolean mayDiffer(Method method, String name, List<String> request) {
        return switch (name) {
            case "memory|usage" -> true; // A copy has no spare capacity.
            // As in Redis, COPY and RESTORE create a new key, and RESTORE encodes a string as SET does.
            case "object|idletime" -> method != Method.INTERNAL;
            case "object|encoding", "object|refcount" ->
                method == Method.DUMP && run("TYPE", request.get(2)).equals("+string\r\n");
            default -> false;
        };
    }

    private void replace(Method method, String name) {
        byte[] key = name.getBytes(StandardCharsets.ISO_8859_1);
        Database database = copying.state().keyspace().database(0);
        long ref = database.find(key, 0, key.length);
        if (ref == Keyspace.MISSING || database.memoryBytes(ref) > COPIED_MAX_BYTES) {
            return;
        }
        long expiry = database.expireAtMillis(ref);
        switch (method) {
            case INTERNAL -> {
                Call call = copying.call(List.of("PING"));
                byte[] copy = ValueCopies.encodeWithStatistics(call, database, ref);
                database.remove(key, 0, key.length);
                assertThat(ValueCopies.restore(call, copy, 0, copy.length, database, key, expiry))
                        .isEqualTo(DumpPayload.Restored.DONE);
            }
            case DUMP ->
                assertThat(run("RESTORE", name, "" + expiry, dump(name), "REPLACE", "ABSTTL"))
                        .isEqualTo("+OK\r\n");
            case COPY ->
                assertThat(run("COPY", name, "the copy") + run("RENAME", "the copy", name))
                        .isEqualTo(":1\r\n+OK\r\n");
        }
    }

    @ParameterizedTest
    @EnumSource
    @Integration
    void other_servers_ignore_the_trailer(Reference reference) throws IOException {
        String longWord = "x".repeat(100);
        for (String line : List.of(
                "XGROUP CREATE stream g $ MKSTREAM",
                "XGROUP CREATECONSUMER stream g c",
                "SADD set " + longWord,
                "HSET hash f " + longWord,
                "ZADD zset 1 " + longWord,
                "RPUSH list " + longWord.repeat(100))) {
            run(line.split(" ", -1));
        }
        try (RedisConnection other = new RedisConnection(reference)) {
            for (String type : List.of("stream", "set", "hash", "zset", "list")) {
                assertThat(dump(type)).contains("BLSA");
                assertThat(other.call("RESTORE", type, "0", dump(type)).shown()).isEqualTo("OK");
                assertThat(other.call("TYPE", type).shown()).isEqualTo(type);
            }
        }
    }

    @Test
    void an_internal_copy_keeps_the_access_frequency() {
        copying.state().keyspace().accessPolicy(AccessPolicy.FREQUENCY);
        run("SET", "k", "v");
        run("RESTORE", "k", "0", dump("k"), "REPLACE", "FREQ", "200");
        replace(Method.INTERNAL, "k");
        assertThat(run("OBJECT", "FREQ", "k")).isEqualTo(":200\r\n");
    }

    @Test
    void a_string_that_ends_like_a_trailer_is_restored_whole() {
        String value = "textraw\0\0\0\3\0\0\0\0\0\0BLSA";
        run("SET", "k", value);
        replace(Method.DUMP, "k");
        assertThat(run("GET", "k")).isEqualTo("$" + value.length() + "\r\n" + value + "\r\n");
    }

    @Test
    void cluster_version_3_neither_writes_nor_applies_a_trailer() {
        for (String line : List.of("XGROUP CREATE k g $ MKSTREAM", "XGROUP CREATECONSUMER k g c")) {
            original.apply(new Entry(version, millis, 0, Transcript.split(line)));
        }
        String payload = bulk(original.read(0, 0, List.of("DUMP", "k")));
        version = ClusterVersion.V3;
        run("RESTORE", "k", "0", payload);
        assertThat(run("XINFO", "CONSUMERS", "k", "g")).endsWith("inactive\r\n:0\r\n");
        run("XGROUP", "CREATECONSUMER", "k", "g", "other");
        assertThat(dump("k")).doesNotContain("BLSA");
        version = ClusterVersion.V4;
        run("RESTORE", "k", "0", payload, "REPLACE");
        assertThat(run("XINFO", "CONSUMERS", "k", "g")).endsWith("inactive\r\n:-1\r\n");
    }

    private String dump(String key) {
        return bulk(run("DUMP", key));
    }

    private static String bulk(String reply) {
        return reply.substring(reply.indexOf('\n') + 1, reply.length() - 2);
    }

    private String run(String... request) {
        return copying.apply(new Entry(version, millis, 0, List.of(request)));
    }
}

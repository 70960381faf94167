package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.aof.RedisData;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.Args;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Reference;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Properties of the change stream over every write command of the table, with time passing. */
@Integration
class ChangeStreamTest {
    private static final int ROUNDS = Integer.getInteger("balsa.rounds", 12);
    private static final int REQUESTS = 2_500;
    private static final int DATABASES = 16;
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final List<String> TYPES = RandomRequests.TYPES;
    private static final List<String> ODD_WORDS = List.of("soon", "", "-1", "0", "01-1", "1.5", "9223372036854775807");

    /** Commands added after Redis 7.2. Random requests rarely match their syntax. */
    private static final List<String> NEWER_WRITES = List.of(
            "HSETEX hash# PX ~ FIELDS 2 ? 1 ? 2",
            "HSETEX hash# FNX EX ~ FIELDS 1 ? 1",
            "HSETEX hash# KEEPTTL FIELDS 1 ? 3",
            "HGETEX hash# PX ~ FIELDS 2 ? ?",
            "HGETEX hash# PERSIST FIELDS 1 ?",
            "HGETDEL hash# FIELDS 1 ?",
            "HPEXPIRE hash# ~ FIELDS 2 ? ?",
            "HEXPIRE hash# ~ GT FIELDS 1 ?",
            "HPEXPIREAT hash# ~ FIELDS 1 ?",
            "HPERSIST hash# FIELDS 1 ?",
            "XACKDEL stream# ? IDS 1 1-#",
            "XACKDEL stream# ? DELREF IDS 1 1-#",
            "XDELEX stream# IDS 1 1-#",
            "XDELEX stream# ACKED IDS 1 1-#",
            "SET string# ? IFNE ? PX ~",
            "DELEX string# IFEQ ?",
            "MSETEX 2 string# ? string# ? PX ~");

    private final long seed = Seed.of(ChangeStreamTest.class);
    private final RandomRequests requests = new RandomRequests(seed);
    private final Random random = new Random(seed);

    @TempDir
    private Path directory;

    @Test
    void replaying_the_stream_at_any_later_time_gives_the_same_values_and_expiry_times() throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            // The clock of the replay is ahead of the stream or behind it.
            long start = round % 2 == 0 ? 1_700_000_000_000L : 4_000_000_000_000L;
            try (EngineServer origin = new EngineServer(start);
                    EngineServer copy = new EngineServer(start)) {
                Path file = Files.write(directory.resolve(round + ".aof"), run(origin, round, false));
                RedisData.at(file).load(copy.keyspace(), new RedisData.Listener() {
                    @Override
                    public void odd(String line) {
                        throw new AssertionError("seed " + seed + ": " + line);
                    }

                    @Override
                    public void moved(Path read, long bytes) {}
                });
                for (long later : List.of(0L, 3_000L, DAY_MILLIS)) {
                    origin.now(start + REQUESTS + later);
                    copy.now(start + REQUESTS + later);
                    assertThat(contents(copy, true))
                            .as("seed %d, round %d", seed, round)
                            .isEqualTo(contents(origin, true));
                }
            }
        }
    }

    @Test
    void redis_8_8_replays_it_to_the_same_values_and_expiry_times() throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            // For Redis, either all short TTLs have passed or none has.
            long start = System.currentTimeMillis() + (round % 2 == 0 ? -DAY_MILLIS : DAY_MILLIS);
            Path files = Files.createDirectory(directory.resolve("redis" + round));
            try (EngineServer origin = new EngineServer(start)) {
                Files.write(files.resolve("appendonly.aof"), run(origin, round, true));
                try (RedisServer server = RedisServer.start(Reference.REDIS_8_8, files, "--appendonly", "yes");
                        RespConnection redis = new RespConnection(server.port())) {
                    await().until(() -> !(redis.call("PING") instanceof Reply.Failure));
                    origin.now(System.currentTimeMillis());
                    // Redis replaces a delivery time that is in the future.
                    boolean past = round % 2 == 0;
                    assertThat(contents(redis, past))
                            .as("seed %d, round %d", seed, round)
                            .isEqualTo(contents(origin, past));
                }
            }
        }
    }

    /**
     * Runs one random write per millisecond and returns the resulting stream.
     *
     * @param forRedis whether Redis 8.8 replays the stream. It has no modules here, and builds other graphs for vector
     *     sets. SORT gets ALPHA, because it rejects the empty string that Redis 7.2 and Balsa sort as 0
     */
    private byte[] run(EngineServer engine, int round, boolean forRedis) throws IOException {
        engine.limits(EncodingLimits.DEFAULT.with("hash-max-listpack-entries", round % 3 == 0 ? 2 : 128));
        RecordedStream stream = new RecordedStream(engine);
        for (int i = 0; i < REQUESTS; i++) {
            if (i % 10 == 0) {
                // Random field names alone would rarely hit a field that is about to expire.
                String key = "hash" + i / 10 % 4;
                engine.call(
                        "HSETEX",
                        key,
                        "PX",
                        "" + (1 + i % 97),
                        "FIELDS",
                        "2",
                        "a",
                        "50",
                        "" + (char) ('b' + i % 7),
                        "1");
                engine.call("HINCRBY", "hash" + i / 30 % 4, "a", "1");
                engine.call("XGROUP", "CREATE", "stream" + i / 10 % 4, "" + (char) ('a' + i % 12), "0", "MKSTREAM");
                engine.call(
                        "XREADGROUP",
                        "GROUP",
                        "" + (char) ('a' + i % 12),
                        "c",
                        "COUNT",
                        "2",
                        "STREAMS",
                        "stream" + i / 10 % 4,
                        i % 70 == 0 ? "0" : ">");
            }
            List<String> request = new ArrayList<>(nextWrite());
            if (forRedis && request.getFirst().matches("v.*|.*[.].*")) {
                continue;
            }
            if (!forRedis && i % 5 == 0 && request.size() > 2) {
                // A command may succeed without having parsed all its arguments.
                request.set(2 + i / 5 % (request.size() - 2), ODD_WORDS.get(i / 5 % ODD_WORDS.size()));
            }
            if (forRedis && request.getFirst().equalsIgnoreCase("sort")) {
                request.add("ALPHA");
            }
            engine.call(request);
            engine.pass(1);
        }
        engine.call("DBSIZE");
        return stream.bytes();
    }

    private List<String> nextWrite() {
        if (random.nextInt(5) == 0) {
            return PeerCommands.template(random);
        }
        if (random.nextInt(5) == 0) {
            String line = Pattern.compile("[#~?]")
                    .matcher(NEWER_WRITES.get(random.nextInt(NEWER_WRITES.size())))
                    .replaceAll(hole -> switch (hole.group()) {
                        case "#" -> "" + random.nextInt(4);
                        case "~" -> "" + (1 + random.nextInt(200));
                        default -> "" + (char) ('a' + random.nextInt(6));
                    });
            return List.of(line.split(" ", -1));
        }
        while (true) {
            List<String> request = requests.next();
            var command = Commands.TABLE.find(Args.of(request.toArray(String[]::new)));
            if (command != null
                    && command.spec().isWrite()
                    && !command.spec().keySpecs().isEmpty()
                    && !command.runsScript()
                    && !request.getFirst().equalsIgnoreCase("balsa")) {
                return request;
            }
        }
    }

    private static Map<String, String> contents(Server server, boolean deliveries) throws IOException {
        Map<String, String> all = new TreeMap<>();
        for (int database = DATABASES - 1; database >= 0; database--) {
            server.call("SELECT", "" + database);
            for (String key : texts(server.call("KEYS", "*"))) {
                String type = server.call("TYPE", key).shown();
                // Redis lists a hash until an access finds all of its fields expired.
                if (!type.equals("hash") || !texts(server.call("HKEYS", key)).isEmpty()) {
                    all.put(
                            database + " " + key,
                            server.call("PEXPIRETIME", key).shown() + " " + value(server, key, type)
                                    + (deliveries && type.equals("stream") ? deliveries(server, key) : ""));
                }
            }
        }
        return all;
    }

    private static String value(Server server, String key, String type) throws IOException {
        if (type.equals("stream")) {
            StringBuilder text =
                    new StringBuilder(server.call("XRANGE", key, "-", "+").shown());
            for (Reply group : ((Reply.Elements) server.call("XINFO", "GROUPS", key)).items()) {
                List<Reply> fields = ((Reply.Elements) group).items();
                text.append(fields.get(1).shown())
                        .append(fields.get(7).shown())
                        .append(server.call("XPENDING", key, ((Reply.Bulk) fields.get(1)).bytes())
                                .shown());
            }
            return text.toString();
        }
        StringBuilder text = new StringBuilder(Payload.content(server, key));
        for (String field : type.equals("hash") ? texts(server.call("HKEYS", key)) : Set.<String>of()) {
            text.append(server.call("HPEXPIRETIME", key, "FIELDS", "1", field).shown());
        }
        return text.toString();
    }

    /** Returns the owner, the delivery time and the delivery count of each pending entry. */
    private static List<String> deliveries(Server server, String key) throws IOException {
        Reply groups = field(server.call("XINFO", "STREAM", key, "FULL", "COUNT", "0"), "groups");
        return ((Reply.Elements) groups)
                .items().stream().map(group -> field(group, "pending").shown()).toList();
    }

    private static Reply field(Reply map, String name) {
        List<Reply> items = ((Reply.Elements) map).items();
        return items.get(IntStream.range(0, items.size())
                        .filter(i -> items.get(i) instanceof Reply.Bulk bulk
                                && bulk.bytes().equals(name))
                        .findFirst()
                        .orElseThrow()
                + 1);
    }

    private static Set<String> texts(Reply list) {
        return new TreeSet<>(((Reply.Elements) list)
                .items().stream().map(item -> ((Reply.Bulk) item).bytes()).toList());
    }

    /** A Redis replica keeps a key whose expiry time has passed until its master deletes the key. */
    @Test
    void every_expiry_time_in_the_past_appears_as_a_deletion() throws IOException {
        try (EngineServer engine = new EngineServer(1_700_000_000_000L)) {
            for (String command : List.of("PEXPIRE", "PEXPIREAT")) {
                for (long time : List.of(0L, -1L, Long.MIN_VALUE)) {
                    engine.call("SET", "k", "v");
                    RecordedStream stream = new RecordedStream(engine);
                    engine.call(command, "k", "" + time);
                    assertThat(stream.bytes())
                            .asString(StandardCharsets.ISO_8859_1)
                            .as("%s %d", command, time)
                            .endsWith("DEL\r\n$1\r\nk\r\n");
                }
            }
        }
    }

    @Test
    void xclaim_moves_the_last_id_even_if_it_claims_nothing() throws IOException {
        try (EngineServer engine = new EngineServer(1_700_000_000_000L)) {
            engine.call("XGROUP", "CREATE", "s", "g", "0", "MKSTREAM");
            for (String request : List.of("XCLAIM s g c 0 5-5 LASTID 7-1", "XCLAIM s g c 0 lastid 8-1")) {
                RecordedStream stream = new RecordedStream(engine);
                List<String> words = List.of(request.split(" ", -1));
                engine.call(words);
                assertThat(stream.bytes()).asString(StandardCharsets.ISO_8859_1).contains("LASTID", words.getLast());
            }
        }
    }

    /** Nodes of the third release apply the same entries, and a change has the same ID in the feed of every node. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PEXPIREAT l -9223372036854775808        | PEXPIREAT l -9223372036854775808
            LREM l -9223372036854775808 x           | LREM l -9223372036854775808 x
            SORT l BY weight*                       | SORT l BY weight*
            ZREMRANGEBYSCORE missing ( 1            | ZREMRANGEBYSCORE missing ( 1
            ZREMRANGEBYLEX z - +                    | ZREMRANGEBYLEX z - +
            ZRANGESTORE copy z - + BYLEX            | ZRANGESTORE copy z - + BYLEX
            XCLAIM s g c 0 LASTID 7-1               | ''
            """)
    void the_effects_of_the_third_release_change_only_at_version_4(String request, String released) throws IOException {
        assertThat(effectsAt(ClusterVersion.V3, request)).isEqualTo(released);
        assertThat(effectsAt(ClusterVersion.V4, request)).isNotEqualTo(released);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            XTRIM s MINID ~ 1000 LIMIT 100       | XTRIM s MAXLEN 150
            XTRIM s MINID ~ 1000 LIMIT 2         | ''
            XADD s MAXLEN ~ 0 LIMIT 100 300-0 f v | XTRIM s MAXLEN 151
            """)
    void an_approximate_trim_is_replayed_with_its_exact_result(String request, String effect) throws IOException {
        try (EngineServer origin = new EngineServer(1_700_000_000_000L)) {
            for (int id = 1; id <= 250; id++) {
                origin.call("XADD", "s", id + "-0", "f", "v");
            }
            RecordedStream stream = new RecordedStream(origin);
            origin.call(request.split(" ", -1));
            assertThat(new String(stream.bytes(), StandardCharsets.ISO_8859_1).replaceAll("\r\n([$*]\\d+\r\n)*", " "))
                    .contains(effect)
                    .doesNotContain("~");
        }
    }

    private static String effectsAt(ClusterVersion version, String request) throws IOException {
        try (EngineServer engine = new EngineServer(1_700_000_000_000L)) {
            engine.version(version);
            engine.call("RPUSH", "l", "1");
            engine.call("SET", "weight1", "");
            engine.call("ZADD", "z", "1", "a", "2", "b");
            engine.call("XGROUP", "CREATE", "s", "g", "0", "MKSTREAM");
            RecordedStream stream = new RecordedStream(engine);
            engine.call(request.split(" ", -1));
            return new String(stream.bytes(), StandardCharsets.ISO_8859_1)
                    .replaceAll("[*$]\\d+\r\n", "")
                    .replace("\r\n", " ")
                    .replace("SELECT 0", "")
                    .strip();
        }
    }

    @Test
    void the_size_of_an_effect_follows_the_command_and_its_reply_and_not_the_value() throws IOException {
        try (EngineServer engine = new EngineServer(1_700_000_000_000L)) {
            fillLargeValues(engine);
            RecordedStream stream = new RecordedStream(engine);
            Map<String, String> tooLarge = new TreeMap<>();
            for (int i = 0; i < 4 * REQUESTS; i++) {
                List<String> request = nextWrite();
                for (String word : request) {
                    if (word.matches("(" + String.join("|", TYPES) + ")[0-9]")) {
                        engine.call("COPY", "large " + word.substring(0, word.length() - 1), word, "REPLACE");
                    }
                }
                long before = stream.length();
                int allowed = 300
                        + 10
                                * (request.toString().length()
                                        + engine.call(request).shown().length());
                // Older Redis replicas lack these operations or order ties differently, so the result is replicated.
                boolean storesResult = request.toString()
                        .matches("(?is).(bitop, (diff|andor|one).*|z.*aggregate, count.*|sort.* by,.*alpha.*store.*)");
                if (stream.length() - before > allowed && !storesResult) {
                    tooLarge.putIfAbsent(request.getFirst(), request + ": " + (stream.length() - before) + " bytes");
                }
            }
            assertThat(tooLarge).as("seed " + seed).isEmpty();
        }
    }

    private static void fillLargeValues(EngineServer engine) throws IOException {
        List<String> values = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            values.add(
                    i < 12
                            ? "" + (char) ('a' + i)
                            : Integer.toHexString(i * 0x9e3779b9).repeat(12));
        }
        engine.call("SET", "large string", String.join("", values));
        for (String value : values) {
            engine.call("RPUSH", "large list", value);
            engine.call("ARINSERT", "large array", value);
            engine.call("TS.ADD", "large timeseries", "" + (100 + values.indexOf(value)), "1", "UNCOMPRESSED");
            engine.call("SADD", "large set", value);
            engine.call("ZADD", "large zset", "1", value);
            engine.call("HSET", "large hash", value, "1");
            engine.call("XADD", "large stream", "1-*", "field", value);
        }
        engine.call("JSON.SET", "large json", "$", "{\"b\":[\"" + String.join("\",\"", values) + "\"]}");
        engine.call("BF.RESERVE", "large bf", "0.01", "20000");
        engine.call("CF.RESERVE", "large cf", "20000");
        engine.call("CMS.INITBYDIM", "large cms", "2000", "3");
        engine.call("TOPK.RESERVE", "large topk", "1000");
        engine.call("TDIGEST.CREATE", "large tdigest");
        for (String group : values.subList(0, 3)) {
            engine.call("XGROUP", "CREATE", "large stream", group, "0");
            engine.call("XREADGROUP", "GROUP", group, "a", "COUNT", "3", "STREAMS", "large stream", ">");
        }
    }
}

package dev.balsa.node.command;

import dev.balsa.node.command.call.Command;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.internal.InternalCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Requests for all commands that a script may call, on values with varied histories. The TTLs assume about one request
 * per millisecond. The sequence depends only on the seed; -Dbalsa.requests=... lengthens it.
 */
final class TableWorkload {
    private static final int REQUESTS = Integer.getInteger("balsa.requests", 2_000);
    private static final EncodingLimits SMALL = new EncodingLimits(6, 20, 8, 6, 20, 6, 20, 4, 300, 5, 60);

    private final List<List<String>> requests = new ArrayList<>();
    private final Random random;

    private TableWorkload(long seed) {
        random = new Random(seed);
    }

    /** @param lowersLimits whether the limits of the encodings also fall below the sizes of existing values */
    static List<List<String>> of(long seed, boolean lowersLimits) throws IOException {
        TableWorkload workload = new TableWorkload(seed);
        workload.transcripts();
        workload.serverCommands();
        workload.shrunkTables();
        workload.splitTrees();
        for (EncodingLimits limits : List.of(EncodingLimits.DEFAULT, SMALL)) {
            workload.add("FLUSHALL");
            workload.limits(limits);
            workload.mixed(lowersLimits);
        }
        return workload.requests;
    }

    /** Returns the rows that do not exclude scripts. */
    static Stream<Command> rows() {
        return Commands.TABLE.all().stream()
                .flatMap(row -> row.subcommands().isEmpty() ? Stream.of(row) : row.subcommands().stream())
                .filter(TableWorkload::allowsScripts);
    }

    static boolean allowsScripts(Command row) {
        return !row.spec().has(CommandFlag.NOSCRIPT)
                && !InternalCommand.isInternal(row.spec().name());
    }

    private void add(List<String> request) {
        Command row = Commands.TABLE.find(LoggedReplica.args(request));
        if (row != null
                && row.spec().accepts(request.size())
                && (allowsScripts(row) || row.word().startsWith("FT."))) {
            requests.add(request);
        }
    }

    private void add(String line) {
        add(Transcript.split(line));
    }

    private void limits(EncodingLimits limits) {
        for (int i = 0; i < EncodingLimits.DIRECTIVES.size(); i++) {
            requests.add(List.of(
                    "CONFIG",
                    "SET",
                    EncodingLimits.DIRECTIVES.get(i),
                    "" + limits.values().get(i)));
        }
    }

    private void transcripts() throws IOException {
        for (Transcript transcript : TranscriptTest.transcripts().toList()) {
            add("FLUSHALL");
            transcript.steps().stream()
                    .filter(step -> !step.expected().startsWith("(error)"))
                    .map(Transcript.Step::request)
                    // These would build strings of hundreds of megabytes.
                    .filter(words -> !words.getFirst().matches("(?i)set(bit|range)|bitfield")
                            || words.stream().noneMatch(word -> word.matches("#?[0-9]{7,}")))
                    .forEach(this::add);
        }
    }

    private void serverCommands() {
        rows().filter(Command::isServedElsewhere).forEach(row -> {
            List<String> words = new ArrayList<>(List.of(row.spec().name().split("\\|", 2)));
            while (words.size() < Math.abs(row.spec().arity())) {
                words.add("0");
            }
            add(words);
        });
    }

    /** A hash table that has shrunk has other leaves than one that was loaded. */
    private void shrunkTables() {
        add("FLUSHALL");
        addMany("SADD set", 1_100, i -> "m" + i);
        addMany("HSET hash", 1_100, i -> "m" + i + " v");
        addMany("ZADD zset", 1_100, i -> "1 m" + i);
        addMany("MSET", 1_100, i -> "{t}" + i + " v");
        List.of("SREM set", "HDEL hash", "ZREM zset").forEach(head -> addMany(head, 800, i -> "m" + i));
        addMany("DEL", 800, i -> "{t}" + i);
        for (int count = 110; count < 190; count++) {
            for (String head : List.of("SSCAN set", "HSCAN hash", "ZSCAN zset", "SCAN")) {
                add(head + " 0 MATCH *00 COUNT " + count);
            }
        }
    }

    /** A tree that was filled out of order has other nodes than one that was loaded. */
    private void splitTrees() {
        add("FLUSHALL");
        addMany("ZADD zset", 1_500, i -> i * 389 % 1_009 + " m" + i);
        for (int bound = 100; bound < 1_000; bound += 10) {
            String range = " [m" + bound + " (m" + (bound + 9);
            List.of(
                            "ZLEXCOUNT zset" + range,
                            "ZRANGEBYLEX zset [m" + bound + " + LIMIT 0 2",
                            "ZREVRANGEBYLEX zset (m" + bound + " - LIMIT 0 2")
                    .forEach(this::add);
        }
        add("ZRANGESTORE stored zset [m3 [m6 BYLEX");
        add("ZREMRANGEBYLEX zset [m3 [m6");
    }

    private void addMany(String head, int count, IntFunction<String> words) {
        add(head + " "
                + String.join(" ", IntStream.range(0, count).mapToObj(words).toList()));
    }

    private void mixed(boolean lowersLimits) {
        RandomRequests any = new RandomRequests(random.nextLong());
        RandomGrowth growth = new RandomGrowth(random.nextLong());
        add("FT.CREATE docs PREFIX 1 doc: SCHEMA t TEXT n NUMERIC g TAG"
                + " v VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2");
        for (int i = 0; i < REQUESTS; i++) {
            if (lowersLimits && i % 200 == 199) {
                limits(i % 400 < 200 ? SMALL : EncodingLimits.DEFAULT);
            }
            add(any.next());
            switch (i % 4) {
                case 0 -> add(growth.next());
                case 1 -> add(inspection());
                case 2 -> add(expiring());
                default -> add(search());
            }
        }
    }

    private String inspection() {
        String key = one(
                        one(RandomGrowth.TYPES) + ":",
                        one(RandomRequests.TYPES.toArray(String[]::new)),
                        one("timed:", "short:"))
                + random.nextInt(3);
        return one("DUMP", "DUMP", "MEMORY USAGE", "OBJECT " + one("ENCODING", "IDLETIME", "FREQ", "REFCOUNT")) + " "
                + key;
    }

    private String expiring() {
        String hash = " timed:" + random.nextInt(2) + " ";
        int ttl = 1 + random.nextInt(400);
        return one(
                "SET short:" + random.nextInt(6) + " 1 PX " + ttl,
                "APPEND short:" + random.nextInt(3) + " 2",
                "HSETEX" + hash + "PX " + ttl + " FIELDS 3 a" + ttl + " v b" + ttl + " v c" + ttl + " v",
                one("DUMP" + hash, "HSCAN" + hash + "0 COUNT 2", "HRANDFIELD" + hash + 2),
                one("DBSIZE", "RANDOMKEY", "KEYS s*", "SCAN 0 COUNT 20", "CLUSTERSCAN 0-{b}-0 COUNT 20"),
                one(
                                "VADD vectorset0 VALUES 2 " + ttl % 7 + " " + ttl % 5,
                                "VREM vectorset0",
                                "VLINKS vectorset0",
                                "VSIM vectorset0 ELE")
                        + " e" + ttl % 12);
    }

    private String search() {
        String key = " doc:" + random.nextInt(12) + " ";
        String vector = one("abcAdefB", "abcBdefA", "xyzAxyzA");
        return one(
                "HSET" + key + "t '" + one("red fox", "red red hen", "foxes") + "' g " + one("a", "b", "a,c") + " n "
                        + one("0.1", "0.2", "1e16", "invalid") + " v " + vector,
                one("DEL" + key, "PEXPIRE" + key + 50, "HSETEX" + key + "PX 60 FIELDS 1 n invalid"),
                one(
                        "FT.SEARCH docs " + one("*", "red|fox", "fo*", "@g:{a}") + " WITHSCORES LIMIT 0 3",
                        "FT.SEARCH docs '*=>[KNN 3 @v $q]' PARAMS 2 q " + vector + " DIALECT 2",
                        "FT.TAGVALS docs g",
                        "FT.AGGREGATE docs * GROUPBY 1 @g REDUCE SUM 1 @n REDUCE TOLIST 1 @t"));
    }

    private String one(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}

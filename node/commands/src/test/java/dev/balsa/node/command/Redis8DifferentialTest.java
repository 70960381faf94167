package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.call.Command;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.engine.rdb.RdbDialect;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Reference;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Random requests from the command list of Redis 8.8, in RESP2 and RESP3. Replies are equal except for the differences
 * in docs/reference/compatibility.md. After a permitted difference both servers delete the keys of the request.
 */
@Integration
class Redis8DifferentialTest {
    private static final int REQUESTS = Integer.getInteger("balsa.requests", 50_000);
    private static final Set<String> ONLY_IN_8 = Set.of(
            "idmp-duration",
            "idmp-maxsize",
            "pids-tracked",
            "iids-tracked",
            "iids-added",
            "iids-duplicates",
            "nacked-count",
            "lag",
            "seen-time",
            "active-time",
            "idle",
            "inactive",
            "radix-tree-keys",
            "radix-tree-nodes");

    private final long seed = Seed.of(Redis8DifferentialTest.class);
    private final Differences differences = new Differences();

    @Test
    void random_requests_get_the_replies_of_redis_8_8() throws IOException {
        Map<String, String> unexplained = new TreeMap<>();
        Set<String> unanswered = new TreeSet<>();
        try (RedisConnection redis = new RedisConnection(Reference.REDIS_8_8);
                RedisConnection older = new RedisConnection();
                EngineServer ours = new EngineServer(System.currentTimeMillis())) {
            PeerCommands commands = new PeerCommands(redis, seed, Redis8DifferentialTest::covers);
            commands.specs().forEach(spec -> unanswered.add(spec.name().split("[|]", 2)[0]));
            for (int i = 0; i < REQUESTS; i++) {
                if (i % 1_000 == 0) {
                    for (Server server : List.of(redis, older, ours)) {
                        server.protocol(2 + i / 1_000 % 2);
                        server.call(i % 5_000 == 0 ? "FLUSHALL" : "DBSIZE");
                    }
                }
                List<String> request = commands.next();
                String name = request.getFirst().toLowerCase(Locale.ROOT);
                long before = System.currentTimeMillis();
                Reply their = PeerCommands.call(redis, request);
                ours.now(
                        name.equals("xadd") && their instanceof Reply.Bulk(String id) && id.matches("1\\d{12}-.*")
                                ? Long.parseLong(id.substring(0, 13))
                                : before);
                Reply our = ours.call(request);
                if (!(our instanceof Reply.Failure)) {
                    unanswered.remove(name);
                }
                if (!isPermitted(name, request, our, their)
                        && !readsHugeScoreAsPosition(name, request, ours)
                        && !our.equals(olderReply(request, ours, older))) {
                    unexplained.putIfAbsent(
                            name + " " + their.getClass() + our.getClass(),
                            "%.200s ours %.200s theirs %.200s".formatted(request, flat(our), flat(their)));
                }
                // The bytes of a HyperLogLog differ, so no string command may read one.
                if ((!our.equals(their) || hasUndefinedOrder(name, request)) && !isRead(request)
                        || name.startsWith("pf") && !request.toString().contains("log")) {
                    List<String> delete = new ArrayList<>(request);
                    delete.set(0, "DEL");
                    redis.call(delete);
                    ours.call(delete);
                }
            }
        }
        assertThat(unexplained.values()).as("seed " + seed).isEmpty();
        // Random words never form a valid payload; PeerMatrixTest covers RESTORE.
        assertThat(unanswered).isSubsetOf("restore");
    }

    /** Returns the error that Redis 7.2 gives for a request on the same keys; null if it gives none. */
    private static @Nullable Reply olderReply(List<String> request, EngineServer ours, RedisConnection older)
            throws IOException {
        older.call("FLUSHALL");
        Database database = ours.keyspace().database(0);
        for (String word : request) {
            long ref = database.find(word.getBytes(StandardCharsets.ISO_8859_1), 0, word.length());
            if (ref != Keyspace.MISSING) {
                byte[] payload = DumpPayload.dump(database.entry(ref), RdbDialect.REDIS_7_0);
                if (!DumpPayload.moduleName(payload, 0, payload.length).equals("array")) {
                    older.call("RESTORE", word, "0", new String(payload, StandardCharsets.ISO_8859_1));
                } else if (request.getFirst().matches("(?i)x.*")) {
                    // Redis 7.2 has no arrays, so the key gets another wrong type.
                    older.call("SADD", word, "a");
                } else {
                    older.call("XADD", word, "*", "a", "a");
                }
            }
        }
        return PeerCommands.call(older, request) instanceof Reply.Failure error ? error : null;
    }

    /** {@link Redis8SessionDifferentialTest} covers the other commands. */
    static boolean covers(CommandSpec spec) {
        return PeerCommands.isOnData(spec) && !spec.name().matches("move|scan|randomkey");
    }

    /** The STORE form of such a request may store other elements, although the replies are equal. */
    private static boolean hasUndefinedOrder(String name, List<String> request) {
        return name.equals("sort") && request.contains("BY")
                || name.startsWith("geo") && request.contains("COUNT")
                || name.equals("zrangestore") && request.contains("BYLEX");
    }

    private static boolean isRead(List<String> request) {
        Command command = Commands.TABLE.find(Args.of(request.toArray(String[]::new)));
        return command != null && command.spec().isReadOnly();
    }

    private boolean isPermitted(String name, List<String> request, Reply our, Reply their) throws IOException {
        if (our.equals(their)) {
            return true;
        }
        if (our instanceof Reply.Failure && their instanceof Reply.Failure) {
            // Balsa keeps the errors of Redis 7.2, and those of Redis 7.4 for field TTLs.
            return name.matches("hp?expire(at)?|h[gs]etex")
                    || name.equals("xnack") && our.shown().contains("Invalid stream ID")
                    || isExtension(name, request, their)
                    || isEarlierCheck(name, request, our);
        }
        return switch (name) {
                    case "dump", "spop", "object" -> our.getClass() == their.getClass();
                    // After the number of slices, the fields depend on the history of Redis' layout.
                    case "arinfo" ->
                        items(our).stream()
                                .limit(8)
                                .toList()
                                .equals(items(their).stream().limit(8).toList());
                    case "xinfo" -> common(our).equals(common(their));
                    case "xreadgroup", "xpending", "httl", "hpttl", "hexpiretime", "hpexpiretime" ->
                        isClose(our, their);
                    case "geopos",
                            "geosearch",
                            "georadius",
                            "georadius_ro",
                            "georadiusbymember",
                            "georadiusbymember_ro" ->
                        rounded(our).equals(rounded(their))
                                || request.contains("COUNT")
                                        && !items(our).isEmpty()
                                        && items(our).size() == items(their).size();
                    // A cursor is meaningful only to the server that issued it.
                    case "hscan", "sscan", "zscan" ->
                        !request.get(2).equals("0")
                                || !items(our).isEmpty()
                                        && !items(their).isEmpty()
                                        && !(items(our).getFirst().shown()
                                                        + items(their)
                                                                .getFirst()
                                                                .shown())
                                                .equals("\"0\"\"0\"");
                    // The order is undefined for equal weights, and for a lexicographic range over different scores.
                    case "sort", "sort_ro" ->
                        request.contains("BY")
                                && items(our).size() == items(their).size();
                    case "zrangebylex", "zrevrangebylex", "zlexcount", "zremrangebylex", "zrange", "zrangestore" ->
                        (name.contains("lex") || request.contains("BYLEX"))
                                && our.getClass() == their.getClass()
                                && !request.contains("lex");
                    default -> false;
                }
                || differences.allow(request, our, their)
                || isExtension(name, request, their)
                || isEarlierCheck(name, request, our)
                || Differences.refusedHere(request, our);
    }

    /** Redis converts a score to an unsigned integer, and Balsa to a signed one. No position has such a score. */
    private static boolean readsHugeScoreAsPosition(String name, List<String> request, EngineServer ours)
            throws IOException {
        if (!name.matches("geo(hash|pos|dist)") || request.size() < 3) {
            return false;
        }
        Reply huge = ours.call("ZRANGEBYSCORE", request.get(1), "" + Long.MAX_VALUE, "+inf");
        return huge instanceof Reply.Elements members
                && request.stream().skip(2).map(Reply.Bulk::new).anyMatch(members.items()::contains);
    }

    /** Forms that Redis 8.8 rejects and Redis 7.2 or Valkey accepts. */
    private static boolean isExtension(String name, List<String> request, Reply their) {
        return their instanceof Reply.Failure
                && (name.matches("delifeq|bitcount|bitpos|sort.*")
                        || name.equals("lrem") && request.contains("" + Long.MIN_VALUE)
                        || request.contains("BYPOLYGON")
                        || name.equals("hsetex") && request.contains("XX"));
    }

    /** Balsa validates these arguments before it looks up the key or starts its reply. */
    private static boolean isEarlierCheck(String name, List<String> request, Reply our) {
        return name.matches("xackdel|xdelex") && our instanceof Reply.Failure
                || name.equals("set") && our.shown().contains("hexadecimal")
                || name.equals("restore")
                        && our.shown().contains("invalid expire time")
                        && Long.parseLong(request.get(2)) > Long.MAX_VALUE - System.currentTimeMillis();
    }

    /** Coordinates have 17 decimals in Redis 7.2, and the shortest representation in Redis 8. */
    private static String rounded(Reply reply) {
        return Pattern.compile("-?[0-9]+[.][0-9]{5,}(e-[0-9]+)?")
                .matcher(reply.shown())
                .replaceAll(number -> String.format(Locale.ROOT, "%.9f", Double.parseDouble(number.group())));
    }

    /** The two clocks differ by milliseconds. */
    private static boolean isClose(Reply our, Reply their) {
        if (our instanceof Reply.Whole(long a) && their instanceof Reply.Whole(long b)) {
            return a == b || a >= 0 && b >= 0 && Math.abs(a - b) < 1_000;
        }
        List<Reply> some = items(our);
        List<Reply> others = items(their);
        return our.equals(their)
                || !some.isEmpty()
                        && some.size() == others.size()
                        && IntStream.range(0, some.size()).allMatch(i -> isClose(some.get(i), others.get(i)));
    }

    /** Returns XINFO without times, and without the fields that Redis 7.2 lacks or computes differently. */
    private static String common(Reply reply) {
        List<Reply> items = items(reply);
        StringBuilder text = new StringBuilder(items.isEmpty() ? reply.shown().replaceAll("1\\d{12}$", "time") : "");
        for (int i = 0; i < items.size(); i++) {
            if (items.get(i) instanceof Reply.Bulk(String field) && ONLY_IN_8.contains(field)) {
                i++;
            } else {
                text.append('(').append(common(items.get(i))).append(')');
            }
        }
        return text.toString();
    }

    private static List<Reply> items(Reply reply) {
        return reply instanceof Reply.Elements all
                ? all.items()
                : reply instanceof Reply.Pairs all ? all.items() : List.of();
    }

    private static String flat(Reply reply) {
        return reply.shown().replaceAll("\\s+", " ");
    }
}

package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.proto.command.ScriptKeys;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Clients that own two databases each, and repeat every executed command on a standalone node without faults. The
 * replies must be equal, so the cluster acts like one server: through failovers, across groups, in pipelines, and
 * while slots migrate. A command that was refused is not repeated, and must therefore have had no effect.
 */
final class DifferentialLoad extends Sessions {
    /** The databases below are those of the other workloads. */
    private static final int FIRST_DATABASE = 2;

    static final int DATABASES = 64;
    private static final int LARGE_BYTES = 1_100_000;
    private static final Templates COMMANDS = new Templates("deterministic-commands.txt");
    private static final Pattern REFUSAL = Pattern.compile("-(TRYAGAIN|CLUSTERDOWN|MISCONF|BUSY|EXECABORT) .*");
    /** The commands that a refusal may have interrupted between two groups. */
    private static final Set<String> SPLIT = Set.of("DEL", "UNLINK", "FLUSHDB");

    /** The commands whose keys a transaction cannot know in advance. */
    private static final Set<String> UNPLANNED =
            Set.of("SORT", "SORT_RO", "KEYS", "SCAN", "DBSIZE", "RANDOMKEY", "FLUSHDB", "SWAPDB");

    private static final Set<String> UNORDERED = Set.of("SMEMBERS", "SUNION", "SINTER", "SDIFF", "KEYS", "HKEYS");
    private static final Set<String> ARBITRARY = Set.of("RANDOMKEY", "SCAN");

    private final List<Integer> intact = new ArrayList<>();
    private final Server reference;
    private final int keysOfAType = random.nextInt(1, 4);
    private final int largeOneIn = largeOneIn(12, Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);
    private final int transactionOneIn = cluster.scenario().losesReplies() ? 2 : 6;

    private int overwrites;
    private int nextDatabase = FIRST_DATABASE;
    private long serial;

    DifferentialLoad(Plan plan, Cluster cluster) {
        super(plan, cluster);
        reference = cluster.reference();
    }

    /** After an unknown outcome, the client leaves its databases for good, because the write may still arrive. */
    @Override
    void converse(String client) throws IOException, InterruptedException {
        if (nextDatabase == DATABASES) {
            return;
        }
        try (Session expected = new Session(reference, Server.PORT, cluster.log(), client);
                Session actual = connect(any(cluster.servers()), Server.PORT, client)) {
            List<List<String>> hello = List.of(List.of("HELLO", any(List.of("2", "3"))));
            if (actual.call(hello).getFirst() instanceof RespReply.Error || nextDatabase == DATABASES) {
                return;
            }
            int database = nextDatabase;
            nextDatabase += 2;
            Templates commands = COMMANDS.some(random);
            var _ = expected.call(hello);
            boolean exact = run(actual, expected, List.of(List.of(List.of("SELECT", Integer.toString(database)))));
            while (exact && proceed()) {
                exact = switch (random.nextInt(40)) {
                    case 0 -> scan(actual, expected);
                    case 1 -> createAndDelete(actual, database);
                    case 2 -> run(actual, expected, moveConsumer());
                    // Each flush restarts the migrations.
                    case 3 -> cluster.scenario().tinyPieces() || runEach(actual, expected, overwrite());
                    default ->
                        run(
                                actual,
                                expected,
                                Stream.generate(() -> next(commands, database))
                                        .limit(any(List.of(1, 1, 1, 2, 8)))
                                        .toList());
                };
            }
            if (exact) {
                intact.addAll(List.of(database, database + 1));
            }
        }
    }

    /** Returns one command or one transaction. */
    private List<List<String>> next(Templates commands, int database) {
        UnaryOperator<String> variables = name -> variable(name, database);
        if (random.nextInt(transactionOneIn) > 0) {
            return commands.next(random, variables);
        }
        List<List<String>> transaction = new ArrayList<>();
        if (random.nextInt(4) == 0) {
            transaction.add(List.of("WATCH", variables.apply("key"), variables.apply("key")));
        }
        transaction.add(List.of("MULTI"));
        Stream.generate(() -> commands.next(random, variables).getFirst())
                .filter(command -> !command.getFirst().equals("SPOP"))
                .limit(random.nextInt(1, 5))
                .forEach(transaction::add);
        if (cluster.scenario().losesReplies()) {
            // Too long to be cached for a frontend that has missed it.
            transaction.add(List.of("EVAL_RO", "return string.rep('r', 70000)", "0"));
        }
        transaction.add(List.of("EXEC"));
        return transaction;
    }

    private String variable(String name, int database) {
        return switch (name) {
            case "key" -> variable(any(List.of("string", "list", "set", "zset", "hash", "stream")), database);
            case "n" -> Integer.toString(random.nextInt(1, 5));
            case "member" -> "m" + random.nextInt(12);
            case "value" -> ++serial + "v".repeat(random.nextInt(random.nextBoolean() ? 5 : 200));
            case "large" -> ++serial + (random.nextInt(largeOneIn) == 0 ? "w".repeat(LARGE_BYTES) : "");
            case "document" -> "{\"n\":1,\"list\":[\"" + "x".repeat(any(List.of(1, 1, 9_000))) + "\"]}";
            case "id" -> ++serial + "-0";
            case "db" -> Integer.toString(database);
            case "otherdb" -> Integer.toString(database + 1);
            default -> name + ":" + random.nextInt(keysOfAType + 1);
        };
    }

    /** Returns false if the state of the cluster is no longer known. */
    private boolean run(Session actual, Session expected, List<List<List<String>>> pipeline) throws IOException {
        long calm = cluster.calmPeriod();
        Iterator<RespReply> replies =
                actual.call(pipeline.stream().flatMap(List::stream).toList()).iterator();
        boolean hadOneGroup = cluster.hadOnlyGroup();
        for (List<List<String>> unit : pipeline) {
            List<Object> results =
                    unit.stream().map(_ -> Session.plain(replies.next())).toList();
            List<String> last = unit.getLast();
            Object result = results.getLast();
            boolean mayBeLimited = unit.size() > 1
                    && (hadOneGroup || unit.stream().map(List::getFirst).anyMatch(UNPLANNED::contains));
            boolean refused = result instanceof String line
                    && (REFUSAL.matcher(line).matches() || (mayBeLimited && isLimited(List.of(line))));
            if (refused && result.toString().matches("-(TRYAGAIN|CLUSTERDOWN) .*") && unit.size() == 1) {
                cluster.requireExcuse(calm, unit, result.toString());
            }
            if (refused ? SPLIT.contains(last.getFirst()) : mayBeLimited && isLimited(result)) {
                return false;
            }
            // A script with undeclared keys may fail if its frontend has missed the split of the only group.
            if (hadOneGroup && unit.size() == 1 && !refused && isLimited(List.of(result))) {
                return false;
            }
            // WATCH may fail although nothing has changed, for example after a migration.
            boolean aborted = unit.getFirst().getFirst().equals("WATCH") && !(result instanceof List);
            if (aborted && !refused && pipeline.size() == 1) {
                cluster.requireExcuse(calm, unit, "WATCH reports a change");
            }
            if (last.getFirst().equals("SPOP") && result instanceof List<?> members) {
                removePopped(expected, last.get(1), members);
            } else if (!refused && !aborted) {
                Object right = Session.plain(expected.call(unit).getLast());
                if (last.getFirst().equals("XREADGROUP") && lacksLastStreams(result, right)) {
                    return false;
                }
                compare(unit, result, right);
            }
        }
        return true;
    }

    /** If a group refuses its part of XREADGROUP, the reply has the entries that the groups before it delivered. */
    private static boolean lacksLastStreams(Object actual, Object expected) {
        return actual instanceof List<?> some
                && expected instanceof List<?> all
                && !some.isEmpty()
                && some.size() < all.size()
                && some.equals(all.subList(0, some.size()));
    }

    /** Within a transaction, a SORT or a script may fail because its keys were not known in advance. */
    private static boolean isLimited(Object replies) {
        return replies instanceof List<?> all
                && all.stream()
                        .anyMatch(reply -> reply instanceof String line
                                && (line.startsWith("-TRYAGAIN") || line.startsWith("-ERR " + ScriptKeys.NON_LOCAL)));
    }

    private static void removePopped(Session expected, String key, List<?> members) throws IOException {
        for (Object member : members) {
            compare(List.of(List.of("SPOP", key)), 1L, Session.plain(expected.call("SREM", key, member.toString())));
        }
    }

    private static void compare(List<List<String>> unit, Object actual, Object expected) {
        List<String> last = unit.getLast();
        if (last.getFirst().equals("EXEC")
                && actual instanceof List<?> all
                && expected instanceof List<?> right
                && all.size() == right.size()) {
            for (int i = 0; i < all.size(); i++) {
                compare(List.of(unit.get(unit.size() - 1 - all.size() + i)), all.get(i), right.get(i));
            }
        } else if (!normalized(last, actual).equals(normalized(last, expected))) {
            throw new Violation("differential: " + Session.shown(unit) + "\n    returns " + Session.shown(actual)
                    + "\n    and not " + Session.shown(expected));
        }
    }

    private static Object normalized(List<String> command, Object reply) {
        if (ARBITRARY.contains(command.getFirst())) {
            return reply.toString().equals(new RespReply.Null().toString());
        }
        if (command.getFirst().equals("XINFO") && reply instanceof List<?> consumers) {
            // Of the times, only this is the same on both servers: whether a consumer has ever been active.
            return consumers.stream()
                    .map(consumer -> (List<?>) consumer)
                    .map(fields -> List.of(
                            fields.get(1), fields.get(3), fields.getLast().equals(-1L)))
                    .toList();
        }
        return UNORDERED.contains(command.getFirst()) && reply instanceof List<?> items
                ? items.stream().map(String::valueOf).sorted().toList()
                : reply;
    }

    /** A transaction that creates and deletes a key must abort the transactions that watch it. */
    private boolean createAndDelete(Session actual, int database) throws IOException {
        String key = "watched:" + ++serial;
        try (Session watcher = new Session(any(cluster.servers()), Server.PORT, cluster.log(), "watcher")) {
            List<RespReply> watching =
                    watcher.call(List.of(List.of("SELECT", Integer.toString(database)), List.of("WATCH", key)));
            RespReply result = actual.call(List.of(
                            List.of("MULTI"),
                            List.of("EXISTS", variable("key", database)),
                            List.of("SET", key, "1"),
                            List.of("DEL", key),
                            List.of("DEL", "watched:" + ++serial),
                            List.of("EXEC")))
                    .getLast();
            if (result instanceof RespReply.Array
                    && watching.stream().allMatch(RespReply.Simple.class::isInstance)
                    && watcher.call(List.of(List.of("MULTI"), List.of("DEL", key), List.of("EXEC")))
                                    .getLast()
                            instanceof RespReply.Array) {
                throw new Violation("differential: WATCH misses that a transaction has created and deleted " + key);
            }
            return true;
        }
    }

    /** Writes across groups, the first time with a large value, and reads after a flush, which names no key. */
    private List<List<String>> overwrite() {
        String value = "w".repeat(overwrites++ == 0 ? LARGE_BYTES : 1);
        return List.of(
                List.of("MSET", "{a}flushed", value, "{b}flushed", "1"),
                List.of("STRLEN", "{a}flushed"),
                List.of("FLUSHDB"),
                List.of("GET", "{a}flushed"));
    }

    private boolean runEach(Session actual, Session expected, List<List<String>> commands) throws IOException {
        for (List<String> command : commands) {
            if (!run(actual, expected, List.of(List.of(command)))) {
                return false;
            }
        }
        return true;
    }

    /** The commands of a consumer group meet each other too rarely by chance. */
    private List<List<List<String>>> moveConsumer() {
        String from = "consumed:" + ++serial;
        String to = "consumed:" + ++serial;
        return Stream.of(
                        List.of("XGROUP", "CREATE", from, "readers", "0", "MKSTREAM"),
                        List.of("XGROUP", "CREATECONSUMER", from, "readers", "idle"),
                        List.of("RENAME", from, to),
                        List.of("XINFO", "CONSUMERS", to, "readers"))
                .map(List::of)
                .toList();
    }

    /** A complete iteration must return every key. */
    private boolean scan(Session actual, Session expected) throws IOException {
        Set<Object> keys = new HashSet<>();
        String count = any(List.of("2", "10", "100"));
        Object cursor = "0";
        do {
            if (!(Session.plain(actual.call("SCAN", cursor.toString(), "COUNT", count)) instanceof List<?> page)) {
                return true;
            }
            cursor = page.getFirst();
            keys.addAll((List<?>) page.getLast());
        } while (!cursor.equals("0"));
        compare(List.of(List.of("KEYS", "by SCAN")), List.copyOf(keys), Session.plain(expected.call("KEYS", "*")));
        return true;
    }

    /** Compares all data of the clients that have never lost track of it. */
    @Override
    public void check() throws InterruptedException {
        Progress.await("the data must be readable", 30, () -> {
            try (Session expected = new Session(reference, Server.PORT, cluster.log(), "last");
                    Session actual = new Session(any(cluster.servers()), Server.PORT, cluster.log(), "last")) {
                for (int database : intact) {
                    var _ = run(
                            actual,
                            expected,
                            List.of(
                                    List.of(List.of("SELECT", Integer.toString(database))),
                                    List.of(List.of("KEYS", "*"))));
                    for (Object key : (List<?>) Session.plain(expected.call("KEYS", "*"))) {
                        var _ = run(
                                actual,
                                expected,
                                List.of(
                                        List.of(read(expected, key.toString())),
                                        List.of(List.of("PEXPIRETIME", key.toString()))));
                    }
                }
                return "";
            } catch (IOException e) {
                return String.valueOf(e.getMessage());
            }
        });
    }

    private static List<String> read(Session expected, String key) throws IOException {
        return switch (Session.plain(expected.call("TYPE", key)).toString()) {
            case "list" -> List.of("LRANGE", key, "0", "-1");
            case "set" -> List.of("SMEMBERS", key);
            case "zset" -> List.of("ZRANGE", key, "0", "-1", "WITHSCORES");
            case "hash" -> List.of("HKEYS", key);
            case "stream" -> List.of("XRANGE", key, "-", "+");
            default -> List.of("GET", key);
        };
    }
}

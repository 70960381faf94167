package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs random writes on three groups and on a redis-server, and compares what other clients observe: keyspace events,
 * invalidations, the outcome of WATCH, and blocked commands. -Dbalsa.seed=... replays a failure; -Dbalsa.requests=...
 * lengthens the run.
 */
@Integration
class GroupsObserversDifferentialTest {

    private static final int STEPS = Integer.getInteger("balsa.requests", 300);
    private static final String SCRIPT = "return redis.pcall(unpack(ARGV))";
    /** The letter of a type stands for one of its keys, which are in different groups; {@code *} for any key. */
    private static final Map<String, List<String>> KEYS =
            Map.of("K", inEachGroup("k"), "L", inEachGroup("l"), "S", inEachGroup("s"), "Z", inEachGroup("z"));

    private static final List<String> TYPES = List.of("K", "L", "S", "Z");
    private static final List<String> WRITES = List.of(
            "SET K v",
            "APPEND K x",
            "MSET K 1 K 2 K 3",
            "MSETNX K 1 K 2",
            "DEL * * *",
            "UNLINK * *",
            "MGET K K",
            "EXISTS * *",
            "RENAME K K",
            "RENAMENX K K",
            "COPY K K REPLACE",
            "EXPIRE * 100000",
            "PERSIST *",
            "BITOP OR K K K",
            "RPUSH L a",
            "LPUSH L b c",
            "LMOVE L L LEFT RIGHT",
            "LMPOP 2 L L LEFT",
            "RENAME L L",
            "SORT L ALPHA STORE L",
            "SADD S a",
            "SADD S b",
            "SMOVE S S a",
            "SUNIONSTORE S S S",
            "SINTERSTORE S S S",
            "SINTERCARD 2 S S",
            "ZADD Z 1 a",
            "ZUNIONSTORE Z 2 Z Z",
            "ZRANGESTORE Z Z 0 0",
            "ZMPOP 2 Z Z MIN",
            "COPY Z Z");
    private static final List<String> BLOCKING = List.of(
            "BLPOP L L 0",
            "BRPOP L 0",
            "BLMOVE L L RIGHT LEFT 0",
            "BLMPOP 0 2 L L LEFT",
            "BZPOPMIN Z Z 0",
            "BZMPOP 0 2 Z Z MAX");

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private final long seed = Seed.of(GroupsObserversDifferentialTest.class);
    private final Random random = new Random(seed);

    /** @param blocking empty if no client blocks */
    private record Step(List<String> watched, List<String> read, List<String> blocking, List<List<String>> requests) {}

    @Test
    void other_clients_observe_the_same_as_on_one_server() throws Exception {
        RedisServer.require();
        LocalNode node = LocalNode.start(directory, "--groups", "3");
        try (RedisConnection redis = new RedisConnection();
                Clients theirs = new Clients(redis.port());
                Clients ours = new Clients(node.port())) {
            for (int i = 0; i < STEPS; i++) {
                Step step = next();
                Map<String, Object> expected = theirs.observe(step, null);
                assertThat(ours.observe(step, expected.containsKey("served")))
                        .as("seed %d, %d: %s", seed, i, step)
                        .isEqualTo(expected);
            }
        }
        node.stop();
    }

    private static List<String> inEachGroup(String prefix) {
        return IntStream.range(0, 3)
                .mapToObj(group -> IntStream.range(0, 100)
                        .mapToObj(i -> prefix + i)
                        .filter(key -> Slots.slot(Args.of(key), 0) * 3 / Slots.COUNT == group)
                        .findFirst()
                        .orElseThrow())
                .toList();
    }

    private Step next() {
        List<List<String>> requests = new ArrayList<>(List.of(write()));
        if (random.nextInt(3) == 0) {
            requests.addFirst(List.of("MULTI"));
            requests.addAll(List.of(write(), List.of("EXEC")));
        }
        return new Step(
                fill("WATCH * * *"),
                fill("EXISTS * * *"),
                random.nextInt(3) == 0 ? fill(pick(BLOCKING)) : List.of(),
                requests);
    }

    /** Returns a command, or a script that runs it and declares one arbitrary key. */
    private List<String> write() {
        List<String> command = fill(pick(WRITES));
        return random.nextInt(3) > 0
                ? command
                : Stream.concat(Stream.of("EVAL", SCRIPT, "1", key("*")), command.stream())
                        .toList();
    }

    private List<String> fill(String template) {
        List<String> words = Stream.of(template.split(" ", -1))
                .map(word -> word.equals("*") || KEYS.containsKey(word) ? key(word) : word)
                .toList();
        // Rotating a list of one element counts as a change only in Redis.
        return template.contains("LMOVE") && words.get(1).equals(words.get(2)) ? fill(template) : words;
    }

    private String key(String type) {
        return pick(KEYS.getOrDefault(type.equals("*") ? pick(TYPES) : type, List.of()));
    }

    private String pick(List<String> all) {
        return all.get(random.nextInt(all.size()));
    }

    /** The connections to one server. */
    private static final class Clients implements AutoCloseable {

        private final RespConnection writer;
        private final RespConnection subscriber;
        private final RespConnection reader;
        private final RespConnection broadcast;
        private final RespConnection watcher;
        private final RespConnection blocker;
        private final String blockerId;

        Clients(int port) throws IOException {
            writer = new RespConnection(port);
            subscriber = new RespConnection(port);
            reader = new RespConnection(port);
            broadcast = new RespConnection(port);
            watcher = new RespConnection(port);
            blocker = new RespConnection(port);
            await().atMost(Duration.ofMinutes(1)).until(() -> writer.call("FLUSHALL") instanceof Reply.Status);
            blockerId = Long.toString(((Reply.Whole) blocker.call("CLIENT", "ID")).value());
            writer.call("CONFIG", "SET", "notify-keyspace-events", "KAn");
            subscriber.call("PSUBSCRIBE", "*");
            reader.protocol(3);
            reader.call("CLIENT", "TRACKING", "ON");
            broadcast.protocol(3);
            broadcast.call("CLIENT", "TRACKING", "ON", "BCAST");
        }

        /** @param served whether the blocked command is expected to be served; null if the server shows that at once */
        Map<String, Object> observe(Step step, @Nullable Boolean served) throws IOException {
            Map<String, Object> seen = new TreeMap<>();
            boolean blocked = !step.blocking.isEmpty() && block(step.blocking);
            if (!blocked && !step.blocking.isEmpty()) {
                seen.put("popped", blocker.receive());
                awaitRelease();
                seen.put("invalidated by the pop", List.of(invalidated(reader), invalidated(broadcast)));
            }
            watcher.call(step.watched);
            seen.put("read", reader.call(step.read));
            for (List<String> request : step.requests) {
                seen.put("reply", writer.call(request));
            }
            if (blocked) {
                if (served == null ? isBlocked() : !served) {
                    writer.call("CLIENT", "UNBLOCK", blockerId);
                    seen.put("unblocked", blocker.receive());
                } else {
                    seen.put("served", blocker.receive());
                }
            }
            watcher.call("MULTI");
            seen.put("watch", watcher.call("EXEC"));
            awaitRelease();
            seen.put("events", events());
            seen.put("invalidated", invalidated(reader));
            seen.put("broadcast", invalidated(broadcast));
            return seen;
        }

        /** Returns false if the command has replied without blocking. */
        private boolean block(List<String> command) throws IOException {
            boolean empty = writer.call(Stream.concat(
                                    Stream.of("EXISTS"),
                                    command.stream().limit(command.getFirst().equals("BLMOVE") ? 2 : command.size()))
                            .toList())
                    .equals(new Reply.Whole(0));
            blocker.send(command);
            if (empty) {
                await().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(this::isBlocked);
            }
            return empty;
        }

        /** A participant repeats the invalidations of the coordinator when it releases its locks. */
        private void awaitRelease() throws IOException {
            writer.call("DBSIZE");
        }

        private boolean isBlocked() throws IOException {
            return writer.call("CLIENT", "LIST", "ID", blockerId).toString().contains(" flags=b");
        }

        /** Returns the events by channel. Events of different keys are not ordered if a command is split. */
        private Map<String, List<String>> events() throws IOException {
            writer.call("PUBLISH", "end", "");
            Map<String, List<String>> events = new TreeMap<>();
            while (!events.containsKey("end")) {
                List<Reply> message = ((Reply.Elements) subscriber.receive()).items();
                events.computeIfAbsent(text(message.get(2)), _ -> new ArrayList<>())
                        .add(text(message.get(3)));
            }
            return events;
        }

        /** Redis sends broadcast invalidations at the end of an event loop iteration, so two round trips are needed. */
        private static Set<String> invalidated(RespConnection client) throws IOException {
            Set<String> keys = new TreeSet<>();
            for (int i = 0; i < 2; i++) {
                for (Reply next = client.call("PING"); next instanceof Reply.Elements push; next = client.receive()) {
                    ((Reply.Elements) push.items().get(1)).items().forEach(key -> keys.add(text(key)));
                }
            }
            return keys;
        }

        private static String text(Reply bulk) {
            return ((Reply.Bulk) bulk).bytes();
        }

        @Override
        public void close() throws IOException {
            for (RespConnection client : List.of(writer, subscriber, reader, broadcast, watcher, blocker)) {
                client.close();
            }
        }
    }
}

package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.ReadyKeys;
import dev.balsa.node.command.script.Scripting;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.Waiters;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Seed;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares random commands of several clients, many of them blocking, with redis-server. After each command the same
 * clients must have received the same replies, so blocked clients are served in the same order. Where Redis 7.0 differs
 * from 7.2 (a client blocked on several keys), keys do not become ready together.
 */
@Integration
class BlockingDifferentialTest {
    private static final int CLIENTS = 12;
    private static final int COMMANDS = 2_500;
    private static final long START_MILLIS = 1_700_000_000_000L;

    private final List<String> history = new ArrayList<>();

    @ParameterizedTest(name = "several keys: {0}")
    @ValueSource(booleans = {false, true})
    void clients_are_served_in_the_order_of_redis(boolean severalKeys) throws IOException {
        RedisServer.require();
        long seed = Seed.of(BlockingDifferentialTest.class);
        RandomBlocking random = new RandomBlocking(new Random(seed), severalKeys);
        try (Engine ours = new Engine();
                Redis redis = new Redis(CLIENTS + 1)) {
            for (int i = 0; i < COMMANDS; i++) {
                List<Integer> free = new ArrayList<>();
                for (int client = 0; client < CLIENTS; client++) {
                    if (!ours.waits(client)) {
                        free.add(client);
                    }
                }
                step(random.next(free, ours.waiting()), ours, redis);
            }
            System.out.println(ours.servedLater + " clients were served after they had waited");
            assertThat(ours.servedLater).isGreaterThan(COMMANDS / 20);
        }
    }

    /** The error texts are those of Redis 7.2; 7.0 has different ones. */
    @ParameterizedTest
    @CsvSource({
        "DEL s, NOGROUP",
        "UNLINK s, NOGROUP",
        "FLUSHALL, NOGROUP",
        "SWAPDB 0 1, NOGROUP",
        "XGROUP DESTROY s g, NOGROUP",
        "RENAME other s, NOGROUP",
        "EXPIRE s -1, NOGROUP",
        "SET s v, WRONGTYPE",
        "RENAME list s, WRONGTYPE"
    })
    void a_client_blocked_on_a_deleted_consumer_group_learns_the_cause(String end, String why) {
        String error = why.equals("NOGROUP")
                ? "NOGROUP No such key 's' or consumer group 'g' in XREADGROUP with GROUP option"
                : "WRONGTYPE Operation against a key holding the wrong kind of value";
        try (Engine ours = new Engine()) {
            for (String before : List.of("XGROUP CREATE s g 0 MKSTREAM", "XADD other 1-1 f v", "RPUSH list x")) {
                ours.run(0, List.of(List.of(before.split(" "))));
            }
            assertThat(ours.run(1, List.of(List.of("XREADGROUP GROUP g c BLOCK 0 STREAMS s >".split(" ")))))
                    .isEmpty();
            Map<Integer, Reply> replies = ours.run(0, List.of(List.of(end.split(" "))));
            assertThat(replies).containsEntry(1, new Reply.Failure(error));
            assertThat(ours.waiting()).isEmpty();
        }
    }

    private void step(RandomBlocking.Step step, Engine ours, Redis redis) throws IOException {
        history.add(step.client() + ": " + step.commands());
        Map<Integer, Reply> own = step.unblocks() >= 0
                ? ours.unblock(step.unblocks(), step.error())
                : ours.run(step.client(), step.commands());
        Map<Integer, Reply> theirs = step.unblocks() >= 0
                ? redis.unblock(step.unblocks(), step.error(), own.size())
                : redis.run(step.client(), step.commands(), own.size());
        assertThat(shown(own))
                .as(() -> "seed and last commands:\n"
                        + String.join("\n", history.subList(Math.max(0, history.size() - 40), history.size())))
                .isEqualTo(shown(theirs));
        assertThat(redis.blocked())
                .as(() -> "waiting after " + history.getLast())
                .isEqualTo(ours.waiting().size());
    }

    /** Normalizes the errors for deleted streams and groups, which differ in 7.0. */
    private static Map<Integer, String> shown(Map<Integer, Reply> replies) {
        Map<Integer, String> shown = new TreeMap<>();
        replies.forEach((client, reply) -> {
            String text = reply.toString();
            boolean refused =
                    text.contains("NOGROUP") || text.contains("no longer exists") || text.contains("WRONGTYPE");
            shown.put(client, refused ? "refused" : text);
        });
        return shown;
    }

    /** Balsa's engine with clients that may block. */
    private static final class Engine implements AutoCloseable, ReadyKeys.Listener {
        private final ReplicaState state = new ReplicaState(new Keyspace(16, 1L << 30, true));
        private final Map<Long, Integer> clients = new HashMap<>();
        private final Map<Integer, Reply> answered = new TreeMap<>();
        private final ReadyKeys ready =
                new ReadyKeys(state, state.waiters(), this, new Scripting(Commands.TABLE, Scripting.Surroundings.NONE));
        private final ReadyKeys readers =
                new ReadyKeys(state, state.readers(), this, new Scripting(Commands.TABLE, Scripting.Surroundings.NONE));
        int servedLater;

        boolean waits(int client) {
            return clients.containsValue(client);
        }

        List<Integer> waiting() {
            return List.copyOf(clients.values());
        }

        Map<Integer, Reply> run(int client, List<List<String>> commands) {
            answered.clear();
            state.keyspace().time(START_MILLIS, START_MILLIS);
            Args args = commands.size() == 1 ? Args.of(commands.getFirst().toArray(new String[0])) : exec(commands);
            RespWriter reply = new RespWriter(1024);
            Call call = Commands.call(state, args, reply).next(0, 1).mayWait(state.waiters());
            Command command = Objects.requireNonNull(Commands.TABLE.find(args));
            command.body().run(call);
            Waiters.BlockRequest wish = call.blockRequest();
            if (wish == null) {
                answered.put(client, read(reply));
            } else {
                state.waiters().forgetTouched();
                Waiters waiters = wish.kind() == Waiters.Kind.STREAM ? state.readers() : state.waiters();
                // Each of the two kinds has its own ID space.
                clients.put(key(waiters.add(0, wish), wish.kind() == Waiters.Kind.STREAM), client);
            }
            ready.serve(1);
            readers.serve(1);
            return Map.copyOf(answered);
        }

        Map<Integer, Reply> unblock(int client, boolean error) {
            answered.clear();
            long id = clients.entrySet().stream()
                    .filter(e -> e.getValue() == client)
                    .findFirst()
                    .orElseThrow()
                    .getKey();
            Waiters waiters = id < 0 ? state.readers() : state.waiters();
            waiters.end(Math.abs(id), error ? Waiters.End.ERROR : Waiters.End.TIMEOUT);
            ready.replyToEnded();
            readers.replyToEnded();
            return Map.copyOf(answered);
        }

        private static long key(long id, boolean reads) {
            return reads ? -id : id;
        }

        private static Args exec(List<List<String>> commands) {
            List<String> words = new ArrayList<>(List.of("BALSA", "EXEC", "0"));
            for (List<String> command : commands) {
                words.add("0");
                words.add(Integer.toString(command.size()));
                words.addAll(command);
            }
            return Args.of(words.toArray(new String[0]));
        }

        @Override
        public int protocol(long id) {
            return 2;
        }

        @Override
        public void served(Waiters.Waiter waiter, Args args, RespWriter reply) {
            servedLater++;
            answer(waiter, args.is(0, "XREAD"), reply);
        }

        @Override
        public void ended(Waiters.Waiter waiter, Waiters.End how, RespWriter reply) {
            // Stream readers have their own IDs, which overlap with those of the other blocked clients.
            boolean reads = new String(waiter.command(), StandardCharsets.ISO_8859_1).contains("$5\r\nXREAD\r\n");
            answer(waiter, reads, reply);
        }

        private void answer(Waiters.Waiter waiter, boolean reads, RespWriter reply) {
            Integer client = clients.remove(key(waiter.id(), reads));
            assertThat(client).isNotNull();
            answered.put(client, read(reply));
        }

        private static Reply read(RespWriter reply) {
            try {
                return Reply.read(new ByteArrayInputStream(reply.array(), 0, reply.length()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() {
            state.close();
        }
    }

    /** A redis-server with several client connections and one control connection. */
    private static final class Redis implements AutoCloseable {
        private final RedisConnection server = new RedisConnection();
        private final List<RespConnection> connections = new ArrayList<>();
        private final List<Long> ids = new ArrayList<>();
        private final boolean[] owed;

        Redis(int clients) throws IOException {
            owed = new boolean[clients];
            for (int i = 0; i < clients; i++) {
                RespConnection connection = new RespConnection(server.port());
                connections.add(connection);
                ids.add(((Reply.Whole) connection.call("CLIENT", "ID")).value());
            }
        }

        Map<Integer, Reply> run(int client, List<List<String>> commands, int expected) throws IOException {
            if (commands.size() == 1) {
                connections.get(client).send(commands.getFirst());
            } else {
                connections.get(client).send(List.of("MULTI"));
                for (List<String> command : commands) {
                    connections.get(client).send(command);
                }
                connections.get(client).send(List.of("EXEC"));
                for (int i = 0; i <= commands.size(); i++) {
                    connections.get(client).receive();
                }
            }
            owed[client] = true;
            return replies(expected);
        }

        Map<Integer, Reply> unblock(int client, boolean error, int expected) throws IOException {
            server.call("CLIENT", "UNBLOCK", ids.get(client).toString(), error ? "ERROR" : "TIMEOUT");
            return replies(expected);
        }

        /** Collects the expected number of replies, and any others that have arrived once the server is idle. */
        private Map<Integer, Reply> replies(int expected) throws IOException {
            Map<Integer, Reply> replies = new TreeMap<>();
            long end = System.nanoTime() + 2_000_000_000L;
            while (true) {
                int owing = 0;
                for (int i = 0; i < connections.size(); i++) {
                    if (owed[i] && connections.get(i).hasMore()) {
                        replies.put(i, connections.get(i).receive());
                        owed[i] = false;
                    }
                    owing += owed[i] ? 1 : 0;
                }
                boolean settled = owing == blocked();
                if (settled && (replies.size() >= expected || System.nanoTime() > end)) {
                    return replies;
                }
                if (System.nanoTime() > end + 30_000_000_000L) {
                    throw new IOException("redis-server does not come to rest: " + Arrays.toString(owed));
                }
            }
        }

        int blocked() throws IOException {
            String info = server.call("INFO", "clients").toString();
            int at = info.indexOf("blocked_clients:") + "blocked_clients:".length();
            int end = at;
            while (Character.isDigit(info.charAt(end))) {
                end++;
            }
            return Integer.parseInt(info.substring(at, end));
        }

        @Override
        public void close() throws IOException {
            for (RespConnection connection : connections) {
                connection.close();
            }
            server.close();
        }
    }

    /** Generates the clients' commands. */
    private static final class RandomBlocking {
        private static final List<String> LISTS = List.of("l1", "l2", "l3", "l4");
        private static final List<String> SETS = List.of("z1", "z2");
        private static final List<String> STREAMS = List.of("s1", "s2");
        private static final int[] OF_SEVERAL_KEYS = {0, 1, 5, 5, 6, 6, 8, 9};

        private final Random random;
        private final boolean severalKeys;
        private final ArrayDeque<List<String>> prepared = new ArrayDeque<>();
        private long number;
        private long id = 1;

        /**
         * The next action.
         *
         * @param commands a single command, or those of a transaction
         * @param unblocks the client to unblock instead, or -1
         */
        record Step(int client, List<List<String>> commands, int unblocks, boolean error) {}

        RandomBlocking(Random random, boolean severalKeys) {
            this.random = random;
            this.severalKeys = severalKeys;
        }

        Step next(List<Integer> free, List<Integer> waiting) {
            // The last client never blocks, so it can always push.
            int pusher = CLIENTS;
            if (!prepared.isEmpty()) {
                return new Step(pusher, List.of(prepared.remove()), -1, false);
            }
            int dice = random.nextInt(100);
            if (dice < 3 && !waiting.isEmpty()) {
                return new Step(pusher, List.of(), waiting.get(random.nextInt(waiting.size())), random.nextBoolean());
            }
            if (dice < 50 && !free.isEmpty()) {
                return new Step(free.get(random.nextInt(free.size())), List.of(blocking()), -1, false);
            }
            if (dice < 65 && !severalKeys) {
                List<List<String>> several = new ArrayList<>();
                for (int i = random.nextInt(4) + 2; i > 0; i--) {
                    several.add(random.nextInt(5) == 0 ? blocking() : change());
                }
                return new Step(pusher, several, -1, false);
            }
            return new Step(pusher, List.of(change()), -1, false);
        }

        private List<String> change() {
            return switch (random.nextInt(severalKeys ? 13 : 16)) {
                case 0, 1, 2, 3 -> values(random.nextBoolean() ? "RPUSH" : "LPUSH", of(LISTS));
                case 4 -> List.of("DEL", of(LISTS), of(SETS));
                case 5, 6 -> List.of("ZADD", of(SETS), Integer.toString(random.nextInt(9)), "m" + number++);
                case 7, 8, 9 -> List.of("XADD", of(STREAMS), id++ + "-1", "f", "v" + number++);
                case 10 -> List.of("RPOPLPUSH", of(LISTS), of(LISTS));
                case 11 -> group();
                case 12 -> List.of("LPOP", of(LISTS));
                case 13 -> List.of("SET", any(), "string");
                case 14 -> List.of("DEL", any());
                default -> List.of("RENAME", of(LISTS), of(LISTS));
            };
        }

        private List<String> group() {
            String stream = of(STREAMS);
            if (!severalKeys && random.nextInt(8) == 0) {
                return List.of("XGROUP", "DESTROY", stream, "g");
            }
            return List.of("XGROUP", "CREATE", stream, "g", "$", "MKSTREAM");
        }

        private List<String> values(String word, String key) {
            List<String> words = new ArrayList<>(List.of(word, key));
            for (int i = random.nextInt(3); i >= 0; i--) {
                words.add("v" + number++);
            }
            return words;
        }

        private List<String> blocking() {
            String side = random.nextBoolean() ? "LEFT" : "RIGHT";
            String other = random.nextBoolean() ? "LEFT" : "RIGHT";
            String count = Integer.toString(random.nextInt(3) + 1);
            List<String> words = new ArrayList<>();
            // Move commands form chains, in which several keys become ready.
            switch (severalKeys ? OF_SEVERAL_KEYS[random.nextInt(OF_SEVERAL_KEYS.length)] : random.nextInt(10)) {
                case 0, 1 -> {
                    words.add(random.nextBoolean() ? "BLPOP" : "BRPOP");
                    words.addAll(some(LISTS));
                    words.add("0");
                }
                case 2, 3 -> words.addAll(List.of("BLMOVE", of(LISTS), of(LISTS), side, other, "0"));
                case 4 -> words.addAll(List.of("BRPOPLPUSH", of(LISTS), of(LISTS), "0"));
                case 5 -> {
                    List<String> keys = some(LISTS);
                    words.addAll(List.of("BLMPOP", "0", Integer.toString(keys.size())));
                    words.addAll(keys);
                    words.addAll(List.of(side, "COUNT", count));
                }
                case 6 -> {
                    words.add(random.nextBoolean() ? "BZPOPMIN" : "BZPOPMAX");
                    words.addAll(some(SETS));
                    words.add("0");
                }
                case 7 -> words.addAll(List.of("BZMPOP", "0", "1", of(SETS), "MIN", "COUNT", count));
                case 8 ->
                    words.addAll(List.of(
                            "XREADGROUP",
                            "GROUP",
                            "g",
                            "c" + random.nextInt(3),
                            "COUNT",
                            count,
                            "BLOCK",
                            "0",
                            "STREAMS",
                            of(STREAMS),
                            ">"));
                default -> words.addAll(List.of("XREAD", "BLOCK", "0", "STREAMS", of(STREAMS), "$"));
            }
            return words;
        }

        private List<String> some(List<String> names) {
            if (!severalKeys) {
                return List.of(of(names));
            }
            List<String> keys = new ArrayList<>();
            for (int i = random.nextInt(3); i >= 0; i--) {
                keys.add(of(names));
            }
            return keys;
        }

        private String any() {
            return random.nextInt(3) == 0 ? of(STREAMS) : random.nextBoolean() ? of(SETS) : of(LISTS);
        }

        private String of(List<String> names) {
            return names.get(random.nextInt(names.size()));
        }
    }
}

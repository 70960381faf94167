package dev.balsa.chaos.scaling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.proto.slot.Slots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.json.JSONArray;
import org.json.JSONObject;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.SetParams;
import redis.clients.jedis.util.JedisClusterCRC16;

/** Writes of all kinds, and the check that the lines of {@code balsa feed} have each of them once and in order. */
final class FeedWorkload implements AutoCloseable {
    private static final int KEYS = 60;
    private static final int LARGE_VALUES = 3;
    private static final String PADDING = "x".repeat(100_000);
    private static final String PUSH = "return redis.call('RPUSH', KEYS[1], ARGV[1])";

    private final TestCluster cluster;
    private final CompletableFuture<Void> writer;
    /** The values of the acknowledged writes to each key, in order. Owned by the writer until it has ended. */
    private final Map<String, List<String>> acknowledged = new HashMap<>();

    private final AtomicLong rounds = new AtomicLong();
    private volatile boolean stopped;

    FeedWorkload(TestCluster cluster) {
        this.cluster = cluster;
        writer = CompletableFuture.runAsync(
                this::write, task -> Thread.ofPlatform().start(task));
    }

    private Jedis connect(long node) {
        NodeProcess.Ports ports =
                cluster.node((int) (node % cluster.nodes().size()) + 1).ports();
        return new Jedis(ports.host(), ports.plain(), 30_000);
    }

    /** Makes some lists so large that they migrate in pieces. */
    void fillLargeValues() {
        for (int i = 0; i < LARGE_VALUES; i++) {
            String key = "list:" + i;
            retry(client -> client.rpush(key, Collections.nCopies(11, PADDING).toArray(String[]::new)));
        }
    }

    void flush() {
        retry(Jedis::flushAll);
    }

    private void retry(Consumer<Jedis> write) {
        await().atMost(Until.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(JedisException.class)
                .untilAsserted(() -> {
                    try (Jedis client = connect(0)) {
                        write.accept(client);
                    }
                });
    }

    void awaitRounds(int count) {
        long from = rounds.get();
        await().atMost(Until.TIMEOUT).pollInterval(Duration.ofMillis(10)).until(() -> rounds.get() >= from + count);
    }

    private void write() {
        long number = 0;
        for (long attempt = 0; !stopped; attempt++) {
            try (Jedis client = connect(attempt)) {
                while (!stopped) {
                    write(client, number++);
                    rounds.incrementAndGet();
                }
            } catch (JedisException _) {
                // The outcome is unknown, so the check accepts the write once or not at all.
            }
        }
    }

    private void write(Jedis client, long number) {
        String value = Long.toString(number);
        String key = Long.toString(number % KEYS);
        client.rpush("list:" + key, value);
        acknowledge("list:" + key, value);
        client.eval(PUSH, 1, "script:" + key, value);
        acknowledge("script:" + key, value);
        client.mset("left:" + key, value, "right:" + key, value);
        acknowledge("left:" + key, value);
        acknowledge("right:" + key, value);
        // The TTLs are spread, so that some run out during each handover.
        client.set("ttl:" + number, value, SetParams.setParams().px(5 + number * 37 % 300));
        acknowledge("ttl:" + number, value);
    }

    private void acknowledge(String key, String value) {
        acknowledged.computeIfAbsent(key, _ -> new ArrayList<>()).add(value);
    }

    void stop() {
        stopped = true;
        writer.join();
    }

    @Override
    public void close() {
        stop();
    }

    /** Replays the lines, and compares the result with the acknowledged writes and with the data of the cluster. */
    void verify(String lines) {
        Replay replay = new Replay();
        lines.lines().map(JSONObject::new).forEach(replay::apply);
        acknowledged.forEach((key, values) -> {
            List<String> seen = replay.written.getOrDefault(key, List.of());
            assertThat(seen).as(key).doesNotHaveDuplicates();
            Set<String> known = Set.copyOf(values);
            assertThat(seen.stream().filter(known::contains).toList()).as(key).isEqualTo(values);
        });
        try (Jedis client = connect(0)) {
            assertThat(replay.data.keySet()).isEqualTo(client.keys("*"));
            replay.data.forEach((key, values) -> assertThat(values)
                    .as(key)
                    .isEqualTo(client.type(key).equals("list") ? client.lrange(key, 0, -1) : List.of(client.get(key))));
        }
    }

    /** The data set that a consumer builds. A string is a list of one element. */
    private static final class Replay {
        final Map<String, List<String>> data = new HashMap<>();
        final Map<String, List<String>> written = new HashMap<>();

        void apply(JSONObject line) {
            JSONArray command = line.getJSONArray("command");
            String key = command.optString(1);
            switch (command.getString(0)) {
                case "RPUSH" -> {
                    for (int i = 2; i < command.length(); i++) {
                        add(key, command.getString(i));
                    }
                }
                case "SET" -> set(key, command.getString(2));
                case "MSET" -> {
                    for (int i = 1; i < command.length(); i += 2) {
                        set(command.getString(i), command.getString(i + 1));
                    }
                }
                case "DEL" ->
                    assertThat(data.remove(key)).as("the key of %s", line).isNotNull();
                case "FLUSHALL" -> {
                    BitSet slots = Slots.parse(line.optString("slots", "0-16383"));
                    data.keySet().removeIf(name -> slots.get(JedisClusterCRC16.getSlot(name)));
                }
                default -> throw new AssertionError("no client wrote " + line);
            }
        }

        private void set(String key, String value) {
            data.remove(key);
            add(key, value);
        }

        private void add(String key, String value) {
            data.computeIfAbsent(key, _ -> new ArrayList<>()).add(value);
            if (!value.equals(PADDING)) {
                written.computeIfAbsent(key, _ -> new ArrayList<>()).add(value);
            }
        }
    }
}

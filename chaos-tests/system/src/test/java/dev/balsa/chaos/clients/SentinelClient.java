package dev.balsa.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.api.StatefulRedisConnection;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.exceptions.JedisConnectionException;

/**
 * A client that uses the nodes' plain ports as Sentinels, and appends 0, 1, 2 and so on to a list. The victim is both
 * its master and its first Sentinel, so it has only an exposed instance.
 */
final class SentinelClient extends Application {
    static final String MASTER = "mymaster";

    enum Library {
        JEDIS,
        LETTUCE,
        IOREDIS,
        REDIS_PY
    }

    private final Library library;
    private final String key;

    SentinelClient(TestCluster cluster, NodeProcess victim, Library library) throws IOException {
        super(cluster, victim);
        this.library = library;
        key = "sentinel:" + library;
    }

    @Override
    void start(Instance instance) throws IOException {
        switch (library) {
            case JEDIS -> instance.start(this::jedis);
            case LETTUCE -> instance.start(this::lettuce);
            case IOREDIS -> program("node", NodePackages.program("sentinel.cjs"));
            case REDIS_PY -> program(JobQueue.Celery.python(), "src/test/applications/sentinel.py");
        }
    }

    private List<String> sentinels() {
        return Stream.concat(Stream.of(victim), survivors.stream())
                .map(node -> node.ports().host() + ":" + node.ports().plain())
                .toList();
    }

    private void program(String interpreter, String file) throws IOException {
        exposed.start(
                Stream.concat(Stream.of(interpreter, file, key), sentinels().stream())
                        .toList(),
                Map.of());
    }

    private void jedis() {
        try (RedisSentinelClient client = RedisSentinelClient.builder()
                .masterName(MASTER)
                .sentinels(sentinels().stream().map(HostAndPort::from).collect(Collectors.toSet()))
                .build()) {
            exposed.repeat(n -> {
                try {
                    client.rpush(key, Integer.toString(n));
                    exposed.emit("sent", n);
                } catch (JedisConnectionException e) {
                    exposed.emit("disconnected", e);
                }
            });
        }
    }

    private void lettuce() {
        String uri = "redis-sentinel://" + String.join(",", sentinels()) + "#" + MASTER;
        try (RedisClient client = RedisClient.create(uri);
                StatefulRedisConnection<String, String> connection = client.connect()) {
            exposed.repeat(n -> {
                try {
                    connection.sync().rpush(key, Integer.toString(n));
                    exposed.emit("sent", n);
                } catch (RedisException e) {
                    exposed.emit(e.getCause() instanceof IOException ? "disconnected" : "error", e);
                }
            });
        }
    }

    @Override
    List<String> progress(Instance instance) {
        return List.of("sent");
    }

    @Override
    void assertExactlyOnce() {
        List<String> sent = exposed.events("sent");
        try (Jedis jedis = inspect()) {
            List<String> stored = jedis.lrange(key, 0, -1);
            List<String> distinct = stored.stream().distinct().toList();
            assertThat(distinct).containsSubsequence(sent);
            // One request was in flight at the kill, which the library may have sent again.
            assertThat(stored).hasSizeLessThanOrEqualTo(distinct.size() + 1);
        }
        long outages = IntStream.range(1, sent.size())
                .filter(i -> Integer.parseInt(sent.get(i)) != Integer.parseInt(sent.get(i - 1)) + 1)
                .count();
        assertThat(outages)
                .as("series of failed requests, with %s", Set.copyOf(exposed.events("disconnected")))
                .isLessThanOrEqualTo(1);
    }
}

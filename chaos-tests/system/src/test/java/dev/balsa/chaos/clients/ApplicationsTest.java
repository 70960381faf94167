package dev.balsa.chaos.clients;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.LocalProxy;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Nightly;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.lettuce.core.support.caching.CacheAccessor;
import io.lettuce.core.support.caching.CacheFrontend;
import io.lettuce.core.support.caching.ClientSideCaching;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.Redisson;
import org.redisson.api.RBlockingQueue;
import org.redisson.api.RLock;
import org.redisson.api.RMapCache;
import org.redisson.api.RTopic;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.params.XReadGroupParams;

/**
 * Common uses of Redis besides storage: locks, queues, messaging, transactions and client-side caching. Popular clients
 * authenticate as an ACL user and connect both to a node that may be a follower and to a proxy.
 */
@Nightly
class ApplicationsTest {
    private static final String USER = "app";
    private static final String PASSWORD = "secret of the app";

    @TempDir(cleanup = CleanupMode.NEVER)
    static Path directory;

    private static TestCluster cluster;
    private static LocalProxy proxy;

    @BeforeAll
    static void three_nodes_and_a_proxy_serve_a_user() throws IOException {
        // A leader change would invalidate all client-side caches.
        cluster = TestCluster.create(
                directory,
                3,
                3,
                "cluster-secret between-nodes",
                "election-timeout-millis 3000",
                "spread-leaders-after-millis 0");
        cluster.startAll();
        Until.allServe(cluster);
        try (RespSocket admin = cluster.node(1).ports().connect(20_000)) {
            assertThat(admin.call("ACL", "SETUSER", USER, "on", ">" + PASSWORD, "~*", "&*", "+@all", "-acl"))
                    .isEqualTo("+OK");
        }
        proxy = new LocalProxy(cluster.node(2), "--masterauth", "between-nodes");
    }

    @AfterAll
    static void stop() throws IOException {
        if (proxy != null) {
            proxy.close();
        }
        cluster.close();
    }

    @Test
    void a_new_user_can_log_in_everywhere_at_once() throws IOException {
        try (RespSocket admin = cluster.node(1).ports().connect(20_000)) {
            for (int i = 0; i < 20; i++) {
                String user = "new" + i;
                assertThat(admin.call("ACL", "SETUSER", user, "on", ">first", "+@all"))
                        .isEqualTo("+OK");
                assertLogsIn(user, "first");
                assertThat(admin.call("ACL", "SETUSER", user, "resetpass", ">second"))
                        .isEqualTo("+OK");
                assertLogsIn(user, "second");
            }
        }
    }

    private static void assertLogsIn(String user, String password) throws IOException {
        for (String frontend : List.of("node", "proxy")) {
            for (String[] login : List.of(
                    new String[] {"AUTH", user, password}, new String[] {"HELLO", "2", "AUTH", user, password})) {
                try (RespSocket client = RespSocket.connect(host(frontend), port(frontend), 20_000)) {
                    assertThat(client.call(login))
                            .as("%s as %s at %s", login[0], user, frontend)
                            .doesNotStartWith("-");
                    assertThat(client.call("ACL", "WHOAMI")).isEqualTo("$" + user);
                }
            }
        }
    }

    // -- Redisson ---------------------------------------------------------------------------------------------------

    @ParameterizedTest
    @ValueSource(strings = {"node", "proxy"})
    @SuppressWarnings("LockNotBeforeTry")
    void redisson_locks_queues_and_sends(String frontend) throws Exception {
        RedissonClient first = redisson(frontend);
        RedissonClient second = redisson("node");
        try {
            RLock lock = first.getLock("lock:" + frontend);
            lock.lock(30, TimeUnit.SECONDS);
            RLock other = second.getLock("lock:" + frontend);
            assertThat(other.tryLock(50, 30_000, TimeUnit.MILLISECONDS)).isFalse();
            Thread waiting = Thread.startVirtualThread(() -> other.lock(30, TimeUnit.SECONDS));
            lock.unlock();
            waiting.join(20_000);
            assertThat(lock.isLocked()).isTrue();
            assertThat(lock.isHeldByCurrentThread()).isFalse();

            RBlockingQueue<String> queue = second.getBlockingQueue("queue:" + frontend);
            Thread producer = Thread.startVirtualThread(
                    () -> first.<String>getBlockingQueue("queue:" + frontend).add("element"));
            assertThat(queue.poll(20, TimeUnit.SECONDS)).isEqualTo("element");
            producer.join();

            RTopic topic = first.getTopic("topic:" + frontend);
            CountDownLatch received = new CountDownLatch(1);
            topic.addListener(String.class, (channel, message) -> received.countDown());
            assertThat(second.getTopic("topic:" + frontend).publish("hello")).isPositive();
            assertThat(received.await(20, TimeUnit.SECONDS)).isTrue();

            RMapCache<String, String> map = first.getMapCache("map:" + frontend);
            map.put("kept", "1");
            map.put("short", "2", 50, TimeUnit.MILLISECONDS);
            assertThat(second.<String, String>getMapCache("map:" + frontend).get("kept"))
                    .isEqualTo("1");
            await().atMost(TIMEOUT).until(() -> map.get("short") == null);
        } finally {
            first.shutdown();
            second.shutdown();
        }
    }

    private static RedissonClient redisson(String frontend) {
        Config config = new Config();
        config.setCodec(StringCodec.INSTANCE);
        config.setUsername(USER).setPassword(PASSWORD);
        config.useSingleServer()
                .setAddress("redis://" + host(frontend) + ":" + port(frontend))
                .setConnectionMinimumIdleSize(1)
                .setConnectionPoolSize(8)
                .setSubscriptionConnectionMinimumIdleSize(1);
        return Redisson.create(config);
    }

    // -- Jedis ------------------------------------------------------------------------------------------------------

    @ParameterizedTest
    @ValueSource(strings = {"node", "proxy"})
    void jedis_watches_waits_and_reads_streams_in_groups(String frontend) throws Exception {
        try (Jedis jedis = jedis(frontend);
                Jedis other = jedis("node")) {
            String key = "{j:" + frontend + "}";
            jedis.watch(key + "a");
            Transaction spoiled = jedis.multi();
            spoiled.set(key + "a", "mine");
            other.set(key + "a", "theirs");
            assertThat(spoiled.exec()).isNull();
            Transaction whole = jedis.multi();
            whole.incr(key + "n");
            whole.get(key + "a");
            assertThat(whole.exec()).containsExactly(1L, "theirs");

            Thread producer = Thread.startVirtualThread(() -> other.rpush(key + "q", "element"));
            assertThat(jedis.blpop(20, key + "q")).containsExactly(key + "q", "element");
            producer.join();

            jedis.xgroupCreate(key + "s", "g", StreamEntryID.XGROUP_LAST_ENTRY, true);
            other.xadd(key + "s", StreamEntryID.NEW_ENTRY, Map.of("f", "v"));
            var read = jedis.xreadGroup(
                    "g",
                    "c",
                    XReadGroupParams.xReadGroupParams().count(1).block(20_000),
                    Map.of(key + "s", StreamEntryID.XREADGROUP_UNDELIVERED_ENTRY));
            StreamEntryID id = read.getFirst().getValue().getFirst().getID();
            assertThat(jedis.xack(key + "s", "g", id)).isEqualTo(1);

            Queue<String> messages = new ConcurrentLinkedQueue<>();
            JedisPubSub listener = new JedisPubSub() {
                @Override
                public void onMessage(String channel, String message) {
                    messages.add(message);
                    unsubscribe();
                }
            };
            Thread listening = Thread.startVirtualThread(() -> jedis.subscribe(listener, "news:" + frontend));
            await().atMost(TIMEOUT).until(listener::isSubscribed);
            assertThat(other.publish("news:" + frontend, "hello")).isPositive();
            listening.join(20_000);
            assertThat(messages).containsExactly("hello");
        }
    }

    private static DefaultJedisClientConfig login() {
        return DefaultJedisClientConfig.builder()
                .user(USER)
                .password(PASSWORD)
                .protocol(RedisProtocol.RESP3)
                .timeoutMillis(25_000)
                .build();
    }

    private static Jedis jedis(String frontend) {
        return new Jedis(host(frontend), port(frontend), login());
    }

    // -- Lettuce ----------------------------------------------------------------------------------------------------

    @ParameterizedTest
    @ValueSource(strings = {"node", "proxy"})
    @SuppressWarnings("deprecation") // Existing applications use these interfaces.
    void lettuce_reacts_listens_and_keeps_copies(String frontend) throws Exception {
        RedisClient client = lettuce(frontend);
        RedisClient writer = lettuce("node");
        try (StatefulRedisConnection<String, String> connection = client.connect();
                StatefulRedisConnection<String, String> other = writer.connect();
                StatefulRedisPubSubConnection<String, String> listener = client.connectPubSub()) {
            assertThat(connection
                            .reactive()
                            .set("l", "1")
                            .then(connection.reactive().incr("l"))
                            .block(TIMEOUT))
                    .isEqualTo(2);

            CountDownLatch received = new CountDownLatch(1);
            listener.addListener(new RedisPubSubAdapter<>() {
                @Override
                public void message(String channel, String message) {
                    received.countDown();
                }
            });
            listener.sync().subscribe("lettuce:" + frontend);
            assertThat(other.sync().publish("lettuce:" + frontend, "hello")).isPositive();
            assertThat(received.await(20, TimeUnit.SECONDS)).isTrue();

            Map<String, String> copies = new ConcurrentHashMap<>();
            CacheFrontend<String, String> cache = ClientSideCaching.enable(
                    CacheAccessor.forMap(copies),
                    connection,
                    TrackingArgs.Builder.enabled().noloop());
            for (int i = 0; i < 50; i++) {
                other.sync().set("cached", "" + i);
                String written = "" + i;
                await().atMost(TIMEOUT).until(() -> cache.get("cached"), written::equals);
            }
            // The invalidation for the last change may arrive after its value was read.
            newsHaveCome(cache, copies, other);
            assertThat(cache.get("cached")).isEqualTo("49");
            // A client's own write does not invalidate its cache (NOLOOP).
            connection.sync().set("cached", "own");
            newsHaveCome(cache, copies, other);
            assertThat(copies).containsEntry("cached", "49");
        } finally {
            client.shutdown(0, 2, TimeUnit.SECONDS);
            writer.shutdown(0, 2, TimeUnit.SECONDS);
        }
    }

    /**
     * Changes another key of the same group and waits for its invalidation, which implies that all earlier ones have
     * arrived.
     */
    @SuppressWarnings("deprecation")
    private static void newsHaveCome(
            CacheFrontend<String, String> cache,
            Map<String, String> copies,
            StatefulRedisConnection<String, String> writer) {
        String marker = "{cached}marker" + System.nanoTime();
        writer.sync().set(marker, "1");
        assertThat(cache.get(marker)).isEqualTo("1");
        await().atMost(TIMEOUT).until(() -> {
            // The invalidation for the previous change may arrive late too.
            cache.get(marker);
            writer.sync().set(marker, "2");
            return !copies.containsKey(marker);
        });
    }

    private static RedisClient lettuce(String frontend) {
        return RedisClient.create(RedisURI.builder()
                .withHost(host(frontend))
                .withPort(port(frontend))
                .withAuthentication(USER, PASSWORD.toCharArray())
                .withTimeout(Duration.ofSeconds(25))
                .build());
    }

    private static String host(String frontend) {
        return frontend.equals("proxy") ? "127.0.0.1" : cluster.node(3).ports().host();
    }

    private static int port(String frontend) {
        return frontend.equals("proxy") ? proxy.port() : cluster.node(3).ports().plain();
    }
}

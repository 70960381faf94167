package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.aof.RedisData;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A redis-server receives random requests and writes append-only files of every kind. The data that Balsa reads from
 * them must match the server's. The seed is printed; -Dbalsa.seed=... replays a failure.
 */
@Integration
class AppendOnlyDifferentialTest {
    private static final int REQUESTS = Integer.getInteger("balsa.requests", 1_500);
    private static final int DATABASES = 3;

    private final long seed = Seed.of(AppendOnlyDifferentialTest.class);

    @TempDir
    private Path root;

    @Test
    void appendonly_files_of_redis_are_loaded_as_redis_wrote_them() throws IOException {
        RedisServer.require();
        try (RedisConnection redis = new RedisConnection()) {
            Path files = redis.dump().resolveSibling("appendonlydir");
            RandomCommands commands = new RandomCommands(seed, DifferentialTest.payloads(redis));
            redis.call("FLUSHALL");
            redis.call("CONFIG", "SET", "aof-timestamp-enabled", "yes");
            redis.call("CONFIG", "SET", "appendonly", "yes");
            awaitRewrite(redis);
            send(redis, commands);
            compare(redis, files, "commands behind an empty dump", 2);

            redis.call("CONFIG", "SET", "aof-use-rdb-preamble", "no");
            redis.call("BGREWRITEAOF");
            awaitRewrite(redis);
            send(redis, commands);
            compare(redis, files, "commands alone", 2);

            // During the next rewrite there are two incremental files, which remain if the rewrite fails.
            redis.call("CONFIG", "SET", "aof-use-rdb-preamble", "yes");
            redis.call("BGREWRITEAOF");
            awaitRewrite(redis);
            send(redis, commands);
            redis.call("CONFIG", "SET", "rdb-key-save-delay", "100000000");
            redis.call("BGREWRITEAOF");
            send(redis, commands);
            compare(redis, files, "a dump and two increments", 3);
        }
    }

    private static void awaitRewrite(RedisConnection redis) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> {
            String info = ((Reply.Bulk) redis.call("INFO", "persistence")).bytes();
            return info.contains("aof_rewrite_in_progress:0")
                    && info.contains("aof_rewrite_scheduled:0")
                    && info.contains("aof_enabled:1");
        });
    }

    private void send(RedisConnection redis, RandomCommands commands) throws IOException {
        redis.call(
                "FUNCTION",
                "LOAD",
                "REPLACE",
                "#!lua name=l\nredis.register_function('f', function(keys) "
                        + "redis.call('INCR', keys[1]) return redis.call('TIME') end)");
        for (int i = 0; i < REQUESTS; i++) {
            List<String> request = commands.next();
            for (List<String> before : Differences.consumersFor(request)) {
                redis.call(before);
            }
            // Redis 7.2 truncates the index of LSET to 32 bits, whereas Balsa and Redis 7.0 reject it.
            boolean longIndex = request.getFirst().equalsIgnoreCase("LSET")
                    && request.size() == 4
                    && request.get(2).length() > 9;
            if (!longIndex) {
                redis.call(request);
            }
            if (i % 100 == 0) {
                redis.call("MULTI");
                redis.call("RPUSH", "in a transaction", "" + i);
                redis.call("SADD", "picked from", "" + i, "x" + i);
                redis.call("SPOP", "picked from");
                redis.call("EXEC");
                redis.call("FCALL", "f", "1", "by a function");
                redis.call(
                        "EVAL",
                        "redis.call('SET', KEYS[1], ARGV[1], 'EX', 9000) "
                                + "return redis.call('ZADD', 'z', 1, KEYS[1])",
                        "1",
                        "by a script",
                        "" + i);
            }
        }
    }

    private void compare(RedisConnection redis, Path files, String what, int count) throws IOException {
        String at = "seed " + seed + ", " + what;
        // The AOF does not capture all counters of a stream, so the reference is the state that Redis loads from it.
        assertThat(redis.call("DEBUG", "LOADAOF")).as(at).isEqualTo(new Reply.Status("OK"));
        Path copy = Files.createDirectory(root.resolve(what));
        try (Stream<Path> all = Files.list(files)) {
            for (Path file : all.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        try (EngineServer ours = new EngineServer(System.currentTimeMillis())) {
            RedisData data = RedisData.at(copy);
            assertThat(data.toString()).as(at).endsWith("(" + count + " files)");
            data.load(ours.keyspace(), new RedisData.Listener() {
                @Override
                public void odd(String line) {
                    // Redis logs some commands that fail again on replay.
                    assertThat(line).as(at).contains(" was refused: ");
                }

                @Override
                public void moved(Path file, long bytes) {}
            });
            for (int database = DATABASES - 1; database >= 0; database--) {
                redis.call("SELECT", "" + database);
                ours.call("SELECT", "" + database);
                compareDatabase(redis, ours, at + ", database " + database);
            }
            assertThat(ours.call("FUNCTION", "LIST").shown()).as(at).contains("\"l\"");
        }
    }

    private static void compareDatabase(RedisConnection redis, EngineServer ours, String at) throws IOException {
        Reply keys = redis.call("KEYS", "*");
        assertThat(Differences.sorted(ours.call("KEYS", "*"))).as(at).isEqualTo(Differences.sorted(keys));
        for (Reply item : ((Reply.Elements) keys).items()) {
            String key = ((Reply.Bulk) item).bytes();
            String as = at + ", key " + Reply.quoted(key);
            assertThat(ours.call("PEXPIRETIME", key)).as(as).isEqualTo(redis.call("PEXPIRETIME", key));
            assertThat(Payload.content(ours, key)).as(as).isEqualTo(Payload.content(redis, key));
        }
    }
}

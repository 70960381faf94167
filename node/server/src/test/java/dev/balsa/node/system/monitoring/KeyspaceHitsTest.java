package dev.balsa.node.system.monitoring;

import static dev.balsa.node.testkit.LocalServer.connect;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads count keyspace hits and misses as redis-server does. */
@Integration
class KeyspaceHitsTest {
    private static final List<String> WRITES =
            List.of("SET s 1", "RPUSH l a b", "HSET h f v", "SADD m a", "ZADD z 1 a", "XADD x 1-1 f v");
    private static final List<String> READS = List.of(
            "GET s",
            "GET no",
            "MGET s no l",
            "EXISTS s s no",
            "STRLEN no",
            "LLEN l",
            "LRANGE no 0 -1",
            "HGET h no",
            "HGETALL h",
            "SMEMBERS m",
            "SINTER m no",
            "ZSCORE z a",
            "ZRANGE no 0 -1",
            "XRANGE x - +",
            "XLEN no",
            "TTL s",
            "TYPE no",
            "OBJECT ENCODING s",
            "GETRANGE s 0 0",
            "DBSIZE",
            "BITCOUNT no");

    @TempDir
    private Path root;

    @Test
    void hits_and_misses_are_those_of_redis() throws Exception {
        try (RedisServer redis = RedisServer.start(root)) {
            LocalNode node = LocalNode.start(root);
            RespClient ours = connect(node.port());
            RespClient theirs = connect(redis.port());
            for (String write : WRITES) {
                ours.ask(write.split(" "));
                theirs.ask(write.split(" "));
            }
            for (String read : READS) {
                assertThat(counted(ours, read)).as(read).isEqualTo(counted(theirs, read));
            }
            node.stop();
        }
    }

    private static List<String> counted(RespClient client, String read) throws IOException {
        client.ask("CONFIG", "RESETSTAT");
        client.ask(read.split(" "));
        return client.ask("INFO", "stats")
                .toString()
                .lines()
                .filter(line -> line.startsWith("keyspace_"))
                .toList();
    }
}

package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Reference;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the event classes that Redis 8.8 adds, and the script behavior that it changes, with that release. */
@Integration
class EventClassesDifferentialTest {
    private static final String SESSION = """
            CONFIG SET notify-keyspace-events KEAnocSTIV
            SET a 1
            SET a 2 GET
            SET a 3 NX
            SETEX a 100 1
            GETSET a 5
            MSET a 1 b 2 b 3
            MSETEX 2 a 1 c 2 EX 100
            INCR a
            APPEND a x
            RPUSH l 1
            SET l x
            RPUSH m 1
            RENAME m a
            COPY b a REPLACE
            SADD s 1
            SUNIONSTORE a s
            SUNIONSTORE a s
            SINTERSTORE a none
            ZADD z 1 a
            ZUNIONSTORE b 1 z
            SORT s STORE b
            ZRANGESTORE b z 0 -1
            BITOP OR b c
            PFMERGE p
            PFMERGE p
            HSET h f 1 gg 2 f 3
            HSETNX h n 1
            HSETNX h n 1
            HINCRBY h f 1
            HINCRBYFLOAT h f 1
            HDEL h n x
            HEXPIRE h 100 FIELDS 2 f x
            HPERSIST h FIELDS 2 f gg
            HGETEX h EX 100 FIELDS 2 f x
            HGETEX h PERSIST FIELDS 2 f gg
            HSETEX h EX 100 FIELDS 2 a 1 b 2
            HGETDEL h FIELDS 2 a x
            HEXPIRE h 0 FIELDS 1 b
            HSETEX h PXAT 1 FIELDS 1 c 1
            HDEL h f gg
            ARSET r 0 a b c
            ARMSET r 0 a 9 z
            ARINSERT r d
            ARSEEK r 2
            ARSEEK none 2
            ARRING r 3 e
            ARRING r 3 f
            ARDEL r 7
            ARDEL r 0
            ARDELRANGE r 5 7
            ARDELRANGE r 0 7
            ARRING r 1 a
            ARDEL r 0
            XADD x 1-0 f v
            XGROUP CREATE x g 0
            EVAL return(redis.call('xread','block',0,'streams',KEYS[1],'0')) 1 x
            EVAL return(redis.call('xread','block',0,'streams',KEYS[1],'$')) 1 x
            EVAL return(redis.call('xreadgroup','group','g','c','block',0,'streams',KEYS[1],'>')) 1 x
            EVAL return(redis.call('xreadgroup','group','g','c','block',0,'streams',KEYS[1],'>')) 1 x
            EVAL return(redis.call('waitaof',0,0,0)) 0
            EVAL local\tt=os.clock();while(os.clock()-t<0.01)do\tend;return(1) 0
            ACL SETUSER u %
            HSET e f 1
            """;

    @Test
    void a_session_has_the_replies_and_events_of_redis(@TempDir Path directory) throws Exception {
        LocalNode node = LocalNode.start(Files.createDirectory(directory.resolve("node")));
        try (RedisServer redis = RedisServer.start(Reference.REDIS_8_8, directory)) {
            assertThat(play(node.port())).containsExactlyElementsOf(play(redis.port()));
        } finally {
            node.stop();
        }
    }

    private static List<String> play(int port) throws IOException {
        List<String> seen = new ArrayList<>();
        try (RawClient client = RawClient.connect(port);
                RawClient listener = RawClient.connect(port)) {
            await().atMost(Duration.ofMinutes(1)).until(() -> client.call("DEL a"), ":0"::equals);
            listener.call("PSUBSCRIBE *");
            for (String request : SESSION.lines().toList()) {
                client.send(request.split(" ", -1));
                seen.add(request + " => " + client.reply());
                client.call("PUBLISH end end");
                for (String event = listener.reply(); !event.endsWith(" end"); event = listener.reply()) {
                    seen.add(event);
                }
            }
            client.call("HPEXPIRE e 1 FIELDS 1 f");
            do {
                seen.add(listener.reply());
            } while (!seen.getLast().endsWith(" del"));
        }
        return seen;
    }
}

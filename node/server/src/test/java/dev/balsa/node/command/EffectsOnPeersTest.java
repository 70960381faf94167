package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Reference;
import dev.balsa.testkit.Seed;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Sends the effect of each write to the newest Redis and Valkey, which are stricter than Redis 7.2. They accept it, and
 * have the same values afterwards. {@link PeerMatrixTest} covers streams, whose effects depend on the dialect.
 */
@Integration
class EffectsOnPeersTest {
    private static final int REQUESTS = Integer.getInteger("balsa.requests", 10_000);
    /** Forms that Balsa accepts as Redis 7.2 does, and that random requests seldom produce. */
    private static final List<String> LENIENT = List.of(
            "RPUSH,l,a,b,a",
            "LREM,l,-9223372036854775808,a",
            "ZADD,z,0,a,1,b,2,c,3,d,4,e",
            "ZRANGESTORE,y,z, 3,,BYSCORE,REV,LIMIT,1,2",
            "ZRANGESTORE,y,z, 9,9,BYSCORE",
            "ZREMRANGEBYSCORE,z,( 1, 3",
            "ZREMRANGEBYSCORE,z, 9,9",
            "ZREMRANGEBYSCORE,missing, 1,2",
            "RPUSH,n,,1",
            "SORT,n",
            "ZADD,m,0,f,1,h,2,d,3,0,4,l",
            "ZRANGESTORE,y,m,(c,+,BYLEX",
            "ZREMRANGEBYLEX,m,-,[a");

    private final long seed = Seed.of(EffectsOnPeersTest.class);
    private final Map<String, String> wrong = new TreeMap<>();

    @ParameterizedTest
    @EnumSource(names = {"REDIS_8_8", "VALKEY_9_1"})
    void a_peer_accepts_each_effect_and_has_the_same_values(Reference reference) throws IOException {
        try (RedisConnection peer = new RedisConnection(reference);
                EngineServer engine = new EngineServer(System.currentTimeMillis())) {
            PeerCommands writes = new PeerCommands(peer, seed, spec -> PeerCommands.isOnData(spec) && spec.isWrite());
            for (String line : LENIENT) {
                check(engine, peer, List.of(line.split(",", -1)));
            }
            for (int i = 0; i < REQUESTS; i++) {
                List<String> request = writes.next();
                // The bytes of a HyperLogLog differ, and only the first database is compared.
                if (!request.getFirst().matches("(?i)x.*|pf.*|move") && !request.contains("DB")) {
                    check(engine, peer, request);
                }
            }
        }
        assertThat(wrong.values()).as("seed " + seed).isEmpty();
    }

    private void check(EngineServer engine, Server peer, List<String> request) throws IOException {
        RecordedStream stream = new RecordedStream(engine);
        engine.call(request);
        List<String> problems = new ArrayList<>();
        for (InputStream effects = new ByteArrayInputStream(stream.bytes()); effects.available() > 0; ) {
            List<String> effect = ((Reply.Elements) Reply.read(effects))
                    .items().stream().map(word -> ((Reply.Bulk) word).bytes()).toList();
            String reply = peer.call(effect).shown();
            if (reply.contains("(error)")) {
                problems.add(effect + " got " + reply);
            }
        }
        for (String key : request.stream().skip(1).distinct().toList()) {
            String ours = value(engine, key);
            String theirs = value(peer, key);
            if (!ours.equals(theirs)) {
                problems.add(key + " is " + theirs + " instead of " + ours);
            }
        }
        if (!problems.isEmpty()) {
            wrong.putIfAbsent(request.getFirst().toLowerCase(Locale.ROOT), request + ": " + problems);
            engine.call("FLUSHALL");
            peer.call("FLUSHALL");
        }
    }

    private static String value(Server server, String key) throws IOException {
        String expiry = server.call("PEXPIRETIME", key).shown();
        return expiry.endsWith("-2")
                ? "missing"
                : expiry + " " + Payload.content(server, key).replaceAll("\\s+", " ");
    }
}

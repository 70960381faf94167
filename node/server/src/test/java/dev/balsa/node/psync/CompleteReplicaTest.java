package dev.balsa.node.psync;

import static dev.balsa.node.testkit.LocalServer.ask;
import static dev.balsa.node.testkit.LocalServer.connect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Reference;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Redis replica whose link is up has all data, unless {@code repl-dialect} allows omissions. */
@Integration
@SuppressWarnings("NullAway.Init")
class CompleteReplicaTest {
    /** Creates a key of each module type, whose name is the label of the type. */
    private static final List<String> TYPES = List.of(
            "ARSET array 0 a",
            "VADD vectorset VALUES 2 1 0 a",
            "JSON.SET json $ 1",
            "BF.ADD bloom a",
            "CF.ADD cuckoo a",
            "CMS.INITBYDIM cms 2 2",
            "TOPK.RESERVE topk 1",
            "TDIGEST.CREATE tdigest",
            "TS.ADD timeseries 1 1");

    @TempDir
    private Path directory;

    private LocalNode node;
    private RespClient balsa;
    private RedisServer redis;
    private RespClient replica;
    private int marks;

    @BeforeEach
    void start() throws IOException {
        RedisServer.require();
        node = LocalNode.start(Files.createDirectory(directory.resolve("balsa")));
        balsa = connect(node.port());
    }

    @AfterEach
    void stop() throws Exception {
        try (RespClient _ = balsa;
                RedisServer _ = redis;
                RespClient _ = replica) {
            node.stop();
        }
    }

    @Test
    void redis_8_gets_arrays_and_copied_vector_sets() throws Exception {
        startRedis(Reference.REDIS_8_8);
        write("ARSET copied 14 ada");
        follow();
        awaitChanges();
        write("ARSET streamed 0 x", "VADD films VALUES 2 1 0 alien", "COPY films a", "COPY films b DB 2");
        awaitChanges();
        assertThat(ask(replica, "EXISTS", "copied", "streamed", "a")).isEqualTo("(integer) 3");
        replica.ask("SELECT", "2");
        assertThat(ask(replica, "VCARD", "b")).isEqualTo("(integer) 1");
        assertThat(log()).doesNotContain("CRITICAL");
    }

    @Test
    void a_replica_is_refused_while_it_cannot_hold_a_key_and_keeps_its_data() throws Exception {
        startRedis(Reference.REDIS_7_2);
        replica.ask("SET", "own", "1");
        write("HSETEX hash EX 900 FIELDS 1 f v");
        follow();
        awaitRefusal("field-ttls");
        assertThat(ask(replica, "KEYS", "*")).isEqualTo("[\"own\"]");

        write("HPERSIST hash FIELDS 1 f");
        awaitChanges();
        assertThat(info()).contains("redis_followers_refused:0");

        // Another reader keeps the backlog, from which the replica would resume.
        try (RespClient reader = connect(node.port())) {
            reader.send(RespClient.words("SYNC"));
            soon(() -> info().contains("redis_followers:2"));
            write("JSON.SET json $ 1", "SET after 1");
            awaitRefusal("json");
        }
        assertThat(ask(replica, "EXISTS", "after")).isEqualTo("(integer) 0");
        assertThat(log()).doesNotContain("CRITICAL", "Successful partial resynchronization");
    }

    @Test
    void a_named_dialect_omits_and_reports_each_type_that_the_replica_lacks() throws Exception {
        assertThat(TYPES.stream().map(command -> command.split(" ", -1)[1]))
                .containsExactlyInAnyOrderElementsOf(ServiceLoader.load(ModuleType.class).stream()
                        .map(type -> type.get().label())
                        .toList());
        startRedis(Reference.REDIS_7_2);
        write("FT.CREATE i SCHEMA t TEXT");
        follow();
        awaitRefusal("search-indexes");
        write(TYPES.toArray(String[]::new));
        write("CONFIG SET repl-dialect redis-7.0");
        awaitChanges();
        write("DEL array vectorset json bloom cuckoo cms topk tdigest timeseries", "SET replaced 1");
        write(TYPES.toArray(String[]::new));
        write("COPY json replaced REPLACE", "FT.DROPINDEX i");
        awaitChanges();
        assertThat(ask(replica, "KEYS", "*")).isEqualTo("[\"mark\"]");
        assertThat(info())
                .contains("without=arrays+bloom+cms+cuckoo+json+search-indexes+tdigest+timeseries+topk+vectorset");
        assertThat(log()).doesNotContain("CRITICAL");

        write("CONFIG SET repl-dialect auto");
        soon(() -> info().contains("redis_followers_refused:1"));
        assertThat(ask(balsa, "BALSA", "HEALTH")).contains("is refused: the replica would lack");
    }

    @Test
    void a_replica_with_a_password_gets_arrays_only_by_name() throws Exception {
        startRedis(Reference.REDIS_8_8);
        replica.ask("CONFIG", "SET", "requirepass", "secret");
        write("ARSET array 0 a");
        follow();
        awaitRefusal("arrays");
        assertThat(log()).contains("did not report its commands");
        write("CONFIG SET repl-dialect redis-8.8");
        awaitChanges();
        assertThat(ask(replica, "ARGET", "array", "0")).isEqualTo("\"a\"");
    }

    private void startRedis(Reference release) throws IOException {
        redis = RedisServer.start(release, Files.createDirectory(directory.resolve("redis")));
        replica = connect(redis.port());
    }

    private void follow() throws IOException {
        replica.ask("REPLICAOF", "127.0.0.1", "" + node.port());
    }

    private void write(String... commands) throws IOException {
        for (String command : commands) {
            balsa.ask(command.split(" ", -1));
        }
    }

    private void awaitChanges() throws IOException {
        write("SET mark " + ++marks);
        soon(() -> ask(replica, "GET", "mark").equals("\"" + marks + "\""));
    }

    private void awaitRefusal(String feature) throws IOException {
        soon(() -> log().contains("would lack " + feature));
        assertThat(ask(replica, "INFO", "replication")).contains("master_link_status:down");
        assertThat(info()).contains("redis_followers_refused:1");
    }

    private String info() throws IOException {
        return ((RespReply.Bulk) balsa.ask("INFO", "replication")).text();
    }

    private String log() throws IOException {
        return Files.readString(directory.resolve("redis/redis.log"));
    }

    private static void soon(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(60)).until(condition);
    }
}

package dev.balsa.node.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.cli.Tool;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Slots move between the two groups of a node. The keys a, b and c are in the slots 15495, 3300 and 7365. */
@Integration
class SlotsOfOneNodeTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    /** Uses a few milliseconds of CPU in the slot of its key. */
    private static final String WORK = "local n = 0 for i = 1, 3e5 do n = n + i % 7 end return 1";

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private final String[] options = {
        "--groups",
        "2",
        "--port",
        "" + Ports.free(),
        "--cluster-port",
        "" + Ports.free(),
        "--raft-port",
        "" + Ports.free()
    };
    private LocalNode node;
    private RawClient client;

    @BeforeEach
    void start() throws IOException {
        node = LocalNode.start(directory, options);
        client = RawClient.connect(node.port());
        client.socket().setSoTimeout(60_000);
        await().atMost(TIMEOUT).until(() -> client.call("DBSIZE").startsWith(":"));
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        node.stop();
    }

    private String tool(String... words) {
        return Tool.at(node.port(), words);
    }

    @Test
    void a_log_is_applied_again_with_the_slots_that_its_group_had_then(
            @TempDir(cleanup = CleanupMode.NEVER) Path killed) throws Exception {
        assertThat(client.call("EVAL redis.call('SET',KEYS[1],1);redis.call('SET',KEYS[2],2) 2 b c"))
                .isEqualTo("$-1");
        // The script accesses an undeclared key of the other group, and fails there.
        assertThat(client.call("EVAL redis.call('SET','a',1);redis.call('SET',KEYS[1],3) 1 {c}not"))
                .contains("non local");
        assertThat(tool("cluster", "move", "3300", "--to", "1", "--wait", "60")).contains("1 slots are moving");
        assertThat(tool("cluster", "move", "15495", "--to", "0", "--wait", "60"))
                .contains("1 slots are moving");
        // Copy the files to simulate a kill, because a clean shutdown writes snapshots.
        await().atMost(TIMEOUT)
                .until(() -> Files.readString(directory.resolve("map")).contains("15495"));
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                Files.copy(file, killed.resolve("data").resolve(directory.relativize(file)));
            }
        }
        stop();
        directory = killed.resolve("data");
        start();
        assertThat(client.call("MGET a b c {c}not")).isEqualTo("*4 $-1 $1 1 $1 2 $-1");
    }

    @Test
    void commands_on_all_keys_meet_each_of_them_once_while_they_move() throws Exception {
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < 100; i++) {
                client.send("SET", "key:" + i, "1");
            }
            assertThat(client.replies(100)).containsOnly("+OK");
            // In the second round one group has all slots and the other has none.
            String target = Integer.toString(round);
            CompletableFuture<String> move = CompletableFuture.supplyAsync(
                    () -> tool("cluster", "move", "0-16383", "--to", target, "--wait", "60"));
            while (!move.isDone()) {
                assertThat(client.call("DBSIZE")).isEqualTo(":100");
                assertThat(client.call("KEYS *")).startsWith("*100 ");
            }
            assertThat(move.get()).contains("are moving to group");
            assertThat(client.call("FLUSHALL")).isEqualTo("+OK");
            assertThat(client.call("DBSIZE")).isEqualTo(":0");
        }
    }

    @Test
    void a_large_document_and_a_large_filter_move_while_they_change() throws Exception {
        client.send("JSON.SET", "b", "$", "[" + "\"one of many elements\",".repeat(60_000) + "0]");
        assertThat(client.reply()).isEqualTo("+OK");
        assertThat(client.call("BF.RESERVE {b}seen 0.000001 400000")).isEqualTo("+OK");
        assertThat(client.call("EXPIREAT b 4000000000")).isEqualTo(":1");
        assertThat(client.call("CONFIG SET move-bytes-per-second-max 1mb")).isEqualTo("+OK");

        CompletableFuture<String> move =
                CompletableFuture.supplyAsync(() -> tool("cluster", "move", "3300", "--to", "1", "--wait", "60"));
        int changes = 0;
        for (; !move.isDone(); changes++) {
            assertThat(client.call("JSON.ARRAPPEND b . " + changes)).isEqualTo(":" + (60_002 + changes));
            assertThat(client.call("BF.ADD {b}seen " + changes)).isEqualTo(":1");
        }

        assertThat(tool("cluster", "move", "3300", "--to", "1", "--dry-run")).contains("already owns");
        assertThat(client.call("JSON.ARRLEN b")).isEqualTo(":" + (60_001 + changes));
        assertThat(client.call("BF.CARD {b}seen")).isEqualTo(":" + changes);
        assertThat(client.call("BF.EXISTS {b}seen 0")).isEqualTo(":1");
        assertThat(client.call("EXPIRETIME b")).isEqualTo(":4000000000");
    }

    @Test
    void a_large_value_moves_while_it_changes_and_status_says_so() throws Exception {
        client.send("EVAL", "for i = 1, 6e4 do redis.call('SADD', KEYS[1], 'member:' .. i) end", "1", "b");
        assertThat(client.reply()).isEqualTo("$-1");
        assertThat(client.call("CONFIG SET move-bytes-per-second-max 300kb")).isEqualTo("+OK");
        assertThat(tool("cluster", "move", "3300", "--to", "1")).contains("1 slots are moving");
        await().atMost(TIMEOUT)
                .until(() -> tool("status").contains("moving: group 0: 1 slots are on their way to group 1"));
        int changes = 0;
        long until = System.nanoTime() + TIMEOUT.toNanos();
        while (client.call("BALSA STATUS").contains("on their way") && System.nanoTime() < until) {
            assertThat(client.call("SPOP b")).startsWith("$");
            assertThat(client.call("SADD b new:" + changes + " also:" + changes++))
                    .isEqualTo(":2");
        }
        assertThat(changes).isPositive();
        // The balancer learns of the end at its next round.
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(tool("status")).doesNotContain("moving"));
        assertThat(tool("cluster", "move", "3300", "--to", "1", "--dry-run"))
                .contains("group 1 already owns these slots");
        assertThat(client.call("SCARD b")).isEqualTo(":" + (60_000 + changes));
    }

    @Test
    void a_busy_group_gives_slots_away_and_a_hot_key_is_named() throws IOException {
        assertThat(client.call("CONFIG SET balance-after-seconds 2")).isEqualTo("+OK");
        workUntil(
                List.of("b"), "slot 3300 accounts for 100 % of that, for example the key b: moving it would not help");
        workUntil(List.of("b", "c", "f", "g", "j", "k"), "slots are moving", "of its slots to group 1");
    }

    /** Keeps group 0 as busy as the machine allows, until the balancer's status contains one of the strings. */
    private void workUntil(List<String> keys, String... expected) throws IOException {
        long until = System.nanoTime() + TIMEOUT.toNanos();
        String status = "";
        while (List.of(expected).stream().noneMatch(status::contains)) {
            assertThat(System.nanoTime()).as(status).isLessThan(until);
            for (int i = 0; i < 60; i++) {
                client.send("EVAL", WORK, "1", keys.get(i % keys.size()));
            }
            assertThat(client.replies(60)).containsOnly(":1");
            status = client.call("BALSA STATUS");
        }
    }
}

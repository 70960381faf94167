package dev.balsa.chaos.limits;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.Ended;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.SmallDisk;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.cluster.TierFiles;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Chaos;
import dev.balsa.testkit.Prerequisites;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A node holds more data than its memory, and the disk of its tier fills up or damages its files. */
@Chaos
class TierFaultsTest {
    private static final int DISK_MEBIBYTES = 128;
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int BATCH = 50;
    /** Twice the memory, in values of 4 KiB. */
    private static final int KEYS = 4_000;

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private @Nullable SmallDisk disk;
    private TestCluster cluster;
    private NodeProcess node;
    private TierFiles files;

    @BeforeEach
    void configure() throws IOException {
        files = new TierFiles(directory.resolve("cold"));
        cluster = TestCluster.create(
                directory,
                1,
                1,
                "maxmemory 8mb",
                "tier-max-bytes 1gb",
                "tier-dir " + files.directory(),
                "disk-reserve-bytes 4mb");
        node = cluster.node(1);
    }

    private void startWithColdValues() throws IOException {
        node.start();
        Until.serves(node);
        assertThat(write(0, KEYS)).containsOnly("+OK");
        await().atMost(TIMEOUT).until(() -> !files.tables().isEmpty());
    }

    @AfterEach
    void stop() throws IOException {
        if (node.isAlive()) {
            node.kill();
        }
        if (disk != null) {
            disk.close();
        }
        cluster.close();
    }

    @Test
    void a_full_disk_refuses_writes_until_it_has_space() throws IOException {
        Prerequisites.require(SmallDisk.available(), "root, to mount small disks");
        disk = SmallDisk.mount(files.directory(), DISK_MEBIBYTES);
        startWithColdValues();
        assertThat(status()).doesNotContain("tier-failing");

        disk.fill();
        List<String> replies = write(KEYS, 2 * KEYS);
        assertThat(replies).allMatch(reply -> reply.equals("+OK") || reply.startsWith("-OOM"));
        assertThat(replies.getLast()).startsWith("-OOM").contains("the disk tier accepts no values");
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(status()).contains("tier-failing"));
        assertIntact(0, KEYS);
        try (RespSocket socket = node.ports().connect(TIMEOUT_MILLIS)) {
            for (int i = 0; i < KEYS; i++) {
                assertThat(socket.call("GET", key(KEYS + i)))
                        .isEqualTo(replies.get(i).equals("+OK") ? "$" + value(KEYS + i) : "$-1");
            }
        }

        disk.free();
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(write(KEYS, 2 * KEYS)).containsOnly("+OK"));
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(status()).doesNotContain("tier-failing"));
        assertIntact(0, 2 * KEYS);
        assertThat(node.ended()).isEmpty();
    }

    @Test
    void a_damaged_file_stops_the_node_and_a_restart_restores_all_values() throws IOException {
        startWithColdValues();
        Random random = new Random(Seed.of(TierFaultsTest.class));
        for (TierFiles.Damage how : TierFiles.Damage.values()) {
            await().atMost(TIMEOUT).until(() -> files.damage(how, random) > 0);
            assertThat(readUntilRefused())
                    .as("the values that were read from %s files", how)
                    .isLessThan(KEYS);
            await().atMost(TIMEOUT).until(() -> !node.ended().isEmpty());
            assertThat(node.ended()).extracting(Ended::status).containsExactly(1);
            assertThat(Files.readString(node.log())).contains("a restart rebuilds");

            node.mayHaveEnded();
            node.start();
            Until.serves(node);
            assertIntact(0, KEYS);
        }
    }

    /** Returns the number of correct replies before the node has closed the connection or refused a read. */
    private int readUntilRefused() {
        int read = 0;
        try (RespSocket socket = node.ports().connect(TIMEOUT_MILLIS)) {
            for (; read < KEYS; read++) {
                String reply = socket.call("GET", key(read));
                if (reply.matches("-(TRYAGAIN|CLUSTERDOWN) .*")) {
                    break;
                }
                assertThat(reply).as(key(read)).isEqualTo("$" + value(read));
            }
        } catch (IOException stopped) {
            // The node has exited.
        }
        return read;
    }

    private static String key(int number) {
        return "key:" + number;
    }

    /** Returns 4 KiB that cannot be compressed. */
    private static String value(int number) {
        byte[] bytes = new byte[3 << 10];
        new Random(number).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private List<String> write(int from, int to) throws IOException {
        return callEach(from, to, number -> List.of("SET", key(number), value(number)));
    }

    private void assertIntact(int from, int to) throws IOException {
        List<String> replies = callEach(from, to, number -> List.of("GET", key(number)));
        assertThat(IntStream.range(from, to)
                        .filter(number -> !replies.get(number - from).equals("$" + value(number))))
                .as("the numbers of the wrong values")
                .isEmpty();
    }

    private List<String> callEach(int from, int to, IntFunction<List<String>> command) throws IOException {
        List<String> replies = new ArrayList<>();
        try (RespSocket socket = node.ports().connect(TIMEOUT_MILLIS)) {
            for (int first = from; first < to; first += BATCH) {
                replies.addAll(socket.calls(IntStream.range(first, Math.min(to, first + BATCH))
                        .mapToObj(command)
                        .toList()));
            }
        }
        return replies;
    }

    private String status() {
        return Cli.balsa("status", "--json", "--addr", node.ports().clusterAddress());
    }
}

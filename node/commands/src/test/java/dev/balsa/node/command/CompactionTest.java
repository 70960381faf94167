package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.call.Command;
import dev.balsa.node.engine.Compaction;
import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Snapshot;
import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Memory follows the data, and no command can tell where the data is. */
class CompactionTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final int COUNT = 20_000;
    private static final int STEP = 50;

    /** In the commands, # is a number and each ~ is 100 bytes. Nine in ten of the additions are removed. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        SET k# ~~                             | DEL k#                | 1
        SET {one-slot}# ~~ EX 100             | DEL {one-slot}#       | 1
        HSET k# f ~~                          | DEL k#                | 1
        HSETEX k# EX 100 FIELDS 1 f ~~        | DEL k#                | 1
        HSETEX k EX 1# FIELDS 1 # ~~          | HDEL k #              | 1
        SADD k ~~#                            | SREM k ~~#            | 1
        ZADD k 1 ~~#                          | ZREM k ~~#            | 1
        ZADD k# 1 ~ 2 ~~                      | DEL k#                | 1
        XADD k# * f ~~                        | DEL k#                | 1
        RPUSH k# ~~~ ~~~ ~~~ ~~~              | DEL k#                | 10
        JSON.SET k# $ ["~~~~~",{"a":"~~~~~"}] | DEL k#                | 20
        VADD k# VALUES 2 1 # ~~               | DEL k#                | 2
        """)
    void the_pages_of_removed_data_are_released(String add, String remove, int scale) throws IOException {
        try (EngineServer server = new EngineServer(NOW, true)) {
            Keyspace keyspace = server.keyspace();
            for (int i = 0; i < COUNT / scale; i++) {
                run(server, add, i, scale);
            }
            for (int i = 0; i < COUNT / scale; i++) {
                if (i % 10 != 0) {
                    run(server, remove, i, scale);
                }
            }
            while (keyspace.reclaim(1_000)) {}
            DataDigest before = digest(keyspace);
            long used = keyspace.usedBytes();
            assertThat(keyspace.slabs().reclaimableBytes())
                    .isGreaterThan(2 * keyspace.slabs().usedBytes());

            Compaction compaction = keyspace.compaction();
            while (compaction.hasWork()) {
                long moved = compaction.movedBlobs();
                compaction.step(STEP);
                assertThat(compaction.movedBlobs() - moved).isLessThanOrEqualTo(STEP);
            }

            assertThat(keyspace.slabs().reclaimableBytes()).isZero();
            assertThat(keyspace.usedBytes()).isEqualTo(used);
            assertThat(digest(keyspace)).isEqualTo(before);
            assertEverythingIsFreed(keyspace, 0);
        }
    }

    @Test
    void blobs_that_cannot_move_cause_one_pass() {
        try (Keyspace keyspace = new Keyspace(1, 64 << 20)) {
            Slabs slabs = keyspace.slabs();
            long[] blobs = IntStream.range(0, COUNT)
                    .mapToLong(_ -> slabs.allocate(500))
                    .toArray();
            IntStream.range(0, COUNT).filter(i -> i % 10 != 0).forEach(i -> slabs.free(blobs[i]));
            keyspace.compaction().start();
            keyspace.compaction().automatic(false);
            assertThat(keyspace.compaction().hasWork()).isFalse();
            keyspace.compaction().automatic(true);
            assertThat(keyspace.compaction().hasWork()).isTrue();

            keyspace.compaction().step(STEP);

            assertThat(keyspace.compaction().hasWork()).isFalse();
        }
    }

    /** One of two servers keeps its data beyond 64 GiB, and alternates between snapshots and moving its blobs. */
    @Test
    @Integration
    void no_command_depends_on_addresses() throws IOException {
        Random random = new Random(Seed.of(CompactionTest.class));
        long skippedBytes = 65L << 30;
        try (EngineServer plain = new EngineServer(NOW);
                EngineServer moving = new EngineServer(NOW, true, skippedBytes + (2L << 30))) {
            Keyspace keyspace = moving.keyspace();
            long _ = keyspace.slabs().allocate(skippedBytes);
            Iterator<List<String>> requests =
                    TableWorkload.of(random.nextLong(), true).iterator();
            while (requests.hasNext()) {
                DataDigest expected = digest(plain.keyspace());
                try (Snapshot view = keyspace.snapshot()) {
                    for (int left = random.nextInt(150); left > 0 && requests.hasNext(); left--) {
                        compare(plain, moving, requests.next());
                    }
                    assertThat(DataDigest.of(view)).isEqualTo(expected);
                }
                List<Long> anchors = startNewPages(keyspace.slabs());
                for (keyspace.compaction().start(); keyspace.compaction().isRunning() && requests.hasNext(); ) {
                    keyspace.compaction().step(1 + random.nextInt(STEP));
                    compare(plain, moving, requests.next());
                }
                anchors.forEach(keyspace.slabs()::free);
            }
            assertThat(keyspace.compaction().movedBlobs()).isGreaterThan(10_000);
            assertEverythingIsFreed(keyspace, skippedBytes);
        }
    }

    private static void compare(EngineServer plain, EngineServer moving, List<String> request) throws IOException {
        Command row = Objects.requireNonNull(Commands.TABLE.find(LoggedReplica.args(request)));
        if (row.spec().name().equals("config|set")) {
            plain.limits(plain.keyspace().limits().with(request.get(2), Integer.parseInt(request.get(3))));
            moving.limits(plain.keyspace().limits());
        } else if (!row.isServedElsewhere() && !row.word().startsWith("FT.")) {
            Reply expected = plain.call(request);
            Reply actual = moving.call(request);
            // A copy for a snapshot has no spare capacity.
            if (!row.spec().name().contains("memory")) {
                assertThat(actual).as("%.200s", request).isEqualTo(expected);
            }
        }
        for (EngineServer server : List.of(plain, moving)) {
            server.keyspace().removeDue(Integer.MAX_VALUE);
            server.pass(1);
        }
    }

    /** Makes each size class fill a new page, so that compaction empties the others. Returns a blob of each. */
    private static List<Long> startNewPages(Slabs slabs) {
        List<Long> anchors = new ArrayList<>();
        for (long bytes = Slabs.UNIT_BYTES; bytes <= 16 << 10; bytes = Slabs.capacityFor(bytes + 1)) {
            List<Long> fillers = new ArrayList<>();
            for (long held = slabs.heldBytes(); slabs.heldBytes() == held; ) {
                fillers.add(slabs.allocate(bytes));
            }
            anchors.add(fillers.removeLast());
            fillers.forEach(slabs::free);
        }
        return anchors;
    }

    private static void run(EngineServer server, String template, int number, int scale) throws IOException {
        String line = template.replace("#", Integer.toString(number)).replace("~", "x".repeat(100 * scale));
        server.call(List.of(line.split(" ", -1)));
    }

    private static DataDigest digest(Keyspace keyspace) {
        try (Snapshot view = keyspace.snapshot()) {
            return DataDigest.of(view);
        }
    }

    /** Expiry follows the references of the TTL index, and freeing verifies each reference. */
    private static void assertEverythingIsFreed(Keyspace keyspace, long otherBytes) {
        keyspace.time(2 * NOW, 2 * NOW);
        keyspace.removeDue(Integer.MAX_VALUE);
        keyspace.clear();
        while (keyspace.reclaim(1_000)) {}
        assertThat(keyspace.heldBytes()).isEqualTo(otherBytes);
    }
}

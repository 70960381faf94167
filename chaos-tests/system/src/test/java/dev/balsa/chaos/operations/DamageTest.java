package dev.balsa.chaos.operations;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.testkit.ThreeNodes;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.chaos.workload.AcknowledgedWrites;
import dev.balsa.testkit.Chaos;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Damages a stopped node's files while clients write to the other nodes. A torn tail is truncated, any other damage is
 * reported and prevents startup, and a node whose directory was moved away rejoins as a full member automatically.
 */
@Chaos
class DamageTest extends ThreeNodes {
    /** The records of a segment start after the header page. */
    private static final int RECORDS_START = 4096;

    /** The shortest record: its header and a small write. */
    private static final int RECORD_MIN_BYTES = 64;
    /** The minimum remainder of a record that is reported as torn; a shorter one is ignored silently. */
    private static final int RECOGNISED_BYTES = 16;

    private static final long SEED = Seed.of(DamageTest.class);

    private final Random random = new Random(SEED);
    private AcknowledgedWrites writes;
    private NodeProcess victim;

    @BeforeEach
    void clients_write() throws IOException {
        victim = cluster.node(3);
        writes = new AcknowledgedWrites(
                10, attempt -> cluster.node(attempt % 2 + 1).ports());
        writes.start();
        Until.acknowledged(writes, 500);
    }

    @AfterEach
    void end_clients() {
        if (writes != null) {
            writes.close();
        }
    }

    @Test
    void a_torn_tail_is_cut_off_and_written_again() throws Exception {
        // After a power failure the watermark may be stale, and writes beyond it may have been in progress.
        Path watermark = victim.group(0).resolve("log").resolve("watermark");
        byte[] old = Files.readAllBytes(watermark);
        Until.acknowledged(writes, 500);
        victim.kill();
        Files.write(watermark, old);
        Path segment = lastSegment(victim);
        cut(segment, contentEnd(segment) - 1 - random.nextInt(RECORD_MIN_BYTES - RECOGNISED_BYTES));
        Until.acknowledged(writes, 500);
        victim.start();
        awaitSame();
        assertThat(Files.readString(victim.log()))
                .contains(segment.getFileName() + ": truncated a torn write at offset ");
    }

    @Test
    void damaged_files_are_refused_by_name_and_their_node_comes_back_empty() throws Exception {
        save(victim);
        victim.kill();
        Path segment = lastSegment(victim);
        byte[] log = Files.readAllBytes(segment);
        // Not near the end: data that was not synced when the node was killed may legitimately be missing.
        long inside = RECORDS_START + random.nextLong((contentEnd(segment) - RECORDS_START) / 2);
        flip(segment, inside);
        refusesAndNames(segment);
        Files.write(segment, log);
        cut(segment, inside);
        refusesAndNames(segment);
        Files.write(segment, log);
        Path snapshot = largest(victim.group(0).resolve("snapshots"));
        flip(snapshot, random.nextLong(Files.size(snapshot)));
        refusesAndNames(snapshot);
        comesBackEmpty();
    }

    private void refusesAndNames(Path file) throws IOException {
        Until.acknowledged(writes, 200);
        victim.start();
        await().atMost(TIMEOUT).until(() -> !victim.isAlive());
        assertThat(victim.tail())
                .contains(file.toString())
                .containsPattern("at offset [0-9]+")
                .contains("move " + victim.group(0) + " away and restart");
        Until.acknowledged(writes, 200);
    }

    /** Follows docs/guides/recover.md. The other nodes have compacted their logs, so the node needs a snapshot. */
    private void comesBackEmpty() throws Exception {
        Files.move(victim.group(0), victim.group(0).resolveSibling("damaged"));
        save(cluster.node(1));
        save(cluster.node(2));
        Until.acknowledged(writes, 500);
        save(cluster.node(1));
        save(cluster.node(2));
        victim.start();
        Until.acknowledged(writes, 500);
        awaitSame();
        assertThat(Files.readString(victim.log())).contains("loaded the snapshot");
        // The node votes again: with another node killed, the remaining two form a quorum.
        cluster.node(1).kill();
        Until.serves(victim);
        assertThat(writes.verify(victim.ports())).as(cluster.logs()).isEmpty();
    }

    /** Stops the load and waits until all replicas hold the same data. */
    private void awaitSame() throws IOException {
        writes.stop();
        Until.allAreSame(cluster);
        assertThat(writes.verify(victim.ports())).as(cluster.logs()).isEmpty();
    }

    private static void save(NodeProcess node) throws IOException {
        assertThat(node.ports().ask("SAVE")).isEqualTo("+OK");
    }

    private static Path lastSegment(NodeProcess node) throws IOException {
        try (Stream<Path> files = Files.list(node.group(0).resolve("log"))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    private static Path largest(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
    }

    /** Returns the offset at which the segment's zero fill starts. Records are padded to eight bytes. */
    private static long contentEnd(Path segment) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        assertThat(Arrays.equals(bytes, 0, end, new byte[end], 0, end)).isFalse();
        return (end + 7L) & -8L;
    }

    private static void cut(Path path, long length) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(length);
        }
        System.out.println("cut " + path + " at offset " + length);
    }

    private static void flip(Path path, long offset) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(offset);
            int old = file.read();
            file.seek(offset);
            file.write(old ^ 0x10);
        }
        System.out.println("flipped a bit in " + path + " at offset " + offset);
    }
}

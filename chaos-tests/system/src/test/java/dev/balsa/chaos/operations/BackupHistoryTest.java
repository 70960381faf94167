package dev.balsa.chaos.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.node.backup.SyntheticHistory;
import dev.balsa.node.backup.store.Stores;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A destination with a year of backups, and new processes with the heap of a container of 512 MB. */
@Nightly
class BackupHistoryTest {
    private static final List<String> SMALL_HEAP = List.of("-Xmx128m", "-Xmn32m");
    private static final Duration LIMIT = Duration.ofSeconds(2);
    private static final int ROUNDS = 3;
    private static final int DAYS = 365;

    @TempDir
    private Path directory;

    @Test
    void the_writer_resumes_and_the_list_answers_within_two_seconds() throws Exception {
        String place = directory.resolve("backups").toString();
        try (TestCluster cluster = TestCluster.create(directory, 1, 1)) {
            cluster.jvmOptions(SMALL_HEAP);
            cluster.startAll();
            Until.allServe(cluster);
            NodeProcess node = cluster.node(1);
            assertThat(node.ports().ask("CONFIG", "SET", "backup-to", place)).isEqualTo("+OK");
            Until.archived(place, 1);
            node.stop();
            SyntheticHistory.add(Stores.at(place, ""), DAYS);

            List<Duration> resumes = new ArrayList<>();
            List<Duration> lists = new ArrayList<>();
            for (int round = 1; round <= ROUNDS; round++) {
                node.start();
                Until.allServe(cluster);
                resumes.add(resume(node, place));
                assertThat(node.ports().ask("SET", "key" + round, "value")).isEqualTo("+OK");
                Until.archived(place, 1 + round);
                node.stop();
                lists.add(list(place));
            }
            System.out.println("the writer resumed after " + resumes + ", and the list took " + lists);
            assertThat(List.of(resumes, lists))
                    .allSatisfy(
                            times -> assertThat(times.stream().sorted().toList().get(ROUNDS / 2))
                                    .isLessThan(LIMIT));
        }
    }

    private static Duration resume(NodeProcess node, String place) throws IOException {
        int logged = Files.readString(node.log()).length();
        long start = System.nanoTime();
        assertThat(node.ports().ask("CONFIG", "SET", "backup-to", place)).isEqualTo("+OK");
        await().atMost(Until.TIMEOUT)
                .until(() -> Files.readString(node.log()).substring(logged).contains("the log continues after"));
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private Duration list(String place) throws IOException, InterruptedException {
        Path output = Files.createTempFile(directory, "list", ".txt");
        long start = System.nanoTime();
        assertThat(Cli.start(output, SMALL_HEAP, "backup", "list", place).waitFor())
                .isZero();
        Duration time = Duration.ofNanos(System.nanoTime() - start);
        assertThat(Files.readAllLines(output)).hasSizeGreaterThan(4 * DAYS);
        return time;
    }
}

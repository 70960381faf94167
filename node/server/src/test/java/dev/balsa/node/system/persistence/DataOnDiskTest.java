package dev.balsa.node.system.persistence;

import static java.nio.file.attribute.PosixFilePermission.OTHERS_EXECUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.node.testkit.ReleasedDirectory;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who can read the files of a node, and what they keep. */
@Integration
class DataOnDiskTest {
    private static final String CARD = "4111-1111-1111-1111";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    @Test
    void a_rewrite_removes_deleted_values_from_the_logs_and_the_journal() throws Exception {
        LocalNode node = LocalNode.start(directory, "--groups", "3");
        try (RawClient client = RawClient.connect(node.port())) {
            await().atMost(TIMEOUT).until(() -> client.call("SET kept yes").equals("+OK"));
            await().atMost(TIMEOUT).until(() -> {
                for (int i = 0; i < 100; i++) {
                    client.send("SET", "card" + i, CARD);
                    client.send("DEL", "card" + i);
                }
                assertThat(client.replies(200)).containsOnly("+OK", ":1");
                return Files.exists(directory.resolve("journal"))
                        && !filesWith(CARD, directory.resolve("journal")).isEmpty();
            });
            assertThat(client.call("BGREWRITEAOF")).startsWith("+");
            await().atMost(TIMEOUT).until(() -> client.call("INFO persistence").contains("aof_rewrite_in_progress:0"));
            assertThat(client.call("INFO persistence")).contains("aof_last_bgrewrite_status:ok");
            // Files are deleted in the background.
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(filesWith(CARD, directory)).isEmpty());
            assertThat(client.call("SET later too")).isEqualTo("+OK");
        }
        node.stop();

        node = LocalNode.start(directory, "--groups", "3");
        try (RawClient client = RawClient.connect(node.port())) {
            await().atMost(TIMEOUT).until(() -> client.call("DBSIZE").equals(":2"));
        }
        node.stop();
    }

    @Test
    void other_users_cannot_read_a_log_or_a_snapshot_that_an_earlier_release_left_open() throws Exception {
        Path replica = ReleasedDirectory.oneGroup(directory).resolve("g0");
        Files.setPosixFilePermissions(replica, PosixFilePermissions.fromString("rwxr-xr-x"));
        LocalNode.start(directory).stop();
        assertThat(Files.getPosixFilePermissions(replica)).doesNotContain(OTHERS_EXECUTE);
    }

    private static List<Path> filesWith(String text, Path root) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    found.add(file);
                }
            }
        }
        return found;
    }
}

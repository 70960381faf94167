package dev.balsa.chaos.cluster;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.testkit.Integration;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process that exits spontaneously is distinguished from one that was killed. */
@Integration
class EndedTest {
    @TempDir
    Path directory;

    @Test
    void only_an_unrequested_exit_counts_as_a_crash() throws Exception {
        // A stand-in for a node that never exits spontaneously.
        ChildProcess killed = new ChildProcess(
                List.of("help"), directory.resolve("killed.log"), List.of("sh", "-c", "exec tail -f /dev/null"));
        killed.start();
        killed.kill();
        ChildProcess gone = new ChildProcess(List.of("no-such-command"), directory.resolve("gone.log"), List.of());
        gone.start();
        await().atMost(TIMEOUT).until(() -> !gone.ended().isEmpty());
        assertThat(gone.ended()).singleElement().satisfies(end -> {
            assertThat(end.status()).isEqualTo(2);
            assertThat(end.tail()).contains("no-such-command");
        });
        assertThat(killed.ended()).isEmpty();
        gone.mayHaveEnded();
        assertThat(gone.ended()).isEmpty();
    }
}

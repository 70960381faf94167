package dev.balsa.node.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.cli.Tool;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Changes of slots and groups that conflict or cannot proceed, on one node with three groups. */
@Integration
class ConflictingChangesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private LocalNode node;
    private RawClient client;

    @BeforeEach
    void start() throws IOException {
        node = LocalNode.start(directory, "--groups", "3", "--cluster-port", "" + Ports.free());
        client = RawClient.connect(node.port());
        client.socket().setSoTimeout(60_000);
        await().atMost(TIMEOUT).until(() -> client.call("DBSIZE").startsWith(":"));
        // Every change below moves slot 5061 or 15495, whose migration then outlasts the test.
        assertThat(client.call("SETRANGE bar 8000000 x")).isEqualTo(":8000001");
        assertThat(client.call("SETRANGE a 8000000 x")).isEqualTo(":8000001");
        assertThat(client.call("CONFIG SET move-bytes-per-second-max 64kb")).isEqualTo("+OK");
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        node.stop();
    }

    private String cluster(String line) {
        return Tool.at(node.port(), ("cluster " + line).split(" ", -1));
    }

    private void assertRefused(String line, String reason) {
        assertThat(cluster(line + " --dry-run")).startsWith("balsa: ").contains(reason);
        assertThat(cluster(line)).startsWith("balsa: ").contains(reason);
    }

    @Test
    void a_change_that_cannot_proceed_or_that_conflicts_is_refused_also_by_a_dry_run() throws IOException {
        assertThat(cluster("cancel --dry-run")).startsWith("nothing to do");

        assertRefused("replicas 2", "use an odd number");
        assertRefused("replicas none", "not a valid number of replicas");
        assertThat(client.call("CONFIG SET feed-max-bytes 1mb")).isEqualTo("+OK");
        assertRefused("replicas 1", "--full-replica NODE");
        assertThat(client.call("CONFIG SET feed-max-bytes 0")).isEqualTo("+OK");

        assertThat(cluster("move 5061 --to 1 --wait 1")).contains("0%, 0B of ", "1 slots remaining", "timeout");
        assertThat(cluster("move 5061 --to 1")).startsWith("1 slots are moving");
        assertRefused("move 3000-6000 --to 2", "on their way to group 1");
        assertRefused("groups 4", "a slot migration is in progress");
        assertRefused("replicas 1", "a slot migration is in progress");
        assertThat(cluster("cancel --dry-run")).hasLineCount(1);
    }

    @Nightly
    @Test
    void waiting_for_a_canceled_change_fails() throws Exception {
        for (String change : List.of("move 5061 --to 1", "groups 4")) {
            CompletableFuture<String> waiting =
                    CompletableFuture.supplyAsync(() -> cluster(change + " --wait 60"), Thread::startVirtualThread);
            await().atMost(TIMEOUT).until(() -> cluster("cancel --dry-run").contains("would keep"));
            cluster("cancel");
            assertThat(waiting.get()).contains("was canceled").doesNotContain("done;");
        }
    }

    @Nightly
    @RepeatedTest(8)
    void of_three_racing_changes_one_is_accepted() {
        List<CompletableFuture<String>> racing = Stream.of("groups 4", "groups 2", "move 5061 --to 2")
                .map(line -> CompletableFuture.supplyAsync(() -> cluster(line), Thread::startVirtualThread))
                .toList();

        List<String> output = racing.stream().map(CompletableFuture::join).toList();

        assertThat(output)
                .filteredOn(line -> line.contains("wait until that has finished"))
                .as("%s", output)
                .hasSize(2);
        // A refused migration is withdrawn.
        assertThat(cluster("cancel --dry-run").contains("group 2: 5061\n"))
                .isEqualTo(output.getLast().startsWith("1 slots are moving"));
    }
}

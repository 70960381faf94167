package dev.balsa.chaos.operations;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.testkit.ThreeNodes;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Chaos;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A node returns from a disk snapshot while the only other node with an acknowledged write is down. */
@Chaos
class DiskSnapshotTest extends ThreeNodes {
    /** A replica saves its contacts once for each peer after its start, and then with each new stamp. */
    private static final int SAVES_UNTIL_SEEN = 5;

    @Test
    void the_copy_is_recognized_and_rejoins_with_the_write() throws Exception {
        NodeProcess holder = cluster.node(1);
        NodeProcess restored = cluster.node(2);
        NodeProcess lagging = cluster.node(3);
        set(holder, "old");
        restored.stop();
        Path copy = directory.resolve("copy");
        assertThat(new ProcessBuilder("cp", "-a", restored.group(0).toString(), copy.toString())
                        .start()
                        .waitFor())
                .isZero();
        restored.start();
        Set<String> contacts = new HashSet<>();
        await().atMost(TIMEOUT).until(() -> {
            contacts.add(Files.readString(restored.group(0).resolve("contacts"), StandardCharsets.ISO_8859_1));
            return contacts.size() >= SAVES_UNTIL_SEEN;
        });
        lagging.stop();
        set(holder, "new");
        holder.kill();
        restored.kill();

        Files.move(restored.group(0), directory.resolve("current"));
        Files.move(copy, restored.group(0));
        restored.start();
        lagging.start();
        await().atMost(TIMEOUT).until(() -> Files.readString(restored.log()).contains("is an old copy"));

        holder.start();
        Until.allServe(cluster);
        Until.allAreSame(cluster);
        holder.kill();
        Until.serves(restored);
        assertThat(restored.ports().ask("GET", "balance")).contains("new");
    }

    private static void set(NodeProcess node, String value) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> node.ports().ask("SET", "balance", value).contains("OK"));
    }
}

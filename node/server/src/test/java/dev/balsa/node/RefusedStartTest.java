package dev.balsa.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.files.Directories;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.raft.RaftStartException;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A refused start changes no file, fails the same way when repeated, and succeeds once the cause is removed. */
@Integration
class RefusedStartTest {
    private static final int KEYS = 200;
    private static final List<String> OPTIONS = List.of(
            "--groups",
            "2",
            "--save",
            "",
            "--bind",
            "127.0.0.1",
            "--port",
            "" + Ports.free(),
            "--raft-port",
            "" + Ports.free());

    @TempDir
    static Path root;

    /** Copies the directory of a running node, which equals the state after kill -9: its logs rely on the journal. */
    @BeforeAll
    static void crash() throws Exception {
        LocalNode node = LocalNode.start(root.resolve("running"), OPTIONS.toArray(String[]::new));
        try (RawClient client = RawClient.connect(node.port())) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> client.call("DBSIZE").startsWith(":"));
            assertThat(client.call("MSET a 1 b 2")).isEqualTo("+OK");
            assertThat(client.call("BGREWRITEAOF")).startsWith("+");
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> Files.exists(find(root.resolve("running"), "g1/snapshots/snapshot_.*/manifest"))
                            && client.call("INFO persistence").contains("aof_rewrite_in_progress:0"));
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                for (int i = 0; i < KEYS; i++) {
                    client.send("SET", "k" + i, "v");
                }
                assertThat(client.replies(KEYS)).containsOnly("+OK");
                // Version 2 of the metadata marks a log that uses the journal.
                return Files.readAllBytes(root.resolve("running/g1/log/meta"))[8] == 2;
            });
            assertThat(new ProcessBuilder("cp", "-a", "running", "crashed")
                            .directory(root.toFile())
                            .start()
                            .waitFor())
                    .isZero();
        }
        node.stop();
        // The previous release leaves cluster version 2, which also has the journal.
        Files.writeString(root.resolve("crashed/level"), "2\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "remove journal",
                "flip journal/meta",
                "flip journal/0.*",
                "remove g1/identity",
                "flip g1/identity",
                "remove g1/votes",
                "flip g1/votes/votes",
                "remove g1/log",
                "remove g1/log/meta",
                "flip g1/log/meta",
                "flip g1/log/0.*",
                "flip g1/snapshots/snapshot_.*/dump.rdb",
                "remove g1/snapshots/snapshot_.*/manifest"
            })
    void changes_nothing(String damage, @TempDir Path scratch) throws Exception {
        Path directory = scratch.resolve("data");
        assertThat(new ProcessBuilder("cp", "-a", root.resolve("crashed").toString(), directory.toString())
                        .start()
                        .waitFor())
                .isZero();
        Path victim = find(directory, damage.split(" ", -1)[1]);
        boolean removes = damage.startsWith("remove");
        toggle(victim, removes, scratch.resolve("away"));
        Map<Path, String> before = files(directory);

        Throwable first = refusal(directory);
        assertThat(files(directory)).isEqualTo(before);
        assertThat(refusal(directory)).hasMessage(first.getMessage());

        toggle(victim, removes, scratch.resolve("away"));
        LocalNode node = LocalNode.start(directory, OPTIONS.toArray(String[]::new));
        try (RawClient client = RawClient.connect(node.port())) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> client.call("DBSIZE").equals(":" + (KEYS + 2)));
        }
        node.stop();
        Directories.remove(directory);
    }

    private static Throwable refusal(Path directory) {
        List<String> options = new ArrayList<>(OPTIONS);
        options.addAll(List.of("--dir", directory.toString()));
        Throwable thrown = catchThrowable(
                () -> NodeBuilder.start(NodeConfig.load(null, options)).close());
        assertThat(thrown).isInstanceOf(RaftStartException.class);
        return thrown;
    }

    /** Applies or reverts the damage. */
    private static void toggle(Path victim, boolean removes, Path away) throws IOException {
        if (removes) {
            Path _ = Files.exists(victim) ? Files.move(victim, away) : Files.move(away, victim);
            return;
        }
        try (RandomAccessFile file = new RandomAccessFile(victim.toFile(), "rw")) {
            file.seek(16);
            int value = file.read();
            file.seek(16);
            file.write(value ^ 1);
        }
    }

    private static Path find(Path directory, String pattern) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(file -> directory.relativize(file).toString().matches(pattern))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Any write changes the modification time, even a write of the same bytes. */
    private static Map<Path, String> files(Path directory) throws IOException {
        Map<Path, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.toList()) {
                files.put(file, Files.size(file) + " bytes at " + Files.getLastModifiedTime(file));
            }
        }
        return files;
    }
}

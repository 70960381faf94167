package dev.balsa.node.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.aof.RedisData;
import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.testkit.RawClient;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A tool stages more data than it has memory. */
class TemporaryTierTest {
    private static final int MEMORY_BYTES = 2 << 20;

    @TempDir
    private Path directory;

    @Test
    void an_append_only_file_is_replayed_in_bounded_memory_and_leaves_no_files() throws IOException {
        Path file = directory.resolve("appendonly.aof");
        String value = "v".repeat(1_000);
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            for (int i = 0; i < 15_000; i++) {
                out.write(RawClient.frame("APPEND", "k" + i % 5_000, value));
                out.write(RawClient.frame("RPUSH", "queue", value + i));
            }
        }

        try (Keyspace plain = new Keyspace(16, 1 << 30);
                Keyspace tiered = new Keyspace(16, 1 << 30)) {
            new TemporaryTier().attach(tiered, MEMORY_BYTES, file);
            RedisData.at(file).load(plain, RedisData.Listener.NONE);
            RedisData.at(file).load(tiered, RedisData.Listener.NONE);

            assertThat(tiered.heldBytes()).isLessThan(plain.heldBytes() / 4);
            assertThat(DataDigest.of(tiered.snapshot())).isEqualTo(DataDigest.of(plain.snapshot()));
            assertThat(files()).hasSize(2);
        }
        assertThat(files()).containsExactly(file);
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.toList();
        }
    }
}

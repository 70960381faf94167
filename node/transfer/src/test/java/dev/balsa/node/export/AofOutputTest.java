package dev.balsa.node.export;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.Keyspace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The preamble that precedes the commands. */
class AofOutputTest {
    @Test
    void a_preamble_of_what_was_read_is_one_that_redis_knows(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("appendonly.aof");
        try (Keyspace read = new Keyspace(1, 1 << 24);
                AofOutput out = new AofOutput(file)) {
            out.preamble(read, 1_700_000_000_000L);
            out.finish();
        }
        assertThat(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1))
                .startsWith("REDIS0010");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1 << 20})
    void a_rollback_withdraws_effects_that_are_buffered_or_written(int bytes, @TempDir Path directory)
            throws IOException {
        Path file = directory.resolve("appendonly.aof");
        try (AofOutput out = new AofOutput(file)) {
            out.command(0, 1).bulk("a");
            out.savepoint();
            out.command(1, 1).bulk(new byte[bytes]);
            out.command(1, 1).bulk("undone");
            out.rolledBack();
            out.command(1, 1).bulk("b");
            out.finish();
        }

        assertThat(Files.readString(file).replace("\r\n", " "))
                .isEqualTo("*2 $6 SELECT $1 0 *1 $1 a *2 $6 SELECT $1 1 *1 $1 b ");
    }
}

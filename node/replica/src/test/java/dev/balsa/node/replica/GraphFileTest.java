package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GraphFileTest {
    private static final byte[] CHUNK = {1, 2, 3};

    @TempDir
    Path directory;

    private GraphFile saved() throws IOException {
        GraphFile file = new GraphFile(directory.resolve("graphs"), 0);
        file.begin(7);
        file.append(CHUNK);
        file.commit();
        return file;
    }

    @Test
    void a_damaged_chunk_is_reported_once() throws IOException {
        GraphFile file = saved();
        byte[] bytes = Files.readAllBytes(file.path());
        bytes[bytes.length - 1] ^= 1;
        Files.write(file.path(), bytes);

        assertThatThrownBy(() -> file.read(GraphFile.START)).hasMessageContaining("is damaged");
        assertThat(file.logMillis()).isNull();
    }

    @Test
    void a_copy_that_would_use_the_reserve_leaves_only_the_earlier_one() throws IOException {
        GraphFile file = new GraphFile(saved().path(), Long.MAX_VALUE);

        assertThatThrownBy(() -> file.begin(8)).hasMessageContaining("disk-reserve-bytes");
        assertThat(directory.toFile().list()).containsExactly("graphs");
        assertThat(file.logMillis()).isEqualTo(7);
        assertThat(file.read(GraphFile.START)).isEqualTo(CHUNK);
        assertThat(file.read(GraphFile.after(GraphFile.START, CHUNK))).isNull();
    }
}

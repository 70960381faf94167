package dev.balsa.node.source;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A spool returns exactly the bytes written, whether the reader or the writer is faster. */
class SpoolTest {
    private static final int TURNS = 400;
    private static final int MOST = 300_000;
    private static final long BEGIN = 77;

    @TempDir
    private Path directory;

    @Test
    void a_fast_and_a_slow_reader_get_every_byte_once() throws Exception {
        Random random = new Random(Seed.of(SpoolTest.class));
        byte[] bytes = new byte[MOST];
        long written = BEGIN;
        long read = BEGIN;
        try (Spool spool = new Spool(directory, BEGIN)) {
            for (int turn = 0; turn < TURNS; turn++) {
                // The reader and the writer take turns being faster.
                int writes = turn / 50 % 2 == 0 ? 1 : random.nextInt(4);
                for (int i = 0; i < writes; i++) {
                    int length = 1 + random.nextInt(MOST);
                    for (int j = 0; j < length; j++) {
                        bytes[j] = value(written + j);
                    }
                    spool.add(bytes, length);
                    written += length;
                }
                for (int i = 0; i < 2; i++) {
                    int count = spool.read(read, bytes, 0, 0);
                    for (int j = 0; j < count; j++) {
                        if (bytes[j] != value(read + j)) {
                            throw new AssertionError("byte " + (read + j));
                        }
                    }
                    read += count;
                }
            }
            spool.end(new IOException("the source is gone"));
            while (read < written) {
                read += spool.read(read, bytes, 0, 0);
            }
            long end = read;
            assertThatThrownBy(() -> spool.read(end, bytes, 0, 0)).hasMessage("the source is gone");
        }
    }

    private static byte value(long at) {
        return (byte) (at * 31 >> 5);
    }
}

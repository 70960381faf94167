package dev.balsa.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.history.Edn;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Decoding of large values into their pieces. */
class PieceTest {
    private static byte[] bytes(Piece... pieces) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (Piece piece : pieces) {
            piece.writeTo(all);
        }
        return all.toByteArray();
    }

    private static String seen(byte[]... values) throws IOException {
        Piece.Reader reader = new Piece.Reader();
        for (byte[] value : values) {
            reader.take(new ByteArrayInputStream(value), value.length);
        }
        return Edn.write(reader.value());
    }

    @Test
    void pieces_are_known_by_their_bytes() throws IOException {
        assertThat(new Piece(3, 5).length()).isEqualTo(bytes(new Piece(3, 5)).length);
        assertThat(seen(bytes(new Piece(3, 5), new Piece(4, 1)), bytes(new Piece(5, 2))))
                .isEqualTo("[[3 0 5] [4 0 1] [5 0 2]]");
        assertThat(seen(new byte[3 * Piece.BLOCK_BYTES])).isEqualTo("[[0 0 3]]");
        assertThat(seen()).isEqualTo("[]");
    }

    @Test
    void missing_moved_or_changed_data_is_detected() throws IOException {
        byte[] whole = bytes(new Piece(3, 4));
        byte[] changed = whole.clone();
        changed[Piece.BLOCK_BYTES + 100] ^= 1;
        assertThat(seen(changed)).isEqualTo("[[3 0 1] [-1 0 1] [3 2 2]]");
        assertThat(seen(Arrays.copyOf(whole, whole.length - 1))).isEqualTo("[[3 0 3] [-1 0 1]]");
        assertThat(seen(Arrays.copyOfRange(whole, Piece.BLOCK_BYTES, whole.length)))
                .isEqualTo("[[3 1 3]]");
    }
}

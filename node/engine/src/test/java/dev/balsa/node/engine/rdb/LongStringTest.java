package dev.balsa.node.engine.rdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.MemoryAccount;
import dev.balsa.testkit.Seed;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Long strings are read without a copy on the heap. */
class LongStringTest {
    private final Random random = new Random(Seed.of(LongStringTest.class));

    @Test
    void both_expanders_agree_on_valid_and_damaged_data() {
        for (int round = 0; round < 500; round++) {
            byte[] plain = compressible(2_000);
            byte[] packed = new byte[plain.length];
            int length = new Lzf().compress(plain, plain.length, packed);
            if (round % 2 == 0) {
                packed[random.nextInt(length)] = (byte) random.nextInt();
            }
            MemorySegment in = MemorySegment.ofArray(packed).asSlice(0, length);

            boolean valid = Lzf.expand(packed, 0, length, plain, plain.length);

            assertThat(Lzf.expandedLength(in) == plain.length).isEqualTo(valid);
            if (valid) {
                byte[] expanded = new byte[plain.length];
                Lzf.expand(in, MemorySegment.ofArray(expanded));
                assertThat(expanded).isEqualTo(plain);
            }
        }
    }

    @Test
    void a_compressed_string_above_the_heap_budget_is_restored() {
        byte[] plain = compressible(2 << 20);
        byte[] packed = new byte[plain.length];
        int length = new Lzf().compress(plain, plain.length, packed);
        byte[] payload = Objects.requireNonNull(DumpPayload.limited(RdbFormat.TYPE_STRING, Integer.MAX_VALUE, out -> {
            out.writeByte(RdbFormat.ENCODED | RdbFormat.ENCODED_LZF);
            out.writeLength(length);
            out.writeLength(plain.length);
            out.writeBytes(packed, length);
        }));
        byte[] key = {'k'};
        try (Keyspace keyspace = new Keyspace(1, 64 << 20)) {
            keyspace.account(new MemoryAccount(() -> Long.MAX_VALUE, () -> 1 << 20));
            Database db = keyspace.database(0);

            assertThat(DumpPayload.restore(payload, 0, payload.length, db, key, 0))
                    .isEqualTo(DumpPayload.Restored.DONE);

            long ref = db.find(key, 0, 1);
            assertThat(db.segment()
                            .asSlice(db.valueOffset(ref), db.valueLength(ref))
                            .mismatch(MemorySegment.ofArray(plain)))
                    .isEqualTo(-1);
        }
    }

    private byte[] compressible(int length) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i += random.nextInt(30)) {
            bytes[i] = (byte) random.nextInt();
        }
        return bytes;
    }
}

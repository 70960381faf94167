package dev.balsa.proto.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Seed;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReplySpoolTest implements ReplySpool.Memory {
    private long available = Long.MAX_VALUE;
    private long reserved;

    @Override
    public boolean tryReserve(long bytes) {
        boolean fits = reserved + bytes <= available;
        reserved += fits ? bytes : 0;
        return fits;
    }

    @Override
    public void release(long bytes) {
        reserved -= bytes;
    }

    @Test
    void a_spooled_reply_equals_one_on_the_heap() {
        Random seeds = new Random(Seed.of(ReplySpoolTest.class));
        for (int round = 0; round < 500; round++) {
            long seed = seeds.nextLong();
            RespWriter plain = new RespWriter(32);
            RespWriter spooling = new RespWriter(32).limit(400);
            spooling.spoolTo(this, 100);
            for (RespWriter out : List.of(plain, spooling)) {
                write(out, new Random(seed), 4);
                out.bulk("x".repeat(500));
            }

            RespWriter sent = new RespWriter(32);
            try (ReplySpool spool = Objects.requireNonNull(spooling.takeSpool())) {
                while (spool.next(sent, 1 + seeds.nextInt(200))) {}
            }

            assertThat(sent.copy()).isEqualTo(plain.copy());
            assertThat(spooling.array()).hasSizeLessThan(400);
            assertThat(reserved).isZero();
        }
    }

    @Test
    void a_reply_without_memory_is_lost_and_releases_its_spool() {
        available = 1_000;
        RespWriter out = new RespWriter(32).limit(400);
        out.spoolTo(this, 100);

        int mark = out.arrayLater();
        for (int i = 0; i < 100; i++) {
            out.bulk("x".repeat(3 * i));
        }
        out.arrayLength(mark, 100);

        assertThat(out.takeSpool()).isNull();
        assertThat(out.isLost()).isTrue();
        assertThat(reserved).isZero();
    }

    private static void write(RespWriter out, Random random, int depth) {
        int start = out.length();
        int mark = out.arrayLater();
        int count = random.nextInt(6);
        for (int i = 0; i < count; i++) {
            byte[] bytes = new byte[random.nextInt(random.nextBoolean() ? 30 : 300)];
            random.nextBytes(bytes);
            switch (random.nextInt(depth == 0 ? 4 : 7)) {
                case 0 -> out.integer(random.nextLong());
                case 1 -> out.bulk(bytes);
                case 2 -> out.bulk(MemorySegment.ofArray(bytes), 0, bytes.length);
                case 3 -> out.raw(bytes, 0, bytes.length);
                default -> write(out, random, depth - 1);
            }
        }
        out.arrayLength(mark, count);
        switch (random.nextInt(6)) {
            case 0 -> out.truncate(start);
            case 1 -> out.insert(start, new byte[] {'+', '\r', '\n'});
            default -> {}
        }
    }
}

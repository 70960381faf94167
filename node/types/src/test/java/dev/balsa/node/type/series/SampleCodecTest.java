package dev.balsa.node.type.series;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Seed;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SampleCodecTest {
    private static final int SAMPLES = 20_000;
    private static final List<Double> EXTREMES = List.of(
            0.0, -0.0, Double.NaN, Double.MIN_VALUE, Double.MAX_VALUE, Double.NEGATIVE_INFINITY, 1e15, 1e15 - 1, 1e-15);

    private final Random random = new Random(Seed.of(SampleCodecTest.class));
    private final byte[] bytes = new byte[SAMPLES * SampleCodec.SAMPLE_MAX_BYTES + SampleCodec.SLACK_BYTES];
    private final MemorySegment memory = MemorySegment.ofArray(bytes);

    private double valueAfter(double previous) {
        return switch (random.nextInt(5)) {
            case 0 -> previous;
            case 1 -> EXTREMES.get(random.nextInt(EXTREMES.size()));
            case 2 -> random.nextGaussian() * Math.pow(10, random.nextInt(-300, 300));
            default -> (random.nextLong() >> random.nextInt(10, 64)) / Math.pow(10, random.nextInt(17));
        };
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void every_sample_returns_bit_for_bit_and_within_its_room(boolean isCompressed) {
        long[] times = random.longs(SAMPLES)
                .map(bits -> bits >>> random.nextInt(1, 64))
                .sorted()
                .toArray();
        double[] values = new double[SAMPLES];
        random.nextBytes(bytes);
        SampleCodec writer = new SampleCodec(memory, isCompressed).begin(times[0]);
        for (int i = 0; i < SAMPLES; i++) {
            values[i] = valueAfter(values[Math.max(0, i - 1)]);
            int before = writer.bytes();
            writer.write(0, times[i], values[i]);
            assertThat(writer.bytes() - before).isLessThanOrEqualTo(SampleCodec.SAMPLE_MAX_BYTES);
        }

        SampleCodec reader = new SampleCodec(memory, isCompressed).begin(times[0]);
        for (int i = 0; i < SAMPLES; i++) {
            reader.read(0);
            assertThat(reader.time()).isEqualTo(times[i]);
            assertThat(Double.doubleToLongBits(reader.value())).isEqualTo(Double.doubleToLongBits(values[i]));
        }
        assertThat(reader.bytes()).isEqualTo(writer.bytes());
    }

    @Test
    void no_bytes_make_the_reader_leave_the_room_of_a_sample() {
        for (int i = 0; i < bytes.length; i++) {
            // The long forms begin with ones.
            bytes[i] = (byte) random.ints(3).reduce(0, (a, b) -> a | b);
        }
        SampleCodec reader = new SampleCodec(memory, true).begin(0);
        for (int i = 0; i < SAMPLES; i++) {
            int before = reader.bytes();
            reader.read(0);
            assertThat(reader.bytes() - before).isLessThanOrEqualTo(SampleCodec.SAMPLE_MAX_BYTES);
        }
    }
}

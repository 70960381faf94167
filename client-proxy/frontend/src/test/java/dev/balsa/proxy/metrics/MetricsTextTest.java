package dev.balsa.proxy.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proxy.latency.LatencyBuckets;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetricsTextTest {
    private final MetricsText text = new MetricsText();

    @Test
    void a_family_is_described_once_and_labels_are_escaped() {
        text.begin(new Metric.Family("gauge", "a_bytes", "One\nline."))
                .sample(1L << 40, "kind", "a\"b\\c\n")
                .sample(0.5, "x", "1", "y", "2");
        text.all(List.of(Metric.counter("b_total", "Both.", of -> of)), 3);
        assertThat(text).hasToString("""
                # HELP a_bytes One\\nline.
                # TYPE a_bytes gauge
                a_bytes{kind="a\\"b\\\\c\\n"} 1099511627776
                a_bytes{x="1",y="2"} 0.5
                # HELP b_total Both.
                # TYPE b_total counter
                b_total 3
                """);
    }

    @Test
    void a_histogram_counts_up_to_each_bound_and_all() {
        LatencyBuckets durations = new LatencyBuckets();
        durations.record(60_000);
        durations.record(400_000_000);
        durations.record(60_000_000_000L);
        text.begin(new Metric.Family("histogram", "a_seconds", "Took.")).histogram(durations, "cmd", "get");
        assertThat(text.toString().lines())
                .contains(
                        "# TYPE a_seconds histogram",
                        "a_seconds_bucket{cmd=\"get\",le=\"5.0E-5\"} 0",
                        "a_seconds_bucket{cmd=\"get\",le=\"1.0E-4\"} 1",
                        "a_seconds_bucket{cmd=\"get\",le=\"0.1\"} 1",
                        "a_seconds_bucket{cmd=\"get\",le=\"0.5\"} 2",
                        "a_seconds_bucket{cmd=\"get\",le=\"10\"} 2",
                        "a_seconds_bucket{cmd=\"get\",le=\"+Inf\"} 3",
                        "a_seconds_count{cmd=\"get\"} 3");
        assertThat(durations.seconds()).isBetween(57.0, 64.0);
    }

    @Test
    void a_label_from_bytes_is_encoded_once_and_stays_distinct() {
        assertThat(MetricsText.label("grün:".getBytes(StandardCharsets.UTF_8))).isEqualTo("grün:");
        assertThat(MetricsText.label(new byte[] {'a', (byte) 0xff, ':'})).isEqualTo("a\\xff:");
        assertThat(MetricsText.label("a\\xff:".getBytes(StandardCharsets.UTF_8)))
                .isEqualTo("a\\x5cxff:");
    }
}

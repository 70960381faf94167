package dev.balsa.proxy.metrics;

import dev.balsa.proxy.latency.LatencyBuckets;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;

/**
 * Builds the Prometheus text exposition format (0.0.4). The header of a family precedes its samples. Owned by one
 * thread.
 */
public final class MetricsText {
    private static final long[] BOUNDS_NANOS = {
        50_000,
        100_000,
        500_000,
        1_000_000,
        5_000_000,
        10_000_000,
        50_000_000,
        100_000_000,
        500_000_000,
        1_000_000_000,
        5_000_000_000L,
        10_000_000_000L
    };

    private final StringBuilder text = new StringBuilder(16_384);
    private String family = "";

    /** Begins a family: its samples follow. */
    MetricsText begin(Metric.Family next) {
        family = next.name();
        text.append("# HELP ").append(family).append(' ');
        escape(next.help(), false);
        text.append("\n# TYPE ").append(family).append(' ').append(next.type()).append('\n');
        return this;
    }

    public <S> void all(List<Metric<S>> table, S source) {
        table.forEach(figure -> figure.metrics(source, this));
    }

    /** Writes one family for each metric, with one sample for each item. */
    public <T> void each(List<Metric<T>> table, List<T> things, Function<T, String[]> labels) {
        for (Metric<T> figure : table) {
            for (Metric.Family next : figure.families()) {
                begin(next);
                for (T thing : things) {
                    Object value = figure.value(thing);
                    if (value != null) {
                        value(value, labels.apply(thing));
                    }
                }
            }
        }
    }

    /** @param value a number, a boolean or a histogram */
    MetricsText value(Object value, String... labels) {
        return switch (value) {
            case Number number -> sample(number, labels);
            case Boolean truth -> sample(truth ? 1 : 0, labels);
            case LatencyBuckets durations -> histogram(durations, labels);
            default -> throw new IllegalArgumentException(family + " cannot be " + value);
        };
    }

    /**
     * Writes one sample of the current family.
     *
     * @param labels alternating names and values. Values must not come from clients, because each distinct value
     *     creates a permanent series
     */
    public MetricsText sample(Number value, String... labels) {
        return sample("", value, labels);
    }

    /** Writes one histogram of the current family, in twelve buckets from 50 µs to 10 s. */
    public MetricsText histogram(LatencyBuckets durations, String... labels) {
        String[] bounded = Arrays.copyOf(labels, labels.length + 2);
        bounded[labels.length] = "le";
        for (long nanos : BOUNDS_NANOS) {
            bounded[labels.length + 1] = number(nanos / 1e9);
            sample("_bucket", durations.atMost(nanos), bounded);
        }
        long all = durations.atMost(Long.MAX_VALUE);
        bounded[labels.length + 1] = "+Inf";
        sample("_bucket", all, bounded);
        sample("_sum", durations.seconds(), labels);
        return sample("_count", all, labels);
    }

    private MetricsText sample(String suffix, Number value, String... labels) {
        text.append(family).append(suffix);
        for (int i = 0; i < labels.length; i += 2) {
            text.append(i == 0 ? '{' : ',').append(labels[i]).append("=\"");
            escape(labels[i + 1], true);
            text.append('"');
        }
        text.append(labels.length == 0 ? " " : "} ").append(number(value)).append('\n');
        return this;
    }

    /**
     * Converts bytes to a label value. UTF-8 is kept as text; in anything else, bytes other than printable ASCII become
     * {@code \x00}. Different bytes give different values, because a duplicate series would fail the scrape.
     */
    public static String label(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (!text.contains("\\x") && Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))) {
            return text;
        }
        StringBuilder escaped = new StringBuilder();
        for (byte b : bytes) {
            boolean printable = b >= ' ' && b < 127 && b != '\\';
            escaped.append(
                    printable ? Character.toString(b) : "\\x" + HexFormat.of().toHexDigits(b));
        }
        return escaped.toString();
    }

    private static String number(Number value) {
        double exact = value.doubleValue();
        return exact == value.longValue() ? Long.toString(value.longValue()) : Double.toString(exact);
    }

    private void escape(String value, boolean quoted) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            switch (c) {
                case '\\' -> text.append("\\\\");
                case '\n' -> text.append("\\n");
                case '"' -> text.append(quoted ? "\\\"" : "\"");
                default -> text.append(c);
            }
        }
    }

    @Override
    public String toString() {
        return text.toString();
    }
}

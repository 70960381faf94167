package dev.balsa.proxy.metrics;

import dev.balsa.proxy.latency.LatencyBuckets;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a metric: its INFO name, its Prometheus name, and the function that reads it. Either name may be
 * absent. A null value is omitted. Immutable.
 *
 * @param <S> the source of the value: a frontend, a node or a group
 */
public final class Metric<S> {
    private final InfoName<S> name;
    private final Function<S, ? extends @Nullable Object> value;
    private final BiConsumer<S, InfoText> info;
    private final List<Family> families;
    private final BiConsumer<S, MetricsText> metrics;

    /** The metadata that precedes the samples of a Prometheus metric family. */
    public record Family(String type, String name, String help) {}

    Metric(
            InfoName<S> name,
            Function<S, ? extends @Nullable Object> value,
            BiConsumer<S, InfoText> info,
            List<Family> families,
            BiConsumer<S, MetricsText> metrics) {
        this.name = name;
        this.value = value;
        this.info = info;
        this.families = families;
        this.metrics = metrics;
    }

    /** Returns a Prometheus-only gauge. The value is a number or a boolean (1 or 0). */
    public static <S> Metric<S> gauge(String name, String help, Function<S, ? extends @Nullable Object> value) {
        return InfoName.<S>none().read(value).gauge(name, help);
    }

    /** Returns a Prometheus-only counter. It increases until the process exits or the statistics are reset. */
    public static <S> Metric<S> counter(String name, String help, Function<S, ? extends @Nullable Object> value) {
        return InfoName.<S>none().read(value).counter(name, help);
    }

    /** Returns a Prometheus-only histogram of durations in seconds. */
    public static <S> Metric<S> histogram(String name, String help, Function<S, LatencyBuckets> value) {
        return InfoName.<S>none().read(value).called(new Family("histogram", name, help));
    }

    /** Returns a Prometheus family of labelled gauges, which {@code samples} writes. */
    public static <S> Metric<S> gauges(String name, String help, BiConsumer<S, MetricsText> samples) {
        return labelled(new Family("gauge", name, help), samples);
    }

    /** Like {@link #gauges}, for counters. */
    public static <S> Metric<S> counters(String name, String help, BiConsumer<S, MetricsText> samples) {
        return labelled(new Family("counter", name, help), samples);
    }

    /** Like {@link #gauges}, for histograms of durations. */
    public static <S> Metric<S> histograms(String name, String help, BiConsumer<S, MetricsText> samples) {
        return labelled(new Family("histogram", name, help), samples);
    }

    private static <S> Metric<S> labelled(Family family, BiConsumer<S, MetricsText> samples) {
        return new Metric<>(
                InfoName.none(),
                source -> null,
                (source, text) -> {},
                List.of(family),
                (source, text) -> samples.accept(source, text.begin(family)));
    }

    /** Returns this metric, also exported to Prometheus as a gauge. */
    public Metric<S> gauge(String metric, String help) {
        return called(new Family("gauge", metric, help));
    }

    /** Returns this metric, also exported to Prometheus as a counter. */
    public Metric<S> counter(String metric, String help) {
        return called(new Family("counter", metric, help));
    }

    private Metric<S> called(Family now) {
        return new Metric<>(name, value, info, List.of(now), (source, text) -> {
            Object found = value.apply(source);
            if (found != null) {
                text.begin(now).value(found);
            }
        });
    }

    /** Adapts this metric to another type of source. */
    public <R> Metric<R> from(Function<R, S> source) {
        return new Metric<>(
                new InfoName<>(name.section(), name.field()),
                other -> value.apply(source.apply(other)),
                (other, text) -> info.accept(source.apply(other), text),
                families,
                (other, text) -> metrics.accept(source.apply(other), text));
    }

    public InfoName<S> name() {
        return name;
    }

    /** Returns the current value, or null if there is none. */
    public @Nullable Object value(S source) {
        return value.apply(source);
    }

    /** Returns the value as INFO formats it. */
    public String text(S source) {
        InfoText text = new InfoText();
        info.accept(source, text);
        return text.toString().substring(name.field().length() + 1).stripTrailing();
    }

    /** Writes the INFO lines, if the metric has an INFO name. */
    public void info(S source, InfoText text) {
        info.accept(source, text);
    }

    /** Writes the Prometheus families, if the metric has a Prometheus name. */
    public void metrics(S source, MetricsText text) {
        metrics.accept(source, text);
    }

    /** Returns the Prometheus families that this row writes. */
    public List<Family> families() {
        return families;
    }
}

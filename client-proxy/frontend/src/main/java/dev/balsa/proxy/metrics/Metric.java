package dev.balsa.proxy.metrics;

import dev.balsa.proxy.latency.LatencyBuckets;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A row in a table of figures: what INFO and Prometheus call it, and where it is read. Some have only one of both
 * names. A value that is null is left out. Immutable.
 *
 * @param <S> what it is read from: a frontend, a node, a group
 */
public final class Metric<S> {
    private final InfoName<S> name;
    private final Function<S, ? extends @Nullable Object> value;
    private final BiConsumer<S, InfoText> info;
    private final @Nullable Family family;
    private final BiConsumer<S, MetricsText> metrics;

    /** What Prometheus is told of figures before their values. */
    record Family(String type, String name, String help) {}

    Metric(InfoName<S> name, Function<S, ? extends @Nullable Object> value, BiConsumer<S, InfoText> info,
            @Nullable Family family, BiConsumer<S, MetricsText> metrics) {
        this.name = name;
        this.value = value;
        this.info = info;
        this.family = family;
        this.metrics = metrics;
    }

    /** One for Prometheus alone, that goes up and down. The value is a number or true, which is 1, or false. */
    public static <S> Metric<S> gauge(String name, String help, Function<S, ? extends @Nullable Object> value) {
        return InfoName.<S>none().read(value).gauge(name, help);
    }

    /** One for Prometheus alone, that only grows, until the process ends or is told to forget. */
    public static <S> Metric<S> counter(String name, String help, Function<S, ? extends @Nullable Object> value) {
        return InfoName.<S>none().read(value).counter(name, help);
    }

    /** Durations for Prometheus, in seconds. */
    public static <S> Metric<S> histogram(String name, String help, Function<S, LatencyBuckets> value) {
        return InfoName.<S>none().read(value).called(new Family("histogram", name, help));
    }

    /** Several of one name for Prometheus, with labels: {@code samples} writes them. */
    public static <S> Metric<S> gauges(String name, String help, BiConsumer<S, MetricsText> samples) {
        return labelled(new Family("gauge", name, help), samples);
    }

    /** As {@link #gauges}, of figures that only grow. */
    public static <S> Metric<S> counters(String name, String help, BiConsumer<S, MetricsText> samples) {
        return labelled(new Family("counter", name, help), samples);
    }

    /** As {@link #gauges}, of durations. */
    public static <S> Metric<S> histograms(String name, String help, BiConsumer<S, MetricsText> samples) {
        return labelled(new Family("histogram", name, help), samples);
    }

    private static <S> Metric<S> labelled(Family family, BiConsumer<S, MetricsText> samples) {
        return new Metric<>(InfoName.none(), source -> null, (source, text) -> {}, null,
                (source, text) -> samples.accept(source, text.begin(family)));
    }

    /** What Prometheus calls it, too: it goes up and down. */
    public Metric<S> gauge(String metric, String help) {
        return called(new Family("gauge", metric, help));
    }

    /** What Prometheus calls it, too: it only grows. */
    public Metric<S> counter(String metric, String help) {
        return called(new Family("counter", metric, help));
    }

    private Metric<S> called(Family now) {
        return new Metric<>(name, value, info, now, (source, text) -> {
            Object found = value.apply(source);
            if (found != null) {
                text.begin(now).value(found);
            }
        });
    }

    /** The same figure for whoever has a source of it. */
    public <R> Metric<R> from(Function<R, S> source) {
        return new Metric<>(new InfoName<>(name.section(), name.field(), name.status()),
                other -> value.apply(source.apply(other)),
                (other, text) -> info.accept(source.apply(other), text), family,
                (other, text) -> metrics.accept(source.apply(other), text));
    }

    public InfoName<S> name() {
        return name;
    }

    /** Null: there is none now. */
    public @Nullable Object value(S source) {
        return value.apply(source);
    }

    /** Its value as INFO writes it. */
    public String text(S source) {
        InfoText text = new InfoText();
        info.accept(source, text);
        return text.toString().substring(name.field().length() + 1).stripTrailing();
    }

    /** Writes its lines for INFO, if it has a name there. */
    public void info(S source, InfoText text) {
        info.accept(source, text);
    }

    /** Writes its families for Prometheus, if it has a name there. */
    public void metrics(S source, MetricsText text) {
        metrics.accept(source, text);
    }

    @Nullable Family family() {
        return family;
    }
}

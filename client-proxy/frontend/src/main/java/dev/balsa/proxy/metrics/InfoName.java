package dev.balsa.proxy.metrics;

import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The INFO name of a {@link Metric}, and the first step in building one. The next call selects the INFO format, and
 * {@code gauge} or {@code counter} then adds the Prometheus name. Immutable.
 *
 * @param section the section title; empty for a field within a line, see {@link #each}
 */
public record InfoName<S>(String section, String field) {

    static <S> InfoName<S> none() {
        return new InfoName<>("", "");
    }

    /** Formats the value as an integer. */
    public Metric<S> number(Function<S, ? extends @Nullable Number> value) {
        return written(value, (now, text) -> text.field(field, now.longValue()));
    }

    /** Formats the value in bytes, and adds a human-readable line. */
    public Metric<S> bytes(Function<S, ? extends @Nullable Number> value) {
        return written(value, (now, text) -> text.bytes(field, now.longValue()));
    }

    /** @param format such as {@code %.2f} */
    public Metric<S> decimal(String format, Function<S, ? extends @Nullable Number> value) {
        return written(value, (now, text) -> text.field(field, String.format(Locale.ROOT, format, now.doubleValue())));
    }

    /** Formats true as 1 and false as 0. */
    public Metric<S> flag(Function<S, @Nullable Boolean> value) {
        return word("1", "0", value);
    }

    /** Formats true and false as the given words; Prometheus gets 1 and 0. */
    public Metric<S> word(String yes, String no, Function<S, @Nullable Boolean> value) {
        return written(value, (now, text) -> text.field(field, now ? yes : no));
    }

    public Metric<S> text(Function<S, @Nullable String> value) {
        return written(value, (now, text) -> text.field(field, now));
    }

    /** Formats the value with {@code form}, which may write several lines. */
    public <V> Metric<S> written(Function<S, ? extends @Nullable V> value, BiConsumer<V, InfoText> form) {
        return new Metric<>(
                this,
                value,
                (source, text) -> {
                    V now = value.apply(source);
                    if (now != null) {
                        form.accept(now, text);
                    }
                },
                List.of(),
                (source, text) -> {});
    }

    Metric<S> read(Function<S, ? extends @Nullable Object> value) {
        return new Metric<>(this, value, (source, text) -> {}, List.of(), (source, text) -> {});
    }

    /**
     * Writes one line of metrics for each item, such as a command. For Prometheus each metric is a family, and a label
     * identifies the item.
     *
     * @param name returns an item's name, which is the suffix of the line's name and the value of the label
     */
    public <T> Metric<S> each(
            Function<S, List<T>> all, String label, Function<T, String> name, List<Metric<T>> figures) {
        return each(all, label, name, figures, figures);
    }

    /** @param line the metrics in the order in which they appear in the line */
    public <T> Metric<S> each(
            Function<S, List<T>> all,
            String label,
            Function<T, String> name,
            List<Metric<T>> figures,
            List<Metric<T>> line) {
        return new Metric<>(
                this,
                all,
                (source, text) -> all.apply(source)
                        .forEach(one -> text.line(
                                field + name.apply(one), parts -> line.forEach(figure -> figure.info(one, parts)))),
                figures.stream().flatMap(figure -> figure.families().stream()).toList(),
                (source, text) -> text.each(figures, all.apply(source), one -> new String[] {label, name.apply(one)}));
    }
}

package dev.balsa.proxy.metrics;

import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What INFO calls a {@link Metric}; how the value is written there follows, and then, for Prometheus, {@code gauge} or
 * {@code counter}. Immutable.
 *
 * @param section its title; empty: a part of a line, see {@link #each}
 * @param status what BALSA STATUS calls it; empty: it has none
 */
public record InfoName<S>(String section, String field, String status) {
    public InfoName(String section, String field) {
        this(section, field, "");
    }

    static <S> InfoName<S> none() {
        return new InfoName<>("", "");
    }

    /** Without a decimal point. */
    public Metric<S> number(Function<S, ? extends @Nullable Number> value) {
        return written(value, (now, text) -> text.field(field, now.longValue()));
    }

    /** With a second line for people. */
    public Metric<S> bytes(Function<S, ? extends @Nullable Number> value) {
        return written(value, (now, text) -> text.bytes(field, now.longValue()));
    }

    /** @param format such as {@code %.2f} */
    public Metric<S> decimal(String format, Function<S, ? extends @Nullable Number> value) {
        return written(value,
                (now, text) -> text.field(field, String.format(Locale.ROOT, format, now.doubleValue())));
    }

    /** True is 1 and false is 0. */
    public Metric<S> flag(Function<S, @Nullable Boolean> value) {
        return word("1", "0", value);
    }

    /** A word for true and one for false; Prometheus has 1 and 0. */
    public Metric<S> word(String yes, String no, Function<S, @Nullable Boolean> value) {
        return written(value, (now, text) -> text.field(field, now ? yes : no));
    }

    public Metric<S> text(Function<S, @Nullable String> value) {
        return written(value, (now, text) -> text.field(field, now));
    }

    /** Lines as {@code form} writes them. */
    public <V> Metric<S> written(Function<S, ? extends @Nullable V> value, BiConsumer<V, InfoText> form) {
        return new Metric<>(this, value, (source, text) -> {
            V now = value.apply(source);
            if (now != null) {
                form.accept(now, text);
            }
        }, null, (source, text) -> {});
    }

    Metric<S> read(Function<S, ? extends @Nullable Object> value) {
        return new Metric<>(this, value, (source, text) -> {}, null, (source, text) -> {});
    }

    /**
     * A line for each of several things, such as commands, with the figures that each has. For Prometheus each figure
     * is a family, and the things have a label.
     *
     * @param name of one, which ends the line's name and is the label's value
     */
    public <T> Metric<S> each(Function<S, List<T>> all, String label, Function<T, String> name,
            List<Metric<T>> figures) {
        return each(all, label, name, figures, figures);
    }

    /** @param line the figures in the order that the line has them in */
    public <T> Metric<S> each(Function<S, List<T>> all, String label, Function<T, String> name,
            List<Metric<T>> figures, List<Metric<T>> line) {
        return new Metric<>(this, all,
                (source, text) -> all.apply(source).forEach(one -> text.line(field + name.apply(one),
                        parts -> line.forEach(figure -> figure.info(one, parts)))),
                null,
                (source, text) -> text.each(figures, all.apply(source), one -> new String[] {label, name.apply(one)}));
    }
}

package dev.balsa.node.command.series;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.type.series.Links;
import dev.balsa.node.type.series.Rule;
import dev.balsa.node.type.series.SampleCursor;
import dev.balsa.node.type.series.Series;
import dev.balsa.proto.series.Accumulator;
import dev.balsa.proto.series.Aggregator;
import dev.balsa.proto.series.Buckets;
import dev.balsa.proto.series.Sample;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/*
 * The open bucket of a rule is that of the newest sample. A sample in a later bucket closes it, and its result is
 * written to the destination. A late sample or a deletion computes the affected buckets again from the source.
 */
/** Applies the rules of one source to a change of its samples. Used once. */
final class Downsampler {
    private final Call call;
    private final String source;

    /** False while a slot migration repeats commands here. The destination arrives with their effects. */
    private final boolean writes;

    private Downsampler(Call call, String source, boolean writes) {
        this.call = call;
        this.source = source;
        this.writes = writes;
    }

    /** Returns null if the series has no rules. Refuses the command if a destination cannot be reached. */
    static @Nullable Downsampler of(SeriesKey key) {
        Links links = key.series().links().rules().isEmpty() ? Links.NONE : key.links();
        if (links.rules().isEmpty()) {
            return null;
        }
        Call call = key.call();
        boolean isImport =
                call.state().slots().mayHide() && call.state().slots().hides(Links.slot(links.key()));
        if (!isImport) {
            SeriesLinks.requirePartners(call, links);
        }
        return new Downsampler(call, links.key(), !isImport);
    }

    /** Returns the result of the bucket that the source of a series is filling, or null. */
    static @Nullable Sample latest(Call call, String key, Series series) {
        Links links = series.links().under(key);
        if (links.source() == null) {
            return null;
        }
        SeriesLinks.requirePartners(call, links);
        SeriesKey source = SeriesKey.named(call, links.source());
        Rule rule = source == null ? null : source.links().ruleFor(key);
        return source == null || rule == null ? null : result(rule, rule.openStart(), rule.open(), source.series());
    }

    /** Called after a sample has been added behind all others. */
    void appended(Series series, long time, double value) {
        for (Rule rule : series.links().rules()) {
            long start = rule.buckets().start(time);
            if (start != rule.openStart()) {
                Sample closed = result(rule, rule.openStart(), rule.open(), series);
                Series destination = closed == null ? null : destination(rule);
                if (closed != null && destination != null) {
                    destination.put(closed.time(), closed.value());
                }
                rule.open(start, new Accumulator());
            }
            rule.open().add(time, value);
        }
    }

    /** Called after the sample at one time has been written, or those from one time to another have been deleted. */
    void changed(Series series, long from, long to) {
        for (Rule rule : series.links().rules()) {
            Buckets buckets = rule.buckets();
            SampleCursor cursor = series.cursor();
            long open = series.samples().isEmpty()
                    ? Rule.UNOPENED
                    : buckets.start(series.samples().lastTime());
            boolean reopens = open < rule.openStart();
            if (buckets.start(to) >= open) {
                rule.open(open, accumulate(cursor, buckets, open));
            }
            // A time-weighted average also depends on the samples on either side of its bucket.
            boolean isWeighted = rule.aggregator() == Aggregator.TWA;
            long before = isWeighted && from > 0 && cursor.floor(from - 1) ? cursor.time() : from;
            long after = isWeighted && to < Long.MAX_VALUE && cursor.ceiling(to + 1) ? cursor.time() : to;
            Series destination = reopens || buckets.start(before) < open ? destination(rule) : null;
            if (destination == null) {
                continue;
            }
            long first = open == Rule.UNOPENED ? buckets.start(from) : Math.min(buckets.start(from), open);
            destination.remove(Math.max(0, first), Math.max(0, buckets.start(to)));
            LongStream.of(before, from, to, after)
                    .map(buckets::start)
                    .distinct()
                    .filter(start -> start < open)
                    .mapToObj(start -> result(rule, start, accumulate(cursor, buckets, start), series))
                    .filter(Objects::nonNull)
                    .forEach(sample -> destination.put(sample.time(), sample.value()));
        }
    }

    private static Accumulator accumulate(SampleCursor cursor, Buckets buckets, long start) {
        Accumulator content = new Accumulator();
        for (boolean more = cursor.ceiling(start); more && cursor.time() <= buckets.last(start); more = cursor.next()) {
            content.add(cursor.time(), cursor.value());
        }
        return content;
    }

    /** Returns null for a bucket without input. */
    private static @Nullable Sample result(Rule rule, long start, Accumulator content, Series series) {
        if (!content.hasInput(rule.aggregator())) {
            return null;
        } else if (rule.aggregator() != Aggregator.TWA) {
            return new Sample(Math.max(0, start), content.result(rule.aggregator()));
        }
        SampleCursor cursor = series.cursor();
        Buckets buckets = rule.buckets();
        return new Sample(
                Math.max(0, start),
                content.timeWeighted(
                        start, buckets.end(start), cursor.before(start), cursor.after(buckets.last(start))));
    }

    /** Opens the destination for writing. Returns null if the rule no longer holds. */
    private @Nullable Series destination(Rule rule) {
        SeriesKey key = writes ? SeriesLinks.destination(call, source, rule) : null;
        return key == null ? null : key.forWrite();
    }
}

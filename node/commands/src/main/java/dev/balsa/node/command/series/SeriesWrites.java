package dev.balsa.node.command.series;

import static dev.balsa.proto.series.SeriesException.check;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.KeyspaceEvents;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.engine.value.Score;
import dev.balsa.node.type.series.DuplicatePolicy;
import dev.balsa.node.type.series.Labels;
import dev.balsa.node.type.series.SampleCursor;
import dev.balsa.node.type.series.SampleStore;
import dev.balsa.node.type.series.Series;
import dev.balsa.node.type.series.SeriesSettings;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.series.SeriesException;
import dev.balsa.proto.series.SeriesWords;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands that create a series or change its samples. Stateless. */
final class SeriesWrites {
    private SeriesWrites() {}

    // TS.CREATE key [option ...]
    static void create(Call call) {
        SeriesOptions options = new SeriesOptions(call.args(), 2, SeriesSettings.DEFAULT, "");
        check(call.peek(1) == Keyspace.MISSING, "key already exists");
        SeriesKey.at(call, 1).create(options);
        call.reply().ok();
    }

    // TS.ALTER key [option ...]
    static void alter(Call call) {
        SeriesKey key = SeriesKey.existing(call, 1);
        SeriesOptions options = new SeriesOptions(call.args(), 2, key.series().settings(), "");
        Labels labels = options.labels();
        if (labels != null) {
            call.keyspace().account().chargeObjects(0, SeriesOptions.heapBytes(labels));
            key.labels(labels);
        }
        key.forWrite().settings(options.settings());
        call.reply().ok();
    }

    // TS.ADD key timestamp value [option ...]
    static void add(Call call) {
        Args args = call.args();
        double value = value(args, 3);
        long time = time(call, 2);
        SeriesKey key = SeriesKey.at(call, 1);
        DuplicatePolicy override = null;
        if (args.count() > 4 || !key.exists()) {
            SeriesOptions options = new SeriesOptions(args, 4, SeriesSettings.DEFAULT, "ON_DUPLICATE");
            override = options.onDuplicate();
            if (!key.exists()) {
                key.create(options);
            }
        }
        call.reply().integer(put(key, time, value, override));
        if (call.rewrite().isWanted() && args.is(2, "*")) {
            call.rewrite().add(words(args, 0, 2), time, words(args, 3, args.count()));
        }
    }

    // TS.MADD key timestamp value [key timestamp value ...]
    static void addMany(Call call) {
        Args args = call.args();
        ModuleRows.requireArity(call, args.count() % 3 == 1);
        call.rewrite().replaceCommand();
        call.reply().array(args.count() / 3);
        for (int i = 1; i < args.count(); i += 3) {
            try {
                double value = value(args, i + 2);
                long time = time(call, i + 1);
                call.reply().integer(put(SeriesKey.existing(call, i), time, value, null));
                if (call.rewrite().isWanted()) {
                    call.rewrite().add("TS.MADD", args.copy(i), time, args.copy(i + 2));
                }
                call.also(KeyspaceEvents.MODULE, "ts.add", i);
            } catch (SeriesException refusal) {
                call.refuse(refusal.line(), refusal.isLimit());
            } catch (ModuleException refusal) {
                call.refuse(refusal);
            }
        }
    }

    // TS.INCRBY key addend [TIMESTAMP timestamp] [option ...], and TS.DECRBY
    static void increment(Call call, int sign) {
        Args args = call.args();
        double addend = Score.parse(args.array(), args.offset(2), args.length(2));
        check(Double.isFinite(addend), "invalid increase/decrease value");
        SeriesOptions options = new SeriesOptions(args, 3, SeriesSettings.DEFAULT, "TIMESTAMP");
        int at = options.timestampAt();
        long time = at == 0 ? call.nowMillis() : time(call, at);
        SeriesKey key = SeriesKey.at(call, 1);
        if (!key.exists()) {
            key.create(options);
        }
        SampleStore samples = key.series().samples();
        check(time >= samples.lastTime(), "timestamp must be equal to or higher than the maximum existing timestamp");
        check(!Double.isNaN(samples.lastValue()), "cannot increment/decrement NaN value");
        call.reply().integer(put(key, time, samples.lastValue() + sign * addend, DuplicatePolicy.LAST));
        if (call.rewrite().isWanted()) {
            List<byte[]> before = at == 0 ? words(args, 0, 3) : words(args, 0, at - 1);
            call.rewrite().add(before, "TIMESTAMP", time, words(args, at == 0 ? 3 : at + 1, args.count()));
        }
    }

    /** Returns the timestamp to reply with. A refused sample changes nothing. */
    private static long put(SeriesKey key, long time, double value, @Nullable DuplicatePolicy override) {
        Series before = key.series();
        DuplicatePolicy policy = override == null ? before.settings().policy() : override;
        long last = before.samples().isEmpty() ? -1 : before.samples().lastTime();
        check(time >= before.oldest(), "Timestamp is older than retention");
        if (policy == DuplicatePolicy.LAST && last >= 0 && isIgnored(before, time, value)) {
            return last;
        }
        double stored = time > last ? value : combined(before, time, value, policy);
        Downsampler rules = Downsampler.of(key);
        Series series = key.forWrite();
        series.put(time, stored);
        if (rules != null && time > last) {
            rules.appended(series, time, stored);
        } else if (rules != null) {
            rules.changed(series, time, time);
        }
        return time;
    }

    private static boolean isIgnored(Series series, long time, double value) {
        SeriesSettings settings = series.settings();
        long interval = time - series.samples().lastTime();
        return settings.policy() == DuplicatePolicy.LAST
                && interval >= 0
                && interval <= settings.ignoredInterval()
                && Math.abs(value - series.samples().lastValue()) <= settings.ignoredChange();
    }

    private static double combined(Series series, long time, double value, DuplicatePolicy policy) {
        if (time == series.samples().lastTime()) {
            return policy.combine(series.samples().lastValue(), value);
        }
        SampleCursor old = series.cursor();
        return old.ceiling(time) && old.time() == time ? policy.combine(old.value(), value) : value;
    }

    // TS.DEL key from to
    static void delete(Call call) {
        SeriesWords in = new SeriesWords(call.args(), 2);
        long from = in.bound("wrong fromTimestamp");
        long to = in.bound("wrong toTimestamp");
        SeriesKey key = SeriesKey.existing(call, 1);
        long count = key.series().count(from, to);
        if (count > 0) {
            // Only the buckets of samples that still exist may change, because the others cannot be computed again.
            SampleCursor cursor = key.series().cursor();
            long first = cursor.ceiling(from) ? cursor.time() : from;
            long last = cursor.floor(to) ? cursor.time() : to;
            Downsampler rules = Downsampler.of(key);
            Series series = key.forWrite();
            series.remove(first, last);
            if (rules != null) {
                rules.changed(series, first, last);
            }
        }
        call.reply().integer(count);
    }

    private static long time(Call call, int i) {
        long time = call.args().is(i, "*") ? call.nowMillis() : call.args().number(i);
        check(time != Long.MIN_VALUE, "invalid timestamp");
        check(time >= 0, "invalid timestamp, must be a nonnegative integer");
        return time;
    }

    private static double value(Args args, int i) {
        double value = Score.parse(args.array(), args.offset(i), args.length(i));
        check(Double.isFinite(value) || args.is(i, "NAN") || args.is(i, "-NAN") || args.is(i, "+NAN"), "invalid value");
        return value;
    }

    private static List<byte[]> words(Args args, int from, int to) {
        return RequestBytes.words(RequestBytes.slice(args, from, to));
    }
}

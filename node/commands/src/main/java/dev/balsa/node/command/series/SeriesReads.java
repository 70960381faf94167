package dev.balsa.node.command.series;

import static dev.balsa.proto.series.SeriesException.check;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.type.series.SampleStore;
import dev.balsa.node.type.series.Series;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.series.RangeQuery;
import dev.balsa.proto.series.Sample;
import dev.balsa.proto.series.SeriesReplies;
import org.jspecify.annotations.Nullable;

/** The commands that read one series. Stateless. */
final class SeriesReads {
    /** Further rows are counted first, and then written in slices. */
    private static final int DIRECT_ROWS = 1024;

    private static final int SLICE_ROWS = 64;

    private SeriesReads() {}

    // TS.GET key [LATEST]
    static void get(Call call) {
        Args args = call.args();
        ModuleRows.requireArity(call, args.count() <= 3);
        check(args.count() == 2 || args.is(2, "LATEST"), "wrong 3rd argument");
        Series series = SeriesKey.existing(call, 1).series();
        writeNewest(series, args.count() == 3 ? Downsampler.latest(call, args.text(1), series) : null, call.reply());
    }

    /** @param latest the open bucket of the series' source */
    static void writeNewest(Series series, @Nullable Sample latest, RespWriter reply) {
        SampleStore samples = series.samples();
        if (latest != null && (samples.isEmpty() || latest.time() > samples.lastTime())) {
            SeriesReplies.sample(latest.time(), latest.value(), reply);
        } else if (samples.isEmpty()) {
            reply.array(0);
        } else {
            SeriesReplies.sample(samples.lastTime(), samples.lastValue(), reply);
        }
    }

    // TS.RANGE key from to [option ...], and TS.REVRANGE
    static void range(Call call) {
        SeriesKey key = SeriesKey.existing(call, 1);
        RangeQuery query = RangeQuery.parse(call.args());
        Series series = key.series();
        Sample latest = query.isLatest() ? Downsampler.latest(call, key.name(), series) : null;
        RangeRows rows = new RangeRows(query, series.cursor(latest));
        int mark = call.reply().arrayLater();
        int written = rows.write(call.reply(), DIRECT_ROWS);
        if (written < DIRECT_ROWS) {
            call.reply().arrayLength(mark, written);
            return;
        }
        long count = query.aggregators().isEmpty() && !query.hasFilters() && latest == null
                ? Math.min(query.count(), series.count(query.from(), query.to()))
                : new RangeRows(query, series.cursor(latest)).count();
        check(count <= Integer.MAX_VALUE, "the range has too many samples: use COUNT");
        call.reply().arrayLength(mark, (int) count);
        call.reply(key.ref(), (reply, bytes) -> {
            boolean more = true;
            for (int from = reply.length(); more && reply.length() - from < bytes; ) {
                more = rows.write(reply, SLICE_ROWS) == SLICE_ROWS;
            }
            return more;
        });
    }
}

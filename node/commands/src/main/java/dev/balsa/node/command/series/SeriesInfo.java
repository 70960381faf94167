package dev.balsa.node.command.series;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.type.series.Links;
import dev.balsa.node.type.series.Rule;
import dev.balsa.node.type.series.SampleCursor;
import dev.balsa.node.type.series.SampleStore;
import dev.balsa.node.type.series.Series;
import dev.balsa.node.type.series.SeriesSettings;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.series.SeriesException;
import dev.balsa.proto.series.SeriesReplies;
import java.util.Locale;

/** TS.INFO key [DEBUG]. Stateless. */
final class SeriesInfo {
    private static final int FIELDS = 14;

    private SeriesInfo() {}

    static void run(Call call) {
        ModuleRows.requireArity(call, call.args().count() <= 3);
        boolean debugs = call.args().count() == 3;
        SeriesException.check(!debugs || call.args().is(2, "DEBUG"), "wrong 3rd argument");
        SeriesKey key = SeriesKey.existing(call, 1);
        Series series = key.series();
        SampleStore samples = series.samples();
        SeriesSettings settings = series.settings();
        SampleCursor first = series.cursor();
        RespWriter out = call.reply();
        out.map(debugs ? FIELDS + 2 : FIELDS);
        field("totalSamples", series.count(0, Long.MAX_VALUE), out);
        field("memoryUsage", series.contentBytes(), out);
        field("firstTimestamp", first.ceiling(0) ? first.time() : 0, out);
        field("lastTimestamp", samples.lastTime(), out);
        field("retentionTime", settings.retention(), out);
        field("chunkCount", Math.max(1, samples.chunkCount()), out);
        field("chunkSize", settings.chunkBytes(), out);
        out.simple("chunkType");
        out.simple(samples.isCompressed() ? "compressed" : "uncompressed");
        out.simple("duplicatePolicy");
        out.simple(settings.policy().name().toLowerCase(Locale.ROOT));
        out.simple("labels");
        SeriesReplies.labels(series.labels().texts(), out);
        links(SeriesLinks.holding(key), out);
        field("ignoreMaxTimeDiff", settings.ignoredInterval(), out);
        out.simple("ignoreMaxValDiff");
        out.real(settings.ignoredChange());
        if (debugs) {
            out.simple("keySelfName");
            out.bulk(call.args(), 1);
            chunks(samples, out);
        }
    }

    private static void links(Links links, RespWriter out) {
        out.simple("sourceKey");
        if (links.source() == null) {
            out.nil();
        } else {
            out.bulk(SeriesReplies.bytes(links.source()));
        }
        out.simple("rules");
        SeriesReplies.beginEntries(links.rules().size(), out);
        for (Rule rule : links.rules()) {
            SeriesReplies.beginEntry(rule.destination(), 3, out);
            out.integer(rule.buckets().duration());
            out.simple(rule.aggregator().shown());
            out.integer(rule.buckets().alignment());
        }
    }

    /** As in Redis, a series without samples has one chunk. */
    private static void chunks(SampleStore samples, RespWriter out) {
        out.simple("Chunks");
        out.array(Math.max(1, samples.chunkCount()));
        if (samples.isEmpty()) {
            chunk(new SampleStore.Summary(0, 0, 0, 0), out);
        }
        samples.forEachChunk(chunk -> chunk(chunk, out));
    }

    private static void chunk(SampleStore.Summary chunk, RespWriter out) {
        out.map(5);
        field("startTimestamp", chunk.firstTime(), out);
        field("endTimestamp", chunk.lastTime(), out);
        field("samples", chunk.count(), out);
        field("size", chunk.bytes(), out);
        out.simple("bytesPerSample");
        out.real(chunk.bytes() / (double) Math.max(1, chunk.count()));
    }

    private static void field(String name, long value, RespWriter out) {
        out.simple(name);
        out.integer(value);
    }
}

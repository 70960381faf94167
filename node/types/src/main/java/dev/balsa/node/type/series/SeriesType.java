package dev.balsa.node.type.series;

import dev.balsa.node.engine.module.ModuleInput;
import dev.balsa.node.engine.module.ModuleOutput;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.module.ModuleView;
import dev.balsa.node.engine.value.ValueSpace;
import dev.balsa.proto.series.Accumulator;
import dev.balsa.proto.series.Aggregator;
import dev.balsa.proto.series.Buckets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/*
 *     compressed  retention  chunk size  policy  ignored interval  ignored change
 *     count  name value ...                                                       labels
 *     key  0 | 1 source                                                           links
 *     count  destination aggregator duration alignment  start state... ...        rules
 *     count  chunk ...                                                            see SampleStore
 *
 * The format is Balsa's own. Its version is far from those of Redis, so that each refuses the other's values.
 */
/** The RDB format of time series. Stateless. */
public final class SeriesType implements ModuleType {
    public static final String NAME = "TSDB-TYPE";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String label() {
        return "timeseries";
    }

    @Override
    public int version() {
        return 1001;
    }

    @Override
    public boolean hasRedisFormat() {
        return false;
    }

    @Override
    public ModuleValue read(ModuleInput in, int version, ValueSpace space) throws IOException {
        Series series = new Series(this, space, in.readUnsigned("encoding", 0, 1) == 1);
        try {
            series.settings(new SeriesSettings(
                    natural(in, "retention"),
                    natural(in, "chunk size"),
                    DuplicatePolicy.values()[(int) in.readUnsigned("policy", 0, DuplicatePolicy.values().length - 1L)],
                    natural(in, "interval"),
                    in.readDouble()));
            List<String> labels = new ArrayList<>();
            for (long left = 2 * in.readUnsigned("number of labels", 0, Labels.COUNT_MAX); left > 0; left--) {
                labels.add(text(in));
            }
            series.labels(new Labels(labels));
            series.links(readLinks(in));
            series.samples().read(in);
        } catch (IOException | RuntimeException e) {
            series.discard();
            throw e;
        }
        return series;
    }

    private static Links readLinks(ModuleInput in) throws IOException {
        String key = text(in);
        String source = in.readUnsigned("source flag", 0, 1) == 0 ? null : text(in);
        List<Rule> rules = new ArrayList<>();
        for (long left = in.readUnsigned("number of rules", 0, source == null ? Links.RULES_MAX : 0);
                left > 0;
                left--) {
            rules.add(readRule(in));
        }
        Links links = new Links(key, source, List.copyOf(rules));
        if (links.partners().contains(key)) {
            throw in.problem("a series is its own destination");
        }
        return links;
    }

    private static Rule readRule(ModuleInput in) throws IOException {
        String destination = text(in);
        Aggregator aggregator = Aggregator.named(text(in));
        if (aggregator == null) {
            throw in.problem("unknown aggregator");
        }
        Buckets buckets = new Buckets(in.readUnsigned("duration", 1, Long.MAX_VALUE), natural(in, "alignment"));
        Rule rule = new Rule(destination, aggregator, buckets);
        long start = in.readUnsigned();
        long[] state = new long[Accumulator.STATE_WORDS];
        for (int i = 0; i < state.length; i++) {
            state[i] = in.readUnsigned();
        }
        rule.open(start, new Accumulator(state));
        return rule;
    }

    private static long natural(ModuleInput in, String name) throws IOException {
        return in.readUnsigned(name, 0, Long.MAX_VALUE);
    }

    private static String text(ModuleInput in) throws IOException {
        return StandardCharsets.ISO_8859_1.decode(in.readString()).toString();
    }

    @Override
    public void write(ModuleView value, ModuleOutput out) throws IOException {
        Series series = (Series) Objects.requireNonNull(value.large());
        SeriesSettings settings = series.settings();
        out.writeUnsigned(series.samples().isCompressed() ? 1 : 0);
        out.writeUnsigned(settings.retention());
        out.writeUnsigned(settings.chunkBytes());
        out.writeUnsigned(List.of(DuplicatePolicy.values()).indexOf(settings.policy()));
        out.writeUnsigned(settings.ignoredInterval());
        out.writeDouble(settings.ignoredChange());
        List<String> labels = series.labels().texts();
        out.writeUnsigned(labels.size() / 2);
        for (String text : labels) {
            write(text, out);
        }
        write(series.links(), out);
        series.samples().write(out);
    }

    private static void write(Links links, ModuleOutput out) throws IOException {
        write(links.key(), out);
        out.writeUnsigned(links.source() == null ? 0 : 1);
        if (links.source() != null) {
            write(links.source(), out);
        }
        out.writeUnsigned(links.rules().size());
        for (Rule rule : links.rules()) {
            write(rule.destination(), out);
            write(rule.aggregator().shown(), out);
            out.writeUnsigned(rule.buckets().duration());
            out.writeUnsigned(rule.buckets().alignment());
            out.writeUnsigned(rule.openStart());
            for (long word : rule.open().state()) {
                out.writeUnsigned(word);
            }
        }
    }

    private static void write(String text, ModuleOutput out) throws IOException {
        out.writeString(text.getBytes(StandardCharsets.ISO_8859_1), text.length());
    }
}

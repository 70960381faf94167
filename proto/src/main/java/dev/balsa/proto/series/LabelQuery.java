package dev.balsa.proto.series;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The arguments of TS.QUERYINDEX, TS.MGET, TS.MRANGE or TS.MREVRANGE. Immutable. */
public final class LabelQuery {
    private static final int LIST_MAX = 1000;
    private static final Pattern KEYWORD = Pattern.compile(
            "LATEST|COUNT|ALIGN|AGGREGATION|BUCKETTIMESTAMP|EMPTY|FILTER|FILTER_BY_TS|FILTER_BY_VALUE|WITHLABELS|GROUPBY",
            Pattern.CASE_INSENSITIVE);

    private final Args args;
    private final List<LabelMatcher> matchers = new ArrayList<>();
    private final List<String> selectedLabels = new ArrayList<>();
    private final @Nullable RangeQuery range;

    /** The positions of the arguments that {@link #ungrouped} leaves out. */
    private final BitSet groupingWords = new BitSet();

    private boolean showsAllLabels;
    private boolean isLatest;
    private @Nullable Grouping grouping;

    /** The arguments of GROUPBY. */
    public record Grouping(String label, Aggregator reducer) {}

    /** @param args retained */
    public LabelQuery(Args args) {
        this.args = args;
        SeriesWords in = new SeriesWords(args, 1);
        range = listsKeys() || args.is(0, "TS.MGET") ? null : new RangeQuery(in, args.is(0, "TS.MREVRANGE"));
        while (in.hasNext()) {
            if (listsKeys()) {
                addMatcher(in);
            } else {
                option(in);
            }
        }
        SeriesException.check(
                !showsAllLabels || selectedLabels.isEmpty(), "cannot accept WITHLABELS and SELECT_LABELS together");
        SeriesException.check(
                matchers.stream().anyMatch(LabelMatcher::isPositive), "please provide at least one matcher");
        if (range != null) {
            range.validate();
            SeriesException.check(
                    grouping == null || range.aggregators().size() <= 1,
                    "GROUPBY is not allowed when multiple aggregators are specified");
        }
    }

    private void option(SeriesWords in) {
        int at = in.position();
        String keyword = in.keyword("");
        if (keyword.equals("FILTER")) {
            do {
                addMatcher(in);
            } while (in.hasNext() && !KEYWORD.matcher(in.peek()).matches());
        } else if (keyword.equals("WITHLABELS")) {
            showsAllLabels = true;
            groupingWords.set(at);
        } else if (keyword.equals("SELECTED_LABELS")) {
            while (in.hasNext() && !KEYWORD.matcher(in.peek()).matches()) {
                selectedLabels.add(in.next(""));
                SeriesException.check(selectedLabels.size() <= LIST_MAX, "more than " + LIST_MAX + " selected labels");
            }
            SeriesException.check(in.position() > at + 1, "SELECT_LABELS should have at least 1 parameter");
            groupingWords.set(at, in.position());
        } else if (range != null && keyword.equals("GROUPBY")) {
            grouping = grouping(in);
            groupingWords.set(at, in.position());
        } else if (range != null) {
            range.option(keyword, in);
        } else if (keyword.equals("LATEST")) {
            isLatest = true;
        } else {
            throw in.unknown();
        }
    }

    private void addMatcher(SeriesWords in) {
        SeriesException.check(matchers.size() < LIST_MAX, "more than " + LIST_MAX + " filter expressions");
        matchers.add(LabelMatcher.parse(in.next("missing labels for filter argument")));
    }

    private static Grouping grouping(SeriesWords in) {
        String problem = "GROUPBY needs a label, REDUCE and a reducer";
        String label = in.next(problem);
        SeriesException.check(in.take("REDUCE"), problem);
        Aggregator reducer = Aggregator.named(in.next(problem));
        if (reducer == null || !reducer.reduces()) {
            throw new SeriesException("Invalid reducer type");
        }
        return new Grouping(label, reducer);
    }

    /** Returns whether this is TS.QUERYINDEX. */
    public boolean listsKeys() {
        return args.is(0, "TS.QUERYINDEX");
    }

    public List<LabelMatcher> matchers() {
        return matchers;
    }

    /** Null unless this is TS.MRANGE or TS.MREVRANGE. */
    public @Nullable RangeQuery range() {
        return range;
    }

    public boolean isLatest() {
        return range == null ? isLatest : range.isLatest();
    }

    public @Nullable Grouping grouping() {
        return grouping;
    }

    /**
     * Writes the labels that the query asks for.
     *
     * @param labels alternating names and values
     */
    public void writeLabels(List<String> labels, RespWriter out) {
        if (showsAllLabels) {
            SeriesReplies.labels(labels, out);
            return;
        }
        SeriesReplies.beginEntries(selectedLabels.size(), out);
        for (String name : selectedLabels) {
            int at = 0;
            while (at < labels.size() && !labels.get(at).equals(name)) {
                at += 2;
            }
            SeriesReplies.label(name, at < labels.size() ? labels.get(at + 1) : null, out);
        }
    }

    public boolean showsLabels() {
        return showsAllLabels || !selectedLabels.isEmpty();
    }

    /** Returns the request for one of several groups. With GROUPBY, it asks for the series and for that label. */
    public List<byte[]> ungrouped() {
        if (grouping == null) {
            return RequestBytes.words(args);
        }
        List<byte[]> words = new ArrayList<>();
        for (int i = 0; i < args.count(); i = groupingWords.nextClearBit(i + 1)) {
            words.add(args.copy(i));
        }
        // A label may have the name of a keyword, so SELECTED_LABELS cannot ask for it.
        words.add(3, SeriesReplies.bytes("WITHLABELS"));
        return words;
    }
}

package dev.balsa.node.command.sketch;

import static dev.balsa.node.command.call.ModuleRows.existingKey;
import static dev.balsa.node.command.call.ModuleRows.indexOf;
import static dev.balsa.node.command.call.ModuleRows.integer;
import static dev.balsa.node.command.call.ModuleRows.key;
import static dev.balsa.node.command.call.ModuleRows.real;
import static dev.balsa.node.command.call.ModuleRows.require;
import static dev.balsa.node.command.call.ModuleRows.requireArity;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.MOVABLEKEYS;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.type.sketch.Distribution;
import dev.balsa.node.type.sketch.TDigest;
import dev.balsa.node.type.sketch.TDigestType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleUnaryOperator;

/** The commands of t-digests. The methods are in the order of the table. */
public final class TDigestCommands {
    private static final SketchRows ROWS = new SketchRows("tdigest");
    private static final String SORTS = "O(C log C), C = compression";

    public static final List<Command> TABLE = Row.table(
            ROWS.write("tdigest.add", -3, TDigestCommands::add, DENYOOM)
                    .syntax("key value:double...")
                    .doc("2.4.0", "O(log C) for each value, C = compression", "Adds observations to a t-digest."),
            ROWS.read("tdigest.byrank", -3, call -> byRank(call, false))
                    .syntax("key rank:integer...")
                    .doc("2.4.0", SORTS, "Estimates the values with these ranks in a t-digest."),
            ROWS.read("tdigest.byrevrank", -3, call -> byRank(call, true))
                    .syntax("key rank:integer...")
                    .doc("2.4.0", SORTS, "Estimates the values with these ranks, counted from the largest."),
            ROWS.read("tdigest.cdf", -3, TDigestCommands::cdf)
                    .syntax("key value:double...")
                    .doc("2.4.0", SORTS, "Estimates the share of the observations below each value."),
            ROWS.write("tdigest.create", -2, TDigestCommands::create, DENYOOM)
                    .syntax("key [COMPRESSION compression:integer]")
                    .doc("2.4.0", "O(1)", "Creates an empty t-digest."),
            ROWS.read("tdigest.info", 2, TDigestCommands::info)
                    .syntax("key")
                    .doc("2.4.0", SORTS, "Replies with the dimensions of a t-digest."),
            ROWS.read("tdigest.max", 2, call -> extreme(call, true))
                    .syntax("key")
                    .doc("2.4.0", "O(1)", "Replies with the largest observation of a t-digest."),
            ROWS.write("tdigest.merge", -4, TDigestCommands::merge, DENYOOM, MOVABLEKEYS)
                    .countedKeys("RO ACCESS", 2)
                    .syntax("destination:key numkeys:integer source:key@1... [COMPRESSION compression:integer]"
                            + " [OVERRIDE]")
                    .doc("2.4.0", "O(N log N), N = centroids", "Merges t-digests into one."),
            ROWS.read("tdigest.min", 2, call -> extreme(call, false))
                    .syntax("key")
                    .doc("2.4.0", "O(1)", "Replies with the smallest observation of a t-digest."),
            ROWS.read("tdigest.quantile", -3, TDigestCommands::quantile)
                    .syntax("key quantile:double...")
                    .doc("2.4.0", SORTS, "Estimates quantiles from a t-digest."),
            ROWS.read("tdigest.rank", -3, call -> rank(call, false))
                    .syntax("key value:double...")
                    .doc("2.4.0", SORTS, "Estimates the number of observations below each value."),
            ROWS.write("tdigest.reset", 2, TDigestCommands::reset, DENYOOM)
                    .syntax("key")
                    .doc("2.4.0", "O(1)", "Removes all observations from a t-digest."),
            ROWS.read("tdigest.revrank", -3, call -> rank(call, true))
                    .syntax("key value:double...")
                    .doc("2.4.0", SORTS, "Estimates the number of observations above each value."),
            ROWS.read("tdigest.trimmed_mean", 4, TDigestCommands::trimmedMean)
                    .syntax("key low-quantile:double high-quantile:double")
                    .doc("2.4.0", SORTS, "Estimates the mean of the observations between two quantiles."));

    private static final ModuleType TYPE = ModuleTypes.of(TDigestType.class);
    private static final String ERROR = "ERR T-Digest: ";
    private static final String MISSING = ERROR + "key does not exist";
    private static final String WRONG_KEYWORD = ERROR + "wrong keyword";

    private TDigestCommands() {}

    private static TDigest open(Call call, int i) {
        return new TDigest(existingKey(call, i, TYPE, MISSING));
    }

    /** Replies with the estimate for an argument, or with nan if the digest is empty. */
    private static void replyEstimate(
            Call call, Distribution distribution, double argument, DoubleUnaryOperator estimate) {
        call.reply().real(distribution.total() == 0 ? Double.NaN : estimate.applyAsDouble(argument));
    }

    // TDIGEST.ADD key value [value ...]
    private static void add(Call call) {
        TDigest digest = open(call, 1);
        double[] values = new double[call.args().count() - 2];
        for (int i = 0; i < values.length; i++) {
            values[i] = real(call, 2 + i, ERROR + "error parsing val parameter");
            require(Double.isFinite(values[i]), ERROR + "val parameter needs to be a finite number");
        }
        digest.add(values);
        call.reply().ok();
    }

    // TDIGEST.BYRANK key rank [rank ...]; TDIGEST.BYREVRANK likewise
    private static void byRank(Call call, boolean reverse) {
        Distribution all = new Distribution(open(call, 1));
        Items.replyEach(call, 2, i -> {
            long rank = integer(call, i, ERROR + "error parsing rank");
            require(rank >= 0, ERROR + "rank needs to be non negative");
            replyEstimate(
                    call,
                    all,
                    (double) (reverse ? all.total() - 1 - rank : rank),
                    below -> below < 0
                            ? Double.NEGATIVE_INFINITY
                            : below >= all.total()
                                    ? Double.POSITIVE_INFINITY
                                    : below == all.total() - 1 ? all.max() : all.valueAt(below));
        });
    }

    // TDIGEST.CDF key value [value ...]
    private static void cdf(Call call) {
        Distribution all = new Distribution(open(call, 1));
        Items.replyEach(
                call,
                2,
                i -> replyEstimate(
                        call,
                        all,
                        real(call, i, ERROR + "error parsing cdf"),
                        value -> all.rankOf(value) / all.total()));
    }

    // TDIGEST.CREATE key [COMPRESSION compression]
    private static void create(Call call) {
        boolean defaults = call.args().count() == 2;
        requireArity(call, defaults || call.args().count() == 4);
        ModuleKey key = key(call, 1, TYPE);
        require(!key.exists(), ERROR + "key already exists");
        require(defaults || call.args().is(2, "COMPRESSION"), WRONG_KEYWORD);
        TDigest _ = TDigest.create(key, defaults ? TDigest.DEFAULT_COMPRESSION : compression(call, 3));
        call.reply().ok();
    }

    private static long compression(Call call, int i) {
        long compression = integer(call, i, ERROR + "error parsing compression parameter");
        require(compression > 0, ERROR + "compression parameter needs to be a positive integer");
        ModuleRows.requireWithin(
                compression <= TDigest.COMPRESSION_MAX,
                ERROR + "compression parameter can be at most " + TDigest.COMPRESSION_MAX);
        return compression;
    }

    // TDIGEST.INFO key
    private static void info(Call call) {
        TDigest digest = open(call, 1);
        List<TDigest.Centroid> centroids = digest.centroids();
        long single =
                centroids.stream().filter(centroid -> centroid.weight() == 1).count();
        Items.replyInfo(
                call,
                List.of(
                        "Compression",
                        "Capacity",
                        "Merged nodes",
                        "Unmerged nodes",
                        "Merged weight",
                        "Unmerged weight",
                        "Observations",
                        "Total compressions",
                        "Memory usage"),
                digest.compression(),
                TDigest.capacity(digest.compression()),
                centroids.size() - single,
                single,
                digest.weight() - single,
                single,
                digest.weight(),
                digest.compressions(),
                digest.reportedBytes());
    }

    // TDIGEST.MAX key; TDIGEST.MIN key
    private static void extreme(Call call, boolean max) {
        TDigest digest = open(call, 1);
        call.reply().real(digest.weight() == 0 ? Double.NaN : max ? digest.max() : digest.min());
    }

    // TDIGEST.MERGE destination numkeys source [source ...] [COMPRESSION compression] [OVERRIDE]
    private static void merge(Call call) {
        ModuleKey destination = key(call, 1, TYPE);
        long count = integer(call, 2, ERROR + "error parsing numkeys");
        require(count > 0, ERROR + "numkeys needs to be a positive integer");
        requireArity(call, count <= call.args().count() - 3);
        int options = 3 + (int) count;
        int compressionAt = indexOf(call, options, "COMPRESSION");
        boolean overrides = indexOf(call, options, "OVERRIDE") > 0;
        requireArity(call, compressionAt < call.args().count() - 1);
        long given = compressionAt == 0 ? 0 : compression(call, compressionAt + 1);
        require(options == call.args().count() || given > 0 || overrides, WRONG_KEYWORD);
        List<TDigest> sources = new ArrayList<>();
        for (int i = 3; i < options; i++) {
            sources.add(open(call, i));
        }
        long compression =
                sources.stream().mapToLong(TDigest::compression).max().orElseThrow();
        if (destination.exists() && !overrides) {
            sources.addFirst(new TDigest(destination));
            compression = sources.getFirst().compression();
        }
        TDigest.merge(destination, given > 0 ? given : compression, sources);
        call.reply().ok();
    }

    // TDIGEST.QUANTILE key quantile [quantile ...]
    private static void quantile(Call call) {
        Distribution all = new Distribution(open(call, 1));
        Items.replyEach(call, 2, i -> {
            double quantile = real(call, i, ERROR + "error parsing quantile");
            require(quantile >= 0 && quantile <= 1, ERROR + "quantile should be in [0,1]");
            replyEstimate(call, all, quantile * all.total(), all::valueAt);
        });
    }

    // TDIGEST.RANK key value [value ...]; TDIGEST.REVRANK likewise
    private static void rank(Call call, boolean reverse) {
        Distribution all = new Distribution(open(call, 1));
        Items.replyEach(call, 2, i -> {
            double value = real(call, i, ERROR + "error parsing value");
            if (all.total() == 0 || value < all.min() || value > all.max()) {
                call.reply().integer(all.total() == 0 ? -2 : (value < all.min()) == reverse ? all.total() : -1);
            } else {
                // A half is rounded down in both directions.
                call.reply().integer((long)
                        Math.ceil((reverse ? all.total() - all.rankOf(value) : all.rankOf(value)) - 0.5));
            }
        });
    }

    // TDIGEST.RESET key
    private static void reset(Call call) {
        ModuleKey key = existingKey(call, 1, TYPE, MISSING);
        TDigest _ = TDigest.create(key, new TDigest(key).compression());
        call.reply().ok();
    }

    // TDIGEST.TRIMMED_MEAN key low-quantile high-quantile
    private static void trimmedMean(Call call) {
        Distribution all = new Distribution(open(call, 1));
        double low = real(call, 2, ERROR + "error parsing low_cut_percentile");
        double high = real(call, 3, ERROR + "error parsing high_cut_percentile");
        require(
                low >= 0 && low <= 1 && high >= 0 && high <= 1,
                ERROR + "low_cut_percentile and high_cut_percentile should be in [0,1]");
        require(low < high, ERROR + "low_cut_percentile should be lower than high_cut_percentile");
        replyEstimate(call, all, low, _ -> all.trimmedMean(low, high));
    }
}

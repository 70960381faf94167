package dev.balsa.node.command.series;

import static dev.balsa.proto.command.CommandFlag.COSTLY;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.FAST;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;

import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.KeyspaceEvents;
import dev.balsa.node.command.call.LocalState;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.series.SeriesException;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;

/** The rows of the commands of time series. */
public final class SeriesCommands {
    private static final String GROUP = "timeseries";
    private static final String SINCE = "1.0.0";
    private static final String ADDING = "O(R) for a new last sample, R = rules; a late one computes its buckets again";
    private static final String RANGE = "O(log N + M), M = samples in the range";
    private static final String MATCHING = "O(N), N = series that match the most selective filter";
    private static final String POLICIES = "(BLOCK | FIRST | LAST | MIN | MAX | SUM)";
    private static final String SETTINGS = " [RETENTION retention:integer] [CHUNK_SIZE size:integer]"
            + " [DUPLICATE_POLICY policy=" + POLICIES + "] [IGNORE ignore=(interval:integer change:double)]";
    private static final String LABELS = " [LABELS labels=(label value)...]";
    private static final String CREATION = " [ENCODING encoding=(COMPRESSED | UNCOMPRESSED)]" + SETTINGS + LABELS;
    private static final String AGGREGATORS = "aggregator=(AVG | SUM | MIN | MAX | RANGE | COUNT | COUNTNAN | COUNTALL"
            + " | FIRST | LAST | STD.P | STD.S | VAR.P | VAR.S | TWA)";
    private static final String SELECTION = "from:integer to:integer [LATEST] [FILTER_BY_TS timestamp:integer...]"
            + " [FILTER_BY_VALUE values=(min:double max:double)] [COUNT count:integer] [aggregation=([ALIGN align]"
            + " AGGREGATION " + AGGREGATORS + " duration:integer [BUCKETTIMESTAMP time=(START | MID | END)] [EMPTY])]";
    private static final String SHOWN = " [labels=(WITHLABELS | SELECTED_LABELS label...)] FILTER filter...";
    private static final String GROUPING = " [GROUPBY grouping=(label REDUCE reducer)]";

    public static final List<Command> TABLE = Row.table(
            write("ts.add", -4, SeriesWrites::add, DENYOOM)
                    .syntax("key timestamp:integer value:double [ON_DUPLICATE duplicate=" + POLICIES + "]" + CREATION)
                    .doc(SINCE, ADDING, "Adds a sample to a time series, which is created if it is missing."),
            write("ts.alter", -2, SeriesWrites::alter, DENYOOM)
                    .syntax("key" + SETTINGS + LABELS)
                    .doc(SINCE, "O(1)", "Changes the settings and the labels of a time series."),
            write("ts.create", -2, SeriesWrites::create, DENYOOM)
                    .syntax("key" + CREATION)
                    .doc(SINCE, "O(1)", "Creates a time series."),
            link("ts.createrule", -6, SeriesLinks::create, DENYOOM)
                    .syntax("source:key destination:key AGGREGATION " + AGGREGATORS
                            + " duration:integer [alignment:integer]")
                    .doc(SINCE, "O(R), R = rules", "Creates a rule that compacts one time series into another."),
            write("ts.decrby", -3, call -> SeriesWrites.increment(call, -1), DENYOOM)
                    .syntax("key subtrahend:double [TIMESTAMP timestamp:integer]" + CREATION)
                    .doc(SINCE, ADDING, "Adds a sample with the newest value of a time series minus a number."),
            write("ts.del", 4, SeriesWrites::delete)
                    .syntax("key from:integer to:integer")
                    .doc("1.6.0", RANGE, "Deletes the samples in a range of a time series."),
            link("ts.deleterule", 3, SeriesLinks::delete)
                    .syntax("source:key destination:key")
                    .doc(SINCE, "O(R), R = rules", "Deletes a compaction rule."),
            read("ts.get", -2, SeriesReads::get, FAST)
                    .syntax("key [LATEST]")
                    .doc(SINCE, "O(1)", "Returns the newest sample of a time series."),
            write("ts.incrby", -3, call -> SeriesWrites.increment(call, 1), DENYOOM)
                    .syntax("key addend:double [TIMESTAMP timestamp:integer]" + CREATION)
                    .doc(SINCE, ADDING, "Adds a sample with the newest value of a time series plus a number."),
            read("ts.info", -2, SeriesInfo::run)
                    .syntax("key [DEBUG]")
                    .doc(SINCE, "O(N), N = chunks", "Describes a time series."),
            row("ts.madd", -4, SeriesWrites::addMany, DENYOOM)
                    .keys("RW UPDATE", 1, -1, 3)
                    .tips("request_policy:multi_shard")
                    .events(SeriesCommands::announceCompactions)
                    .syntax("sample=(key timestamp:integer value:double)...")
                    .doc(SINCE, ADDING + ", for each sample", "Adds samples to existing time series."),
            query("ts.mget", -3)
                    .syntax("[LATEST]" + SHOWN)
                    .doc(SINCE, MATCHING, "Returns the newest sample of each time series with certain labels."),
            query("ts.mrange", -5)
                    .syntax(SELECTION + SHOWN + GROUPING)
                    .doc(
                            SINCE,
                            MATCHING + ", and their ranges",
                            "Returns a range of each time series with certain labels."),
            query("ts.mrevrange", -5)
                    .syntax(SELECTION + SHOWN + GROUPING)
                    .doc("1.4.0", MATCHING + ", and their ranges", "As TS.MRANGE, with the newest samples first."),
            query("ts.queryindex", -2)
                    .syntax("filter...")
                    .doc(SINCE, MATCHING, "Returns the keys of the time series with certain labels."),
            read("ts.range", -4, SeriesReads::range)
                    .syntax("key " + SELECTION)
                    .doc(SINCE, RANGE, "Returns the samples in a range of a time series, or their aggregates."),
            read("ts.revrange", -4, SeriesReads::range)
                    .syntax("key " + SELECTION)
                    .doc("1.4.0", RANGE, "As TS.RANGE, with the newest samples first."));

    public static final Row PART = ModuleRows.read(
                    "server", "series", -6, refusing(LabelSearch::runPart), NOSCRIPT, NO_MULTI, COSTLY)
            .internal()
            .requires(Feature.TIME_SERIES)
            .doc("7.4.0", MATCHING, "Runs a label query on one group, with the ACL permissions of a user.");

    private SeriesCommands() {}

    private static Row read(String name, int arity, Command.Body body, CommandFlag... flags) {
        return ModuleRows.read(GROUP, name, arity, refusing(body), flags)
                .requires(Feature.TIME_SERIES)
                .key("RO ACCESS", 1);
    }

    private static Row query(String name, int arity) {
        return ModuleRows.read(GROUP, name, arity, refusing(LabelSearch::runInline), COSTLY)
                .observes(LocalState.ALL_KEYS)
                .requires(Feature.TIME_SERIES);
    }

    private static Row write(String name, int arity, Command.Body body, CommandFlag... flags) {
        return row(name, arity, body, flags).key("RW UPDATE", 1).events(events -> {
            if (!name.equals("ts.del")) {
                announceCompactions(events);
            }
            events.announceNew(events.change(1));
            events.event(events.change(1), KeyspaceEvents.MODULE, name);
        });
    }

    private static Row link(String name, int arity, Command.Body body, CommandFlag... flags) {
        return row(name, arity, body, flags).keys("RW ACCESS UPDATE", 1, 2, 1).events(events -> {
            events.event(events.change(1), KeyspaceEvents.MODULE, name + ":src");
            events.event(events.change(2), KeyspaceEvents.MODULE, name + ":dest");
        });
    }

    private static Row row(String name, int arity, Command.Body body, CommandFlag... flags) {
        return ModuleRows.write(GROUP, name, arity, refusing(body), flags).requires(Feature.TIME_SERIES);
    }

    /** The changed keys that the command does not name are destinations of rules. */
    private static void announceCompactions(KeyspaceEvents events) {
        Args args = events.args();
        TreeSet<byte[]> named = new TreeSet<>(Arrays::compare);
        for (int i = 1; i < (args.is(0, "TS.MADD") ? args.count() : 2); i += 3) {
            named.add(args.copy(i));
        }
        events.changes().stream()
                .filter(change -> !named.contains(change.key()))
                .forEach(change -> events.event(change, KeyspaceEvents.MODULE, "ts.add:dest"));
    }

    private static Command.Body refusing(Command.Body body) {
        return call -> {
            try {
                body.run(call);
            } catch (SeriesException refusal) {
                throw refusal.isLimit() ? ModuleException.limit(refusal.line()) : new ModuleException(refusal.line());
            }
        };
    }
}

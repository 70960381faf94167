package dev.balsa.node.command.series;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.command.call.Transaction;
import dev.balsa.node.command.script.Scripting;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.type.series.Labels;
import dev.balsa.node.type.series.Series;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.series.Aggregator;
import dev.balsa.proto.series.LabelMatcher;
import dev.balsa.proto.series.LabelQuery;
import dev.balsa.proto.series.RangeQuery;
import dev.balsa.proto.series.Sample;
import dev.balsa.proto.series.SeriesException;
import dev.balsa.proto.series.SeriesGroups;
import dev.balsa.proto.series.SeriesReplies;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** TS.QUERYINDEX, TS.MGET, TS.MRANGE and TS.MREVRANGE over the keys of one group. Stateless. */
public final class LabelSearch {
    private static final int MATCH_HEAP_BYTES = 32;

    private record Match(String key, Series series) {}

    private LabelSearch() {}

    /** Runs the command of a script or a transaction, which sees only this group. */
    static void runInline(Call call) {
        SeriesException.check(
                call.context().ownsAll(), "with several groups, a label query cannot run in a script or a transaction");
        run(call);
    }

    // BALSA SERIES user rights command...: this group's share of a query, which a frontend merges with the others.
    static void runPart(Call call) {
        Args args = call.args();
        Args words = RequestBytes.slice(args, 4, args.count());
        Command command = Transaction.find(call.context().commands(), words, true);
        ModuleRows.require(command != null && command.spec().queriesLabels(), CommandError.SYNTAX);
        String denied = Scripting.rightsOf(call, args.text(2), args.text(3))
                .problem(words, call.databaseIndex(), call.state(), ClusterVersion.NEWEST);
        if (denied != null) {
            throw new ModuleException(denied);
        }
        run(call.with(words));
    }

    /** Returns the error line if a query would read a key that does not pass the test, and otherwise null. */
    public static @Nullable String denied(Args args, Database db, Predicate<byte[]> mayRead) {
        try {
            LabelQuery query = new LabelQuery(args);
            SeriesException.check(
                    query.listsKeys()
                            || matches(query, db).stream()
                                    .allMatch(match -> mayRead.test(SeriesReplies.bytes(match.key))),
                    "current user doesn't have read permission to one or more keys that match the specified filter");
            return null;
        } catch (SeriesException refusal) {
            return refusal.line();
        }
    }

    private static void run(Call call) {
        LabelQuery query = new LabelQuery(call.args());
        List<Match> matches = matches(query, call.db());
        call.keyspace().account().requireHeap((long) MATCH_HEAP_BYTES * matches.size());
        RespWriter reply = call.reply();
        if (query.listsKeys()) {
            reply.set(matches.size());
            matches.forEach(match -> reply.bulk(SeriesReplies.bytes(match.key)));
        } else if (query.grouping() != null) {
            group(call, query, matches);
        } else {
            SeriesReplies.beginEntries(matches.size(), reply);
            matches.stream().takeWhile(_ -> !reply.isLost()).forEach(match -> write(call, query, match));
        }
    }

    /** Returns the matching series in the order of their keys. The most selective condition supplies the candidates. */
    private static List<Match> matches(LabelQuery query, Database db) {
        List<NavigableSet<String>> postings = query.matchers().stream()
                .filter(LabelMatcher::isPositive)
                .map(matcher -> matcher.values().stream()
                        .map(value -> db.tagged(Labels.tag(matcher.label(), value)))
                        .toList())
                .min(Comparator.comparingLong(
                        sets -> sets.stream().mapToLong(NavigableSet::size).sum()))
                .orElseThrow();
        Stream<String> candidates = postings.size() == 1
                ? postings.getFirst().stream()
                : postings.stream().flatMap(NavigableSet::stream).sorted().distinct();
        List<Match> matches = new ArrayList<>();
        candidates.forEachOrdered(key -> {
            Series series = SeriesKey.seriesAt(db, db.findVisible(SeriesReplies.bytes(key)));
            if (series != null
                    && query.matchers().stream()
                            .allMatch(one -> one.matches(series.labels().get(one.label())))) {
                matches.add(new Match(key, series));
            }
        });
        return matches;
    }

    private static void write(Call call, LabelQuery query, Match match) {
        RespWriter reply = call.reply();
        RangeQuery range = query.range();
        boolean hasMetadata = range != null && reply.protocol() == 3;
        SeriesReplies.beginEntry(match.key, hasMetadata ? 3 : 2, reply);
        query.writeLabels(query.showsLabels() ? match.series.labels().texts() : List.of(), reply);
        if (range == null) {
            SeriesReads.writeNewest(match.series, latest(call, query, match), reply);
            return;
        }
        if (hasMetadata) {
            SeriesReplies.metadata(
                    "aggregators",
                    range.aggregators().stream().map(Aggregator::lowerCase).toList(),
                    reply);
        }
        RangeRows rows = new RangeRows(range, match.series.cursor(latest(call, query, match)));
        int mark = reply.arrayLater();
        reply.arrayLength(mark, rows.write(reply, Integer.MAX_VALUE));
    }

    private static void group(Call call, LabelQuery query, List<Match> matches) {
        SeriesGroups groups = new SeriesGroups(query, call.keyspace().account()::requireHeap);
        for (Match match : matches) {
            String value = match.series.labels().get(groups.label());
            if (value != null) {
                SeriesGroups.Group group = groups.add(match.key, value);
                RangeRows rows = new RangeRows(
                        Objects.requireNonNull(query.range()), match.series.cursor(latest(call, query, match)));
                while (rows.next()) {
                    group.add(rows.time(), rows.value());
                }
            }
        }
        groups.reply(call.reply());
    }

    private static @Nullable Sample latest(Call call, LabelQuery query, Match match) {
        return query.isLatest() ? Downsampler.latest(call, match.key, match.series) : null;
    }
}

package dev.balsa.node.command.series;

import static dev.balsa.proto.series.SeriesException.check;
import static dev.balsa.proto.series.SeriesException.quoted;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.command.call.RemoteKeyRules;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.type.series.Links;
import dev.balsa.node.type.series.Rule;
import dev.balsa.node.type.series.Series;
import dev.balsa.proto.series.Aggregator;
import dev.balsa.proto.series.Buckets;
import dev.balsa.proto.series.RangeQuery;
import dev.balsa.proto.series.SeriesException;
import dev.balsa.proto.series.SeriesReplies;
import dev.balsa.proto.series.SeriesWords;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/*
 * A write to a source also writes to its destinations, which the command does not name. Both must therefore stay in one
 * group. Keys of one slot always do. Keys of different slots can be linked only while one group has all slots, and those
 * slots can then not migrate.
 */
/** Creates, deletes and renames the two ends of compaction rules. Stateless. */
public final class SeriesLinks {
    private static final String HASH_TAG = "give both keys a hash tag, as in {sensor}:raw and {sensor}:hourly";

    private SeriesLinks() {}

    // TS.CREATERULE source destination AGGREGATION aggregator duration [alignment]
    static void create(Call call) {
        ModuleRows.requireArity(call, call.args().count() <= 7);
        SeriesWords in = new SeriesWords(call.args(), 3);
        check(in.take("AGGREGATION"), "Couldn't parse AGGREGATION");
        Aggregator aggregator = Aggregator.parse(in.next(""));
        Buckets buckets =
                new Buckets(RangeQuery.duration(in), in.hasNext() ? in.natural("Couldn't parse alignTimestamp") : 0);
        check(!call.args().same(1, 2), "the source key and destination key should be different");
        SeriesKey source = SeriesKey.existing(call, 1);
        SeriesKey destination = SeriesKey.existing(call, 2);
        requireLinkable(call, source.name(), destination.name());
        Links from = holding(source);
        Links to = holding(destination);
        check(from.source() == null, "the source key already has a source rule");
        check(to.rules().isEmpty(), "the destination key already has a dst rule");
        check(to.source() == null, "the destination key already has a src rule");
        SeriesException.checkLimit(
                from.rules().size() < Links.RULES_MAX, "a series may have at most " + Links.RULES_MAX + " rules");
        call.keyspace()
                .account()
                .chargeObjects(1, 2L * from.key().length() + 2L * to.key().length());
        source.links(from.withRules(
                Stream.concat(from.copy().rules().stream(), Stream.of(new Rule(to.key(), aggregator, buckets)))));
        destination.links(to.withSource(from.key()));
        call.reply().ok();
    }

    // TS.DELETERULE source destination. Also removes one end of a rule whose other end is gone.
    static void delete(Call call) {
        SeriesKey source = SeriesKey.at(call, 1);
        SeriesKey destination = SeriesKey.at(call, 2);
        String to = call.args().text(2);
        boolean hasRule = source.exists() && source.links().ruleFor(to) != null;
        boolean hasSource = destination.exists()
                && call.args().text(1).equals(destination.links().source());
        check(hasRule || hasSource || source.exists() && destination.exists(), SeriesKey.MISSING);
        check(hasRule || hasSource, "compaction rule does not exist");
        if (hasRule) {
            Links links = source.links().copy();
            source.links(links.withRules(
                    links.rules().stream().filter(rule -> !rule.destination().equals(to))));
        }
        if (hasSource) {
            destination.links(destination.links().withSource(null));
        }
        call.reply().ok();
    }

    /**
     * Updates the rules of a series that is about to get the name in argument 2. Does nothing for other types. Returns
     * false after an error reply.
     */
    public static boolean tryRename(Call call, long ref) {
        Series series = SeriesKey.seriesAt(call.db(), ref);
        if (series == null || series.links().under(call.args().text(1)).isEmpty()) {
            return true;
        }
        try {
            rename(SeriesKey.existing(call, 1), call.args().text(2));
            return true;
        } catch (SeriesException refusal) {
            call.reply().error(refusal.line());
            return false;
        }
    }

    private static void rename(SeriesKey key, String name) {
        Call call = key.call();
        requirePartners(call, key.links());
        Links links = holding(key).copy();
        List<String> partners = links.partners().stream()
                .filter(partner -> !partner.equals(name))
                .toList();
        partners.forEach(partner -> requireLinkable(call, name, partner));
        for (String partner : partners) {
            SeriesKey other = Objects.requireNonNull(SeriesKey.named(call, partner));
            Links its = other.links();
            other.links(
                    links.source() == null
                            ? its.withSource(name)
                            : its.withRules(its.rules().stream()
                                    .filter(rule -> !rule.destination().equals(name))
                                    .map(rule -> rule.to(
                                            rule.destination().equals(links.key()) ? name : rule.destination()))));
        }
        key.links(new Links(
                name,
                name.equals(links.source()) ? null : links.source(),
                links.rules().stream()
                        .filter(rule -> !rule.destination().equals(name))
                        .toList()));
    }

    /** Returns the error line if a migration of these slots would separate the ends of a rule, and otherwise null. */
    public static @Nullable String migrationObstacle(Keyspace keyspace, BitSet slots) {
        for (int index = 0; index < keyspace.databases(); index++) {
            Database db = keyspace.database(index);
            for (String key : db.tagged(Links.CROSS_SLOT_TAG)) {
                Series series = SeriesKey.seriesAt(db, db.findVisible(SeriesReplies.bytes(key)));
                for (String partner : series == null
                        ? List.<String>of()
                        : series.links().under(key).partners()) {
                    if (!Links.shareSlot(key, partner)
                            && (slots.get(Links.slot(key)) || slots.get(Links.slot(partner)))) {
                        return "ERR the migration would separate the time series " + quoted(key) + " in database "
                                + index
                                + " from its compaction " + quoted(partner) + ": use TS.DELETERULE, or RENAME to "
                                + HASH_TAG;
                    }
                }
            }
        }
        return null;
    }

    /** Returns whether the reference is that of a series to which a rule may write. */
    public static boolean isDestination(Database db, long ref) {
        Series series = SeriesKey.seriesAt(db, ref);
        return series != null && series.links().source() != null;
    }

    /** Returns the destination of a rule, or null if the rule no longer holds. */
    static @Nullable SeriesKey destination(Call call, String source, Rule rule) {
        SeriesKey key = SeriesKey.named(call, rule.destination());
        return key != null && source.equals(key.links().source()) ? key : null;
    }

    /** Returns the links of a series without those whose other end is known to be gone. */
    static Links holding(SeriesKey key) {
        Call call = key.call();
        Links links = key.links();
        String source = links.source();
        if (source == null) {
            return links.withRules(links.rules().stream()
                    .filter(rule -> !isReachable(call, links.key(), rule.destination())
                            || destination(call, links.key(), rule) != null));
        } else if (!isReachable(call, links.key(), source)) {
            return links;
        }
        SeriesKey other = SeriesKey.named(call, source);
        return other != null && other.links().ruleFor(links.key()) != null ? links : links.withSource(null);
    }

    /** Refuses the command unless it can use the other ends of all links. */
    static void requirePartners(Call call, Links links) {
        if (call.context().ownsAll() && call.state().transactions().isEmpty()) {
            return;
        }
        for (String partner : links.partners()) {
            if (!isReachable(call, links.key(), partner)) {
                throw new SeriesException("a compaction rule links " + quoted(links.key()) + " with " + quoted(partner)
                        + ", which is in another group or locked: "
                        + (Links.shareSlot(links.key(), partner)
                                ? "use only keys of that slot in this command, script or transaction"
                                : "use TS.DELETERULE, and " + HASH_TAG));
            }
        }
    }

    private static boolean isReachable(Call call, String key, String partner) {
        byte[] own = SeriesReplies.bytes(key);
        byte[] other = SeriesReplies.bytes(partner);
        return Links.shareSlot(key, partner)
                        && !call.state().transactions().remoteKeys().isOne(own, 0, own.length)
                || RemoteKeyRules.isHere(call.state(), call.context(), other, 0, other.length);
    }

    private static void requireLinkable(Call call, String key, String other) {
        check(
                Links.shareSlot(key, other)
                        || call.context().ownsAll() && !call.state().slots().isMigrating(),
                "with several groups, the source and the destination of a rule must be in one slot: " + HASH_TAG);
    }
}

package dev.balsa.node.command.search;

import static dev.balsa.node.command.call.ModuleRows.require;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.FAST;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.command.search.Suggestions.Entry;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.SortedSets;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.search.Letters;
import java.util.List;

/** The commands of {@link Suggestions}, whose effects are those on a sorted set. */
public final class SuggestionCommands {
    private static final int TEXT_MAX_BYTES = 4 << 10;
    private static final int PAYLOAD_MAX_BYTES = 1 << 20;
    /** A fuzzy comparison takes quadratic time. */
    private static final int FUZZY_MAX_BYTES = 256;

    private static final int RESULTS_MAX = 10_000;
    private static final String INVALID_MAX = "ERR MAX must be from 0 to " + RESULTS_MAX;
    private static final String INVALID_SCORE = "ERR invalid score";

    public static final List<Command> TABLE = Row.table(
            ModuleRows.write("search", "ft.sugadd", -4, SuggestionCommands::add, DENYOOM)
                    .requires(Feature.SEARCH_EXTENSIONS)
                    .key("RW UPDATE", 1)
                    .event("ft.sugadd")
                    .syntax("key string score:double [INCR] [PAYLOAD payload]")
                    .doc("1.0.0", "O(log(N)), N = suggestions", "Adds a string to a suggestion dictionary."),
            ModuleRows.write("search", "ft.sugdel", 3, SuggestionCommands::delete)
                    .requires(Feature.SEARCH_EXTENSIONS)
                    .key("RW DELETE", 1)
                    .eventOrDel("ft.sugdel")
                    .syntax("key string")
                    .doc("1.0.0", "O(log(N)), N = suggestions", "Removes a string from a suggestion dictionary."),
            ModuleRows.read("search", "ft.sugget", -3, SuggestionCommands::get)
                    .requires(Feature.SEARCH_EXTENSIONS)
                    .key("RO ACCESS", 1)
                    .syntax("key prefix [FUZZY] [WITHSCORES] [WITHPAYLOADS] [MAX max:integer]")
                    .doc(
                            "1.0.0",
                            "O(M*log(N)), M = strings with the prefix",
                            "Replies with the best completions of a prefix."),
            ModuleRows.read(
                            "search",
                            "ft.suglen",
                            2,
                            call -> call.reply().integer(open(call).size()),
                            FAST)
                    .requires(Feature.SEARCH_EXTENSIONS)
                    .key("RO", 1)
                    .syntax("key")
                    .doc("1.0.0", "O(1)", "Replies with the size of a suggestion dictionary."));

    private SuggestionCommands() {}

    private static SortedSets open(Call call) {
        long ref = call.find(1);
        require(ref == Keyspace.MISSING || call.db().type(ref) == ValueType.ZSET, CommandError.WRONG_TYPE);
        SortedSets set = call.sortedSets();
        set.open(call.db(), ref);
        require(!set.hasDifferentScores(), CommandError.WRONG_TYPE);
        if (set.size() > 0) {
            set.seek(0);
            require(set.score() == 0, CommandError.WRONG_TYPE);
        }
        return set;
    }

    private static void openForWrite(Call call, SortedSets set) {
        Args args = call.args();
        set.openForWrite(call.db(), args.array(), args.offset(1), args.length(1), set.ref());
    }

    private static String text(Call call) {
        ModuleRows.requireWithin(
                call.args().length(2) <= TEXT_MAX_BYTES, "ERR a suggestion can have " + TEXT_MAX_BYTES + " bytes");
        return call.args().text(2);
    }

    // FT.SUGADD key string score [INCR] [PAYLOAD payload]
    private static void add(Call call) {
        Args args = call.args();
        String text = text(call);
        require(
                !text.isEmpty()
                        && text.indexOf('\0') < 0
                        && Letters.encode(Letters.decode(text)).equals(text),
                "ERR a suggestion must be UTF-8 text that is not empty");
        double score = ModuleRows.real(call, 3, INVALID_SCORE);
        boolean increments = false;
        String payload = null;
        for (int i = 4; i < args.count(); i++) {
            if (args.is(i, "INCR")) {
                increments = true;
            } else {
                require(args.is(i, "PAYLOAD") && ++i < args.count(), CommandError.SYNTAX);
                ModuleRows.requireWithin(
                        args.length(i) <= PAYLOAD_MAX_BYTES, "ERR the payload of a suggestion can have 1 MB");
                payload = args.text(i);
            }
        }
        SortedSets set = open(call);
        String old = new Suggestions(set).find(text);
        Entry before = old == null ? null : Entry.of(old);
        score += increments && before != null ? before.score() : 0;
        require(Double.isFinite(score), INVALID_SCORE);
        byte[] member =
                new Entry(text, score, payload != null ? payload : before != null ? before.payload() : "").member();
        openForWrite(call, set);
        set.expect(1, member.length);
        boolean _ = set.find(member, 0, member.length);
        set.set(member, 0, member.length, 0);
        call.rewrite().add("ZADD", args.copy(1), 0, member);
        // The old member is removed last, so that the key keeps its TTL.
        if (old != null && !old.equals(Letters.of(member))) {
            remove(call, set, old);
        }
        call.reply().integer(set.size());
    }

    // FT.SUGDEL key string
    private static void delete(Call call) {
        SortedSets set = open(call);
        String old = new Suggestions(set).find(text(call));
        if (old != null) {
            openForWrite(call, set);
            remove(call, set, old);
        }
        call.reply().integer(old == null ? 0 : 1);
    }

    private static void remove(Call call, SortedSets set, String old) {
        byte[] member = Letters.bytes(old);
        if (set.find(member, 0, member.length)) {
            set.remove();
            call.rewrite().add("ZREM", call.args().copy(1), member);
        }
    }

    // FT.SUGGET key prefix [FUZZY] [WITHSCORES] [WITHPAYLOADS] [MAX max]
    private static void get(Call call) {
        Args args = call.args();
        int edits = 0;
        int most = 5;
        boolean withScores = false;
        boolean withPayloads = false;
        for (int i = 3; i < args.count(); i++) {
            if (args.is(i, "FUZZY")) {
                edits = 1;
            } else if (args.is(i, "WITHSCORES")) {
                withScores = true;
            } else if (args.is(i, "WITHPAYLOADS")) {
                withPayloads = true;
            } else if (args.is(i, "MAX") && ++i < args.count()) {
                most = (int) ModuleRows.integer(call, i, 0, Integer.MAX_VALUE, INVALID_MAX);
                ModuleRows.requireWithin(most <= RESULTS_MAX, INVALID_MAX);
            } else {
                throw new ModuleException(CommandError.SYNTAX);
            }
        }
        ModuleRows.requireWithin(
                edits == 0 || args.length(2) <= FUZZY_MAX_BYTES,
                "ERR a FUZZY prefix can have " + FUZZY_MAX_BYTES + " bytes");
        Suggestions dictionary = new Suggestions(open(call));
        List<Suggestions.Match> best = dictionary.complete(text(call), edits, most);
        call.reply().array(best.size() * (1L + (withScores ? 1 : 0) + (withPayloads ? 1 : 0)));
        for (Suggestions.Match match : best) {
            Entry entry = dictionary.entryOf(match);
            call.reply().bulk(Letters.bytes(entry.text()));
            if (withScores) {
                call.reply().real(match.score());
            }
            if (withPayloads && entry.payload().isEmpty()) {
                call.reply().nil();
            } else if (withPayloads) {
                call.reply().bulk(Letters.bytes(entry.payload()));
            }
        }
    }
}

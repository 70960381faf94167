package dev.balsa.node.command.search;

import static dev.balsa.proto.command.CommandFlag.COSTLY;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;
import static dev.balsa.proto.command.CommandFlag.WRITE;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.command.call.Transaction;
import dev.balsa.node.command.script.Scripting;
import dev.balsa.node.search.Index;
import dev.balsa.node.search.Indexes;
import dev.balsa.node.search.Search;
import dev.balsa.node.state.SlotStates;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.search.Batches;
import dev.balsa.proto.search.Catalog;
import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proto.search.HybridRequest;
import dev.balsa.proto.search.IndexDefinition;
import dev.balsa.proto.search.IndexInfo;
import dev.balsa.proto.search.Letters;
import dev.balsa.proto.search.Partial;
import dev.balsa.proto.search.Report;
import dev.balsa.proto.search.ResultRow;
import dev.balsa.proto.search.SearchException;
import dev.balsa.proto.search.SearchRequest;
import dev.balsa.proto.search.SearchResult;
import dev.balsa.proto.search.Vocabulary;
import dev.balsa.proto.search.Words;
import dev.balsa.proto.slot.Slots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The FT commands. A frontend sends the changes of definitions to the metadata group, and queries to all groups as
 * BALSA SEARCH. A query runs as itself only in a transaction or a script.
 */
public final class SearchCommands {
    private static final int SAMPLED_SLOTS = 64;

    /** The position of the query in BALSA SEARCH, unless it continues a cursor. */
    private static final int COMMAND_AT = 4;

    private static final String COMMON = " [VERBATIM] [PARAMS params=(count:integer name value...)] [SCORER scorer]"
            + " [LANGUAGE language] [TIMEOUT milliseconds:integer] [DIALECT dialect:integer]";

    public static final List<Command> TABLE = Row.table(
            read("ft._list", 1, SearchCommands::list).doc("2.0.0", "O(N)", "Replies with the names of all indexes."),
            read("ft.aggregate", -3, SearchCommands::inline)
                    .syntax("index query [LOAD load=(count:integer field...)] [step...] [ADDSCORES]"
                            + " [cursor=(WITHCURSOR [COUNT rows:integer] [MAXIDLE idle:integer])]" + COMMON)
                    .doc(
                            "1.1.0",
                            "O(N), N = matches",
                            "Transforms, groups and sorts the documents that match a query."),
            change(
                            "ft.aliasadd",
                            3,
                            (catalog, call) -> catalog.alias(
                                    call.args().text(1), call.args().text(2), false))
                    .syntax("alias index")
                    .doc("1.0.0", "O(1)", "Adds an alias of an index."),
            change(
                            "ft.aliasdel",
                            2,
                            (catalog, call) -> catalog.unalias(call.args().text(1)))
                    .syntax("alias")
                    .doc("1.0.0", "O(1)", "Removes an alias."),
            change(
                            "ft.aliasupdate",
                            3,
                            (catalog, call) -> catalog.alias(
                                    call.args().text(1), call.args().text(2), true))
                    .syntax("alias index")
                    .doc("1.0.0", "O(1)", "Adds an alias, or moves it to another index."),
            change("ft.alter", -6, SearchCommands::alter, DENYOOM)
                    .syntax("index SCHEMA ADD field...")
                    .doc("1.0.0", "O(N) in the background, N = keys", "Adds fields to an index."),
            change(
                            "ft.create",
                            -5,
                            (catalog, call) -> catalog.create(definition(Words.of(call.args(), 1), call)),
                            DENYOOM)
                    .syntax("index [ON type=(HASH | JSON)] [PREFIX prefixes=(count:integer prefix...)] [FILTER filter]"
                            + " [LANGUAGE language] [STOPWORDS stopwords=(count:integer word...)] SCHEMA field...")
                    .doc("1.0.0", "O(N) in the background, N = keys", "Creates an index of hashes or JSON documents."),
            inFrontend("ft.cursor", -4, "read")
                    .syntax("action=(READ | DEL) index cursor:integer [COUNT rows:integer]")
                    .doc("1.1.0", "O(M), M = rows", "Reads from the cursor of an aggregation, or deletes it."),
            inFrontend("ft.del", -3, "write")
                    .flag(WRITE)
                    .syntax("index document [DD]")
                    .doc("1.0.0", "O(N), N = fields", "Deletes a key if it is a document of an index."),
            extension(ModuleRows.write(
                            "search", "ft.dictadd", -3, changingDictionary(Vocabulary::plus), NOSCRIPT, DENYOOM))
                    .silent()
                    .syntax("dictionary term...")
                    .doc("1.4.0", "O(N), N = terms of all dictionaries", "Adds terms to a spelling dictionary."),
            extension(ModuleRows.write("search", "ft.dictdel", -3, changingDictionary(Vocabulary::minus), NOSCRIPT))
                    .silent()
                    .syntax("dictionary term...")
                    .doc("1.4.0", "O(N), N = terms of all dictionaries", "Removes terms from a spelling dictionary."),
            extension(read("ft.dictdump", 2, SearchCommands::dumpDictionary))
                    .syntax("dictionary")
                    .doc("1.4.0", "O(N), N = terms", "Replies with the terms of a spelling dictionary."),
            change("ft.dropindex", -2, SearchCommands::drop)
                    .acl("dangerous")
                    .syntax("index [DD]")
                    .doc("2.0.0", "O(1); with DD, O(N), N = documents", "Drops an index, and with DD its keys."),
            extension(read("ft.explain", -3, SearchCommands::inline))
                    .syntax("index query" + COMMON)
                    .doc("1.0.0", "O(1)", "Replies with the parsed form of a query."),
            extension(read("ft.explaincli", -3, SearchCommands::inline))
                    .syntax("index query" + COMMON)
                    .doc("1.0.0", "O(1)", "Replies with the parsed form of a query, line by line."),
            inFrontend("ft.get", 3, "read")
                    .syntax("index document")
                    .doc("1.0.0", "O(N), N = fields", "Replies with the fields of a document that is in an index."),
            extension(read("ft.hybrid", -7, SearchCommands::inline))
                    .syntax("index SEARCH query [SCORER scorer] VSIM field vector [option...]")
                    .doc("8.4.0", "O(N), N = matches", "Combines the results of a text query and a vector query."),
            Row.elsewhere("ft.info", 2, NOSCRIPT)
                    .of("search")
                    .acl("read")
                    .requires(Feature.SEARCH)
                    .syntax("index")
                    .doc("1.0.0", "O(1)", "Replies with the definition and the size of an index."),
            inFrontend("ft.mget", -3, "read")
                    .syntax("index document...")
                    .doc("1.0.0", "O(N), N = fields", "Replies with the fields of documents that are in an index."),
            extension(inFrontend("ft.profile", -5, "read"))
                    .syntax("index kind=(SEARCH | AGGREGATE | HYBRID) [LIMITED] QUERY query [option...]")
                    .doc("2.2.0", "O(N), N = matches", "Runs a query, and reports the time that each group has taken."),
            read("ft.search", -3, SearchCommands::inline)
                    .syntax(
                            "index query [NOCONTENT] [WITHSCORES] [WITHPAYLOADS] [WITHSORTKEYS] [INKEYS keys=(count:integer name...)]"
                                    + " [INFIELDS fields=(count:integer field...)] [RETURN return=(count:integer field...)]"
                                    + " [summarize=(SUMMARIZE [FIELDS fields=(count:integer field...)] [FRAGS num:integer]"
                                    + " [LEN fragsize:integer] [SEPARATOR separator])]"
                                    + " [highlight=(HIGHLIGHT [FIELDS fields=(count:integer field...)] [TAGS tags=(open close)])]"
                                    + " [SLOP slop:integer] [INORDER] [SORTBY sort=(field [order=(ASC | DESC)])]"
                                    + " [LIMIT range=(offset:integer count:integer)]" + COMMON)
                    .doc("1.0.0", "O(N), N = matches", "Replies with the documents that match a query."),
            extension(read("ft.spellcheck", -3, SearchCommands::inline))
                    .syntax(
                            "index query [DISTANCE distance:integer] [TERMS terms=(use=(INCLUDE | EXCLUDE) dictionary)] [DIALECT dialect:integer]")
                    .doc(
                            "1.4.0",
                            "O(N), N = terms of the index",
                            "Suggests corrections for the unknown words of a query."),
            extension(read(
                            "ft.syndump",
                            2,
                            call -> IndexInfo.replySynonyms(
                                    call.state()
                                            .indexes()
                                            .catalog()
                                            .synonyms(call.args().text(1)),
                                    call.reply())))
                    .syntax("index")
                    .doc("1.2.0", "O(N), N = synonyms", "Replies with the synonyms of an index, and their groups."),
            extension(change("ft.synupdate", -4, SearchCommands::addSynonyms, DENYOOM))
                    .syntax("index group [SKIPINITIALSCAN] term...")
                    .doc("1.2.0", "O(N), N = synonyms", "Adds terms to a group of synonyms."),
            read("ft.tagvals", 3, SearchCommands::inline)
                    .syntax("index field")
                    .doc("1.0.0", "O(N), N = documents", "Replies with the distinct values of a tag field."));

    /** BALSA SEARCH id statistics [AFTER row] command...: the group's {@link Partial} answer to a query. */
    public static final Row PART = internal(Row.read("search", -5, SearchCommands::part, NOSCRIPT, NO_MULTI, COSTLY))
            .doc("7.4.0", "O(N), N = matches", "Returns one group's part of a search.");

    public static final Row GET_CATALOG = internal(Row.read(
                    "getindexes",
                    2,
                    call -> call.reply().bulk(call.state().indexes().catalog().toBytes()),
                    NOSCRIPT,
                    NO_MULTI))
            .doc("7.4.0", "O(1)", "Returns the definitions of the search indexes.");
    public static final Row SET_CATALOG = internal(Row.write(
                    "setindexes",
                    3,
                    changing((_, call) -> Catalog.of(call.args().copy(2))),
                    NOSCRIPT,
                    NO_MULTI))
            .silent()
            .doc("7.4.0", "O(1)", "Replaces a group's copy of the definitions of the search indexes.");

    public static final Row AS_USER = Row.write(
                    "asindex", -5, refusing(call -> asUser(call, false)), NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .requires(Feature.EXACT_ACCESS)
            .silent()
            .doc("7.4.0", "O(1)", "Changes an index with the ACL permissions of a user.");
    public static final Row AS_USER_READ = Row.read(
                    "asindexread", -5, refusing(call -> asUser(call, true)), NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .requires(Feature.EXACT_ACCESS)
            .doc("7.4.0", "O(N), N = matches", "Queries an index with the ACL permissions of a user.");

    private SearchCommands() {}

    private static Row internal(Row row) {
        return row.of("server").internal().requires(Feature.SEARCH);
    }

    private static Row inFrontend(String name, int arity, String category) {
        return Row.elsewhere(name, arity, NOSCRIPT, NO_MULTI)
                .of("search")
                .acl(category)
                .requires(Feature.SEARCH);
    }

    private static Row extension(Row row) {
        return row.requires(Feature.SEARCH_EXTENSIONS);
    }

    private static Row read(String name, int arity, Command.Body body) {
        return ModuleRows.read("search", name, arity, refusing(body));
    }

    private static Row change(String name, int arity, BiFunction<Catalog, Call, Catalog> change, CommandFlag... more) {
        CommandFlag[] flags =
                Stream.concat(Stream.of(NOSCRIPT), Stream.of(more)).toArray(CommandFlag[]::new);
        return ModuleRows.write("search", name, arity, changing(change), flags).silent();
    }

    private static Command.Body refusing(Command.Body body) {
        return call -> {
            try {
                body.run(call);
            } catch (SearchException refusal) {
                call.refuse(refusal.line(), refusal.isLimit());
            }
        };
    }

    // BALSA ASINDEX user rights command [arg ...]
    private static void asUser(Call call, boolean reads) {
        Args args = call.args();
        Args words = RequestBytes.slice(args, 4, args.count());
        Command command = Transaction.find(call.context().commands(), words, reads);
        if (command == null
                || !command.spec().name().startsWith("ft.") && !command.spec().queriesLabels()) {
            throw new SearchException(CommandError.SYNTAX);
        }
        String denied = Scripting.rightsOf(call, args.text(2), args.text(3))
                .problem(words, call.databaseIndex(), call.state(), ClusterVersion.NEWEST);
        if (denied != null) {
            throw new SearchException(denied);
        }
        command.run(call.with(words));
    }

    // -- definitions ------------------------------------------------------------------------------------------------

    private static Command.Body changing(BiFunction<Catalog, Call, Catalog> change) {
        return refusing(call -> {
            Indexes indexes = call.state().indexes();
            SearchException.require(
                    call.databaseIndex() == 0 || !call.args().is(0, "FT.CREATE"), "Cannot create index on db != 0");
            indexes.catalog(change.apply(indexes.catalog(), call));
            call.reply().ok();
        });
    }

    private static IndexDefinition definition(List<String> words, Call call) {
        IndexDefinition definition = new IndexDefinition(words, call.context().version());
        Indexes.check(definition);
        return definition;
    }

    private static Catalog alter(Catalog catalog, Call call) {
        Args args = call.args();
        List<String> words = new ArrayList<>(catalog.index(args.text(1)).words());
        SearchException.require(
                args.is(2, "SCHEMA") && args.is(3, "ADD"), "ERR the name of the index must be followed by SCHEMA ADD");
        words.addAll(Words.of(args, 4));
        return catalog.with(definition(words, call));
    }

    /** A frontend deletes the keys for DD itself, so an option arrives here only in a transaction. */
    private static Catalog drop(Catalog catalog, Call call) {
        Args args = call.args();
        SearchException.require(
                args.count() == 2 || args.count() == 3 && args.length(2) == 0,
                "ERR FT.DROPINDEX with DD is not supported inside a transaction");
        return catalog.drop(args.text(1));
    }

    private static Catalog addSynonyms(Catalog catalog, Call call) {
        Args args = call.args();
        List<String> terms = Words.of(args, args.is(3, "SKIPINITIALSCAN") ? 4 : 3);
        SearchException.require(!terms.isEmpty(), CommandError.arity("ft.synupdate"));
        return catalog.withSynonyms(args.text(1), args.text(2), terms);
    }

    private interface DictionaryChange {
        Vocabulary apply(Vocabulary dictionaries, String name, List<String> terms);
    }

    /** Replies with the number of terms that were added or removed. */
    private static Command.Body changingDictionary(DictionaryChange change) {
        return refusing(call -> {
            Indexes indexes = call.state().indexes();
            String name = call.args().text(1);
            Vocabulary before = indexes.catalog().dictionaries();
            Vocabulary after = change.apply(before, name, Words.of(call.args(), 2));
            indexes.catalog(indexes.catalog().withDictionaries(after));
            call.reply()
                    .integer(Math.abs(after.get(name).size() - before.get(name).size()));
        });
    }

    private static void dumpDictionary(Call call) {
        Set<String> terms =
                call.state().indexes().catalog().dictionaries().get(call.args().text(1));
        call.reply().set(terms.size());
        terms.forEach(term -> call.reply().bulk(Letters.bytes(term)));
    }

    private static void list(Call call) {
        Collection<IndexDefinition> all = call.state().indexes().catalog().indexes();
        call.reply().set(all.size());
        all.forEach(index -> IndexInfo.write(index.name(), call.reply()));
    }

    // -- queries ----------------------------------------------------------------------------------------------------

    /** Every replica may run this, so it completes the index and searches it exactly. */
    private static void inline(Call call) {
        SearchException.require(
                call.context().ownsAll(),
                "ERR a search in a transaction or a script needs a cluster with one group: send it by itself");
        requireFirstDatabase(call);
        List<String> words = Words.of(call.args(), 0);
        Indexes indexes = call.state().indexes();
        Index index = index(indexes, words);
        boolean _ = indexes.complete(index, true);
        index.requireAllDocuments();
        HeapBudget limit = new HeapBudget(call.keyspace().account().heapBytes());
        Report report = Report.of(words.getFirst());
        if (report != null) {
            Search search = Search.of(report, index, words, indexes.catalog(), limit);
            report.reply(List.of((Partial.Counts) search.finish()), call.reply());
        } else if (call.args().is(0, "FT.HYBRID")) {
            HybridRequest request = new HybridRequest(words);
            SearchResult fused = request.fuse(
                    run(index, request.textQuery(), limit), run(index, request.vectorQuery(), limit), limit);
            // Every replica must compute the same reply, so it has no time.
            HybridRequest.reply(fused, 0, call.reply());
        } else {
            run(index, new SearchRequest(words, call.context().version()), limit)
                    .reply(call.reply());
        }
    }

    private static SearchResult run(Index index, SearchRequest request, HeapBudget limit) {
        SearchException.require(
                !request.has(SearchRequest.Flag.WITHCURSOR), "ERR a transaction or a script cannot open a cursor");
        Partial.Rows rows =
                (Partial.Rows) Search.reproducible(index, request, limit).finish();
        return SearchResult.merge(request, List.of(rows), limit);
    }

    private static void requireFirstDatabase(Call call) {
        SearchException.require(
                call.databaseIndex() == 0 || !call.supports(Feature.EXACT_SEARCH), "Cannot search on db != 0");
    }

    /** Returns the index of a query. Clients expect one error from searches, and another from FT.INFO. */
    private static Index index(Indexes indexes, List<String> words) {
        String name = words.size() > 1 ? words.get(1) : "";
        if (!indexes.catalog().has(name) && !words.getFirst().equalsIgnoreCase("FT.INFO")) {
            throw new SearchException(SearchException.shown(name) + ": no such index");
        }
        return indexes.index(name);
    }

    private static void part(Call call) {
        byte[] known = call.state().indexes().searches().poll(call.args().text(2));
        call.reply().bulk(known == null ? begin(call).toBytes() : known);
    }

    private static Partial begin(Call call) {
        Function<Partial.Outcome, Partial> answer = answer(call);
        return answer.apply(Search.orRefusal(() -> firstSlice(call, answer)));
    }

    private static Partial.Outcome firstSlice(Call call, Function<Partial.Outcome, Partial> answer) {
        List<String> words = Words.of(call.args(), commandAt(call));
        Indexes indexes = call.state().indexes();
        Index index = index(indexes, words);
        boolean complete = indexes.complete(index, false);
        if (call.args().is(commandAt(call), "FT.INFO")) {
            return index.counts();
        }
        requireFirstDatabase(call);
        Report report = Report.of(words.getFirst());
        Search search = report != null
                ? Search.of(report, index, words, indexes.catalog(), share(call))
                : Search.of(
                        index,
                        new SearchRequest(words),
                        statistics(call),
                        call.context().ownsAll(),
                        commandAt(call) == COMMAND_AT
                                ? null
                                : ResultRow.of(call.args().copy(COMMAND_AT + 1)),
                        share(call));
        // A read that has met an expired document is repeated at a later log time.
        boolean isRepeated =
                call.state().keyspace().sawDue() && !call.state().source().isFollowed();
        if (!complete || !search.hasItsFields() || isRepeated) {
            return new Partial.Building();
        }
        index.requireAllDocuments();
        return indexes.searches().start(call.args().text(2), search, answer);
    }

    private static int commandAt(Call call) {
        return call.args().count() > COMMAND_AT + 2 && call.args().is(COMMAND_AT, Batches.AFTER)
                ? COMMAND_AT + 2
                : COMMAND_AT;
    }

    /** The groups of a node search at the same time, so each gets a little more of the heap than of the slots. */
    private static HeapBudget share(Call call) {
        long owned = call.context().ownsAll()
                ? SAMPLED_SLOTS
                : IntStream.range(0, SAMPLED_SLOTS)
                        .filter(i -> call.context().owns(i * (Slots.COUNT / SAMPLED_SLOTS)))
                        .count();
        return new HeapBudget(call.keyspace().account().heapBytes()
                / SAMPLED_SLOTS
                * Math.clamp(owned + owned / 4, SAMPLED_SLOTS / 8, SAMPLED_SLOTS));
    }

    /** Describes the current definitions and slots, which may have changed when a long search ends. */
    private static Function<Partial.Outcome, Partial> answer(Call call) {
        Catalog catalog = call.state().indexes().catalog();
        String name = call.args().count() > commandAt(call) + 1 ? call.args().text(commandAt(call) + 1) : "";
        List<String> prefixes = catalog.has(name) ? catalog.index(name).prefixes() : List.of();
        SlotStates slots = call.state().slots();
        BitSet held = slots.version() == 0 ? null : (BitSet) slots.held().clone();
        return outcome -> new Partial(catalog.checksum(), held, prefixes, outcome);
    }

    /** Returns null in the first round. */
    private static Partial.@Nullable Counts statistics(Call call) {
        return call.args().length(3) > 0 && Partial.of(call.args().copy(3), 0).outcome() instanceof Partial.Counts sums
                ? sums
                : null;
    }
}

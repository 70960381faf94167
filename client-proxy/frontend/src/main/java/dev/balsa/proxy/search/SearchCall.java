package dev.balsa.proxy.search;

import dev.balsa.proto.acl.IndexAccess;
import dev.balsa.proto.acl.User;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.search.Batches;
import dev.balsa.proto.search.Catalog;
import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proto.search.HybridRequest;
import dev.balsa.proto.search.IndexInfo;
import dev.balsa.proto.search.Letters;
import dev.balsa.proto.search.Partial;
import dev.balsa.proto.search.Report;
import dev.balsa.proto.search.SearchException;
import dev.balsa.proto.search.SearchRequest;
import dev.balsa.proto.search.SearchResult;
import dev.balsa.proto.search.Words;
import dev.balsa.proxy.acl.Account;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.crossgroup.RoutedClient;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.frontend.Cursors;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.Router;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A client's FT command, and the requests to the groups on its behalf. Owned by the client's event loop. */
public final class SearchCall {
    private final Router router;
    private final Pending whole;
    private final Account account;
    private final Args args;
    private final Cursors cursors;
    private final List<String> words;
    private final Profile profile = new Profile();
    private final LargeSteps steps;

    private SearchCall(Client client, Pending whole, Args args) {
        this.router = client.loop().router(Mode.PLAIN);
        this.whole = whole;
        this.steps = new LargeSteps(whole.loop());
        this.account = client.session().account();
        this.args = args.copy();
        this.cursors = client.frontend().cursors();
        this.words = Words.of(args, 0);
    }

    /** Executes a command and replies to {@code pending}. A cluster-aware client also gets the result of all groups. */
    public static void run(Client client, Pending pending, Args args) {
        SearchCall call = new SearchCall(client, pending, args);
        call.guarded(call::start);
    }

    private void start() {
        switch (whole.entry().name()) {
            case "ft.search", "ft.aggregate" -> search(new SearchRequest(words));
            case "ft.hybrid" -> hybrid(words, this::replyLarge);
            case "ft.profile" -> profile(Profile.command(words));
            case "ft.info" ->
                query(
                        words,
                        0,
                        parts ->
                                reply(out -> IndexInfo.reply(Partial.Counts.sum(counts(parts)), cursors.count(), out)));
            case "ft.get", "ft.mget" -> get(words.subList(2, words.size()));
            case "ft.del" -> delete();
            case "ft.cursor" -> cursor();
            case "ft._list", "ft.dictdump" -> readCatalog();
            case "ft.syndump" -> ifAllowed(this::readCatalog);
            case "ft.dropindex" -> drop();
            default -> {
                Report report = Report.of(words.getFirst());
                if (report == null) {
                    ifAllowed(() -> change(words));
                } else {
                    query(words, 0, parts -> reply(out -> report.reply(counts(parts), out)));
                }
            }
        }
    }

    /** Refuses the command unless the user's current rules allow it on all keys with these prefixes. */
    void requireAccess(List<String> prefixes) {
        SearchException.require(permission(prefixes).test(account.user()), IndexAccess.DENIED);
    }

    /** The result does not refer to this call, which a cursor outlives. */
    private Predicate<User> permission(List<String> prefixes) {
        CommandEntry entry = whole.entry();
        Args request = args;
        return user -> IndexAccess.allows(user, entry, request, prefixes);
    }

    private void search(SearchRequest request) {
        if (request.has(SearchRequest.Flag.WITHCURSOR)) {
            query(words, request.timeoutMillis(), parts -> {
                Cursors.Owner owner = new Cursors.Owner(
                        account.name(), permission(parts.getFirst().prefixes()));
                read(cursors.create(owner), Batches.of(request, rows(parts), budget()), request.cursorCount());
            });
        } else if (groups().length > 1 && LatePage.pays(request)) {
            new LatePage(this, request, this::replyResult).start();
        } else {
            search(request, this::replyResult);
        }
    }

    void search(SearchRequest request, Consumer<SearchResult> then) {
        query(
                request.words(),
                request.timeoutMillis(),
                parts -> large(() -> SearchResult.merge(request, rows(parts), budget()), then));
    }

    /** Runs a step whose time grows with the result, in another thread if that is large. */
    private <T> void large(Supplier<T> step, Consumer<T> then) {
        steps.run(step, result -> guarded(() -> then.accept(result.get())));
    }

    private void get(List<String> keys) {
        String count = Integer.toString(keys.size());
        List<String> query = new ArrayList<>(List.of("FT.SEARCH", words.get(1), "*", "LIMIT", "0", count));
        query.addAll(List.of("INKEYS", count));
        query.addAll(keys);
        boolean isList = whole.entry().name().equals("ft.mget");
        search(new SearchRequest(query), result -> replyLarge(out -> result.replyDocuments(keys, isList, out)));
    }

    private void delete() {
        SearchException.require(
                words.size() == 3 || words.size() == 4 && words.getLast().equalsIgnoreCase("DD"),
                "Unknown argument: FT.DEL accepts only DD");
        List<String> query = List.of("FT.SEARCH", words.get(1), "*", "NOCONTENT", "INKEYS", "1", words.get(2));
        query(query, 0, parts -> {
            if (rows(parts).stream().allMatch(part -> part.total() == 0)) {
                reply(out -> out.integer(0));
            } else {
                List<byte[]> unlink = bytes(List.of("UNLINK", words.get(2)));
                int group = router.parts(RequestBytes.request(unlink)).firstKey();
                send(group, unlink, reply -> whole.reply(reply, 0, reply.length));
            }
        });
    }

    private void hybrid(List<String> command, Consumer<Consumer<RespWriter>> then) {
        HybridRequest request = new HybridRequest(command);
        SearchRequest nearest = request.vectorQuery();
        search(
                request.textQuery(),
                texts -> search(
                        nearest,
                        vectors -> large(
                                () -> request.fuse(texts, vectors, budget()),
                                fused -> then.accept(out -> HybridRequest.reply(fused, profile.millis(), out)))));
    }

    private void profile(List<String> command) {
        Consumer<Consumer<RespWriter>> then = result -> replyLarge(out -> profile.reply(result, out));
        if (command.getFirst().equals("FT.HYBRID")) {
            hybrid(command, then);
            return;
        }
        SearchRequest request = new SearchRequest(command);
        SearchException.require(!request.has(SearchRequest.Flag.WITHCURSOR), "FT.PROFILE does not support cursor");
        search(request, result -> then.accept(result::reply));
    }

    private void cursor() {
        Words in = new Words(words, 3);
        long id = in.integer("the cursor", 0, Long.MAX_VALUE);
        long count = in.take("COUNT") ? in.integer("COUNT", 1, Integer.MAX_VALUE) : 0;
        boolean deletes = words.get(1).equalsIgnoreCase("DEL");
        SearchException.require(
                !in.hasNext() && (deletes || words.get(1).equalsIgnoreCase("READ")),
                "Unknown subcommand: use READ or DEL");
        if (deletes) {
            cursors.delete(id, account.user());
            reply(RespWriter::ok);
        } else {
            Cursors.Cursor cursor = cursors.find(id, account.user());
            Batches rows = Objects.requireNonNull(cursor.rows());
            read(cursor, rows, count == 0 ? rows.fetched().request().cursorCount() : count);
        }
    }

    /** Fetches batches until a page is full. After an error, the cursor is as it was. */
    private void read(Cursors.Cursor cursor, Batches rows, long count) {
        if (rows.needsBatch(count, budget())) {
            SearchRequest request = rows.fetched().request();
            new Scatter(
                            this,
                            request.words(),
                            request.timeoutMillis(),
                            parts -> read(cursor, rows.plus(rows(parts), budget()), count))
                    .after(Objects.requireNonNull(rows.after()))
                    .start();
        } else {
            reply(out -> cursors.read(cursor, rows, count, out));
        }
    }

    private static HeapBudget budget() {
        return new HeapBudget(HeapLimits.WORKING_BYTES);
    }

    private static List<Partial.Rows> rows(List<Partial> parts) {
        return parts.stream().map(part -> (Partial.Rows) part.outcome()).toList();
    }

    private static List<Partial.Counts> counts(List<Partial> parts) {
        return parts.stream().map(part -> (Partial.Counts) part.outcome()).toList();
    }

    private void query(List<String> command, long timeoutMillis, Consumer<List<Partial>> then) {
        new Scatter(this, command, timeoutMillis, then).start();
    }

    // -- definitions ------------------------------------------------------------------------------------------------

    private void readCatalog() {
        send(Catalog.GROUP, bytes(words), reply -> whole.reply(reply, 0, reply.length));
    }

    private void ifAllowed(Runnable action) {
        if (!IndexAccess.dependsOnIndex(account.user(), whole.entry(), args)) {
            action.run();
            return;
        }
        send(Catalog.GROUP, InternalCommand.GET_INDEXES.words(), reply -> {
            requireAccess(Catalog.of(ReplyBytes.bulk(reply, 0)).prefixesUsedBy(args));
            action.run();
        });
    }

    private void change(List<String> command) {
        send(
                Catalog.GROUP,
                bytes(command),
                reply -> copyCatalog(
                        Arrays.stream(groups())
                                .filter(group -> group != Catalog.GROUP)
                                .toArray(),
                        () -> whole.reply(reply, 0, reply.length)));
    }

    /** Copies the definitions to groups. A group that fails gets them from the next query, which notices the lack. */
    void copyCatalog(int[] groups, Runnable then) {
        if (groups.length == 0) {
            then.run();
            return;
        }
        RoutedClient client = new RoutedClient(router, whole);
        client.send(Catalog.GROUP, InternalCommand.GET_INDEXES.words(), response -> {
            if (!(response instanceof Response.Reply(byte[] reply)) || reply[0] != '$') {
                guarded(then);
                return;
            }
            int[] unanswered = {groups.length};
            for (int group : groups) {
                client.send(group, InternalCommand.SET_INDEXES.words((Object) ReplyBytes.bulk(reply, 0)), _ -> {
                    if (--unanswered[0] == 0) {
                        guarded(then);
                    }
                });
            }
        });
    }

    private void drop() {
        boolean deletes = words.size() == 3 && words.getLast().equalsIgnoreCase("DD");
        SearchException.require(
                deletes
                        || words.size() == 2
                        || words.size() == 3 && words.getLast().isEmpty(),
                "Unknown argument: FT.DROPINDEX accepts only DD");
        List<String> drop = words.subList(0, 2);
        query(List.of("FT.INFO", words.get(1)), 0, _ -> {
            if (deletes) {
                new DocumentDeletion(this, words.get(1), () -> change(drop)).start();
            } else {
                change(drop);
            }
        });
    }

    // -- requests and replies ---------------------------------------------------------------------------------------

    Router router() {
        return router;
    }

    LargeSteps steps() {
        return steps;
    }

    Profile profile() {
        return profile;
    }

    Pending whole() {
        return whole;
    }

    /** Returns all groups, the metadata group first. A group without slots may receive some at any time. */
    int[] groups() {
        return router.map().groups().stream()
                .mapToInt(ClusterMap.Group::id)
                .sorted()
                .toArray();
    }

    static List<byte[]> bytes(List<String> words) {
        return words.stream().map(Letters::bytes).toList();
    }

    /** Sends a command to a group. Anything but a reply that is no error ends the call. */
    private void send(int group, List<byte[]> command, Consumer<byte[]> then) {
        new RoutedClient(router, whole).send(group, command, response -> {
            switch (response) {
                case Response.Reply(byte[] reply) when reply[0] == '-' -> whole.reply(reply, 0, reply.length);
                case Response.Reply(byte[] reply) -> guarded(() -> then.accept(reply));
                case Response.Refused(Request.Refusal why, var _) -> router.giveUp(whole, why, args);
                case Response.Unknown(String reason) -> whole.outcomeUnknown(reason);
            }
        });
    }

    /** Runs a step. If the step refuses the command, replies with that error and returns false. */
    boolean guarded(Runnable step) {
        try {
            step.run();
            return true;
        } catch (SearchException refusal) {
            router.fail(whole, refusal.line());
            return false;
        }
    }

    private void reply(Consumer<RespWriter> writer) {
        end(written(writer, whole.protocol()));
    }

    private void replyResult(SearchResult result) {
        replyLarge(result::reply);
    }

    private void replyLarge(Consumer<RespWriter> writer) {
        int protocol = whole.protocol();
        large(() -> written(writer, protocol), this::end);
    }

    private static RespWriter written(Consumer<RespWriter> writer, int protocol) {
        RespWriter out = new RespWriter(256).protocol(protocol).limit(HeapLimits.REPLY_BYTES);
        writer.accept(out);
        SearchException.require(!out.isLost(), HeapLimits.REPLY_TOO_LONG);
        return out;
    }

    private void end(RespWriter out) {
        whole.reply(out.array(), 0, out.length());
    }
}

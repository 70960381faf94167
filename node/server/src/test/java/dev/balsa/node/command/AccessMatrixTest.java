package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.command.call.Command;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.command.Argument;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The ACL for every row of the command table: directly, in a transaction, in a script, and after a revocation. The
 * names of foreign keys, channels and indexes start with #.
 */
@Integration
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AccessMatrixTest {
    private static final List<CommandEntry> ROWS = new CommandIndex(
                    Commands.TABLE.all().stream().map(Command::spec).toList())
            .entries().stream()
                    .filter(row ->
                            row.spec().subcommands().isEmpty() || row.spec().accepts(1))
                    .toList();
    private static final String DENIED = "(?s).*(NOPERM|ACL failure|insufficient ACL).*";
    private static final String SCRIPT = "EVAL \"return redis.pcall(unpack(ARGV))\" 0 ";
    /** Requests for the rows without a usable syntax. A % marks each name that the ACL protects. */
    private static final List<String> REQUESTS = List.of(
            "publish %c m",
            "spublish %c m",
            "subscribe %c %d",
            "ssubscribe %c",
            "psubscribe %[^#]*",
            "sort %k STORE %l",
            "sort_ro %k",
            "migrate h 1 %k 0 1",
            "restore-asking %k 0 v",
            "debug object %k",
            "debug sdslen %k",
            "debug digest-value %k %l",
            "pfdebug GETREG %k",
            "ft.search %alias *",
            "ft.aggregate %index *",
            "ft.tagvals %index t",
            "ft.hybrid %index SEARCH * VSIM @v $p PARAMS 2 p a",
            "ft.profile %alias SEARCH QUERY *",
            "ft.get %index d",
            "ft.mget %index d e",
            "ft.del %index d",
            "ft.explain %index *",
            "ft.explaincli %index *",
            "ft.spellcheck %index a",
            "ft.synupdate %alias g a b",
            "ft.syndump %index",
            "ft.info %alias",
            "ft.create new PREFIX 2 %a %b SCHEMA t TAG",
            "ft.alter %index SCHEMA ADD u TAG",
            "ft.aliasadd a %index",
            "ft.aliasupdate %alias %index",
            "ft.aliasdel %alias",
            "ft.dropindex %alias DD");

    private final List<RawClient> clients = new ArrayList<>();
    private LocalNode node;
    private RawClient admin;

    @BeforeAll
    void start(@TempDir Path directory) {
        node = LocalNode.start(directory, "--enable-debug-command", "yes");
        admin = RawClient.connect(node.port());
        await().atMost(Duration.ofMinutes(1)).until(() -> admin.call("DBSIZE").startsWith(":"));
    }

    @AfterAll
    void stop() throws Exception {
        admin.close();
        node.stop();
    }

    @BeforeEach
    void fill() throws IOException {
        run(admin, "FLUSHALL");
        for (String owner : List.of("", "#")) {
            for (String line : List.of(
                    "FT.CREATE %index PREFIX 1 %doc: SCHEMA t TAG",
                    "FT.ALIASADD %alias %index", "HSET %doc:1 t a", "HSET %doc:2 t b", "HSET %doc:3 t c")) {
                run(admin, line.replace("%", owner));
            }
        }
    }

    @AfterEach
    void disconnect() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
        clients.clear();
    }

    private static String call(RawClient client, String line) throws IOException {
        client.send(Transcript.split(line).toArray(String[]::new));
        return client.reply();
    }

    private static void run(RawClient client, String... lines) throws IOException {
        for (String line : lines) {
            assertThat(call(client, line)).as(line).doesNotStartWith("-");
        }
    }

    private void grant(String rules) throws IOException {
        run(admin, "ACL SETUSER app reset on nopass " + rules);
    }

    private RawClient app(String... lines) throws IOException {
        RawClient client = new RawClient(node.port());
        clients.add(client);
        run(client, "AUTH app any");
        run(client, lines);
        return client;
    }

    // -- every row --------------------------------------------------------------------------------------------------

    /** Returns the shortest request of a row. Its keys follow from the syntax, which the ACL does not use. */
    private static String request(CommandEntry row) {
        List<String> words = new ArrayList<>(List.of(row.name().split("\\|", 2)));
        addRequired(row.spec().doc().arguments(), words);
        while (words.size() < Math.abs(row.spec().arity())) {
            words.add("1");
        }
        return REQUESTS.stream()
                .filter(line -> line.startsWith(row.name().replace('|', ' ') + " "))
                .findFirst()
                .orElse(String.join(" ", words));
    }

    private static void addRequired(List<Argument> arguments, List<String> words) {
        for (Argument argument : arguments) {
            if (argument.optional() && argument.type() != Argument.Type.KEY) {
                continue;
            }
            if (!argument.token().isEmpty()) {
                words.add(argument.token());
            }
            switch (argument.type()) {
                case PURE_TOKEN -> {}
                case KEY -> words.add("%k");
                case ONEOF -> addRequired(argument.arguments().subList(0, 1), words);
                case BLOCK -> addRequired(argument.arguments(), words);
                default -> words.add("1");
            }
        }
    }

    @Test
    void a_row_without_protected_names_is_listed_and_needs_only_the_permission_for_the_command() throws IOException {
        List<CommandEntry> rows =
                ROWS.stream().filter(row -> !request(row).contains("%")).toList();
        List<String> usable = new ArrayList<>();
        for (CommandEntry row : rows) {
            if (!row.spec().has(CommandFlag.NO_AUTH)) {
                grant("~* &* +@all -" + (row.debug() ? "debug" : row.name()));
                assertThat(call(app(), request(row))).as(row.name()).matches(DENIED);
            }
            grant("+@all");
            // The transaction is never executed.
            if (!call(app("MULTI"), request(row)).matches(DENIED)) {
                usable.add(row.name());
            } else {
                assertThat(row.name()).startsWith("balsa|");
            }
            disconnect();
        }
        assertThat(usable)
                .as("rows that no pattern limits; review a new one, and add it to the file")
                .containsExactlyInAnyOrderElementsOf(
                        Files.readAllLines(Path.of("src/test/resources/commands-without-patterns.txt")).stream()
                                .filter(line -> !line.startsWith("#"))
                                .flatMap(line -> Stream.of(line.split(" ", -1)))
                                .toList());
    }

    @Test
    void one_selector_must_allow_the_command_and_each_of_its_keys_channels_and_indexes() throws IOException {
        SoftAssertions all = new SoftAssertions();
        for (CommandEntry row : ROWS) {
            if (request(row).contains("%")) {
                checkRow(row, all);
                disconnect();
            }
        }
        all.assertAll();
    }

    private void checkRow(CommandEntry row, SoftAssertions all) throws IOException {
        boolean search = row.kind() == CommandEntry.Kind.SEARCH;
        if (search) {
            fill();
        }
        String command = " +" + (row.debug() ? "debug" : row.name());
        String others = "+multi +exec +eval (~* &* +ping)";
        grant(others + (row.kind() == CommandEntry.Kind.PUBSUB ? " (&[^#]*" : " (~[^#]*") + command + ")");
        String request = request(row);
        for (int at = request.indexOf('%'); at >= 0; at = request.indexOf('%', at + 1)) {
            String outside = (request.substring(0, at) + "#" + request.substring(at)).replace("%", "");
            all.assertThat(call(app(), outside)).as(outside).matches(DENIED);
            all.assertThat(call(app(), SCRIPT + outside))
                    .as("script: %s", outside)
                    .matches(DENIED + "|.*not allowed from script.*");
            all.assertThat(inTransaction(outside))
                    .as("MULTI: %s", outside)
                    .matches(DENIED + "|.*not allowed inside a transaction.*");
        }
        String inside = request.replace("%", "");
        if (!row.spec().has(CommandFlag.BLOCKING)) {
            all.assertThat(call(app(), inside)).as(inside).doesNotMatch(DENIED);
        }
        all.assertThat(call(app(), SCRIPT + inside)).as("script: %s", inside).doesNotMatch(DENIED);
        all.assertThat(inTransaction(inside)).as("MULTI: %s", inside).doesNotMatch(DENIED);
        if (search) {
            fill();
        }
        RawClient queued = app("MULTI");
        if (call(queued, inside).equals("+QUEUED")) {
            grant(others + command);
            all.assertThat(call(queued, "EXEC")).as("revoked: %s", inside).matches(DENIED);
        }
    }

    private String inTransaction(String request) throws IOException {
        RawClient client = app("MULTI");
        return call(client, request) + call(client, "EXEC");
    }

    // -- databases --------------------------------------------------------------------------------------------------

    @Test
    void a_user_of_database_1_can_neither_see_nor_change_database_0() throws IOException {
        run(admin, "SET k secret", "RPUSH secret 1", "HSET doc:secret t secret");
        String before = contents();
        grant("~* &* +@all -@admin +balsa db=1");
        SoftAssertions all = new SoftAssertions();
        for (CommandEntry row : ROWS) {
            String shortest = request(row).replace("%", "");
            // A number may be a database, a cursor or a slot.
            for (String request : List.of(shortest, shortest.replace(" 1", " 0"))) {
                for (String selection : List.of("PING", "SELECT 1")) {
                    String replies = call(app(selection), SCRIPT + request);
                    RawClient queued = app(selection, "MULTI");
                    replies += call(queued, request).equals("+QUEUED") ? call(queued, "EXEC") : "";
                    replies += row.spec().has(CommandFlag.BLOCKING) ? "" : call(app(selection), request);
                    all.assertThat(replies).as("%s, %s", selection, request).doesNotContain("secret");
                    disconnect();
                }
            }
            assertThat(contents()).as(shortest).isEqualTo(before);
        }
        all.assertAll();
    }

    private String contents() throws IOException {
        return admin.call("DBSIZE") + admin.call("FT._LIST") + admin.call("DEBUG DIGEST-VALUE k secret doc:secret");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "MONITOR",
                "SLOWLOG GET",
                "PSYNC ? -1",
                "SYNC",
                "DEBUG RELOAD",
                "SCRIPT FLUSH",
                "FUNCTION FLUSH",
                "CLIENT TRACKING ON BCAST",
                "XREAD STREAMS balsa:feed:group:0 0",
                "CLUSTER GETKEYSINSLOT 1 1",
                "COPY k l REPLACE DB 0",
                "BALSA KEYS",
                "BALSA AT * SLOWLOG GET",
                "BALSA GROUP 0 GET k"
            })
    void even_an_administrator_of_one_database_cannot_reach_the_others(String request) throws IOException {
        grant("~* &* +@all db=1");
        assertThat(call(app("SELECT 1"), request)).matches(DENIED);
    }

    @Test
    void a_database_is_checked_again_at_exec_and_for_a_blocked_command() throws IOException {
        RawClient blocked = blocked("BLPOP k 0");
        RawClient queued = app("MULTI", "SELECT 1", "SET k 1", "SELECT 0", "SET k 0");
        grant("~* +@all db=1");
        assertThat(blocked.reply()).isEqualTo("-NOPERM No permissions to access database");
        assertThat(call(queued, "EXEC")).startsWith("*4 +OK +OK -NOPERM");
        assertThat(admin.call("EXISTS k")).isEqualTo(":0");
    }

    @Test
    void notifications_and_broadcasts_name_no_key_of_another_database() throws IOException {
        grant("~* &* +@all");
        RawClient tracker = app("HELLO 3", "CLIENT TRACKING ON BCAST");
        grant("~* &* +@all db=1 (+ping)");
        RawClient subscriber = app("PSUBSCRIBE __key*");
        run(admin, "CONFIG SET notify-keyspace-events KEA", "SET secret 1");
        assertThat(tracker.reply()).endsWith("invalidate _");
        run(app("SELECT 1"), "SET own 1");
        assertThat(subscriber.reply()).endsWith("__keyspace@1__:own $3 set");
        run(admin, "CONFIG SET notify-keyspace-events \"\"");
    }

    // -- revocations ------------------------------------------------------------------------------------------------

    @Test
    void exec_uses_the_permissions_of_its_own_time_also_for_keys_that_a_request_does_not_name() throws IOException {
        run(admin, "RPUSH list 1");
        for (String request : List.of(
                "SORT list GET #doc:*->t",
                "FT.SEARCH #index *",
                "FT.DROPINDEX #index",
                SCRIPT + "HGETALL #doc:1",
                "BALSA AT * BALSA SLOW")) {
            grant("~* &* +@all");
            RawClient client = app("MULTI");
            String queued = call(client, request);
            grant("~[^#]* +@all");
            assertThat(queued + call(client, "EXEC"))
                    .as(request)
                    .matches(DENIED + "|.*not allowed inside a transaction.*");
        }
    }

    @Test
    void a_script_behind_auth_in_a_transaction_runs_as_the_new_user() throws IOException {
        grant("~[^#]* +@all");
        assertThat(call(app("AUTH default any", "MULTI", "AUTH app any", SCRIPT + "HGETALL #doc:1"), "EXEC"))
                .matches(DENIED);
    }

    @Test
    void a_cursor_returns_no_rows_after_a_revocation_or_to_a_new_user_of_the_same_name() throws IOException {
        grant("~#doc:* +@all");
        String first = call(app(), "FT.AGGREGATE #alias * LOAD 1 t WITHCURSOR COUNT 1");
        String cursor = first.substring(first.lastIndexOf(':') + 1);
        run(app(), "FT.CURSOR READ #alias " + cursor);
        run(admin, "ACL DELUSER app");
        grant("~doc:* +@all");
        assertThat(call(app(), "FT.CURSOR READ index " + cursor)).matches(DENIED);
        run(app(), "FT.CURSOR DEL index " + cursor);
    }

    @Test
    void every_blocking_command_ends_with_the_permission_or_the_user() throws IOException {
        run(admin, "XGROUP CREATE s 1 $ MKSTREAM");
        for (CommandEntry row : ROWS) {
            if (!row.spec().has(CommandFlag.BLOCKING) || !request(row).contains("%")) {
                continue;
            }
            String request = request(row)
                    .replace("%", "")
                    .replace("STREAMS k 1", "BLOCK 0 STREAMS s " + (row.spec().isWrite() ? ">" : "$"))
                    .replaceAll(" 1$|(?<=mpop) 1", " 0");
            RawClient restricted = blocked(request);
            grant("+@all");
            assertThat(restricted.reply()).as(request).matches(DENIED);
            RawClient deleted = blocked(request);
            run(admin, "ACL DELUSER app");
            assertThat(deleted.isClosedByServer()).as(request).isTrue();
        }
        RawClient deleted = blocked("BLPOP k 0");
        run(admin, "ACL DELUSER app", "RPUSH k secret");
        assertThat(deleted.isClosedByServer()).as("closed without the element").isTrue();
    }

    private RawClient blocked(String request) throws IOException {
        grant("~* +@all");
        RawClient client = app();
        String id = client.call("CLIENT ID").substring(1);
        client.send(request.split(" ", -1));
        await(request)
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> admin.call("CLIENT LIST ID " + id).contains("flags=b"));
        return client;
    }

    @ParameterizedTest
    @CsvSource({
        "SUBSCRIBE c, resetchannels",
        "PSUBSCRIBE c*, resetchannels",
        "SSUBSCRIBE c, resetchannels",
        "MONITOR, -monitor",
        "PSYNC ? -1, -psync",
        "SYNC, resetkeys"
    })
    void a_stream_ends_with_the_permission_or_the_user(String request, String rule) throws IOException {
        for (String revocation : List.of("ACL SETUSER app " + rule, "ACL DELUSER app")) {
            grant("~* &* +@all");
            RawClient client = app();
            client.send(request.split(" ", -1));
            InputStream in = client.socket().getInputStream();
            assertThat(in.read()).isNotIn(-1, (int) '-');
            run(admin, revocation);
            await(revocation)
                    .atMost(Duration.ofSeconds(20))
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> in.read(new byte[1 << 16]) < 0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"CLIENT TRACKING ON", "CLIENT TRACKING ON BCAST"})
    void tracking_names_no_foreign_key_and_empties_a_cache_that_may_hold_one(String request) throws IOException {
        grant("~* +@all");
        RawClient client = app("HELLO 3", request, "MGET #a #b own");
        grant("~[^#]* +@all");
        run(admin, "SET #a 1");
        assertThat(client.reply()).endsWith("invalidate _");
        run(admin, "SET #b 1", "SET own 1");
        assertThat(client.reply()).endsWith("invalidate *1 $3 own");
    }
}

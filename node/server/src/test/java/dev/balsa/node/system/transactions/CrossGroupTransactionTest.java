package dev.balsa.node.system.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.controller.TransactionRecovery;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.node.testkit.LogCapture;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.Proxy;
import dev.balsa.proxy.ProxyConfig;
import dev.balsa.proxy.connection.RespServer;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates a frontend that crashes after each step of a cross-group transaction; the test sends its commands. No slot
 * stays locked, and a committed transaction takes effect atomically.
 */
@Integration
class CrossGroupTransactionTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int GROUPS = 2;
    private static final String LATER = "9000000000000";
    private static final int TRANSACTIONS = 200;

    /** A pause of the machine can cause a recovery too. */
    private static final int RECOVERIES_MAX = 3;

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private int clusterPort;
    private int timeoutMillis = 100;
    private LocalNode node;
    private RawClient client;
    private RawClient frontend;
    /** A key of group 0, the participant, and a key of group 1, the coordinator. */
    private String lent;

    private String own;

    @BeforeEach
    void start() throws IOException {
        clusterPort = Ports.free();
        node = LocalNode.start(
                directory, "--groups", "" + GROUPS, "--cluster-port", "" + clusterPort, "--blocked-clients-max", "2");
        client = client(node.port());
        frontend = client(clusterPort);
        lent = key(0);
        own = key(1);
        await().atMost(TIMEOUT)
                .until(() -> client.call("MSET " + lent + " 1 " + own + " 2").equals("+OK"));
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        frontend.close();
        node.stop();
    }

    private static RawClient client(int port) throws IOException {
        RawClient made = RawClient.connect(port);
        made.socket().setSoTimeout(60_000);
        return made;
    }

    /** Group 0 owns the first half of the slots. */
    private static String key(int group) {
        for (int i = 0; ; i++) {
            byte[] name = ("k" + i).getBytes(StandardCharsets.US_ASCII);
            if (Slots.slot(name, 0, name.length) * GROUPS / Slots.COUNT == group) {
                return "k" + i;
            }
        }
    }

    private String prepare(int id) throws IOException {
        return frontend.call("BALSA GROUP 0 BALSA LEND " + id + " 1 1000 " + timeoutMillis + " VALUES 0 " + lent);
    }

    private String value() throws IOException {
        return client.call("GET " + lent);
    }

    @Test
    void a_locked_key_is_invisible_until_its_release() throws IOException {
        timeoutMillis = 60_000;
        assertThat(prepare(1)).startsWith("*4");
        client.send("GET", lent);
        try (RawClient other = client(node.port())) {
            assertThat(other.call("GET " + own)).isEqualTo("$1 2");
            other.send("APPEND", lent, "x");
            // A DUMP payload cannot be sent as words, so the release deletes the key.
            assertThat(frontend.call("BALSA GROUP 0 BALSA RETURN 1 0 " + lent + " 0 "))
                    .isEqualTo(":1");
            assertThat(other.reply()).isEqualTo(":1");
        }
        assertThat(client.reply()).isIn("$-1", "$1 x");
    }

    @Test
    void unused_locks_are_released() throws IOException {
        assertThat(prepare(1)).startsWith("*4");
        frontend.close();
        // The participant queries the coordinator, which aborts the transaction.
        assertThat(value()).isEqualTo("$1 1");
        frontend = client(clusterPort);
        assertThat(commit(1)).startsWith("-VOID");
        assertThat(client.call("GET " + own)).isEqualTo("$1 2");
    }

    private String commit(int id) throws IOException {
        String command = " MSET " + lent + " 7 " + own + " 7";
        return frontend.call("BALSA GROUP 1 BALSA SETTLE " + id + " " + LATER + " 2 1 0 1000 - 0 " + lent + command);
    }

    @Test
    void committed_transaction_survives_frontend_crash() throws IOException {
        timeoutMillis = 60_000;
        assertThat(prepare(1)).startsWith("*4");
        assertThat(commit(1)).startsWith("*2 +OK");
        frontend.close();
        assertThat(client.call("MGET " + lent + " " + own)).isEqualTo("*2 $1 7 $1 7");
        frontend = client(clusterPort);
    }

    @Test
    void the_outcome_of_a_command_is_kept_until_its_frontend_has_received_it() throws IOException {
        timeoutMillis = 60_000;
        assertThat(prepare(1)).startsWith("*4");
        assertThat(commit(1)).startsWith("*2 +OK");
        assertThat(frontend.call("BALSA GROUP 1 BALSA OUTCOME 1")).startsWith("*2 +OK");
        assertThat(value()).isEqualTo("$1 7");
        await().atMost(TIMEOUT)
                .until(() -> frontend.call("BALSA GROUP 1 BALSA OUTCOME 1").equals("*2 +OK *0"));
        assertThat(commit(1)).startsWith("-VOID");
        assertThat(frontend.call("BALSA GROUP 1 BALSA SETTLED 1")).startsWith(":");
        assertThat(frontend.call("BALSA GROUP 1 BALSA OUTCOME 1")).isEqualTo("*-1");
    }

    @Test
    void a_watched_key_that_was_changed_and_is_not_back_yet_ends_a_transaction() throws IOException {
        timeoutMillis = 60_000;
        assertThat(client.call("WATCH " + lent)).isEqualTo("+OK");
        assertThat(prepare(1)).startsWith("*4");
        assertThat(commit(1)).startsWith("*2 +OK");
        assertThat(transaction("SET {b}other 1")).isEqualTo("*-1");
    }

    private String transaction(String... commands) throws IOException {
        assertThat(client.call("MULTI")).isEqualTo("+OK");
        for (String command : commands) {
            assertThat(client.call(command)).as(command).isEqualTo("+QUEUED");
        }
        return client.call("EXEC");
    }

    @Test
    void committed_branch_survives_frontend_crash() throws IOException {
        String branch = " VALUES 0 BALSA EXEC 0 0 2 INCR " + lent + " 7 2";
        assertThat(frontend.call("BALSA GROUP 0 BALSA PREPARE 1 1 1000 100" + branch))
                .startsWith("*2");
        assertThat(value()).as("after the abort").isEqualTo("$1 1");
        assertThat(frontend.call("BALSA GROUP 0 BALSA PREPARE 2 1 1000 60000" + branch))
                .startsWith("*2");
        assertThat(frontend.call("BALSA GROUP 1 BALSA COMMIT 2 " + LATER + " 2 0 0 1000 - BALSA EXEC 0 0 2 INCR " + own
                        + " 0 " + LATER))
                .startsWith("*2 *1 :3");
        assertThat(value()).isEqualTo("$1 2");
        assertThat(frontend.call("BALSA GROUP 0 BALSA RETURN 2")).isEqualTo("*1 :2");
    }

    @Test
    void transaction_copies_no_value_between_groups_or_into_the_change_feed() throws IOException {
        assertThat(client.call("CONFIG SET cross-group-max-bytes 0 feed-max-bytes 1mb"))
                .isEqualTo("+OK");
        await().atMost(TIMEOUT).until(() -> client.call("BALSA FEEDS GROUPS").startsWith("*"));
        List<String> positions = Pattern.compile("\\d+-\\d+")
                .matcher(client.call("BALSA FEEDS GROUPS"))
                .results()
                .map(position -> position.group())
                .toList();
        assertThat(client.call("WATCH " + lent)).isEqualTo("+OK");
        assertThat(transaction("APPEND " + lent + " x", "APPEND " + own + " y", "MGET " + own + " " + lent))
                .isEqualTo("*3 :2 :2 *2 $2 2y $2 1x");
        for (int group = 0; group < GROUPS; group++) {
            assertThat(client.call("XREAD BLOCK 30000 STREAMS balsa:feed:group:" + group + " " + positions.get(group)))
                    .contains("APPEND");
        }
    }

    @Test
    void a_transaction_sees_and_changes_whole_databases() throws IOException {
        assertThat(transaction(
                        "SET {b}new 1",
                        "DBSIZE",
                        "KEYS *new",
                        "SWAPDB 0 1",
                        "DBSIZE",
                        "SET {b}late 1",
                        "RANDOMKEY",
                        "SCAN 0"))
                .isEqualTo("*8 +OK :3 *1 $6 {b}new +OK :0 +OK $7 {b}late *2 $1 0 *1 $7 {b}late");
        assertThat(client.call("KEYS *")).isEqualTo("*1 $7 {b}late");
        assertThat(client.call("SWAPDB 0 1")).isEqualTo("+OK");
        assertThat(client.call("MGET {b}new " + lent + " " + own)).isEqualTo("*3 $1 1 $1 1 $1 2");
        assertThat(transaction("FLUSHALL", "SET {b}last 1")).isEqualTo("*2 +OK +OK");
        assertThat(client.call("KEYS *")).isEqualTo("*1 $7 {b}last");
    }

    @Test
    void a_proxy_finds_slots_that_have_moved_before_the_map_says_so() throws Exception {
        throughProxy(_ -> {
            assertThat(client.call("MSET b 1 c 2")).isEqualTo("+OK");
            // The map does not change while a group has another incoming migration.
            assertThat(frontend.call("BALSA GROUP 1 BALSA SLOTIN TAKE 8192-16383 7 1 1 0"))
                    .isEqualTo(":8192");
            assertThat(frontend.call("BALSA GROUP 0 BALSA SLOTS ORDER 0-8191 1 3300"))
                    .isEqualTo(":1");
            await().atMost(TIMEOUT)
                    .until(() -> frontend.call("BALSA GROUP 1 BALSA SLOTS SHOW").contains("3300,8192"));
            assertThat(transaction("INCR b", "INCR c")).isEqualTo("*2 :2 :3");
            assertThat(transaction("DEL " + lent, "INCR c", "DBSIZE", "KEYS c")).isEqualTo("*4 :1 :4 :3 *1 $1 c");
        });
    }

    @Test
    void a_transaction_on_whole_databases_does_not_wait_behind_the_reads_that_it_blocks() throws Exception {

        throughProxy(proxy -> {
            AtomicBoolean done = new AtomicBoolean();
            try (LogCapture recoveries = new LogCapture(TransactionRecovery.class);
                    RawClient reader = client(proxy.port());
                    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                Future<?> reads = threads.submit(() -> {
                    while (!done.get()) {
                        assertThat(reader.call("GET " + lent)).isEqualTo("$1 1");
                    }
                    return true;
                });
                try {
                    for (int i = 0; i < TRANSACTIONS && recoveries.messages().size() < RECOVERIES_MAX; i++) {
                        assertThat(transaction("INCR " + own, "DBSIZE")).isEqualTo("*2 :" + (i + 3) + " :2");
                    }
                } finally {
                    done.set(true);
                }
                reads.get();
                assertThat(recoveries.messages()).hasSizeLessThan(RECOVERIES_MAX);
            }
        });
    }

    @Test
    void a_proxy_with_the_command_table_of_an_earlier_release_copies_values() throws Exception {
        throughProxy(proxy -> {
            proxy.frontend()
                    .updateCommands(withoutBranches(proxy.frontend().commands().specs()));

            assertThat(transaction("INCR " + lent, "INCR " + own)).isEqualTo("*2 :2 :3");
        });
    }

    private void throughProxy(ThrowingConsumer<Proxy> test) throws IOException {
        EventLoopGroup loops = RespServer.newLoops(1);
        List<String> options = List.of("--seeds", "127.0.0.1:" + clusterPort, "--bind", "127.0.0.1", "--port", "0");
        try (Proxy proxy = Proxy.start(ProxyConfig.read(options), loops, () -> {})) {
            client.close();
            client = client(proxy.port());
            test.accept(proxy);
        } finally {
            var _ = loops.shutdownGracefully();
        }
    }

    private static List<CommandSpec> withoutBranches(List<CommandSpec> specs) {
        return specs.stream()
                .filter(spec -> !spec.name().matches("balsa\\|(prepare|commit)(free)?"))
                .map(spec -> new CommandSpec(
                        spec.name(),
                        spec.arity(),
                        spec.flagBits(),
                        spec.firstKey(),
                        spec.lastKey(),
                        spec.keyStep(),
                        spec.keySpecs(),
                        spec.categories(),
                        withoutBranches(spec.subcommands()),
                        spec.doc(),
                        spec.tips()))
                .toList();
    }

    @Test
    void each_unknown_script_of_a_transaction_gets_its_error() throws IOException {
        String call = "EVALSHA " + "1".repeat(40) + " 1 ";

        throughProxy(_ ->
                assertThat(transaction(call + lent, call + own, "INCR " + own)).matches("\\*3 (-NOSCRIPT [^:]*){2}:3"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"BLMOVE c b LEFT LEFT 0", "BRPOPLPUSH c b 0"})
    void a_blocked_move_reaches_a_destination_that_has_migrated(String move) throws IOException {
        try (RawClient direct = client(node.port());
                RawClient other = client(node.port())) {
            throughProxy(_ -> {
                direct.send(move.split(" ", -1));
                client.send(move.split(" ", -1));
                await().atMost(TIMEOUT).until(() -> other.call("INFO clients").contains("blocked_clients:2"));
                assertThat(frontend.call("BALSA GROUP 0 BALSA SLOTS ORDER 0-8191 1 3300"))
                        .isEqualTo(":1");
                await().atMost(TIMEOUT)
                        .until(() ->
                                frontend.call("BALSA GROUP 1 BALSA SLOTS SHOW").contains("3300,"));

                assertThat(other.call("RPUSH c x y")).isEqualTo(":2");

                assertThat(List.of(direct.reply(), client.reply())).containsExactlyInAnyOrder("$1 x", "$1 y");
                assertThat(other.call("LLEN c") + other.call("SORT b ALPHA")).isEqualTo(":0*2 $1 x $1 y");
            });
        }
    }

    private void emptySecondGroup() throws IOException {
        assertThat(frontend.call("BALSA GROUP 1 BALSA SLOTS ORDER 8192-16383 0 8192-16383"))
                .isEqualTo(":8192");
        await().atMost(TIMEOUT).until(() -> frontend.call("CLUSTER SLOTS").startsWith("*1 "));
    }

    /** Returns the command that loads a library with one function of the same name, which returns 7. */
    private static String load(String name) {
        return "FUNCTION LOAD #!lua\tname=" + name + "\nredis.register_function('" + name + "',function()return(7)end)";
    }

    @Test
    void functions_can_change_while_a_group_receives_its_first_slots() throws IOException {
        emptySecondGroup();
        assertThat(frontend.call("BALSA GROUP 0 " + load("old"))).isEqualTo("$3 old");
        assertThat(client.call("CONFIG SET move-bytes-per-second-max 1mb")).isEqualTo("+OK");
        for (int i = 0; i < 200; i++) {
            assertThat(client.call("SETRANGE {b}" + i + " 99999 x")).isEqualTo(":100000");
        }
        assertThat(frontend.call("BALSA GROUP 0 BALSA SLOTS ORDER 0-8191 1 3300"))
                .isEqualTo(":1");
        await().atMost(TIMEOUT)
                .until(() -> frontend.call("BALSA GROUP 1 FUNCTION LIST").contains("old"));

        assertThat(client.call(load("new")) + client.call("FUNCTION DELETE old"))
                .isEqualTo("$3 new+OK");

        assertThat(frontend.call("BALSA GROUP 1 BALSA HELD")).startsWith("*2 :0 ");
        assertThat(client.call("CONFIG SET move-bytes-per-second-max 1gb")).isEqualTo("+OK");
        await().atMost(TIMEOUT)
                .until(() -> frontend.call("BALSA GROUP 1 BALSA HELD").startsWith("*2 :1 "));
        assertThat(client.call("FCALL new 1 b") + client.call("FCALL old 1 b")).isEqualTo(":7-ERR Function not found");
    }

    @Test
    void the_outdated_functions_of_a_group_without_slots_do_not_affect_a_reply() throws IOException {
        emptySecondGroup();
        assertThat(frontend.call("BALSA GROUP 1 " + load("old"))).isEqualTo("$3 old");

        assertThat(client.call(load("old"))).isEqualTo("$3 old");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SWAPDB", "FUNCTION", "SCAN", "KEYS"})
    void a_command_reaches_a_group_whose_first_slots_the_proxy_does_not_know_yet(String command) throws IOException {
        emptySecondGroup();
        throughProxy(_ -> {
            assertThat(client.call("MSET b 1 c 2")).isEqualTo("+OK");
            // The map does not change while a group has another incoming migration.
            assertThat(frontend.call("BALSA GROUP 1 BALSA SLOTIN TAKE 8192-16383 7 1 1 0"))
                    .isEqualTo(":0");
            assertThat(frontend.call("BALSA GROUP 0 BALSA SLOTS ORDER 0-8191 1 3300"))
                    .isEqualTo(":1");
            await().atMost(TIMEOUT)
                    .until(() -> frontend.call("BALSA GROUP 1 BALSA HELD").startsWith("*2 :1 "));

            switch (command) {
                case "SWAPDB" ->
                    assertThat(client.call("SWAPDB 0 1") + client.call("SELECT 1") + client.call("MGET b c"))
                            .isEqualTo("+OK+OK*2 $1 1 $1 2");
                case "FUNCTION" ->
                    assertThat(client.call(load("f")) + client.call("FCALL f 1 b"))
                            .isEqualTo("$1 f:7");
                case "KEYS" -> assertThat(client.call("KEYS b")).isEqualTo("*1 $1 b");
                default -> {
                    String page = client.call("SCAN 0 MATCH b");
                    while (page.endsWith("*0") && !page.startsWith("*2 $1 0 ")) {
                        page = client.call("SCAN " + page.split(" ", -1)[2] + " MATCH b");
                    }
                    assertThat(page).endsWith("*1 $1 b");
                }
            }
        });
    }

    @Test
    void a_splittable_command_is_atomic_if_so_configured() throws IOException {
        assertThat(client.call("CONFIG SET several-groups atomic")).isEqualTo("+OK");
        timeoutMillis = 60_000;
        assertThat(prepare(1)).startsWith("*4");
        client.send("DEL", own, lent);
        try (RawClient other = client(node.port())) {
            await().atMost(TIMEOUT).until(() -> other.call("CLIENT LIST").contains("cmd=del"));
            assertThat(other.call("INCR " + own)).isEqualTo(":3");
        }
        assertThat(frontend.call("BALSA GROUP 0 BALSA RETURN 1")).isEqualTo(":1");
        assertThat(client.reply()).isEqualTo(":2");
        assertThat(client.call("MSET a 1 b 1")).isEqualTo("+OK");
        assertThat(client.call("FLUSHDB")).isEqualTo("+OK");
        assertThat(client.call("MGET a b")).isEqualTo("*2 $-1 $-1");
    }

    @Test
    void a_transaction_that_does_not_run_empties_no_group() throws IOException {
        assertThat(client.call("WATCH " + own)).isEqualTo("+OK");
        assertThat(client.call("INCR " + own)).isEqualTo(":3");
        assertThat(transaction("FLUSHALL")).isEqualTo("*-1");
        assertThat(client.call("DBSIZE")).isEqualTo(":2");
    }

    @Test
    void sort_follows_its_patterns_to_other_groups() throws IOException {
        assertThat(client.call("MSET a 2 b 3 c 1")).isEqualTo("+OK");
        assertThat(client.call("RPUSH list a b")).isEqualTo(":2");
        assertThat(client.call("SORT list BY * DESC GET *")).isEqualTo("*2 $1 3 $1 2");
        assertThat(transaction("RPUSH list c", "SORT list BY * GET *")).isEqualTo("*2 :3 *3 $1 1 $1 2 $1 3");
    }

    @Test
    void values_that_are_too_large_stay_where_they_are() throws IOException {
        assertThat(client.call("SETRANGE {b}large 2000000 x")).isEqualTo(":2000001");
        assertThat(client.call("COPY {b}large {a}large")).isEqualTo(":1");
        assertThat(client.call("CONFIG SET loan-max-bytes 100")).isEqualTo("+OK");
        assertThat(client.call("RENAME {b}large {a}x")).contains("-ERR the value of '{b}large'", "hash tag");
        assertThat(client.call("RENAME {a}large {b}x")).contains("-ERR the value of '{a}large'", "hash tag");
        assertThat(client.call("EXISTS {a}large {b}large {a}x {b}x")).isEqualTo(":2");
        // These commands transfer no value between groups.
        assertThat(client.call("MSET {a}large 1 {b}large 1")).isEqualTo("+OK");
        assertThat(client.call("RPUSH {b}queue first")).isEqualTo(":1");
        assertThat(client.call("CONFIG SET loan-max-bytes 0")).isEqualTo("+OK");
        assertThat(client.call("BLPOP {a}queue {b}queue 0")).isEqualTo("*2 $8 {b}queue $5 first");
    }

    @Test
    void a_client_waits_for_streams_of_several_groups() throws IOException {
        assertThat(client.call("XADD a 1 f old")).isEqualTo("$3 1-0");
        assertThat(client.call("XGROUP CREATE a g 0")).isEqualTo("+OK");
        assertThat(client.call("XREADGROUP GROUP g c STREAMS a b > >")).startsWith("-NOGROUP No such key 'b'");
        assertThat(client.call("XGROUP CREATE b g 0 MKSTREAM")).isEqualTo("+OK");
        assertThat(client.call("XREADGROUP GROUP g c STREAMS a b > >")).contains("old");
        assertThat(client.call("XREAD BLOCK 20 STREAMS a b $ $")).isEqualTo("*-1");
        try (RawClient consumer = client(node.port());
                RawClient other = client(node.port())) {
            client.send("XREAD BLOCK 0 STREAMS a b $ 0".split(" ", -1));
            consumer.send("XREADGROUP GROUP g c BLOCK 0 STREAMS a b > >".split(" ", -1));
            await().atMost(TIMEOUT).until(() -> other.call("INFO clients").contains("blocked_clients:2"));
            assertThat(other.call("XADD b 2 f new")).isEqualTo("$3 2-0");
            assertThat(client.reply())
                    .isEqualTo("*1 *2 $1 b *1 *2 $3 2-0 *2 $1 f $3 new")
                    .isEqualTo(consumer.reply());
        }
    }

    @Test
    void a_client_waits_for_keys_of_several_groups() throws IOException {
        client.call("DEL " + lent + " " + own);
        for (String key : new String[] {lent, own}) {
            client.send("BLPOP", lent, own, "0");
            try (RawClient other = client(node.port())) {
                await().atMost(TIMEOUT).until(() -> other.call("INFO clients").contains("blocked_clients:1"));
                assertThat(other.call("RPUSH " + key + " a")).isEqualTo(":1");
            }
            assertThat(client.reply()).isEqualTo("*2 $" + key.length() + " " + key + " $1 a");
        }
        assertThat(client.call("BLPOP " + lent + " " + own + " 0.05")).isEqualTo("*-1");
        try (RawClient first = client(node.port());
                RawClient second = client(node.port())) {
            String other = "{" + lent + "}other";
            first.send("BLPOP", other, "0");
            second.send("BLPOP", other, "0");
            await().atMost(TIMEOUT).until(() -> client.call("INFO clients").contains("blocked_clients:2"));
            assertThat(client.call("BLPOP " + lent + " " + own + " 30")).startsWith("-ERR too many blocked clients");
            assertThat(client.call("RPUSH " + other + " a b")).isEqualTo(":2");
        }
        client.send("BLMOVE", lent, own, "LEFT", "RIGHT", "0");
        try (RawClient other = client(node.port())) {
            assertThat(other.call("RPUSH " + lent + " b")).isEqualTo(":1");
        }
        assertThat(client.reply()).isEqualTo("$1 b");
        assertThat(client.call("LRANGE " + own + " 0 -1")).isEqualTo("*1 $1 b");
    }

    @Test
    void a_key_that_is_watched_in_another_group_ends_a_transaction() throws IOException {
        for (boolean changed : new boolean[] {true, false}) {
            assertThat(client.call("WATCH " + lent + " " + own)).isEqualTo("+OK");
            if (changed) {
                try (RawClient other = client(node.port())) {
                    assertThat(other.call("SET " + lent + " 5")).isEqualTo("+OK");
                }
            }
            assertThat(client.call("MULTI")).isEqualTo("+OK");
            assertThat(client.call("SET " + own + " 9")).isEqualTo("+QUEUED");
            assertThat(client.call("EXEC")).isEqualTo(changed ? "*-1" : "*1 +OK");
        }
        assertThat(client.call("GET " + own)).isEqualTo("$1 9");
    }
}

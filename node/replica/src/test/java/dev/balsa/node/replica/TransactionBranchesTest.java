package dev.balsa.node.replica;

import static dev.balsa.node.replica.ScriptedGroups.multi;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proxy.backend.Response;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs cross-group transactions message by message. The hash tags b, c and a belong to the groups 0, 1 and 2. */
class TransactionBranchesTest {
    private static final List<String> KEYS = List.of("a", "b", "c", "{a}2", "{b}2", "{c}2", "f");
    private static final List<String> COMMANDS = List.of(
            "INCR K",
            "INCR K",
            "APPEND K 1",
            "GET K",
            "RPUSH K x",
            "DEL K K K",
            "EXISTS K K",
            "MGET K K K",
            "MSET K 1 K 2",
            "MSET K 1 K",
            "RENAME K K",
            "MSETNX K 3 K 4",
            "EVAL return(redis.pcall('INCR',KEYS[1])) 1 K",
            "EVAL return(redis.pcall('INCR',ARGV[1])) 1 f K",
            "EVAL return(redis.pcall('INCR',ARGV[1])) 1 {b}2 {b}2");

    @AutoClose
    private final ScriptedGroups groups = new ScriptedGroups(3);

    @TempDir
    Path directory;

    @Test
    void random_transactions_run_once_and_as_in_one_group_despite_lost_messages_and_restarts() throws IOException {
        Random random = new Random(Seed.of(TransactionBranchesTest.class));
        try (ScriptedGroups model = new ScriptedGroups(1)) {
            for (int i = 0; i < 300; i++) {
                String transaction = multi(
                        "0",
                        random.ints(1 + random.nextInt(6), 0, COMMANDS.size())
                                .mapToObj(at -> Pattern.compile("\\bK\\b")
                                        .matcher(COMMANDS.get(at))
                                        .replaceAll(_ -> KEYS.get(random.nextInt(KEYS.size()))))
                                .toArray(String[]::new));
                groups.start(transaction);
                while (groups.step()) {
                    if (!groups.network.isEmpty() && random.nextInt(8) == 0) {
                        loseReply(random.nextInt(8) == 0);
                    }
                }
                assertThat(groups.finish()).as(transaction).isEqualTo(model.call(0, transaction));
                for (String key : KEYS) {
                    assertThat(groups.call("GET " + key)).as(transaction).isEqualTo(model.call("GET " + key));
                }
            }
        }
    }

    private void loseReply(boolean restart) throws IOException {
        ScriptedGroups.Message message = groups.network.remove();
        groups.apply(message.group(), message.args());
        if (restart) {
            groups.restart(message.group(), directory);
        }
        message.then().accept(new Response.Unknown("the leader has changed"));
    }

    @Test
    void log_bytes_do_not_depend_on_the_size_of_the_values() {
        String transaction = multi(
                "0",
                "SETBIT a 7 1",
                "SETBIT b 7 1",
                "EVAL redis.call('SETBIT',KEYS[1],7,1) 1 c",
                "EXISTS a b c",
                "COPY {b}2 {a}2");
        groups.start(transaction).finish();
        long small = groups.logBytes;
        Stream.of("a", "b", "c").forEach(key -> groups.call("SETRANGE " + key + " 2000000 x"));
        groups.logBytes = 0;

        assertThat(groups.start(transaction).finish()).isEqualTo("*5 :1 :1 $-1 :3 :0");
        assertThat(groups.logBytes).isLessThanOrEqualTo(small);
    }

    @Test
    void prepared_branch_and_its_reply_survive_restarts() throws IOException {
        groups.start(multi("0", "INCR a", "INCR b")).runUntil(InternalCommand.TXN_RELEASE);
        groups.restart(0, directory);
        assertThat(groups.call("GET b")).isEqualTo("refused");
        loseReply(true);
        assertThat(groups.state(0).branches().reply(1)).isNotNull();

        assertThat(groups.finish()).isEqualTo("*2 :1 :1");
        assertThat(groups.call("GET b")).isEqualTo("$1 1");
        assertThat(groups.state(0).branches().reply(1)).isNull();
        assertThat(groups.state(2).transactions().committed()).isEmpty();
    }

    @Test
    void lost_reply_that_is_too_long_to_keep_gives_an_unknown_outcome() throws IOException {
        groups.start(multi("0", "INCR a", "SETRANGE b 100000 x", "GET b")).runUntil(InternalCommand.TXN_RELEASE);
        loseReply(false);

        assertThat(groups.finish()).startsWith("Unknown");
        assertThat(groups.call("GET a") + groups.call("STRLEN b")).isEqualTo("$1 1:100001");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "c"})
    void changed_watch_in_any_group_stops_all_branches(String key) {
        String watch = groups.watch(key);
        groups.call("INCR " + key);

        assertThat(groups.start(multi(watch, "INCR {a}2", "INCR {b}2", "INCR {c}2"))
                        .finish())
                .isIn("*-1", "WatchFailed[]");
        assertThat(groups.start("EXISTS {a}2 {b}2 {c}2").finish()).isEqualTo(":0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BALSA EXEC 0 0 2 INCR a 0 2 INCR b 0 2 DEL b",
                "BALSA EXEC 0 0 2 INCR b 0 3 RENAME b a",
                "EVAL redis.call('INCR',KEYS[2])redis.call('DEL',KEYS[2]) 2 a b"
            })
    void watch_sees_a_key_that_is_created_and_deleted(String command) {
        String watch = groups.watch("b");
        groups.start(command).finish();

        assertThat(groups.call(0, multi(watch))).isEqualTo("*-1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PEXPIRE b 100", "HPEXPIRE b 100 FIELDS 1 n"})
    void watched_key_neither_expires_nor_is_evicted_between_commit_and_release(String expire) throws IOException {
        groups.call("HSET b n 5");
        groups.call(expire);
        groups.start(multi(groups.watch("b"), "INCR a", "HINCRBY b n 1")).runUntil(InternalCommand.TXN_RELEASE);
        for (int i = 0; i < 2; i++) {
            groups.millis += 200;
            groups.call(0, "BALSA EVICT 0 b");
            groups.restart(0, directory);
        }

        assertThat(groups.finish()).isEqualTo("*2 :1 :6");
        groups.millis++;
        assertThat(groups.call("EXISTS b")).isEqualTo(":0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"INCR b", "COPY b {a}2"})
    void watched_key_that_expires_before_the_commit_aborts_it(String command) {
        groups.call("SET b 5 PX 100");
        groups.start(multi(groups.watch("b"), "INCR a", command)).runUntil(InternalCommand.BRANCH_COMMIT);
        groups.millis += 100;

        assertThat(groups.finish()).isEqualTo("WatchFailed[]");
        groups.millis++;
        assertThat(groups.start("EXISTS a b").finish()).isEqualTo(":0");
    }

    @Test
    void script_of_a_branch_reaches_only_locked_slots() {
        String script = "EVAL return(redis.call('INCR',ARGV[1])) 1 {b}1 ";

        assertThat(groups.start(multi("0", "INCR a", script + "{b}2", script + "f"))
                        .finish())
                .startsWith("*3 :1 :1 -ERR Script attempted to access a non local key");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void values_are_copied_while_any_group_is_at_version_3(int group) {
        groups.versions[group] = ClusterVersion.V3;
        groups.call("HSET b n 1");

        assertThat(groups.start(multi("0", "INCR a", "HINCRBY b n 1", "INCR c")).finish())
                .isEqualTo("*3 :1 :2 :1");
        assertThat(groups.call("HGET b n") + groups.call("GET c")).isEqualTo("$1 2$1 1");
    }
}

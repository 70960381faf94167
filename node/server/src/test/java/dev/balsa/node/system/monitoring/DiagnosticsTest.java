package dev.balsa.node.system.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The output of INFO, SLOWLOG, LATENCY, MONITOR and CLIENT LIST for active clients, and the pausing and disconnecting
 * of clients, all as in redis-server 7.2. The tests share one node.
 */
@Integration
class DiagnosticsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    private static Path root;

    private static LocalNode node;

    private final List<RawClient> clients = new ArrayList<>();
    private RawClient client;

    @BeforeAll
    static void start() throws IOException {
        node = LocalNode.start(root, "--enable-debug-command", "yes");
        node.connect().close();
    }

    @AfterAll
    static void stop() throws Exception {
        node.stop();
    }

    @BeforeEach
    void begin() throws IOException {
        client = connect();
        client.call("FLUSHALL");
        client.call("CONFIG RESETSTAT");
    }

    @AfterEach
    void end() throws IOException {
        client.call("CLIENT UNPAUSE");
        for (RawClient one : clients) {
            one.close();
        }
    }

    private RawClient connect() throws IOException {
        RawClient made = new RawClient(node.port());
        clients.add(made);
        return made;
    }

    private String info(String field) throws IOException {
        String info = client.call("INFO everything");
        int at = info.indexOf(" " + field + ":");
        assertThat(at).as(field).isPositive();
        return info.substring(at + field.length() + 2, info.indexOf(' ', at + 1));
    }

    private void awaitInfo(String field, String value) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(info(field)).isEqualTo(value));
    }

    // -- statistics ---------------------------------------------------------------------------------------------

    @Test
    void commands_of_a_transaction_count_by_their_own_names() throws IOException {
        client.call("WATCH a");
        client.call("MULTI");
        client.call("SET a 1");
        client.call("PING");
        client.call("LPUSH a 1");
        assertThat(client.call("EXEC")).startsWith("*3 +OK +PONG -WRONGTYPE");
        assertThat(info("cmdstat_set")).startsWith("calls=1,").endsWith("failed_calls=0");
        assertThat(info("cmdstat_lpush")).startsWith("calls=1,").endsWith("failed_calls=1");
        for (String one : List.of("watch", "multi", "ping", "exec")) {
            assertThat(info("cmdstat_" + one)).as(one).startsWith("calls=1,");
        }
        assertThat(client.call("INFO commandstats")).doesNotContain("balsa");
        assertThat(client.call("LATENCY HISTOGRAM"))
                .contains(" set ", " lpush ", " exec ", " multi ")
                .doesNotContain("balsa");
    }

    @Test
    void subscribers_and_watchers_are_counted() throws IOException {
        connect().call("SUBSCRIBE a");
        RawClient resp3 = connect();
        resp3.call("HELLO 3");
        resp3.call("PSUBSCRIBE a*");
        client.call("WATCH a b");

        awaitInfo("pubsub_clients", "2");
        awaitInfo("watching_clients", "1");
        awaitInfo("total_watched_keys", "2");
        assertThat(client.call("CLIENT INFO")).contains(" multi=-1 watch=2 ");

        client.call("UNWATCH");
        resp3.call("PUNSUBSCRIBE");
        awaitInfo("pubsub_clients", "1");
        awaitInfo("watching_clients", "0");
        awaitInfo("total_watched_keys", "0");
    }

    @Test
    void disconnections_for_buffer_limits_are_counted() throws IOException {
        client.call("CONFIG SET client-query-buffer-limit 1mb");
        RawClient sender = connect();
        sender.send("*2\r\n$4\r\nECHO\r\n$2000000\r\n".getBytes(StandardCharsets.US_ASCII));
        String reply = sender.reply();
        client.call("CONFIG SET client-query-buffer-limit 1gb");

        assertThat(reply).contains("too big request");
        awaitInfo("client_query_buffer_limit_disconnections", "1");
        assertThat(info("client_output_buffer_limit_disconnections")).isEqualTo("0");
    }

    @Test
    void expired_fields_are_counted_whether_or_not_their_hash_remains() throws IOException {
        client.call("HSET remains a 1 b 2 c 3");
        client.call("HPEXPIRE remains 1 FIELDS 2 a b");
        client.call("HSETEX packed PX 1 FIELDS 3 a 1 b 2 c 3");
        client.call("HSETEX large PX 1 FIELDS 2 a 1 b " + "x".repeat(100));

        awaitInfo("expired_subkeys", "7");
        assertThat(info("expired_keys")).isEqualTo("0");
    }

    @Test
    void the_average_ttl_is_estimated_from_the_keys_that_have_one() throws IOException {
        client.call("SET permanent 1");
        client.call("HSETEX fields EX 900000000 FIELDS 1 a 1");
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(info("db0")).isEqualTo("keys=2,expires=0,avg_ttl=0,subexpiry=1"));

        client.send(
                "EVAL",
                "for i = 1, 2000 do redis.call('SET', '{a}' .. i, 1, 'EX', 10000 + i % 2 * 20000) end",
                "1",
                "{a}");
        client.reply();
        Awaitility.await().atMost(TIMEOUT).until(() -> info("db0").contains("expires=2000"));
        assertThat(Long.parseLong(info("db0").replaceAll(".*avg_ttl=|,.*", ""))).isBetween(15_000_000L, 25_000_000L);
    }

    @Test
    void scripts_that_the_cache_evicts_are_counted() throws IOException {
        client.call("SCRIPT FLUSH");
        client.call("CONFIG SET script-cache-max-scripts 2");
        for (int i = 0; i < 5; i++) {
            client.call("EVAL redis.call('SET',KEYS[1]," + i + ") 1 a");
        }
        awaitInfo("evicted_scripts", "3");
        client.call("CONFIG SET script-cache-max-scripts 500");
        client.call("CONFIG RESETSTAT");
        awaitInfo("evicted_scripts", "0");
    }

    @Test
    void the_unused_space_of_pages_is_reported_as_fragmentation() throws IOException {
        client.call("SET a 1");

        Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(Long.parseLong(info("allocator_frag_bytes"))).isPositive();
            assertThat(Double.parseDouble(info("allocator_frag_ratio"))).isGreaterThan(1);
        });
    }

    @Test
    void script_calls_are_counted_and_shown_to_monitors_after_the_script() throws IOException {
        RawClient monitor = connect();
        monitor.call("MONITOR");
        client.send("EVAL", "redis.call('SET', KEYS[1], 1) return redis.pcall('LPUSH', KEYS[1], 1)", "1", "a");
        assertThat(client.reply()).startsWith("-WRONGTYPE");
        assertThat(monitor.reply()).contains("\"EVAL\"");
        assertThat(monitor.reply()).endsWith(" [0 lua] \"SET\" \"a\" \"1\"");
        assertThat(monitor.reply()).endsWith(" [0 lua] \"LPUSH\" \"a\" \"1\"");
        assertThat(info("cmdstat_set")).startsWith("calls=1,");
        assertThat(info("cmdstat_lpush")).startsWith("calls=1,").endsWith("failed_calls=1");
    }

    @Test
    void frontend_commands_appear_in_the_slow_log_and_histograms_without_passwords() throws IOException {
        client.call("CONFIG SET slowlog-log-slower-than 0");
        client.call("SLOWLOG RESET");
        client.call("PING");
        client.call("AUTH secret");
        client.call("ACL SETUSER joe >secret");
        client.call("CONFIG SET requirepass ");
        client.call("CONFIG SET slowlog-log-slower-than 10000");
        assertThat(client.call("SLOWLOG GET"))
                .contains(
                        "*1 $4 PING",
                        "*2 $4 AUTH $10 (redacted)",
                        "$7 SETUSER $10 (redacted) $10 (redacted)",
                        "$11 requirepass $10 (redacted)")
                .doesNotContain("secret");
        assertThat(client.call("LATENCY HISTOGRAM ping")).contains("ping");
        client.call("ACL DELUSER joe");
    }

    @Test
    void a_blocked_command_enters_the_slow_log_when_it_is_answered() throws IOException {
        client.call("CONFIG SET slowlog-log-slower-than 0");
        for (String line : List.of("BLPOP a 0", "XREAD BLOCK 0 STREAMS x $")) {
            RawClient waiting = connect();
            client.call("SLOWLOG RESET");
            String[] words = line.split(" ");
            waiting.send(words);
            awaitInfo("blocked_clients", "1");
            assertThat(client.call("SLOWLOG GET -1")).doesNotContain(words[0]);
            client.call("RPUSH a 1");
            client.call("XADD x * a 1");
            waiting.reply();
            assertThat(client.call("SLOWLOG GET -1").split(words[0], -1)).hasSize(2);
        }
        client.call("CONFIG SET slowlog-log-slower-than 10000");
    }

    @Test
    void the_times_of_commands_are_shown_as_directives_say() throws IOException {
        client.call("CONFIG SET latency-tracking no");
        client.call("GET a");
        assertThat(client.call("INFO latencystats")).doesNotContain("usec_get");
        client.call("CONFIG SET latency-tracking yes");
        client.send("CONFIG", "SET", "latency-tracking-info-percentiles", "0.0 50.0 99.95");
        assertThat(client.reply()).isEqualTo("+OK");
        assertThat(client.call("CONFIG GET latency-tracking-info-percentiles")).endsWith(" 0 50 99.95");
        client.call("GET a");
        assertThat(client.call("INFO latencystats")).containsPattern("usec_get:p0=[0-9.]+,p50=[0-9.]+,p99.95=[0-9.]+ ");
        assertThat(client.call("CONFIG SET latency-tracking-info-percentiles 101"))
                .contains("[0.0,100.0]");
    }

    @Test
    void values_that_are_left_to_be_freed_later_are_counted() throws IOException {
        client.send("EVAL", "for i = 1, 200 do redis.call('SADD', KEYS[1], 'm' .. i) end", "1", "large");
        client.reply();
        client.call("SET small 1");
        client.call("UNLINK large small large");
        assertThat(info("lazyfreed_objects")).isEqualTo("1");
        client.call("MSET a 1 b 1");
        client.call("FLUSHALL SYNC");
        assertThat(info("lazyfreed_objects")).isEqualTo("1");
        client.call("MSET a 1 b 1");
        client.call("FLUSHALL ASYNC");
        assertThat(info("lazyfreed_objects")).isEqualTo("3");
    }

    @Test
    void a_no_touch_read_leaves_the_clock_of_a_key_unchanged() throws IOException {
        client.call("SET a 1");
        String before = clockOf("a");
        client.call("CLIENT NO-TOUCH ON");
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> client.call("DEBUG OBJECT a").contains("lru_seconds_idle:1"));
        client.call("GET a");
        assertThat(clockOf("a")).isEqualTo(before);
        client.call("TOUCH a");
        assertThat(clockOf("a")).isNotEqualTo(before);
    }

    @Test
    void a_command_uses_a_key_once_however_often_it_changes_it() throws IOException {
        client.call("CONFIG SET maxmemory-policy allkeys-lfu lfu-log-factor 0 lfu-decay-time 0");
        for (String line : List.of("RPUSH a x y z", "RPUSH a x y z", "LRANGE a 0 -1", "LSET a 0 b")) {
            client.call(line);
        }
        assertThat(client.call("OBJECT FREQ a")).isEqualTo(":8");
        client.call("CLIENT NO-TOUCH ON");
        client.call("RPUSH a x");
        assertThat(client.call("OBJECT FREQ a")).isEqualTo(":8");
        client.call("CONFIG SET maxmemory-policy noeviction lfu-log-factor 10 lfu-decay-time 1");
    }

    private String clockOf(String key) throws IOException {
        return client.call("DEBUG OBJECT " + key).replaceAll(".* lru:([0-9]+) .*", "$1");
    }

    @Test
    void a_client_at_work_is_shown_with_its_command() throws IOException {
        assertThat(client.call("CLIENT INFO")).contains("qbuf=26 ", "cmd=client|info", "multi=-1");
        RawClient other = connect();
        other.call("MULTI");
        other.call("SET a 1");
        assertThat(client.call("CLIENT LIST")).contains("flags=x", "multi=1 ", "cmd=set");
        other.call("GET");
        assertThat(client.call("CLIENT LIST")).contains("cmd=get");
    }

    @Test
    void keys_that_are_waited_for_are_counted() throws IOException {
        RawClient one = connect();
        RawClient two = connect();
        one.send("BLPOP", "a", "b", "0");
        two.send("BRPOP", "b", "0");
        awaitInfo("blocked_clients", "2");
        assertThat(info("total_blocking_keys")).isEqualTo("2");
        assertThat(info("total_blocking_keys_on_nokey")).isEqualTo("0");
        client.call("RPUSH b 1 2");
        assertThat(one.reply()).endsWith("1");
        assertThat(two.reply()).endsWith("2");
        assertThat(info("total_blocking_keys")).isEqualTo("0");
    }

    // -- ACL permissions ----------------------------------------------------------------------------------------

    @Test
    void a_blocked_client_that_loses_its_permission_is_refused() throws IOException {
        client.call("ACL SETUSER joe on nopass +@all ~*");
        RawClient joe = connect();
        joe.call("AUTH joe x");
        joe.send("BLPOP", "list", "0");
        awaitInfo("blocked_clients", "1");
        client.call("ACL SETUSER joe resetkeys");
        client.call("RPUSH list 1");
        assertThat(joe.reply()).startsWith("-NOPERM No permissions to access a key");
        assertThat(client.call("LLEN list")).isEqualTo(":1");
        assertThat(info("cmdstat_blpop")).startsWith("calls=0,").contains("rejected_calls=1,failed_calls=0");
        assertThat(info("acl_access_denied_key")).isEqualTo("1");
        assertThat(joe.call("PING")).isEqualTo("+PONG");
        joe.call("AUTH nobody x");
        assertThat(info("acl_access_denied_auth")).isEqualTo("1");
        client.call("ACL DELUSER joe");
    }

    @Test
    void a_subscriber_is_disconnected_only_by_rules_that_revoke_its_channel() throws IOException {
        client.call("ACL SETUSER joe on nopass +@all resetchannels &other +debug|segfault");
        RawClient listener = connect();
        listener.call("HELLO 3");
        listener.call("SUBSCRIBE news");
        listener.call("AUTH joe x");
        client.call("ACL SETUSER joe -config|set");
        assertThat(listener.call("PING")).contains("PONG");
        client.call("ACL SETUSER joe &news");
        client.call("ACL SETUSER joe resetchannels");
        assertThat(listener.isClosedByServer()).isTrue();
        assertThat(client.call("ACL LIST")).contains("+debug|segfault");
        client.call("ACL DELUSER joe");
    }

    // -- CLIENT PAUSE -------------------------------------------------------------------------------------------

    @Test
    void a_pause_of_writes_lets_through_what_only_reads() throws IOException {
        client.call("SET a 1");
        client.call("CLIENT PAUSE 100000 WRITE");
        client.call("MULTI");
        client.call("GET a");
        client.send("EVAL", "#!lua flags=no-writes\nreturn 12", "0");
        assertThat(client.reply()).isEqualTo("+QUEUED");
        assertThat(client.call("EXEC")).isEqualTo("*2 $1 1 :12");
        client.send("EVAL", "#!lua flags=no-writes\nreturn 13", "0");
        assertThat(client.reply()).isEqualTo(":13");
        RawClient writes = connect();
        RawClient runs = connect();
        RawClient counts = connect();
        writes.send("SET", "a", "2");
        runs.send("EVAL", "return 1", "0");
        counts.send("PFCOUNT", "p");
        awaitInfo("blocked_clients", "3");
        assertThat(client.call("GET a")).isEqualTo("$1 1");
        client.call("CLIENT UNPAUSE");
        assertThat(writes.reply()).isEqualTo("+OK");
        assertThat(runs.reply()).isEqualTo(":1");
        assertThat(counts.reply()).isEqualTo(":0");
        awaitInfo("blocked_clients", "0");
    }

    @Test
    void no_key_is_removed_for_its_ttl_while_writes_are_paused() throws IOException {
        client.call("MULTI");
        client.call("SET a 1 PX 10");
        client.call("CLIENT PAUSE 100000 WRITE");
        client.call("EXEC");
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(client.call("GET a")).isEqualTo("$-1"));
        assertThat(info("expired_keys")).isEqualTo("0");
        client.call("CLIENT UNPAUSE");
        awaitInfo("expired_keys", "1");
    }

    @Test
    void without_active_expiry_a_expired_key_goes_when_it_is_met() throws IOException {
        client.call("DEBUG SET-ACTIVE-EXPIRE 0");
        client.call("SET a 1 PX 1");
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(client.call("GET a")).isEqualTo("$-1"));
        awaitInfo("expired_keys", "1");
        client.call("DEBUG SET-ACTIVE-EXPIRE 1");
    }

    @Test
    void while_memory_is_full_nothing_is_queued() throws IOException {
        RawClient other = connect();
        client.call("SET a 1");
        client.call("MULTI");
        other.call("CONFIG SET maxmemory 1");
        assertThat(client.call("PING")).startsWith("-OOM command not allowed");
        other.call("CONFIG SET maxmemory 0");
        assertThat(client.call("GET a")).isEqualTo("+QUEUED");
        assertThat(client.call("EXEC")).isEqualTo("-EXECABORT Transaction discarded because of previous errors.");
    }

    @Test
    void a_tracking_client_learns_of_an_eviction_before_its_next_reply() throws IOException {
        client.call("HELLO 3");
        client.call("CLIENT TRACKING ON");
        client.call("SET goes 1 EX 10000");
        client.call("GET goes");
        long used = Long.parseLong(info("used_memory"));
        client.call("CONFIG SET maxmemory-policy volatile-random");
        client.call("CONFIG SET maxmemory " + (used + 100_000));
        client.call("SETBIT large 1600000 0");
        client.send("GETBIT", "large", "0");
        assertThat(client.replies(2)).containsExactly(">2 $10 invalidate *1 $4 goes", ":0");
        client.call("CONFIG SET maxmemory 0");
        client.call("CONFIG SET maxmemory-policy noeviction");
    }

    // -- cross-protocol requests --------------------------------------------------------------------------------

    @Test
    void a_browser_request_is_cut_off_before_its_body() throws IOException {
        RawClient post = connect();
        post.send("POST / HTTP/1.1\r\nHost: x\r\n\r\nSET a 1\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(post.isClosedByServer()).isTrue();
        RawClient get = connect();
        get.send("hOST: x\r\nSET a 1\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(get.isClosedByServer()).isTrue();
        assertThat(client.call("EXISTS a")).isEqualTo(":0");
    }

    // -- messages -----------------------------------------------------------------------------------------------

    @Test
    void a_clients_own_messages_come_after_the_reply_that_they_belong_to() throws IOException {
        client.call("HELLO 3");
        client.call("SUBSCRIBE news");
        client.send("EVAL", "redis.call('publish', 'news', 'x') return 7", "0");
        assertThat(client.replies(2)).containsExactly(":7", ">3 $7 message $4 news $1 x");
        client.call("CONFIG SET notify-keyspace-events KA");
        client.call("SUBSCRIBE __keyspace@0__:a");
        client.send("SET", "a", "1");
        assertThat(client.replies(2)).containsExactly("+OK", ">3 $7 message $16 __keyspace@0__:a $3 set");
        client.call("RESET");
        client.call("CONFIG SET notify-keyspace-events ");
    }

    @Test
    void a_blocked_client_gets_the_invalidation_of_its_own_command_after_the_reply() throws IOException {
        RawClient waiting = connect();
        waiting.call("HELLO 3");
        waiting.call("CLIENT TRACKING ON");
        client.call("RPUSH to a");
        waiting.call("LRANGE to 0 -1");
        waiting.send("BLMOVE", "from", "to", "LEFT", "LEFT", "0");
        awaitInfo("blocked_clients", "1");
        client.call("RPUSH from x");
        assertThat(waiting.replies(2)).containsExactly("$1 x", ">2 $10 invalidate *1 $2 to");
        String id = client.call("CLIENT ID").substring(1);
        waiting.call("CLIENT TRACKING OFF");
        waiting.call("CLIENT TRACKING ON REDIRECT " + id);
        waiting.call("GET a");
        client.call("HELLO 3");
        client.send("SET", "a", "1");
        assertThat(client.replies(2)).containsExactly("+OK", ">2 $10 invalidate *1 $1 a");
    }

    @Test
    void of_a_script_the_keys_are_tracked_that_it_has_read() throws IOException {
        RawClient tracks = connect();
        tracks.call("HELLO 3");
        tracks.call("CLIENT TRACKING ON");
        for (String eval : List.of("EVAL", "EVAL_RO")) {
            client.call("MSET a 1 b 1 c 1");
            tracks.send(eval, "return redis.call('GET', KEYS[2])", "2", "a", "b");
            assertThat(tracks.reply()).isEqualTo("$1 1");
            client.call("MSET a 2 b 2 c 2");
            assertThat(tracks.reply()).isEqualTo(">2 $10 invalidate *1 $1 b");
            assertThat(tracks.call("PING")).isEqualTo("+PONG");
        }
    }

    @Test
    void a_write_before_a_read_in_one_transaction_sends_no_invalidation() throws IOException {
        client.call("HELLO 3");
        client.call("CLIENT TRACKING ON");
        client.call("GET b");
        for (String line : List.of("MULTI", "MSET a 1 b 1 c 1", "GET a", "GET c", "INCR c", "EXEC")) {
            client.send(line.split(" "));
        }
        assertThat(client.replies(6)).endsWith("*4 +OK $1 1 $1 1 :2");
        assertThat(List.of(client.reply(), client.reply()))
                .containsExactlyInAnyOrder(">2 $10 invalidate *1 $1 b", ">2 $10 invalidate *1 $1 c");
        client.send("SET", "a", "2");
        assertThat(client.replies(2)).containsExactly("+OK", ">2 $10 invalidate *1 $1 a");
        client.call("RESET");
    }

    // -- support for third-party test suites --------------------------------------------------------------------

    @Test
    void the_debug_subcommands_of_client_test_suites_are_answered() throws IOException {
        for (String line : List.of(
                "RELOAD",
                "LOADAOF",
                "LOG hello",
                "PAUSE-CRON 0",
                "QUICKLIST-PACKED-THRESHOLD 1b",
                "REPLYBUFFER RESIZING 0",
                "SET-SKIP-CHECKSUM-VALIDATION 1")) {
            assertThat(client.call("DEBUG " + line)).as(line).isEqualTo("+OK");
        }
        assertThat(client.call("DEBUG RELOAD NOSAVE")).contains("balsa import");
        assertThat(client.call("DEBUG RELOAD TWICE")).startsWith("-ERR DEBUG RELOAD only supports");
        client.send("DEBUG", "ERROR", "MINE it\nis");
        assertThat(client.reply()).isEqualTo("-MINE it is");
        assertThat(client.call("DEBUG PROTOCOL map")).isEqualTo("*6 :0 :0 :1 :1 :2 :0");
        assertThat(client.call("DEBUG PROTOCOL push")).startsWith("-ERR RESP2 is not supported");
        client.call("HELLO 3");
        assertThat(client.call("DEBUG PROTOCOL bignum")).isEqualTo("(1234567999999999999999999999999999999");
        client.send("DEBUG", "PROTOCOL", "push");
        assertThat(client.replies(2))
                .containsExactly(">2 $16 server-cpu-usage :42", "$40 Some real reply following the push reply");
    }
}

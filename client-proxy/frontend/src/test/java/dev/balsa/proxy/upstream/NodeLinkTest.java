package dev.balsa.proxy.upstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.KeySpec;
import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RespArrays;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.ScriptedNode;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.LeaderSource;
import dev.balsa.proxy.backend.ReadQuorum;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import dev.balsa.proxy.config.ConnectionDirectives;
import dev.balsa.proxy.config.DirectiveTable;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.connection.RespServer;
import dev.balsa.proxy.testkit.FakeRequest;
import dev.balsa.proxy.transport.LinkSecret;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollChannelOption;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeLinkTest {
    /** Considers a node down only when its connection closes, however long the machine stalls. */
    private static final UpstreamSettings CALM =
            new UpstreamSettings(() -> "", null, 1 << 20, 20_000, 20, 20_000, 60_000, 100, null);

    private static final UpstreamSettings QUICK =
            new UpstreamSettings(() -> "", null, 1 << 20, 20_000, 20, 500, 60_000, 100, null);

    private final EventLoopGroup loops = RespServer.newLoops(1);
    private final EventLoop loop = loops.next();
    private final Leaders leaders = new Leaders();

    @AfterEach
    void stop() {
        loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    }

    @Test
    void replies_pass_through_as_they_are_and_in_order() throws Exception {
        try (ScriptedNode node = new ScriptedNode(r -> r.startsWith("GET") ? "$1\r\n" + r.charAt(4) + "\r\n" : "")) {
            Backend group = group(node.address(), CALM);
            List<Asked> asked = List.of(read("GET a"), read("GET b"), read("GET c"));
            loop.submit(() -> asked.forEach(a -> a.to(group))).get();
            assertThat(asked).extracting(Asked::outcome).containsExactly("$1 a", "$1 b", "$1 c");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_replies_to_a_run_are_passed_on_together_if_the_client_can_take_them(boolean takesRanges) throws Exception {
        try (ScriptedNode node = new ScriptedNode(NodeLinkTest::answerByKey)) {
            AskedRun run = new AskedRun(takesRanges, "a", "b", "c").on(group(node.address(), CALM));

            assertThat(run.outcomes()).containsExactly("$1 a", "$1 b", "$1 c");
            assertThat(run.inRanges).hasValue(takesRanges ? 3 : 0);
        }
    }

    @ParameterizedTest
    @CsvSource({"wrong, -WRONGTYPE", "busy, Busy(later) GET busy", "long, $200000 xxx"})
    void an_unusual_reply_within_a_run_concerns_only_its_command(String key, String start) throws Exception {
        try (ScriptedNode node = new ScriptedNode(NodeLinkTest::answerByKey)) {
            Backend group = group(node.address(), CALM);

            List<String> outcomes =
                    new AskedRun(true, "a", "b", key, "c", "busy").on(group).outcomes();

            assertThat(outcomes.get(2)).startsWith(start);
            assertThat(outcomes).startsWith("$1 a", "$1 b").endsWith("$1 c", "Busy(later) GET busy");
            assertThat(read("GET busy").on(group).outcome()).isEqualTo("Busy(later) GET busy");
        }
    }

    @Test
    void the_unanswered_reads_of_runs_come_back_when_the_connection_is_lost() throws Exception {
        try (ScriptedNode node = new ScriptedNode(NodeLinkTest::answerByKey)) {
            Backend group = group(node.address(), CALM);
            AskedRun begun = new AskedRun(true, "a", "silent1", "silent2").on(group);
            AskedRun next = new AskedRun(true, "silent3", "silent4");
            assertThat(loop.submit(() -> group.trySubmit(next)).get()).isTrue();
            assertThat(begun.request(0).outcome()).isEqualTo("$1 a");

            node.dropConnections();

            assertThat(begun.outcomes()).endsWith("NotLeader() GET silent1", "NotLeader() GET silent2");
            assertThat(next.outcomes()).containsExactly("NotLeader() GET silent3", "NotLeader() GET silent4");
        }
    }

    private static String answerByKey(String request) {
        return switch (request) {
            case "GET wrong" -> "-WRONGTYPE\r\n";
            case "GET busy" -> "-TRYAGAIN later\r\n";
            case "GET long" -> "$200000\r\n" + "x".repeat(200_000) + "\r\n";
            case String silent when silent.startsWith("GET silent") -> ScriptedNode.SILENCE;
            default -> request.startsWith("GET") ? "$1\r\n" + request.charAt(4) + "\r\n" : "";
        };
    }

    @Test
    void a_link_sends_no_write_if_the_leader_steps_down_while_it_opens_the_session() throws Exception {
        String unknown = "-" + ErrorCode.OUTCOME_UNKNOWN.line() + "\r\n";
        try (ScriptedNode node = new ScriptedNode(r -> r.contains("SENDER") ? unknown : "+OK\r\n")) {
            Backend group = withSessions(node.address(), CALM);
            assertThat(write("SET a 1").on(group).outcome()).isEqualTo("NotLeader() SET a 1");
        }
    }

    @Test
    void a_session_may_wait_for_the_log_for_longer_than_the_connect_timeout() throws Exception {
        int timeoutMillis = 250;
        var settings = new UpstreamSettings(() -> "", null, 1 << 20, timeoutMillis, 20, 20_000, 60_000, 100, null);
        try (ScriptedNode node = new ScriptedNode(r -> {
            if (r.contains("SENDER")) {
                // The loop runs its timers in order, so the link's timeout comes first.
                loop.schedule(() -> {}, 2L * timeoutMillis, TimeUnit.MILLISECONDS)
                        .syncUninterruptibly();
            }
            return "+OK\r\n";
        })) {
            Backend group = withSessions(node.address(), settings);
            // On a stalled machine, the rest of a handshake can time out.
            await().untilAsserted(() ->
                    assertThat(write("SET a 1").on(group).outcome()).isEqualTo("+OK"));
        }
    }

    @Test
    void a_long_reply_of_a_read_comes_in_parts() throws Exception {
        String element = "$30000\r\n" + "-".repeat(30_000) + "\r\n";
        String reply = "*8\r\n" + element.repeat(7) + "-ERR of the eighth\r\n";
        try (ScriptedNode node = new ScriptedNode(r -> r.startsWith("PING") ? "" : reply)) {
            Asked asked = read("GET a").inParts().on(group(node.address(), CALM));
            assertThat(asked.outcome()).isEqualTo(reply.strip().replace("\r\n", " "));
            assertThat(asked.parts).hasPositiveValue();
            Asked write = write("SET a 1").inParts().on(group(node.address(), CALM));
            assertThat(write.outcome()).hasSameSizeAs(asked.outcome());
            assertThat(write.parts).hasValue(0);
        }
    }

    @Test
    void others_do_not_wait_behind_a_long_reply() throws Exception {
        String begun = "$3000000\r\n" + "x".repeat(1_500_000);
        try (ScriptedNode node =
                new ScriptedNode(r -> r.equals("GET a") ? begun : r.equals("GET b") ? "$1\r\nb\r\n" : "")) {
            Backend group = group(node.address(), CALM);
            Asked longOne = read("GET a").inParts();
            Asked other = read("GET b");
            loop.submit(() -> List.of(longOne, other).forEach(a -> a.to(group))).get();
            assertThat(other.outcome()).isEqualTo("$1 b");
            assertThat(node.asked)
                    .as("the read is repeated on another link")
                    .containsExactly("GET a", "GET b", "GET b");
            assertThat(longOne.answer).isNotDone();
            node.dropConnections();
            assertThat(longOne.outcome()).startsWith("unknown");
        }
    }

    @Test
    void a_kill_does_not_wait_behind_the_script_of_another_client() throws Exception {
        try (ScriptedNode node = new ScriptedNode(r -> r.endsWith("KILL") ? "+OK\r\n" : "")) {
            Backend group = group(node.address(), CALM);
            Asked script = write("EVAL endless 0").on(group);
            Asked kill = new Asked(spec("script|kill", CommandFlag.ALLOW_BUSY, 0), "SCRIPT KILL", 0).on(group);
            assertThat(kill.outcome()).isEqualTo("+OK");
            assertThat(script.answer).isNotDone();
        }
    }

    @Test
    void a_long_reply_comes_as_fast_as_its_client_takes_it_and_then_the_link_serves_on() throws Exception {
        int bytes = 64 << 20;
        String value = "$" + bytes + "\r\n" + "x".repeat(bytes) + "\r\n";
        try (ScriptedNode node =
                new ScriptedNode(r -> r.equals("GET a") ? value : r.equals("GET b") ? "$1\r\nb\r\n" : "")) {
            Backend group = group(node.address(), CALM);
            Asked slow = read("GET a").inParts().late();
            slow.on(group);
            await().atMost(20, TimeUnit.SECONDS).until(() -> slow.rest != null);
            for (int i = 0; i < 100; i++) {
                assertThat(read("GET b").on(group).outcome()).isEqualTo("$1 b");
            }
            assertThat(slow.begun.length()).isLessThan(bytes / 4);
            slow.readOn();
            assertThat(slow.outcome()).hasSize(value.length() - 2 - 1);
            assertThat(read("GET b").on(group).outcome()).isEqualTo("$1 b");
        }
    }

    @Test
    void the_long_reply_of_a_write_waits_for_its_client_until_other_writes_have_waited_too_long() throws Exception {
        int bytes = 96 << 20;
        String value = "$" + bytes + "\r\n" + "x".repeat(bytes) + "\r\n";
        try (ScriptedNode node = new ScriptedNode(r -> r.equals("SET a 1 GET") ? value : "+OK\r\n")) {
            Backend group = group(node.address(), CALM);
            Asked slow = write("SET a 1 GET").inParts().late().on(group);
            await().atMost(20, TimeUnit.SECONDS).until(() -> slow.rest != null);
            await().during(1, TimeUnit.SECONDS).until(() -> !slow.answer.isDone());

            assertThat(write("SET b 1").on(group).outcome()).isEqualTo("+OK");
            assertThat(slow.outcome()).hasSize(value.length() - 2 - 1);
        }
    }

    @Test
    void a_client_that_leaves_within_a_long_reply_leaves_no_link_behind() throws Exception {
        String value = "$" + (16 << 20) + "\r\n" + "x".repeat(16 << 20) + "\r\n";
        try (ScriptedNode node = new ScriptedNode(r -> r.equals("GET a") ? value : "")) {
            Asked left = new Asked(spec("get", CommandFlag.READONLY, 1), "GET a", 0) {
                @Override
                public void replyPart(byte[] bytes, int offset, int length, Rest rest) {
                    rest.cancel();
                }
            };
            assertThat(left.inParts().on(group(node.address(), CALM)).outcome())
                    .contains("the client has disconnected");
        }
    }

    @Test
    void a_long_write_is_sent_and_given_back_without_a_copy() throws Exception {
        try (ScriptedNode node = new ScriptedNode(r -> r.startsWith("SET") ? "-TRYAGAIN later\r\n" : ":1\r\n")) {
            Asked write = write("SET a " + "x".repeat(3 << 20));
            write.args.lasting();
            assertThat(write.on(group(node.address(), CALM)).outcome()).isEqualTo("Busy(later) " + write.args);
            assertThat(write.returned).isSameAs(write.args.array());
            assertThat(node.asked).containsExactly("CLIENT ID", write.args.toString());
        }
    }

    @Test
    void a_read_whose_reply_has_begun_does_not_come_back() throws Exception {
        String half = "*2\r\n$99999\r\n" + "x".repeat(99_999) + "\r\n";
        try (ScriptedNode node = new ScriptedNode(r -> r.startsWith("PING") ? "" : half)) {
            Backend group = group(node.address(), CALM);
            Asked begun = read("GET a").inParts().on(group);
            await().atMost(20, TimeUnit.SECONDS).until(() -> begun.parts.get() > 0);
            node.dropConnections();
            assertThat(begun.outcome()).startsWith("unknown");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_write_does_not_overtake_those_that_are_not_yet_sent_to_the_former_leader(boolean connected)
            throws Exception {
        try (ScriptedNode former = new ScriptedNode(_ -> "+OK\r\n");
                ScriptedNode successor = new ScriptedNode(_ -> "+OK\r\n")) {
            Backend group = withSessions(former.address(), CALM);
            if (connected) {
                assertThat(write("SET a 0").on(group).outcome()).isEqualTo("+OK");
            }
            Asked first = write("SET a 1");
            Asked second = write("SET a 2");
            loop.submit(() -> {
                        first.to(group);
                        leaders.leader = successor.address();
                        second.to(group);
                    })
                    .get();
            assertThat(List.of(first, second))
                    .extracting(Asked::outcome)
                    .containsExactly("NotLeader() SET a 1", "NotLeader() SET a 2");
            assertThat(write("SET a 1").on(group).outcome()).isEqualTo("+OK");
        }
    }

    @Test
    void a_node_that_cannot_be_reached_refuses_everything() throws Exception {
        // Bind a port without listening on it, so that no other test can listen there.
        try (Socket gone = new Socket()) {
            gone.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String address = "127.0.0.1:" + gone.getLocalPort();
            Backend group = group(address, CALM);
            assertThat(write("SET a 1").on(group).outcome()).isEqualTo("NotLeader() SET a 1");
            assertThat(write("SET a 2").on(group).outcome()).isEqualTo("NotLeader() SET a 2");
            assertThat(leaders.suspected).contains(address);
        }
    }

    @Test
    void a_request_without_a_free_socket_is_refused() {
        // This event loop cannot create sockets, which simulates running out of file descriptors.
        EventLoop without = new DefaultEventLoop();
        try {
            var answer = new Upstreams(CALM, leaders).ask(without, "127.0.0.1:1", Args.of("PING"));
            assertThatThrownBy(() -> answer.get(10, TimeUnit.SECONDS)).hasMessageContaining("NotLeader");
        } finally {
            without.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void the_system_asks_whether_a_silent_node_is_still_there() throws Exception {
        try (ScriptedNode node = new ScriptedNode(_ -> "")) {
            CompletableFuture<ChannelConfig> connecting = CompletableFuture.supplyAsync(
                    () -> Loops.connect(loop, CALM, new ChannelInboundHandlerAdapter(), node.address())
                            .channel()
                            .config(),
                    loop);
            ChannelConfig made = connecting.get(20, TimeUnit.SECONDS);
            assertThat(made.getOption(ChannelOption.SO_KEEPALIVE)).isTrue();
            assertThat(made.getOption(EpollChannelOption.TCP_KEEPIDLE)).isEqualTo(60);
            assertThat(made.getOption(EpollChannelOption.TCP_KEEPINTVL)).isEqualTo(20);
            assertThat(made.getOption(EpollChannelOption.TCP_KEEPCNT)).isEqualTo(3);
        }
    }

    @Test
    void a_node_that_never_greets_refuses_everything() throws Exception {
        try (ScriptedNode node = new ScriptedNode(_ -> ScriptedNode.SILENCE)) {
            var impatient = new UpstreamSettings(() -> "", null, 1 << 20, 500, 20, 20_000, 60_000, 100, null);
            assertThat(write("SET a 1").on(group(node.address(), impatient)).outcome())
                    .isEqualTo("NotLeader() SET a 1");
            assertThat(node.asked).isEmpty();
        }
    }

    @Test
    void a_sent_write_whose_connection_is_lost_has_an_unknown_outcome_and_a_read_comes_back() throws Exception {
        try (ScriptedNode node = new ScriptedNode(r -> r.startsWith("PING") ? "" : ScriptedNode.CLOSE)) {
            Backend group = group(node.address(), CALM);
            assertThat(write("SET a 1").on(group).outcome()).startsWith("unknown");
            assertThat(read("GET a").on(group).outcome()).isEqualTo("NotLeader() GET a");
        }
    }

    @Test
    void a_node_that_hangs_is_noticed() throws Exception {
        try (ScriptedNode node = new ScriptedNode(r -> r.startsWith("PING") ? "" : ScriptedNode.SILENCE)) {
            Backend group = group(node.address(), QUICK);
            Asked hanging = write("SET a 1").on(group);
            awaitAsked(node, 1);
            assertThat(hanging.answer.isDone())
                    .as("PING is answered, so the node is only busy")
                    .isFalse();
            node.script(_ -> ScriptedNode.SILENCE);
            assertThat(hanging.outcome()).startsWith("unknown").contains("PING");
        }
    }

    /** Each read is answered when the next one arrives, so their link always has one in flight. */
    @Test
    void failing_pings_close_only_the_silent_links() throws Exception {
        try (ScriptedNode node = new ScriptedNode(r -> r.startsWith("PING") ? "" : ScriptedNode.SILENCE)) {
            Backend group = group(node.address(), QUICK);
            Asked hanging = write("SET a 1").on(group);
            Asked waiting = read("GET first").on(group);
            awaitAsked(node, 2);
            node.script(r ->
                    r.startsWith("PING") ? ScriptedNode.CLOSE : r.equals("GET a") ? "+OK\r\n" : ScriptedNode.SILENCE);
            for (boolean isLast = false; !isLast; ) {
                isLast = hanging.answer.isDone();
                Asked next = read("GET a").on(group);
                assertThat(waiting.outcome()).isEqualTo("+OK");
                waiting = next;
            }
            assertThat(hanging.outcome()).startsWith("unknown").contains("PING keeps failing");
        }
    }

    @Test
    void a_node_that_only_stood_still_loses_nothing() throws Exception {
        boolean[] still = {false};
        try (ScriptedNode node = new ScriptedNode(r -> still[0] || r.startsWith("SET") ? ScriptedNode.SILENCE : "")) {
            Backend group = group(node.address(), QUICK);
            Asked waiting = write("SET a 1").on(group);
            awaitAsked(node, 1);
            still[0] = true;
            await().atMost(20, TimeUnit.SECONDS).until(() -> leaders.suspected.contains(node.address()));
            assertThat(waiting.answer.isDone())
                    .as("no other node leads, so it may still be answered")
                    .isFalse();
            leaders.leader = "127.0.0.1:1";
            assertThat(waiting.outcome()).startsWith("unknown").contains("PING");
        }
    }

    @Test
    void reads_do_not_wait_at_a_node_that_leads_no_longer() throws Exception {
        try (ScriptedNode node = new ScriptedNode(r -> r.startsWith("GET") ? ScriptedNode.SILENCE : "")) {
            Asked waiting = read("GET a").on(group(node.address(), CALM));
            awaitAsked(node, 1);
            leaders.leader = "127.0.0.1:1";
            assertThat(waiting.outcome()).isEqualTo("NotLeader() GET a");
        }
    }

    @Test
    void an_unknown_outcome_is_that_of_one_request_only() throws Exception {
        try (ScriptedNode node = new ScriptedNode(r -> r.startsWith("SET a")
                ? "-UNKNOWN The command may or may not take effect\r\n"
                : r.startsWith("SET") ? "+OK\r\n" : "")) {
            Backend group = group(node.address(), CALM);
            List<Asked> asked = List.of(write("SET b 1"), write("SET a 1"), write("SET c 1"));
            loop.submit(() -> asked.forEach(a -> a.to(group))).get();
            assertThat(asked)
                    .extracting(Asked::outcome)
                    .containsExactly("+OK", "unknown " + node.address() + " stepped down as leader", "+OK");
        }
    }

    @Test
    void moved_teaches_the_leader_and_gives_the_request_back() throws Exception {
        try (ScriptedNode node = new ScriptedNode(r -> r.startsWith("PING") ? "" : "-MOVED 7 10.0.0.9:7379\r\n")) {
            assertThat(write("SET a 1").on(group(node.address(), CALM)).outcome())
                    .isEqualTo("NotLeader(10.0.0.9:7379) SET a 1");
            assertThat(leaders.leader).isEqualTo("10.0.0.9:7379");
        }
    }

    @Test
    void a_statement_about_one_group_is_revoked_before_a_read_of_any_group() throws Exception {
        try (ScriptedNode node = new ScriptedNode(r -> r.startsWith("PING") ? "" : "+OK\r\n")) {
            leaders.leader = node.address();
            Upstreams upstreams = new Upstreams(CALM, leaders);
            leaders.terms.putAll(Map.of(0, 5L, 1, 7L));
            assertThat(read("GET a").on(upstreams.group(0)).outcome()).isEqualTo("+OK");
            assertThat(read("GET b").on(upstreams.group(1)).outcome()).isEqualTo("+OK");

            leaders.terms.remove(0);
            assertThat(read("GET moved").on(upstreams.group(1)).outcome()).isEqualTo("+OK");

            assertThat(node.asked)
                    .containsExactly(
                            "BALSA WITNESS ALL  0",
                            "BALSA WITNESS 0 b 5",
                            "GET a",
                            "BALSA WITNESS 1 b 7",
                            "GET b",
                            "BALSA WITNESS 0  0",
                            "GET moved");
        }
    }

    @Test
    void refusals_of_a_node_are_no_answers_and_other_errors_are() throws Exception {
        String[] error = {""};
        try (ScriptedNode node = new ScriptedNode(r -> r.startsWith("PING") ? "" : error[0])) {
            Backend group = group(node.address(), CALM);
            error[0] = "-CLUSTERDOWN Hash slot not served\r\n";
            assertThat(write("SET a 1").on(group).outcome()).isEqualTo("NotLeader() SET a 1");
            leaders.leader = node.address();
            error[0] = "-TRYAGAIN later\r\n";
            assertThat(write("SET a 1").on(group).outcome()).isEqualTo("Busy(later) SET a 1");
            error[0] = "-WRONGTYPE Operation\r\n";
            assertThat(write("SET a 1").on(group).outcome()).isEqualTo("-WRONGTYPE Operation");
        }
    }

    @Test
    void too_many_bytes_in_flight_are_refused_as_busy() throws Exception {
        try (ScriptedNode node = new ScriptedNode(r -> r.startsWith("PING") ? "" : ScriptedNode.SILENCE)) {
            Backend group = group(
                    node.address(),
                    new UpstreamSettings(() -> "", null, 1000, 20_000, 1000, 20_000, 60_000, 100, null));
            Asked first = write("SET a " + "x".repeat(2000)).on(group);
            assertThat(write("SET b 1").on(group).outcome()).startsWith("Busy(");
            assertThat(first.answer.isDone()).isFalse();
        }
    }

    @Test
    void keyless_commands_are_sent_in_the_envelope_and_given_back_without_it() throws Exception {
        try (ScriptedNode node = new ScriptedNode(r -> r.startsWith("PING") ? "" : "-MOVED 7 10.0.0.9:7379\r\n")) {
            Asked dbsize =
                    new Asked(spec("dbsize", CommandFlag.READONLY, 0), "DBSIZE", 0).on(group(node.address(), CALM));
            assertThat(dbsize.outcome()).isEqualTo("NotLeader(10.0.0.9:7379) DBSIZE");
            assertThat(node.asked).containsExactly("BALSA GROUP 5 DBSIZE");
        }
    }

    @Test
    void a_link_greets_with_proof_protocol_and_database() throws Exception {
        List<String> greeted = new CopyOnWriteArrayList<>();
        String proof = new String(LinkSecret.proof("secret"), StandardCharsets.US_ASCII);
        try (ScriptedNode node = new ScriptedNode(r -> {
            greeted.add(r);
            return r.startsWith("GET") ? "_\r\n" : "";
        })) {
            Asked read = new Asked(spec("get", CommandFlag.READONLY, 1), "GET a", 3);
            assertThat(read.on(group(node.address(), CALM.withSecret("secret"))).outcome())
                    .isEqualTo("_");
            // If the reply is slow, another link probes whether the node is alive.
            assertThat(greeted)
                    .containsSubsequence(
                            "HELLO 3 AUTH balsa front " + proof,
                            "SELECT 3",
                            "CLIENT SETINFO LIB-NAME balsa-front",
                            "PING",
                            "GET a");
        }
    }

    @Test
    void a_link_recovers_when_the_node_is_back() throws Exception {
        try (ScriptedNode node = new ScriptedNode(r -> r.startsWith("PING") ? "" : "+OK\r\n")) {
            Backend group = group(node.address(), CALM);
            assertThat(write("SET a 1").on(group).outcome()).isEqualTo("+OK");
            node.dropConnections();
            await().atMost(20, TimeUnit.SECONDS).until(() -> {
                leaders.leader = node.address();
                return write("SET a 2").on(group).outcome().equals("+OK");
            });
        }
    }

    @Test
    void a_query_without_backoff_connects_every_time() throws Exception {
        try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Upstreams links = new Upstreams(CALM, leaders)) {
            node.setSoTimeout(20_000);
            for (int i = 0; i < 10; i++) {
                var reply = links.askNow(loop, "127.0.0.1:" + node.getLocalPort(), Args.of("PING"));
                node.accept().close();
                assertThat(reply)
                        .failsWithin(20, TimeUnit.SECONDS)
                        .withThrowableThat()
                        .withCauseInstanceOf(IOException.class);
            }
        }
    }

    private static void awaitAsked(ScriptedNode node, int count) {
        await().atMost(20, TimeUnit.SECONDS).until(() -> node.asked.size() >= count);
    }

    private Backend group(String address, UpstreamSettings settings) {
        leaders.leader = address;
        return new Upstreams(settings, leaders).group(5);
    }

    private Backend withSessions(String address, UpstreamSettings settings) {
        leaders.leader = address;
        Upstreams upstreams = new Upstreams(settings, leaders);
        DirectiveTable table = new DirectiveTable(ConnectionDirectives.ALL, Map.of());
        upstreams.follow(new Settings(
                table, name -> Objects.requireNonNull(table.find(name)).initial(), List.of()));
        return upstreams.group(5);
    }

    private Asked read(String line) {
        return new Asked(spec("get", CommandFlag.READONLY, 1), line, 0);
    }

    private Asked write(String line) {
        return new Asked(spec("set", CommandFlag.WRITE, 1), line, 0);
    }

    private static CommandSpec spec(String name, CommandFlag flag, int key) {
        List<KeySpec> keys = key == 0 ? List.of() : List.of(KeySpec.range("RW", 1, 1, 1));
        return new CommandSpec(name, -1, flag.bit(), key, key, key, keys, List.of(), List.of(), CommandSpec.Doc.NONE);
    }

    private static final class Leaders implements LeaderSource {
        volatile String leader = "";
        final List<String> suspected = new CopyOnWriteArrayList<>();
        final Map<Integer, Long> terms = new ConcurrentHashMap<>();

        @Override
        public ReadQuorum.Witness witness(int group) {
            return new ReadQuorum.Witness("b", terms.getOrDefault(group, 0L));
        }

        @Override
        public String leaderAddress(int group) {
            return leader;
        }

        @Override
        public void moved(int group, String address) {
            leader = address;
        }

        @Override
        public void suspect(int group, String address) {
            suspected.add(address);
        }
    }

    /** A run of GETs. */
    private final class AskedRun implements Run {
        final AtomicInteger inRanges = new AtomicInteger();
        private final boolean takesRanges;
        private final List<Asked> requests = new ArrayList<>();
        private final byte[] bytes;

        AskedRun(boolean takesRanges, String... keys) {
            this.takesRanges = takesRanges;
            RespWriter all = new RespWriter(256);
            for (String key : keys) {
                int start = all.length();
                all.array(2);
                all.bulk("GET");
                all.bulk(key);
                requests.add(new Asked(spec("get", CommandFlag.READONLY, 1), "GET " + key, 0) {
                    @Override
                    public Args args(Args view) {
                        assertThat(RespArrays.decode(bytes(), start, bytes().length, view))
                                .isPositive();
                        return view;
                    }
                });
            }
            bytes = all.copy();
        }

        /** Only a connected link takes runs. */
        AskedRun on(Backend group) throws Exception {
            assertThat(read("GET a").on(group).outcome()).isEqualTo("$1 a");
            assertThat(loop.submit(() -> group.trySubmit(this)).get()).isTrue();
            return this;
        }

        List<String> outcomes() {
            return requests.stream().map(Asked::outcome).toList();
        }

        @Override
        public int size() {
            return requests.size();
        }

        @Override
        public int writes() {
            return 0;
        }

        @Override
        public byte[] bytes() {
            return bytes;
        }

        @Override
        public boolean isOrdered() {
            return false;
        }

        @Override
        public Asked request(int i) {
            return requests.get(i);
        }

        @Override
        public void copyRequests(@Nullable Request[] to, int at) {
            throw new UnsupportedOperationException("a link stores a run as a whole");
        }

        @Override
        public void accept() {}

        @Override
        public boolean tryReply(int first, int count, byte[] replies, int offset, int length) {
            if (!takesRanges) {
                return false;
            }
            inRanges.addAndGet(count);
            int at = offset;
            for (int i = first; i < first + count; i++) {
                int end = ReplyBytes.elementEnd(replies, at);
                request(i).reply(replies, at, end - at);
                at = end;
            }
            assertThat(at).isEqualTo(offset + length);
            return true;
        }
    }

    /** A request that records its reply as text. */
    private class Asked extends FakeRequest {
        final Args args;
        final int database;
        final CompletableFuture<String> answer = new CompletableFuture<>();
        final StringBuilder begun = new StringBuilder();
        final AtomicInteger parts = new AtomicInteger();
        boolean inParts;
        boolean late;
        volatile @Nullable Rest rest;
        volatile byte @Nullable [] returned;

        Asked(CommandSpec spec, String line, int database) {
            super(loop, spec);
            this.args = Args.of(line.split(" ", -1));
            this.database = database;
        }

        Asked inParts() {
            inParts = true;
            return this;
        }

        /** Accepts the first part, and the others only after {@link #readOn}. */
        Asked late() {
            late = true;
            return this;
        }

        void readOn() {
            loop.execute(() -> {
                late = false;
                Objects.requireNonNull(rest).next();
            });
        }

        Asked on(Backend group) {
            loop.execute(() -> to(group));
            return this;
        }

        void to(Backend group) {
            group.submit(this, args);
        }

        String outcome() {
            return answer.orTimeout(30, TimeUnit.SECONDS).join();
        }

        @Override
        protected void ended(String text) {
            if (!answer.complete(text)) {
                throw new IllegalStateException("answered twice: " + text);
            }
        }

        @Override
        public int database() {
            return database;
        }

        @Override
        public int protocol() {
            return database == 0 ? 2 : 3;
        }

        @Override
        public void reply(byte[] bytes, int offset, int length) {
            ended(begun.append(text(bytes, offset, length - 2)).toString().replace("\r\n", " "));
        }

        @Override
        public boolean takesParts() {
            return inParts;
        }

        @Override
        public void replyPart(byte[] bytes, int offset, int length, Rest rest) {
            begun.append(text(bytes, offset, length));
            var _ = parts.incrementAndGet();
            if (late) {
                this.rest = rest;
            } else {
                rest.next();
            }
        }

        @Override
        public void notExecuted(Refusal refusal, Args given) {
            returned = given.array();
            ended(
                    switch (refusal) {
                        case Refusal.NotLeader(String leader) -> "NotLeader(" + leader + ") " + given;
                        case Refusal.Busy(String reason) -> "Busy(" + reason + ") " + given;
                        case Refusal.Migrating(int slot) -> "Moving(" + slot + ") " + given;
                        case Refusal.Unavailable(String line) -> "Unavailable(" + line + ") " + given;
                    });
        }

        @Override
        public void outcomeUnknown(String reason) {
            ended("unknown " + reason);
        }
    }
}

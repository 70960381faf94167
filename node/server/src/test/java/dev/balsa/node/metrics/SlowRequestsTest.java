package dev.balsa.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.balsa.node.command.Commands;
import dev.balsa.node.replica.GroupTimes;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.testkit.FakeRequest;
import io.netty.channel.DefaultEventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SlowRequestsTest {
    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    private final SlowRequests slow = new SlowRequests(
            new SlowLog(() -> 0, _ -> null),
            new LatencyEvents(() -> 0),
            () -> 1_000_000,
            _ -> new NodeState.Client("10.0.0.1:5", "me"));
    private final GroupTimes times = new GroupTimes();

    private void ran(String key, long arrivedMillis, long endedMillis) {
        Args args = Args.of("GET", key);
        slow.ran(new Arrived(args, arrivedMillis * MILLI), args, MILLI, endedMillis * MILLI, times);
    }

    private String reported() {
        RespWriter out = new RespWriter(256);
        slow.write(out, 10);
        return RespReply.parse(out.copy()).toString().replace("(integer) ", "").replaceAll("[\"\\[\\],]", "");
    }

    @Test
    void a_slow_request_is_reported_with_its_steps() {
        slow.thresholdMillis(10);
        ran("quick", 1_000, 1_009);
        ran("slow", 1_000, 1_030);
        assertThat(reported())
                .doesNotContain("quick")
                .contains("999970 30000", "queue 29000", "run 1000", "GET slow 10.0.0.1:5 me 0");
    }

    @Test
    void those_that_are_slow_together_are_reported_once() {
        slow.thresholdMillis(10);
        for (int i = 0; i < 5; i++) {
            ran("together" + i, 1_000, 1_030 + i);
        }
        ran("later", 1_030, 1_050);
        assertThat(reported())
                .contains("together0 10.0.0.1:5 me 4", "later 10.0.0.1:5 me 0")
                .doesNotContain("together1");
        slow.thresholdMillis(0);
        ran("never", 1_030, 9_000);
        assertThat(reported()).doesNotContain("never");
    }

    @Test
    void a_collector_gets_a_span_for_each_request_and_step_and_no_arguments() throws Exception {
        BlockingQueue<String> taken = new LinkedBlockingQueue<>();
        HttpServer collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/v1/traces", exchange -> {
            taken.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        collector.start();
        try {
            URI url = URI.create("http://127.0.0.1:" + collector.getAddress().getPort() + "/v1/traces");
            slow.spans(new SpanExport(new OtlpTarget(url, Map.of()), "n1"));
            slow.thresholdMillis(10);
            ran("secret", 1_000, 1_030);
            slow.notifyListeners();
            String body = Objects.requireNonNull(taken.poll(30, TimeUnit.SECONDS));
            assertThat(body)
                    .startsWith("{\"resourceSpans\":[")
                    .contains(
                            "\"name\":\"GET\",\"kind\":2",
                            "\"startTimeUnixNano\":\"999970000000\",\"endTimeUnixNano\":\"1000000000000\"",
                            "\"name\":\"queue\"",
                            "\"name\":\"run\"",
                            "{\"key\":\"network.peer.address\",\"value\":{\"stringValue\":\"10.0.0.1\"}}")
                    .doesNotContain("secret");
        } finally {
            collector.stop(0);
        }
    }

    private static final class Arrived extends FakeRequest {
        private final long nanos;

        Arrived(Args args, long nanos) {
            super(
                    new DefaultEventLoop(),
                    Objects.requireNonNull(Commands.TABLE.find(args)).spec());
            this.nanos = nanos;
        }

        @Override
        public long startedNanos() {
            return nanos;
        }

        @Override
        protected void ended(String outcome) {
            assertThat(outcome).isEmpty();
        }
    }
}

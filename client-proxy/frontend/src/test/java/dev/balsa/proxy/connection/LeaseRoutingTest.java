package dev.balsa.proxy.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proxy.FakeCluster;
import dev.balsa.proxy.FakeGroup;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The reads that go to a local follower with a lease, and their order relative to the requests for the leader. */
class LeaseRoutingTest {
    private final FakeCluster cluster = new FakeCluster(1, null);
    private final BlockingQueue<Held> held = new LinkedBlockingQueue<>();
    private RawClient client;

    private record Held(String at, Request request, Args args) {
        void answer() {
            byte[] reply = ("+" + at + "\r\n").getBytes(StandardCharsets.US_ASCII);
            request.reply(reply, 0, reply.length);
        }
    }

    @BeforeEach
    void connect() throws IOException {
        FakeGroup follower = cluster.groups.getFirst();
        follower.leased = true;
        follower.refuse = (request, args) -> held.add(new Held("follower", request, RequestBytes.copy(args)));
        FakeGroup leader = new FakeGroup(null);
        leader.refuse = (request, args) -> held.add(new Held("leader", request, RequestBytes.copy(args)));
        cluster.onward = leader;
        client = new RawClient(cluster.listen(Mode.PLAIN));
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        cluster.close();
    }

    @Test
    void a_write_waits_for_the_reads_of_the_follower_and_later_reads_follow_it() throws Exception {
        send("GET a", "GET b", "SET a 1", "GET a");

        answer("follower", "follower");
        answer("leader", "leader");

        assertThat(client.replies(4)).containsExactly("+follower", "+follower", "+leader", "+leader");
    }

    @Test
    void a_read_does_not_overtake_one_that_has_followed_a_write() throws Exception {
        send("SET a 1", "GET a");
        Held write = next();
        Held read = next();
        write.answer();
        client.reply();

        send("GET a");
        assertNothingElseIsSubmitted();
        read.answer();

        answer("follower");
    }

    @Test
    void a_read_that_the_follower_refuses_goes_to_the_leader() throws Exception {
        send("GET a");
        Held read = next();

        read.request.notExecuted(new Request.Refusal.NotLeader("elsewhere"), read.args);

        answer("leader");
        assertThat(client.reply()).isEqualTo("+leader");
    }

    @Test
    void the_reads_behind_a_refused_read_are_repeated_with_it() throws Exception {
        send("GET a", "GET expired", "GET b", "GET long");
        next().answer();
        Held refused = next();
        refused.request.notExecuted(new Request.Refusal.NotLeader("elsewhere"), refused.args);
        next().answer();
        Held inParts = next();
        inParts.request.replyPart(new byte[] {'*', '1', '\r', '\n'}, 0, 4, new Request.Rest() {
            @Override
            public void next() {
                inParts.answer();
            }

            @Override
            public void cancel() {}
        });

        List<Held> repeated = List.of(next(), next(), next());
        repeated.forEach(Held::answer);

        assertThat(repeated).map(read -> read.args.text(1)).containsExactly("expired", "b", "long");
        assertThat(client.replies(4)).containsExactly("+follower", "+leader", "+leader", "+leader");
    }

    @Test
    void a_write_behind_a_read_is_marked_and_keeps_that_read_from_being_repeated() throws Exception {
        send("SET a 1", "GET migrating", "GET b", "SET b 1", "GET c");
        List<Held> sent = List.of(next(), next(), next(), next(), next());
        assertThat(sent.get(3).request.followsRead()).isTrue();

        sent.getFirst().answer();
        sent.get(1).request.notExecuted(new Request.Refusal.Migrating(0), sent.get(1).args);
        sent.subList(2, 5).forEach(Held::answer);

        assertThat(List.of(next(), next())).map(read -> read.args.text(1)).containsExactly("migrating", "c");
    }

    @Test
    void a_read_is_repeated_if_the_write_behind_it_has_been_refused_too() throws Exception {
        send("SET a 1", "GET a", "GET b", "SET b 1");
        List<Held> sent = List.of(next(), next(), next(), next());

        sent.getFirst().answer();
        for (Held refused : List.of(sent.get(3), sent.get(1))) {
            refused.request.notExecuted(new Request.Refusal.NotLeader("elsewhere"), refused.args);
        }
        sent.get(2).answer();

        assertThat(List.of(next(), next())).map(read -> read.args.toString()).containsExactly("GET a", "GET b");
    }

    @ParameterizedTest
    @CsvSource({"SET a 1, SELECT 1, GET a", "GET a, SELECT 1, GET a", "SET a 1, HELLO 3, SET a 2"})
    void a_request_waits_for_the_earlier_ones_on_another_link(String first, String change, String second)
            throws Exception {
        cluster.groups.getFirst().leased = false;

        send(first, change, second);

        answer("leader");
        answer("leader");
    }

    @Test
    void a_connection_that_is_never_idle_returns_to_the_follower() throws Exception {
        cluster.groups.getFirst().leased = false;
        send("GET a");
        Held previous = next();
        cluster.groups.getFirst().leased = true;

        for (int i = 0; i <= 1_000; i++) {
            send("GET a");
            Held read = next();
            assertThat(read.at).isEqualTo("leader");
            previous.answer();
            previous = read;
        }
        send("GET a");
        assertNothingElseIsSubmitted();
        previous.answer();

        answer("follower");
    }

    /** Sends the commands in one packet. */
    private void send(String... commands) throws IOException {
        client.send((String.join("\r\n", commands) + "\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    private Held next() throws InterruptedException {
        return Objects.requireNonNull(held.poll(20, TimeUnit.SECONDS));
    }

    /** Answers the next requests, which must be the only ones in flight. */
    private void answer(String... places) throws Exception {
        List<Held> requests = new ArrayList<>();
        while (requests.size() < places.length) {
            requests.add(next());
        }
        assertThat(requests).map(Held::at).containsExactly(places);
        assertNothingElseIsSubmitted();
        requests.forEach(Held::answer);
    }

    /** All connections share one loop, which has read the earlier bytes when it answers a new connection. */
    private void assertNothingElseIsSubmitted() throws IOException {
        try (RawClient other = new RawClient(client.socket().getPort())) {
            other.call("PING");
        }
        assertThat(held).isEmpty();
    }
}

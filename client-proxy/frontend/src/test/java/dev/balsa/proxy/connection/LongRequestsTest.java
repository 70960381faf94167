package dev.balsa.proxy.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.proxy.FakeCluster;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.buffer.RequestMemory;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** Clients with large requests when request memory is scarce. */
@Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
class LongRequestsTest {
    private static final int LONG_BYTES = 5 << 20;

    private final FakeCluster cluster = new FakeCluster(1, null);

    @AfterEach
    void stop() {
        cluster.close();
    }

    private RequestMemory memory() {
        return cluster.frontend.requestMemory(Mode.PLAIN);
    }

    private void takeAll() {
        for (int piece = 1 << 20; piece > 1 << 10; piece >>= 1) {
            while (memory().take(piece)) {
                // Each iteration takes more of the remaining memory.
            }
        }
    }

    private static byte[] set(String key) {
        return RawClient.frame("SET", key, "x".repeat(LONG_BYTES));
    }

    @Test
    void other_nodes_do_not_wait_for_memory_that_plain_clients_have() throws IOException {
        takeAll();
        try (RawClient link = new RawClient(cluster.listen(Mode.CLUSTER))) {
            link.send(set("a"));
            assertThat(link.reply()).isEqualTo("+OK");
        }
    }

    @Test
    void a_client_that_was_read_ahead_of_its_grant_is_read_again_afterwards() throws IOException {
        cluster.settings.outputLimit(0, 0, 0);
        try (RawClient client = new RawClient(cluster.listen(Mode.PLAIN), LONG_BYTES * 2)) {
            client.send(set("a"));
            assertThat(client.reply()).isEqualTo("+OK");
            takeAll();
            ByteArrayOutputStream requests = new ByteArrayOutputStream();
            for (int i = 0; i < 20; i++) {
                requests.writeBytes(RawClient.frame("GET", "a"));
            }
            requests.writeBytes(set("b"));
            client.send(requests.toByteArray());
            await().atMost(20, TimeUnit.SECONDS)
                    .until(() -> cluster.frontend.stats().netInputBytes() > LONG_BYTES + requests.size());
            for (int i = 0; i < 20; i++) {
                assertThat(client.reply()).startsWith("$" + LONG_BYTES);
            }
            assertThat(client.reply()).isEqualTo("+OK");
            assertThat(client.call("PING")).isEqualTo("+PONG");
        }
    }

    @Test
    void a_blocked_client_withholds_no_memory_from_other_clients() throws IOException {
        try (RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            cluster.groups.getFirst().refuse =
                    (request, _) -> request.spec().name().equals("blpop");
            ByteArrayOutputStream requests = new ByteArrayOutputStream();
            requests.writeBytes(set("a"));
            requests.writeBytes(RawClient.frame("BLPOP", "jobs", "0"));
            client.send(requests.toByteArray());
            assertThat(client.reply()).isEqualTo("+OK");
            await().atMost(20, TimeUnit.SECONDS)
                    .until(() -> cluster.frontend.clients().blocked() == 1);
            await().atMost(20, TimeUnit.SECONDS).until(() -> memory().bytes() == 0);
        }
    }

    @Test
    void a_transaction_of_short_commands_counts_and_waits_like_a_long_one() throws IOException {
        byte[] set = RawClient.frame("SET", "a", "x".repeat(900_000));
        try (RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            assertThat(client.call("MULTI")).isEqualTo("+OK");
            for (int i = 0; i < 4; i++) {
                client.send(set);
                assertThat(client.reply()).isEqualTo("+QUEUED");
            }
            assertThat(memory().bytes()).isGreaterThan(3L * set.length);
            takeAll();
            client.send("SET", "b", "x".repeat(10_000));
            client.socket().setSoTimeout(300);
            assertThatThrownBy(client::reply).isInstanceOf(SocketTimeoutException.class);
            memory().giveBack(4 << 20);
            client.socket().setSoTimeout(20_000);
            assertThat(client.reply()).isEqualTo("+QUEUED");
        }
    }

    @Integration
    @Test
    void a_transaction_may_be_as_long_as_a_command_and_counts_like_one() throws IOException {
        long longest = memory().longestBytes();
        assumeThat(longest).as("with this heap it takes too much").isLessThan(200 << 20);
        String half = "x".repeat((int) (longest / 2));
        try (RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            assertThat(client.call("MULTI")).isEqualTo("+OK");
            client.send("SET", "a", half);
            assertThat(client.reply()).isEqualTo("+QUEUED");
            assertThat(memory().bytes()).isGreaterThan(half.length());
            client.send("SET", "a", half);
            assertThat(client.reply()).isEqualTo("-ERR more than " + longest + " bytes are queued");
            assertThat(client.call("EXEC")).startsWith("-EXECABORT");
            await().atMost(20, TimeUnit.SECONDS).until(() -> memory().bytes() == 0);
        }
    }
}

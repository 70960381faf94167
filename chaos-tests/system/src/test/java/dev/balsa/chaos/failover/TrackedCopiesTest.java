package dev.balsa.chaos.failover;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.LocalProxy;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client of one node or of a proxy caches what it reads (CLIENT TRACKING), while other clients write through the two
 * other nodes and the leader is killed. A cached value is stale only briefly after a write is acknowledged, and none is
 * stale at the end.
 */
@Nightly
class TrackedCopiesTest {
    private static final int KEYS = 20;
    private static final int INVALID_MIN = 100;
    private static final int SECONDS = Integer.getInteger("balsa.seconds", 5);
    /**
     * The maximum time that a cached value may outlive the reply to the write that invalidates it. A broken link is
     * detected immediately, even on a busy machine; a silent one is detected after five seconds.
     */
    private static final long OLD_MAX_MILLIS = 4_000;

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private final AtomicBoolean running = new AtomicBoolean(true);
    /** The latest acknowledged value of each key, and the time of the acknowledgement. */
    private final AtomicLongArray written = new AtomicLongArray(KEYS);

    private final AtomicLongArray writtenNanos = new AtomicLongArray(KEYS);

    @Test
    void no_copy_stays_old_when_others_write_and_the_leader_is_killed() throws Exception {
        keepCopies(false);
    }

    @Test
    void no_copy_behind_a_proxy_stays_old_when_others_write_and_the_leader_is_killed() throws Exception {
        keepCopies(true);
    }

    private void keepCopies(boolean behindProxy) throws Exception {
        // Disable leader balancing, so that the node that is killed is still the leader.
        try (TestCluster cluster = TestCluster.create(directory, 3, 1, "spread-leaders-after-millis 0")) {
            cluster.startAll();
            Until.allServe(cluster);
            int leader = Until.oneLeads(cluster).number();
            NodeProcess readersNode = cluster.node(leader % 3 + 1);
            NodeProcess writersNode = cluster.node((leader + 1) % 3 + 1);
            LocalProxy proxy = behindProxy ? new LocalProxy(readersNode) : null;
            Reader reader = proxy == null
                    ? new Reader(readersNode.ports().host(), readersNode.ports().plain())
                    : new Reader("127.0.0.1", proxy.port());
            assertThat(reader.call("HELLO", "3")).isNotEmpty();
            assertThat(reader.call("CLIENT", "TRACKING", "ON")).isEqualTo("OK");
            Thread writer = Thread.startVirtualThread(() -> write(writersNode, cluster.node(leader)));
            read(reader, SECONDS / 2);
            int before = reader.allInvalid;
            cluster.node(leader).kill();
            read(reader, SECONDS / 2);
            running.set(false);
            writer.join();
            Until.serves(readersNode);
            await().atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(reader.call("PING")).isEqualTo("PONG");
                reader.copies.forEach((key, value) -> assertThat(value).isGreaterThanOrEqualTo(written.get(key)));
            });
            System.out.printf(
                    "%s: %d reads, %d of copies, %d invalidations, %d of everything (%d by the kill), oldest copy %d us "
                            + "without and %d ms with the kill%n",
                    behindProxy ? "proxy" : "node",
                    reader.reads,
                    reader.fromCopies,
                    reader.invalid,
                    reader.allInvalid,
                    reader.allInvalid - before,
                    reader.oldestNanos[0] / 1_000,
                    reader.oldestNanos[1] / 1_000_000);
            assertThat(reader.invalid).isGreaterThan(INVALID_MIN);
            assertThat(reader.fromCopies).isGreaterThan(reader.reads);
            assertThat(reader.allInvalid).isGreaterThan(before);
            assertThat(reader.oldestNanos[1]).isLessThan(OLD_MAX_MILLIS * 1_000_000);
            if (proxy != null) {
                proxy.close();
            }
        }
    }

    /** Writes increasing numbers through a follower and, while it is alive, through the leader. */
    private void write(NodeProcess follower, NodeProcess leader) {
        Random random = new Random(1);
        for (long number = 1; running.get(); ) {
            NodeProcess to = leader.isAlive() && number % 2 == 0 ? leader : follower;
            try (RespSocket socket = to.ports().connect(5_000)) {
                for (int i = 0; i < 50 && running.get(); i++) {
                    int key = random.nextInt(KEYS);
                    if (socket.call("SET", "key" + key, "" + number).equals("+OK")) {
                        // This order ensures that a reader never sees the time of an earlier write.
                        writtenNanos.set(key, System.nanoTime());
                        written.set(key, number);
                    }
                    number++;
                }
            } catch (IOException killed) {
                number++;
            }
        }
    }

    private void read(Reader reader, int seconds) throws IOException {
        Random random = new Random(2);
        int half = reader.half++;
        int enough = (half + 1) * INVALID_MIN / 2;
        long end = System.nanoTime() + seconds * 1_000_000_000L;
        // Runs longer on a busy machine.
        while (System.nanoTime() < end || reader.invalid <= enough && System.nanoTime() < end + TIMEOUT.toNanos()) {
            int key = random.nextInt(KEYS);
            reader.takePushes();
            long newest = written.get(key);
            long since = writtenNanos.get(key);
            Long copy = reader.copies.get(key);
            if (copy == null) {
                reader.fetch(key);
            } else {
                reader.fromCopies++;
                if (copy < newest) {
                    // A lower bound: an earlier write may already have made the cached value stale.
                    long old = System.nanoTime() - reader.oldSince.computeIfAbsent(key, _ -> since);
                    reader.oldestNanos[half] = Math.max(reader.oldestNanos[half], old);
                }
            }
        }
    }

    /** A RESP3 client with a client-side cache. */
    private static final class Reader {
        private final RawClient client;
        private final Map<Integer, Long> copies = new HashMap<>();
        /** The time since which each cached value is known to be stale. */
        private final Map<Integer, Long> oldSince = new HashMap<>();

        private final long[] oldestNanos = new long[2];
        private int half;
        private int reads;
        private int fromCopies;
        private int invalid;
        private int allInvalid;

        Reader(String host, int port) throws IOException {
            client = new RawClient(new Socket(host, port));
        }

        void fetch(int key) throws IOException {
            reads++;
            String value = call("GET", "key" + key);
            if (!value.isEmpty() && Character.isDigit(value.charAt(0))) {
                copies.put(key, Long.parseLong(value));
            }
        }

        String call(String... words) throws IOException {
            client.send(words);
            RespReply reply = next();
            while (reply instanceof RespReply.Push) {
                reply = next();
            }
            return reply instanceof RespReply.Bulk bulk ? bulk.text() : reply.toString();
        }

        void takePushes() throws IOException {
            while (client.hasMore()) {
                next();
            }
        }

        /** Returns the next reply or invalidation message; an invalidation is also applied. */
        private RespReply next() throws IOException {
            RespReply reply = client.tree();
            if (reply instanceof RespReply.Push(List<RespReply> message)) {
                invalidated(message.getLast());
            }
            return reply;
        }

        private void invalidated(RespReply keys) {
            if (keys instanceof RespReply.Array(List<RespReply> names)) {
                for (RespReply name : names) {
                    invalid++;
                    int key = Integer.parseInt(((RespReply.Bulk) name).text().substring("key".length()));
                    copies.remove(key);
                    oldSince.remove(key);
                }
            } else {
                allInvalid++;
                copies.clear();
                oldSince.clear();
            }
        }
    }
}

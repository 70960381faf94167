package dev.balsa.chaos.failover;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.RawClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Many clients block on one key while its leader is killed. Each pushed element is delivered once or is still stored.
 * As with Redis, an element popped for a blocked client whose connection broke may be lost, at most one per connection.
 *
 * <p>Cold JVMs limit the push rate: three nodes compile while two cores serve. Once warm, they push and pop 10,000
 * elements per second, and clear the backlog of the election within the following seconds.
 * {@code -Dbalsa.warmup.seconds=60} allows time to warm up (it ends as soon as one second reaches the target rate), and
 * {@code -Dbalsa.pushes.min=9800} asserts the rate.
 */
@Nightly
class WaitingClientsTest {
    private static final int CLIENTS = Integer.getInteger("balsa.clients", 1_000);
    private static final int PUSHES_PER_SECOND = 10_000;
    private static final int SECONDS = 6;
    private static final int WARM_UP_SECONDS_MAX = Integer.getInteger("balsa.warmup.seconds", 2);
    /** The minimum rate, both before and after the kill; set it only on an otherwise idle machine. */
    private static final int PUSHES_PER_SECOND_MIN = Integer.getInteger("balsa.pushes.min", 0);
    /** The maximum number of pushes in flight. */
    private static final int PIPELINE_MAX = 2_000;

    private static final int KILLED_AFTER = 2_000;
    private static final int PUSHED_AFTERWARDS_MIN = 1_000;
    private static final long KILLED_AFTER_NANOS = SECONDS * 1_000_000_000L / 2;

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private final AtomicBoolean running = new AtomicBoolean(true);
    private final Set<String> delivered = ConcurrentHashMap.newKeySet();
    private final Set<String> twice = ConcurrentHashMap.newKeySet();
    private final Set<String> pushed = ConcurrentHashMap.newKeySet();
    private final AtomicInteger broken = new AtomicInteger();
    private final AtomicInteger unblocked = new AtomicInteger();
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile long pushedBeforePerSecond;
    private volatile long pushedAfterPerSecond;
    private volatile long pushedPerSecond;
    private volatile long measuredSinceNanos;
    private volatile boolean measured;
    /** The run continues until this many elements are pushed, however slow the machine is. */
    private volatile int pushedMin = Integer.MAX_VALUE;

    @ParameterizedTest
    @ValueSource(strings = {"list", "stream"})
    void nothing_is_lost_or_delivered_twice_when_the_leader_is_killed(String kind) throws Exception {
        boolean stream = kind.equals("stream");
        // Disable leader balancing, so that the node that is killed is still the leader.
        try (TestCluster cluster = TestCluster.create(directory, 3, 1, "spread-leaders-after-millis 0")) {
            cluster.startAll();
            Until.allServe(cluster);
            if (stream) {
                try (Link link = new Link(cluster.node(1).ports())) {
                    assertThat(link.call("XGROUP", "CREATE", "q", "g", "$", "MKSTREAM"))
                            .containsExactly("OK");
                }
            }
            List<Thread> threads = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                int number = i;
                threads.add(Thread.startVirtualThread(() -> take(cluster, number, stream)));
            }
            await().atMost(TIMEOUT).until(() -> waiting.get() >= CLIENTS);
            int leader = Until.oneLeads(cluster).number();
            NodeProcess other = cluster.node(leader % 3 + 1);
            Thread producer = Thread.startVirtualThread(() -> push(other.ports(), stream));
            warmUp();
            int first = pushed.size();
            measuredSinceNanos = System.nanoTime();
            measured = true;
            await().atMost(TIMEOUT)
                    .until(() -> System.nanoTime() - measuredSinceNanos > KILLED_AFTER_NANOS
                            && delivered.size() > KILLED_AFTER);
            int before = pushed.size();
            pushedBeforePerSecond = (before - first) * 1_000_000_000L / (System.nanoTime() - measuredSinceNanos);
            cluster.node(leader).kill();
            long killed = System.nanoTime();
            pushedMin = before + PUSHED_AFTERWARDS_MIN;
            producer.join();
            pushedAfterPerSecond = (pushed.size() - before) * 1_000_000_000L / (System.nanoTime() - killed);
            pushedPerSecond = (pushed.size() - first) * 1_000_000_000L / (System.nanoTime() - measuredSinceNanos);
            Until.serves(other);
            running.set(false);
            Set<String> left = left(other, stream, threads);
            judge(left, kind);
        }
    }

    /** Warms up the JVMs until one second reaches the target rate or the warm-up time is over. */
    private void warmUp() {
        int last = pushed.size();
        for (int second = 0;
                second < WARM_UP_SECONDS_MAX && pushed.size() - last < PUSHES_PER_SECOND * 0.98;
                second++) {
            last = pushed.size();
            long since = System.nanoTime();
            await().atMost(TIMEOUT).until(() -> System.nanoTime() - since > 1_000_000_000L);
        }
    }

    private void judge(Set<String> left, String kind) {
        Set<String> missing = new HashSet<>(pushed);
        missing.removeAll(delivered);
        missing.removeAll(left);
        Set<String> both = new HashSet<>(delivered);
        both.retainAll(left);
        System.out.printf(
                "%s: %d pushed, %d delivered, %d left, %d popped for a client whose connection broke, "
                        + "%d connections broke, %d clients got -UNBLOCKED; %d pushes/s, %d before the kill, %d from it on%n",
                kind,
                pushed.size(),
                delivered.size(),
                left.size(),
                missing.size(),
                broken.get(),
                unblocked.get(),
                pushedPerSecond,
                pushedBeforePerSecond,
                pushedAfterPerSecond);
        assertThat(twice).isEmpty();
        assertThat(both).isEmpty();
        assertThat(missing).hasSizeLessThanOrEqualTo(broken.get());
        assertThat(pushed).hasSizeGreaterThanOrEqualTo(pushedMin);
        assertThat(Math.min(pushedBeforePerSecond, pushedAfterPerSecond)).isGreaterThanOrEqualTo(PUSHES_PER_SECOND_MIN);
    }

    /** Returns the elements that remain after the consumers have stopped. */
    private Set<String> left(NodeProcess node, boolean stream, List<Thread> takers) throws Exception {
        try (Link link = new Link(node.ports())) {
            Set<String> left = new HashSet<>();
            if (stream) {
                List<String> rest = link.call("XREADGROUP", "GROUP", "g", "end", "STREAMS", "q", ">");
                IntStream.range(0, rest.size() - 1)
                        .filter(i -> rest.get(i).equals("v"))
                        .forEach(i -> left.add(rest.get(i + 1)));
                // Every entry is pending for exactly one consumer: none was delivered without being recorded.
                assertThat(link.call("XPENDING", "q", "g").getFirst())
                        .isEqualTo(link.call("XLEN", "q").getFirst());
            } else {
                left.addAll(link.call("LRANGE", "q", "0", "-1"));
            }
            // Release each client that is still blocked with an extra element.
            for (int i = 0; takers.stream().anyMatch(Thread::isAlive); i++) {
                link.call(
                        stream
                                ? new String[] {"XADD", "q", "*", "v", "end" + i}
                                : new String[] {"RPUSH", "q", "end" + i});
            }
            left.removeIf(delivered::contains);
            return left;
        }
    }

    private void take(TestCluster cluster, int number, boolean stream) {
        String[] command = stream
                ? new String[] {
                    "XREADGROUP", "GROUP", "g", "c" + number, "COUNT", "1", "BLOCK", "0", "STREAMS", "q", ">"
                }
                : new String[] {"BLPOP", "q", "0"};
        for (int node = number; running.get(); node++) {
            boolean sent = false;
            try (Link link = new Link(cluster.node(node % 3 + 1).ports())) {
                while (running.get()) {
                    link.send(command);
                    sent = true;
                    waiting.incrementAndGet();
                    List<String> reply = link.receive();
                    sent = false;
                    if (reply.getFirst().startsWith("-")) {
                        unblocked.incrementAndGet();
                        LockSupport.parkNanos(10_000_000);
                    } else if (!delivered.add(reply.getLast())) {
                        twice.add(reply.getLast());
                    }
                }
            } catch (IOException e) {
                if (sent) {
                    broken.incrementAndGet();
                }
                LockSupport.parkNanos(50_000_000);
            }
        }
    }

    /** Pushes at a fixed rate. Late pushes are made up for, except those missed before the measurement starts. */
    private void push(NodeProcess.Ports to, boolean stream) {
        int next = 0;
        int base = 0;
        long since = System.nanoTime();
        boolean counts = false;
        while (!isOver()) {
            try (Link link = new Link(to)) {
                Semaphore room = new Semaphore(PIPELINE_MAX);
                int first = next;
                Thread answers = Thread.startVirtualThread(() -> countAnswers(link, first, room));
                while (!isOver() && answers.isAlive()) {
                    long due = base + (System.nanoTime() - since) * PUSHES_PER_SECOND / 1_000_000_000L;
                    if (counts != measured || !counts && due - next > PUSHES_PER_SECOND / 10) {
                        counts = measured;
                        base = next;
                        since = System.nanoTime();
                    }
                    for (; next < due && room.tryAcquire(); next++) {
                        String value = "e" + next;
                        link.add(
                                stream
                                        ? new String[] {"XADD", "q", "*", "v", value}
                                        : new String[] {"RPUSH", "q", value});
                    }
                    link.flush();
                    LockSupport.parkNanos(1_000_000);
                }
                while (answers.isAlive() && room.availablePermits() < PIPELINE_MAX) {
                    LockSupport.parkNanos(1_000_000);
                }
            } catch (IOException e) {
                LockSupport.parkNanos(50_000_000);
            }
        }
    }

    private boolean isOver() {
        long nanos = measured ? System.nanoTime() - measuredSinceNanos : 0;
        return nanos > SECONDS * 1_000_000_000L && pushed.size() >= pushedMin
                || nanos > TIMEOUT.multipliedBy(2).toNanos();
    }

    private void countAnswers(Link link, int first, Semaphore room) {
        try {
            for (int i = first; true; i++) {
                if (!link.receive().getFirst().startsWith("-")) {
                    pushed.add("e" + i);
                }
                room.release();
            }
        } catch (IOException broken) {
            // The outcome of the remaining pushes is unknown.
        }
    }

    /** A pipelining connection. Replies are returned as their strings in order; errors keep their leading minus. */
    private static final class Link implements AutoCloseable {
        private final RawClient client;
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();

        Link(NodeProcess.Ports to) throws IOException {
            client = new RawClient(new Socket(to.host(), to.plain()));
            client.socket().setSoTimeout(0);
        }

        List<String> call(String... words) throws IOException {
            send(words);
            return receive();
        }

        void send(String... words) throws IOException {
            add(words);
            flush();
        }

        void add(String... words) {
            out.writeBytes(RawClient.frame(words));
        }

        void flush() throws IOException {
            client.send(out.toByteArray());
            out.reset();
        }

        List<String> receive() throws IOException {
            List<String> texts = new ArrayList<>();
            read(client.tree(), texts);
            return texts.isEmpty() ? List.of("") : texts;
        }

        private static void read(RespReply reply, List<String> texts) {
            switch (reply) {
                case RespReply.Array(List<RespReply> items) -> items.forEach(item -> read(item, texts));
                case RespReply.Bulk bulk -> texts.add(bulk.text());
                case RespReply.Error(String line) -> texts.add("-" + line);
                case RespReply.Int(long value) -> texts.add(Long.toString(value));
                case RespReply.Null() -> texts.add("");
                default -> texts.add(reply.toString());
            }
        }

        @Override
        public void close() throws IOException {
            client.close();
        }
    }
}

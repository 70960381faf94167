package dev.balsa.chaos.limits;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Integration;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Many idle subscribers on two of three nodes, and a publisher on the first. Each message reaches each subscriber of
 * its channel once, and does not wake the third node, which has no subscribers.
 *
 * <p>CI uses few subscribers. {@code -Dbalsa.subscribers=10000 -Dbalsa.seconds=15 -Dbalsa.warmup.seconds=10
 * -Dbalsa.worst.millis=50} uses as many as one machine supports (open files: 10,100 in this process, 5,200 per node).
 * That is 100,000 deliveries per second, each costing 8 µs of CPU in the nodes and 3 to 5 µs in the reader thread, or
 * 1.2 of two cores. With other work on the machine the worst latencies were 47.5 and 131 ms; queues build up when that
 * work needs more than the remaining CPU.
 *
 * <p>{@code -Dbalsa.io.transport=io_uring} selects the transport of the nodes. {@code -Dbalsa.redis.port=<port>} runs
 * the same load against a redis-server on that port, as a baseline for the machine and the test's single reader thread.
 */
@Integration
class PublishFanoutTest {
    private static final int SUBSCRIBERS = Integer.getInteger("balsa.subscribers", 1_000);
    private static final int SECONDS = Integer.getInteger("balsa.seconds", 3);
    /** The first seconds are not measured, because the JVMs are cold. */
    private static final int WARM_UP_SECONDS = Integer.getInteger("balsa.warmup.seconds", 2);

    private static final int REDIS_PORT = Integer.getInteger("balsa.redis.port", 0);
    /** The latency limit; set it only on an otherwise idle machine. */
    private static final int WORST_MILLIS = Integer.getInteger("balsa.worst.millis", Integer.MAX_VALUE);

    private static final String TRANSPORT = "io-transport " + System.getProperty("balsa.io.transport", "auto");
    private static final int CHANNELS = 100;
    private static final int PER_SECOND = 1_000;
    private static final int PAYLOAD_BYTES = 20;
    private static final int MESSAGE_BYTES = message("channel00", 0).length;
    private static final int CONFIRMATION_BYTES = "*3\r\n$9\r\nsubscribe\r\n$9\r\nchannel00\r\n:1\r\n".length();

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private final ByteBuffer unread = ByteBuffer.allocateDirect(64 << 10);
    private final long[] nanos = new long[PER_SECOND * SECONDS * (SUBSCRIBERS / CHANNELS)];
    private int confirmed;
    private int received;
    private int receivedCold;
    private volatile long measuredFrom = Long.MAX_VALUE;

    private static final class Subscriber {
        /** The start of a partially received message. */
        final byte[] part = new byte[MESSAGE_BYTES];

        int partBytes;
        int confirmation = CONFIRMATION_BYTES;
    }

    @Test
    void a_message_reaches_all_subscribers_and_wakes_no_other_node() throws Exception {
        try (TestCluster cluster = TestCluster.create(directory, 3, 1, TRANSPORT, "spread-leaders-after-millis 0");
                Selector selector = Selector.open();
                Closeable _ = () -> hangUp(selector)) {
            cluster.startAll();
            Until.allServe(cluster);
            for (int i = 0; i < SUBSCRIBERS; i++) {
                subscribe(selector, address(cluster.node(1 + i % 2)), channel(i % CHANNELS));
            }
            readUntilConfirmed(selector, System.nanoTime() + TIMEOUT.toNanos());
            NodeProcess third = cluster.node(3);
            long before = wakeUps(third);
            long start = System.nanoTime();
            LockSupport.parkNanos(Duration.ofSeconds(SECONDS).toNanos());
            double idlePerSecond = (wakeUps(third) - before) / secondsSince(start);
            before = wakeUps(third);
            start = System.nanoTime();
            Thread publisher = Thread.ofPlatform().daemon().start(() -> publish(address(cluster.node(1))));
            // A slow machine publishes later, but each message must still reach all subscribers.
            long until = System.nanoTime()
                    + Duration.ofSeconds(WARM_UP_SECONDS + SECONDS)
                            .plus(TIMEOUT)
                            .toNanos();
            while (measuredFrom == Long.MAX_VALUE && System.nanoTime() < until) {
                read(selector);
            }
            long cpu = cpuMillis(cluster);
            long ownCpu = ownCpuMillis();
            while (received < nanos.length && System.nanoTime() < until) {
                read(selector);
            }
            cpu = cpuMillis(cluster) - cpu;
            ownCpu = ownCpuMillis() - ownCpu;
            publisher.join();
            long woken = wakeUps(third) - before;
            long idle = (long) (idlePerSecond * secondsSince(start));
            Arrays.sort(nanos, 0, received);
            System.out.printf(
                    Locale.ROOT,
                    "%d subscribers, %d messages of %d: ms to a subscriber p50 %.1f, p99 %.1f, worst %.1f; "
                            + "CPU us a message: nodes %.1f, the reading thread %.1f; "
                            + "node without subscribers: %d wake-ups of its loops in %.0f s idle, %d meanwhile%n",
                    SUBSCRIBERS,
                    received,
                    nanos.length,
                    millis(received / 2),
                    millis(received - received / 100 - 1),
                    millis(received - 1),
                    cpu * 1e3 / received,
                    ownCpu * 1e3 / received,
                    idle,
                    secondsSince(start),
                    woken);
            assertThat(received).isEqualTo(nanos.length);
            assertThat(millis(received - 1)).isLessThan(WORST_MILLIS);
            assertThat(receivedCold).isEqualTo(PER_SECOND * WARM_UP_SECONDS * (SUBSCRIBERS / CHANNELS));
            // The limit is half of what one wake-up per message would add.
            assertThat(woken - idle).isLessThan((SECONDS + WARM_UP_SECONDS) * PER_SECOND / 2);
        }
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private static long cpuMillis(TestCluster cluster) {
        return cluster.nodes().stream()
                .map(node -> ProcessHandle.of(node.pid()).orElseThrow().info().totalCpuDuration())
                .mapToLong(cpu -> cpu.orElseThrow().toMillis())
                .sum();
    }

    private static long ownCpuMillis() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1_000_000;
    }

    private double millis(int place) {
        return nanos[Math.max(0, place)] / 1e6;
    }

    private static String channel(int number) {
        return String.format(Locale.ROOT, "channel%02d", number);
    }

    private static byte[] message(String channel, long payload) {
        String text = String.format(Locale.ROOT, "%020d", payload);
        return ("*3\r\n$7\r\nmessage\r\n$9\r\n" + channel + "\r\n$" + PAYLOAD_BYTES + "\r\n" + text + "\r\n")
                .getBytes(StandardCharsets.US_ASCII);
    }

    private static InetSocketAddress address(NodeProcess node) {
        return REDIS_PORT != 0
                ? new InetSocketAddress(InetAddress.getLoopbackAddress(), REDIS_PORT)
                : new InetSocketAddress(node.ports().host(), node.ports().plain());
    }

    private static void subscribe(Selector selector, InetSocketAddress to, String channel) throws IOException {
        SocketChannel socket = SocketChannel.open(to);
        socket.write(StandardCharsets.US_ASCII.encode("SUBSCRIBE " + channel + "\r\n"));
        socket.configureBlocking(false);
        socket.register(selector, SelectionKey.OP_READ, new Subscriber());
    }

    private static void hangUp(Selector selector) throws IOException {
        for (SelectionKey subscriber : selector.keys()) {
            subscriber.channel().close();
        }
    }

    private void readUntilConfirmed(Selector selector, long until) throws IOException {
        while (confirmed < SUBSCRIBERS && System.nanoTime() < until) {
            read(selector);
        }
        assertThat(confirmed).isEqualTo(SUBSCRIBERS);
    }

    private void read(Selector selector) throws IOException {
        selector.select(this::read, 100);
    }

    private void read(SelectionKey key) {
        Subscriber subscriber = (Subscriber) key.attachment();
        unread.clear().put(subscriber.part, 0, subscriber.partBytes);
        try {
            if (((SocketChannel) key.channel()).read(unread) < 0) {
                throw new IOException("a subscriber was cut off");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        unread.flip();
        int confirming = Math.min(subscriber.confirmation, unread.remaining());
        unread.position(confirming);
        subscriber.confirmation -= confirming;
        confirmed += confirming > 0 && subscriber.confirmation == 0 ? 1 : 0;
        long now = System.nanoTime();
        for (; unread.remaining() >= MESSAGE_BYTES; unread.position(unread.position() + MESSAGE_BYTES)) {
            received(unread.position() + MESSAGE_BYTES - PAYLOAD_BYTES - 2, now);
        }
        subscriber.partBytes = unread.remaining();
        unread.get(subscriber.part, 0, subscriber.partBytes);
    }

    private void received(int payload, long now) {
        long sent = 0;
        for (int i = 0; i < PAYLOAD_BYTES; i++) {
            sent = sent * 10 + unread.get(payload + i) - '0';
        }
        if (sent < measuredFrom) {
            receivedCold++;
        } else {
            nanos[received++] = now - sent;
        }
    }

    private void publish(InetSocketAddress to) {
        try (RespSocket socket = RespSocket.connect(to.getHostString(), to.getPort(), 10_000)) {
            long start = System.nanoTime();
            for (int i = 0; i < PER_SECOND * (WARM_UP_SECONDS + SECONDS); i++) {
                if (i == PER_SECOND * WARM_UP_SECONDS) {
                    measuredFrom = System.nanoTime();
                }
                long due = start + i * 1_000_000_000L / PER_SECOND;
                while (System.nanoTime() < due) {
                    LockSupport.parkNanos(due - System.nanoTime());
                }
                socket.call("PUBLISH", channel(i % CHANNELS), String.format(Locale.ROOT, "%020d", System.nanoTime()));
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the number of wake-ups of the node's I/O threads. */
    private static long wakeUps(NodeProcess node) throws IOException {
        long sum = 0;
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(node.pid()), "task"))) {
            for (Path thread : threads.toList()) {
                String status = statusOf(thread);
                if (status.lines().findFirst().orElse("").contains("balsa-io")) {
                    sum += status.lines()
                            .filter(line -> line.startsWith("voluntary_ctxt_switches:"))
                            .mapToLong(line -> Long.parseLong(
                                    line.substring(line.indexOf(':') + 1).strip()))
                            .sum();
                }
            }
        }
        return sum;
    }

    /** Returns an empty string if the thread has exited since it was listed. */
    private static String statusOf(Path thread) throws IOException {
        try {
            return Files.readString(thread.resolve("status"));
        } catch (IOException e) {
            if (Files.exists(thread)) {
                throw e;
            }
            return "";
        }
    }
}

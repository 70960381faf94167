package dev.balsa.chaos.failover;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.Namespaces;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.LocalProxy;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Prerequisites;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Leaders are killed, paused, partitioned and transferred while a proxy's clients neither reconnect nor retry. Each
 * write gets one reply and is applied exactly once. {@code -Dbalsa.kills} sets the number of disturbed leaders.
 */
@Nightly
class FailoverPauseTest {
    private static final int LEADERS = Integer.getInteger("balsa.kills", 100);
    private static final int CLIENTS = Integer.getInteger("balsa.clients", 50);
    private static final int PIPELINE = 8;
    private static final int TIMEOUT_MILLIS = 120_000;

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean running = new AtomicBoolean(true);
    private final AtomicLong replies = new AtomicLong();
    private final AtomicLong longestNanos = new AtomicLong();

    /** One iteration of a client's workload. */
    private interface Work {
        void run(RespSocket socket, int client, long turn) throws IOException;
    }

    @Test
    void no_client_of_a_proxy_sees_more_than_a_pause_and_every_write_happens_once() throws Exception {
        Prerequisites.require(Namespaces.available(), "root, for partitions");
        try (Namespaces network = Namespaces.create(3);
                TestCluster cluster =
                        TestCluster.createInNamespaces(directory, 3, 1, "spread-leaders-after-millis 0")) {
            cluster.startAll();
            Until.allServe(cluster);
            serve(cluster, network);
        }
    }

    private void serve(TestCluster cluster, Namespaces network) throws Exception {
        try (LocalProxy proxy = new LocalProxy(cluster.node(1))) {
            List<Thread> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                Work work = List.<Work>of(this::increment, this::append, this::pipeline, this::push, this::take)
                        .get(i % 5);
                int client = i / 5;
                clients.add(Thread.ofPlatform().start(() -> work(proxy, work, client)));
            }
            for (int round = 0; round < LEADERS && wrong.isEmpty(); round++) {
                awaitReplies(500);
                NodeProcess leader = Until.oneLeads(cluster);
                disturb(leader, network, round);
                Until.allServe(cluster);
            }
            awaitReplies(500);
            running.set(false);
            for (Thread client : clients) {
                client.join();
            }
            assertThat(wrong).as(cluster.logs()).isEmpty();
            Until.allAreSame(cluster);
        }
        System.out.printf(
                "%d leaders, %d replies, the longest after %d ms%n",
                LEADERS, replies.get(), longestNanos.get() / 1_000_000);
    }

    private void disturb(NodeProcess leader, Namespaces network, int round) throws Exception {
        switch (round % 5) {
            case 0 -> {
                leader.kill();
                awaitReplies(100);
                leader.start();
            }
            case 1 -> {
                leader.pause();
                awaitReplies(100);
                leader.resume();
            }
            case 2 -> leader.ports().ask("FAILOVER");
            case 3 -> {
                network.isolate(leader.number());
                awaitReplies(200);
                network.heal(leader.number());
            }
            default -> {
                leader.stop();
                leader.start();
            }
        }
    }

    private void awaitReplies(long count) {
        long from = replies.get();
        await().atMost(TIMEOUT).until(() -> replies.get() >= from + count || !wrong.isEmpty());
    }

    private void work(LocalProxy proxy, Work work, int client) {
        long turn = 0;
        try (RespSocket socket = RespSocket.connect(LocalProxy.HOST, proxy.port(), TIMEOUT_MILLIS)) {
            while (running.get() && wrong.isEmpty()) {
                long began = System.nanoTime();
                work.run(socket, client, ++turn);
                longestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
                replies.incrementAndGet();
            }
        } catch (IOException e) {
            wrong.add("client " + client + " lost its connection in turn " + turn + ": " + e);
        }
    }

    private void same(String what, String reply, String expected) {
        if (!reply.equals(expected)) {
            wrong.add(what + " was answered with " + reply + ", not " + expected);
        }
    }

    private void increment(RespSocket socket, int client, long turn) throws IOException {
        same("INCR", socket.call("INCR", "counter:" + client), ":" + turn);
    }

    private void append(RespSocket socket, int client, long turn) throws IOException {
        same("APPEND", socket.call("APPEND", "text:" + client, "x"), ":" + turn);
    }

    private void pipeline(RespSocket socket, int client, long turn) throws IOException {
        List<List<String>> commands = new ArrayList<>();
        for (int i = 0; i < PIPELINE; i++) {
            commands.add(List.of("INCR", "many:" + client));
        }
        List<String> all = socket.calls(commands);
        for (int i = 0; i < PIPELINE; i++) {
            same("a pipelined INCR", all.get(i), ":" + ((turn - 1) * PIPELINE + i + 1));
        }
    }

    private void push(RespSocket socket, int client, long turn) throws IOException {
        String reply = socket.call("LPUSH", "queue:" + client, Long.toString(turn));
        if (!reply.startsWith(":")) {
            wrong.add("LPUSH was answered with " + reply);
        }
    }

    private void take(RespSocket socket, int client, long turn) throws IOException {
        String reply = socket.call("BRPOP", "queue:" + client, "1");
        while (reply.equals("*-1") && running.get()) {
            reply = socket.call("BRPOP", "queue:" + client, "1");
        }
        if (running.get()) {
            same("BRPOP", reply, "*$queue:" + client + " $" + turn);
        }
    }
}

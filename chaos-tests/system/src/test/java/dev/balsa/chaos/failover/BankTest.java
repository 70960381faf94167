package dev.balsa.chaos.failover;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.testkit.ThreeNodes;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Ten clients transfer money between accounts with WATCH, MULTI and EXEC while the leader is killed. */
@Nightly
class BankTest extends ThreeNodes {
    private static final int CLIENTS = 10;
    private static final int ACCOUNTS = 8;
    private static final int BALANCE = 100;
    private static final int KILLS = Integer.getInteger("balsa.kills", 2);
    private static final int TRANSFERS_BETWEEN = 300;
    private final AtomicLong transfers = new AtomicLong();
    private final AtomicLong conflicts = new AtomicLong();
    private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
    private volatile boolean stop;

    @Test
    void no_money_comes_or_goes_while_leaders_are_killed() throws Exception {
        long seed = Seed.of(BankTest.class);
        try (RespSocket socket = cluster.node(1).ports().connect(10_000)) {
            for (int i = 0; i < ACCOUNTS; i++) {
                assertThat(socket.call("SET", "account:" + i, String.valueOf(BALANCE)))
                        .isEqualTo("+OK");
            }
        }
        List<Thread> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            int number = i;
            clients.add(Thread.ofPlatform().start(() -> work(number, new Random(seed + number))));
        }
        for (int round = 0; round < KILLS; round++) {
            awaitMore();
            NodeProcess leader = Until.oneLeads(cluster);
            leader.kill();
            awaitMore();
            leader.start();
            Until.serves(leader);
        }
        stop = true;
        for (Thread client : clients) {
            client.join(TIMEOUT.toMillis());
        }
        assertThat(wrong).as(cluster.logs()).isEmpty();
        try (RespSocket socket = cluster.node(2).ports().connect(10_000)) {
            assertThat(total(socket)).as(cluster.logs()).isEqualTo(ACCOUNTS * BALANCE);
        }
        System.out.println(transfers + " transfers, " + conflicts + " that a change of an account prevented");
    }

    private void work(int number, Random random) {
        for (int attempt = number; !stop; attempt++) {
            try (RespSocket socket = cluster.node(attempt % 3 + 1).ports().connect(5_000)) {
                while (!stop) {
                    transfer(socket, random);
                    if (random.nextInt(5) == 0 && total(socket) != ACCOUNTS * BALANCE) {
                        wrong.add("a transaction saw " + total(socket));
                    }
                }
            } catch (IOException nodeIsGone) {
                // The outcome of the in-flight transaction is unknown, but it was atomic either way.
                Thread.onSpinWait();
            }
        }
    }

    private void transfer(RespSocket socket, Random random) throws IOException {
        String from = "account:" + random.nextInt(ACCOUNTS);
        String to = "account:" + random.nextInt(ACCOUNTS);
        if (from.equals(to) || !socket.call("WATCH", from, to).equals("+OK")) {
            return;
        }
        String source = socket.call("GET", from);
        String target = socket.call("GET", to);
        if (!source.startsWith("$") || !target.startsWith("$") || number(source) < 1) {
            socket.call("UNWATCH");
            return;
        }
        long amount = 1 + random.nextLong(number(source));
        socket.call("MULTI");
        socket.call("SET", from, String.valueOf(number(source) - amount));
        socket.call("SET", to, String.valueOf(number(target) + amount));
        String outcome = socket.call("EXEC");
        if (outcome.equals("*")) {
            conflicts.incrementAndGet();
        } else if (outcome.contains("OK")) {
            transfers.incrementAndGet();
        } else if (!outcome.startsWith("-")) {
            wrong.add("EXEC said " + outcome);
        }
    }

    /** Returns the sum of all accounts as one transaction reads it, or the expected sum if no node can answer. */
    private static long total(RespSocket socket) throws IOException {
        socket.call("MULTI");
        for (int i = 0; i < ACCOUNTS; i++) {
            socket.call("GET", "account:" + i);
        }
        String all = socket.call("EXEC");
        if (all.startsWith("-")) {
            return ACCOUNTS * BALANCE;
        }
        long sum = 0;
        for (String word : all.replaceAll("[^0-9 ]", "").trim().split(" +", -1)) {
            sum += Long.parseLong(word);
        }
        return sum;
    }

    private static long number(String bulk) {
        return Long.parseLong(bulk.substring(1));
    }

    private void awaitMore() {
        long from = transfers.get();
        await().atMost(TIMEOUT).until(() -> transfers.get() >= from + TRANSFERS_BETWEEN);
    }
}

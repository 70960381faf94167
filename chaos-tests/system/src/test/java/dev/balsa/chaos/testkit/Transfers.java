package dev.balsa.chaos.testkit;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/*
 *     {a}client:3    money  -17   out 41  amount 12        transfer 41 has left the first account
 *     {b}client:3    money   17                  in 40     and has not reached the second yet
 */

/**
 * Clients that each transfer money sequentially between accounts in three groups, and record the times. Including the
 * amounts in transit, the sum is always 0. Thread-safe.
 */
public final class Transfers {
    /** One in each of three groups. */
    private static final String[] PLACES = {"{a}client:", "{b}client:", "{c}client:"};
    /** Idempotent: a repeated call has no effect. */
    private static final String TAKE = "if tonumber(redis.call('HGET',KEYS[1],'out') or 0) < tonumber(ARGV[1]) then "
            + "redis.call('HINCRBY',KEYS[1],'money',-ARGV[2]) "
            + "redis.call('HSET',KEYS[1],'out',ARGV[1],'amount',ARGV[2]) end return 1";

    private static final String GIVE = "if tonumber(redis.call('HGET',KEYS[1],'in') or 0) < tonumber(ARGV[1]) then "
            + "redis.call('HINCRBY',KEYS[1],'money',ARGV[2]) redis.call('HSET',KEYS[1],'in',ARGV[1]) end return 1";
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final long AGAIN_NANOS = 20_000_000;
    private static final int AMOUNTS = 97;

    private final IntFunction<NodeProcess.Ports> target;
    private final long pauseNanos;
    private final List<Client> clients = new ArrayList<>();
    private volatile boolean stop;

    /**
     * @param target the node that a client connects to in attempt {@code i}
     * @param pauseNanos the pause between two transfers of a client
     */
    public Transfers(int clients, IntFunction<NodeProcess.Ports> target, long pauseNanos) {
        this.target = target;
        this.pauseNanos = pauseNanos;
        for (int i = 0; i < clients; i++) {
            this.clients.add(new Client(i));
        }
    }

    public void start() {
        clients.forEach(client -> client.thread.start());
    }

    public long done() {
        return clients.stream().mapToLong(Client::done).sum();
    }

    public void stop() throws InterruptedException {
        stop = true;
        for (Client client : clients) {
            client.thread.join();
        }
    }

    /**
     * Returns the violations in a restored state. Empty if it is consistent and contains all transfers completed by the
     * recovery point.
     */
    public List<String> verify(RespSocket restored, long momentMillis) throws IOException {
        List<String> wrong = new ArrayList<>();
        for (Client client : clients) {
            client.verify(restored, momentMillis, wrong);
        }
        return wrong;
    }

    private final class Client {
        private final int number;
        private final Thread thread;
        /** The start and end time of each transfer. */
        private long[] began = new long[1024];

        private long[] ended = new long[1024];
        private int begun;
        private int done;

        Client(int number) {
            this.number = number;
            thread = Thread.ofPlatform().daemon().name("transfers-" + number).unstarted(this::run);
        }

        private void run() {
            for (int attempt = number; !stop; attempt++) {
                try (RespSocket socket = target.apply(attempt).connect(TIMEOUT_MILLIS)) {
                    while (!stop) {
                        transfer(socket);
                        LockSupport.parkNanos(pauseNanos);
                    }
                } catch (IOException sentAgain) {
                    LockSupport.parkNanos(AGAIN_NANOS);
                }
            }
        }

        private void transfer(RespSocket socket) throws IOException {
            int transfer = next();
            String amount = Integer.toString(1 + transfer * 31 % AMOUNTS);
            send(socket, TAKE, PLACES[transfer % 3], transfer, amount);
            send(socket, GIVE, PLACES[(transfer + 1) % 3], transfer, amount);
            // A recovery point contains a cross-group command entirely or not at all.
            socket.call("MSET", "{a}both:" + number, "" + transfer, "{b}both:" + number, "" + transfer);
            end();
        }

        private void send(RespSocket socket, String script, String place, int transfer, String amount)
                throws IOException {
            String reply = socket.call("EVAL", script, "1", place + number, Integer.toString(transfer), amount);
            if (!reply.equals(":1")) {
                throw new IOException(reply);
            }
        }

        /** Returns the transfer in progress, or starts a new one. */
        private synchronized int next() {
            if (begun == done) {
                if (++begun == began.length) {
                    began = Arrays.copyOf(began, 2 * begun);
                    ended = Arrays.copyOf(ended, 2 * begun);
                }
                began[begun] = System.currentTimeMillis();
            }
            return begun;
        }

        private synchronized void end() {
            ended[begun] = System.currentTimeMillis();
            done = begun;
        }

        synchronized int done() {
            return done;
        }

        synchronized void verify(RespSocket restored, long moment, List<String> wrong) throws IOException {
            long sum = 0;
            long out = 0;
            long in = 0;
            long amount = 0;
            for (String place : PLACES) {
                String fields = restored.call("HGETALL", place + number);
                sum += field(fields, "money");
                if (field(fields, "out") > out) {
                    out = field(fields, "out");
                    amount = field(fields, "amount");
                }
                in = Math.max(in, field(fields, "in"));
            }
            sum += out > in ? amount : 0;
            if (sum != 0 || out - in < 0 || out - in > 1) {
                wrong.add("client " + number + ": sum " + sum + ", " + out + " left, " + in + " arrived");
            }
            if (!restored.call("GET", "{a}both:" + number).equals(restored.call("GET", "{b}both:" + number))) {
                wrong.add("client " + number + ": half of an MSET");
            }
            if (in < done && ended[(int) in + 1] < moment) {
                wrong.add(
                        "client " + number + ": transfer " + (in + 1) + " was done before " + moment + " and is lost");
            }
            if (out > 0 && began[(int) out] > moment) {
                wrong.add("client " + number + ": transfer " + out + " began after " + moment + " and is there");
            }
        }

        private static long field(String fields, String name) {
            Matcher found = Pattern.compile("\\$" + name + " \\$(-?\\d+)").matcher(fields);
            return found.find() ? Long.parseLong(found.group(1)) : 0;
        }
    }
}

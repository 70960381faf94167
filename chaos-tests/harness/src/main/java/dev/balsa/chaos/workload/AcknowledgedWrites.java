package dev.balsa.chaos.workload;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;

/**
 * Clients that write and record which writes were acknowledged. Client <i>c</i> alternates {@code SET set:c:n n} and
 * {@code INCR count:c}. A broken connection leaves the outcome of its last write unknown, and the client continues on
 * another node. Thread-safe.
 */
public final class AcknowledgedWrites implements AutoCloseable {
    private static final long RECONNECT_NANOS = 20_000_000;
    private static final int READ_AT_ONCE = 500;

    private final int clients;
    private final IntFunction<NodeProcess.Ports> target;
    private final AtomicBoolean running = new AtomicBoolean(true);
    private final List<Worker> threads = new ArrayList<>();
    /** The numbers whose SET was acknowledged, by client. */
    private final List<List<Long>> acknowledgedSets = new ArrayList<>();

    private final AtomicLongArray acknowledgedIncrements;
    private final AtomicLongArray unknownIncrements;
    private final AtomicLong lastAcknowledgedNanos = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong errors = new AtomicLong();

    /** @param target maps a client's attempt number to the node to connect to */
    public AcknowledgedWrites(int clients, IntFunction<NodeProcess.Ports> target) {
        this.clients = clients;
        this.target = target;
        this.acknowledgedIncrements = new AtomicLongArray(clients);
        this.unknownIncrements = new AtomicLongArray(clients);
        for (int c = 0; c < clients; c++) {
            acknowledgedSets.add(new ArrayList<>());
        }
    }

    public void start() {
        for (int c = 0; c < clients; c++) {
            int client = c;
            threads.add(Worker.start("client-" + c, () -> run(client)));
        }
    }

    /** Writes acknowledged so far, over all clients. */
    public long acknowledged() {
        return acknowledged.get();
    }

    /** Error replies (definite: the write did not happen). */
    public long errors() {
        return errors.get();
    }

    /** {@link System#nanoTime} of the newest acknowledgement. */
    public long lastAcknowledgedNanos() {
        return lastAcknowledgedNanos.get();
    }

    private void run(int client) {
        long n = 0;
        for (int attempt = client; running.get(); attempt++) {
            try (RespSocket socket = target.apply(attempt).connect(3_000)) {
                while (running.get()) {
                    n++;
                    set(client, n, socket);
                    increment(client, socket);
                }
            } catch (IOException broken) {
                LockSupport.parkNanos(RECONNECT_NANOS);
            }
        }
    }

    private void set(int client, long n, RespSocket socket) throws IOException {
        if (socket.call("SET", "set:" + client + ":" + n, Long.toString(n)).startsWith("+")) {
            acknowledgedSets.get(client).add(n);
            noteAcknowledged();
        } else {
            errors.incrementAndGet();
        }
    }

    private void increment(int client, RespSocket socket) throws IOException {
        // The increment counts as indeterminate until the reply arrives.
        unknownIncrements.incrementAndGet(client);
        String reply = socket.call("INCR", "count:" + client);
        unknownIncrements.decrementAndGet(client);
        if (reply.startsWith(":")) {
            acknowledgedIncrements.incrementAndGet(client);
            noteAcknowledged();
        } else {
            errors.incrementAndGet();
        }
    }

    private void noteAcknowledged() {
        acknowledged.incrementAndGet();
        lastAcknowledgedNanos.set(System.nanoTime());
    }

    @Override
    public void close() {
        stop();
    }

    /** Stops the clients and waits for them. */
    public void stop() {
        running.set(false);
        try {
            for (Worker thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted while waiting for the clients", e);
        }
    }

    /**
     * Reads all data back and returns the discrepancies. An empty list means that no acknowledged write was lost or
     * applied twice.
     */
    public List<String> verify(NodeProcess.Ports node) throws IOException {
        List<String> wrong = new ArrayList<>();
        try (RespSocket socket = node.connect(10_000)) {
            for (int c = 0; c < clients; c++) {
                List<Long> all = acknowledgedSets.get(c);
                for (int from = 0; from < all.size(); from += READ_AT_ONCE) {
                    verify(c, all.subList(from, Math.min(all.size(), from + READ_AT_ONCE)), socket, wrong);
                }
                String reply = socket.call("GET", "count:" + c);
                long count = reply.equals("$-1") ? 0 : Long.parseLong(reply.substring(1));
                long least = acknowledgedIncrements.get(c);
                long most = least + unknownIncrements.get(c);
                if (count < least || count > most) {
                    wrong.add("INCR count:" + c + " was acknowledged " + least + " times, unknown "
                            + unknownIncrements.get(c) + ", the count is " + count);
                }
            }
        }
        return wrong;
    }

    private static void verify(int client, List<Long> acknowledged, RespSocket socket, List<String> wrong)
            throws IOException {
        List<String> keys =
                acknowledged.stream().map(n -> "set:" + client + ":" + n).toList();
        List<String> values =
                socket.calls(keys.stream().map(key -> List.of("GET", key)).toList());
        for (int i = 0; i < keys.size(); i++) {
            if (!values.get(i).equals("$" + acknowledged.get(i))) {
                wrong.add("SET " + keys.get(i) + " was acknowledged, GET returns " + values.get(i));
            }
        }
    }
}

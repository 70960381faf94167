package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.stream.Stream;

/**
 * Clients that stream INCR and GET on a few shared counters, without waiting for replies. On one
 * connection a counter never goes back, no read misses an acknowledged increment, and each increment counts once.
 */
final class PipelineLoad extends Sessions {
    private static final int WINDOW_MAX = 40;

    private final List<Counter> counters = Stream.of("a", "b", "c")
            .map(tag -> new Counter("{" + tag + "}pipeline"))
            .toList();

    private static final class Counter {
        final String key;
        final Set<Long> sums = new HashSet<>();
        long highest;
        /** The increments that were sent and not refused. */
        long possible;

        Counter(String key) {
            this.key = key;
        }
    }

    /** @param floor the highest value that any client had seen when the command was sent */
    private record Sent(Counter counter, boolean increments, long floor) {
        List<String> command() {
            return List.of(increments ? "INCR" : "GET", counter.key);
        }
    }

    PipelineLoad(Plan plan, Cluster cluster) {
        super(plan, cluster);
    }

    @Override
    void converse(String client) throws IOException, InterruptedException {
        try (Session session = connect(any(cluster.servers()), Server.PORT, client)) {
            BlockingQueue<Optional<Sent>> inFlight = new ArrayBlockingQueue<>(WINDOW_MAX);
            Thread receiver = SimulatedProcess.current().spawn(() -> receive(session, inFlight));
            List<Counter> used = random.nextBoolean() ? counters : List.of(any(counters));
            boolean writes = random.nextInt(3) > 0;
            try {
                while (proceed()) {
                    for (int i = any(List.of(1, 1, 3)); i > 0; i--) {
                        inFlight.put(Optional.of(send(session, any(used), writes && random.nextBoolean())));
                    }
                }
            } finally {
                inFlight.put(Optional.empty());
                receiver.join();
            }
        }
    }

    /** Checks the replies, up to the empty element that ends the queue. */
    private static void receive(Session session, BlockingQueue<Optional<Sent>> inFlight) throws InterruptedException {
        Map<Counter, Long> seen = new HashMap<>();
        for (Optional<Sent> next = inFlight.take(); next.isPresent(); next = inFlight.take()) {
            try {
                check(next.get(), session.receive(next.get().command()), seen);
            } catch (IOException e) {
                session.close();
            }
        }
    }

    private static Sent send(Session session, Counter counter, boolean increments) throws IOException {
        Sent sent = new Sent(counter, increments, counter.highest);
        counter.possible += sent.increments ? 1 : 0;
        session.send(List.of(sent.command()));
        return sent;
    }

    private static void check(Sent sent, RespReply reply, Map<Counter, Long> seen) {
        Counter counter = sent.counter;
        if (reply instanceof RespReply.Error) {
            counter.possible -= sent.increments ? 1 : 0;
            return;
        }
        long value = reply instanceof RespReply.Null
                ? 0
                : Long.parseLong(Session.plain(reply).toString());
        long before = value - (sent.increments ? 1 : 0);
        String problem = before < sent.floor
                ? "although " + sent.floor + " was acknowledged before it was sent"
                : before < seen.getOrDefault(counter, 0L)
                        ? "after " + seen.get(counter) + " on the same connection"
                        : sent.increments && !counter.sums.add(value)
                                ? "for the second time"
                                : value > counter.possible ? "after only " + counter.possible + " increments" : "";
        if (!problem.isEmpty()) {
            throw new Violation("pipeline: " + sent.command() + " returns " + value + " " + problem);
        }
        seen.put(counter, value);
        counter.highest = Math.max(counter.highest, value);
    }

    @Override
    public void check() throws InterruptedException {
        for (Counter counter : counters) {
            Convergence.await("the counters must be readable", 30, () -> {
                try (Session session = new Session(any(cluster.servers()), Server.PORT, cluster.log(), "last")) {
                    Sent last = new Sent(counter, false, counter.highest);
                    RespReply reply = session.call(List.of(last.command())).getFirst();
                    check(last, reply, new HashMap<>());
                    return reply instanceof RespReply.Error(String line) ? line : "";
                } catch (IOException e) {
                    return String.valueOf(e.getMessage());
                }
            });
        }
    }
}

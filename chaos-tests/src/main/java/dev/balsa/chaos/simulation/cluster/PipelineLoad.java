package dev.balsa.chaos.simulation.cluster;

import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Clients that stream INCR and GET on a few shared counters, with several commands in flight at all times. On one
 * connection a counter never goes back, no read misses an acknowledged increment, and each increment counts once.
 */
final class PipelineLoad extends Sessions {
    private static final int WINDOW_MAX = 6;

    private final List<Counter> counters =
            Stream.of("a", "b", "c").map(tag -> new Counter("{" + tag + "}pipeline")).toList();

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
            Queue<Sent> inFlight = new ArrayDeque<>();
            Map<Counter, Long> seen = new HashMap<>();
            List<Counter> used = random.nextBoolean() ? counters : List.of(any(counters));
            while (!inFlight.isEmpty() || proceed()) {
                for (int i = random.nextInt(inFlight.isEmpty() ? WINDOW_MAX : 3); i > 0; i--) {
                    if (inFlight.size() < WINDOW_MAX && random.nextInt(5) > 0) {
                        inFlight.add(send(session, any(used)));
                    }
                }
                Sent next = inFlight.poll();
                if (next != null) {
                    check(next, session.receive(next.command()), seen);
                }
            }
        }
    }

    private Sent send(Session session, Counter counter) throws IOException {
        Sent sent = new Sent(counter, random.nextInt(3) == 0, counter.highest);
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
        long value = reply instanceof RespReply.Null ? 0 : Long.parseLong(Session.plain(reply).toString());
        long before = value - (sent.increments ? 1 : 0);
        String problem = before < sent.floor ? "although " + sent.floor + " was acknowledged before it was sent"
                : before < seen.getOrDefault(counter, 0L) ? "after " + seen.get(counter) + " on the same connection"
                : sent.increments && !counter.sums.add(value) ? "for the second time"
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

package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.chaos.simulation.watch.WriteOrder;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Clients that stream SET, MSET, EVAL and GET on a few shared keys, without waiting for replies. Each reply is checked
 * against the {@link WriteOrder}: a command takes effect after all writes that had run when it was sent, and after the
 * earlier commands of its connection for the same slot. Some keys expire within milliseconds.
 */
final class PipelineLoad extends Sessions {
    private static final int WINDOW_MAX = 100;
    private static final List<String> TAGS = List.of("a", "b", "c");
    private static final List<Integer> TTL_MILLIS = List.of(1, 5, 30, 200);
    private static final String SCRIPT = "return redis.call('set', KEYS[1], ARGV[1])";

    private final WriteOrder order;
    private final int variety = any(List.of(1, 3, 4));
    private final int expiresOneIn = any(List.of(2, 10, Integer.MAX_VALUE));
    private final List<Integer> bursts = any(List.of(List.of(1, 1, 4), List.of(1, 10, 50), List.of(10, 80)));

    /**
     * @param write null for a read
     * @param floor the position of the last write that had run when the command was sent
     */
    private record Sent(
            String tag,
            List<String> command,
            WriteOrder.@Nullable Write write,
            long floor,
            int generation,
            long calm,
            long millis) {}

    PipelineLoad(Plan plan, Cluster cluster) {
        super(plan, cluster);
        order = cluster.writes();
    }

    @Override
    void converse(String client) throws IOException, InterruptedException {
        try (Session session = connect(any(cluster.servers()), Server.PORT, client)) {
            BlockingQueue<Optional<Sent>> inFlight = new ArrayBlockingQueue<>(WINDOW_MAX);
            Thread receiver = SimulatedProcess.current().spawn(() -> receive(session, inFlight));
            List<String> tags = random.nextBoolean() ? TAGS : List.of(any(TAGS));
            int writesOneIn = any(List.of(2, 2, 10, Integer.MAX_VALUE));
            try {
                while (random.nextInt(200) > 0 && pause()) {
                    List<Sent> burst = Stream.generate(() -> next(any(tags), random.nextInt(writesOneIn) == 0))
                            .limit(any(bursts))
                            .toList();
                    session.send(burst.stream().map(Sent::command).toList());
                    for (Sent sent : burst) {
                        inFlight.put(Optional.of(sent));
                    }
                }
            } finally {
                inFlight.put(Optional.empty());
                receiver.join();
            }
        }
    }

    private List<String> keys(String tag) {
        String prefix = "{" + tag + "}pipeline:" + order.generation();
        return List.of(prefix + "x", prefix + "y");
    }

    private Sent next(String tag, boolean writes) {
        List<String> keys = keys(tag);
        String key = any(keys);
        if (!writes) {
            return sent(tag, null, "GET", key);
        } else if (random.nextInt(expiresOneIn) == 0) {
            int ttlMillis = any(TTL_MILLIS);
            WriteOrder.Write write = order.issue(List.of(key), ttlMillis);
            return sent(tag, write, "SET", key, write.token(), "PX", Integer.toString(ttlMillis));
        } else if (random.nextBoolean()) {
            WriteOrder.Write write = order.issue(List.of(key), 0);
            return switch (random.nextInt(variety)) {
                case 0 -> sent(tag, write, "SET", key, write.token());
                case 1, 2 -> sent(tag, write, "SET", key, write.token(), "GET");
                default -> sent(tag, write, "EVAL", SCRIPT, "1", key, write.token());
            };
        }
        WriteOrder.Write write = order.issue(keys, 0);
        return sent(tag, write, "MSET", keys.getFirst(), write.token(), keys.getLast(), write.token());
    }

    private Sent sent(String tag, WriteOrder.@Nullable Write write, String... command) {
        return new Sent(
                tag,
                List.of(command),
                write,
                order.position(),
                order.generation(),
                cluster.calmPeriod(),
                System.currentTimeMillis());
    }

    /** Checks the replies, up to the empty element that ends the queue. */
    private void receive(Session session, BlockingQueue<Optional<Sent>> inFlight) throws InterruptedException {
        Map<String, Long> reached = new HashMap<>();
        // A fault may have broken the connection before the calm period.
        long working = 0;
        for (Optional<Sent> next = inFlight.take(); next.isPresent(); next = inFlight.take()) {
            try {
                check(next.get(), session.receive(next.get().command), reached);
                working = next.get().calm;
            } catch (IOException e) {
                cluster.requireExcuse(working, next.get().command, String.valueOf(e.getMessage()));
                session.close();
            }
        }
    }

    /** @param reached for each tag, the position that the earlier commands of the connection have reached */
    private void check(Sent sent, RespReply reply, Map<String, Long> reached) {
        WriteOrder.Write write = sent.write;
        if (sent.generation != order.generation()) {
            return;
        }
        if (reply instanceof RespReply.Error(String line)) {
            require(write == null || write.position() == 0, sent, reply, "although it has run");
            cluster.requireExcuse(sent.calm, sent.command, line);
            Optional.ofNullable(write).ifPresent(WriteOrder.Write::refused);
            return;
        }
        long earlier = reached.getOrDefault(sent.tag, 0L);
        String key = sent.command.get(1);
        String token =
                reply instanceof RespReply.Null ? null : Session.plain(reply).toString();
        long position;
        if (write != null) {
            position = write.position();
            require(position != 0, sent, reply, "although it has not run");
            require(position > earlier, sent, reply, "after it has overtaken an earlier command of its connection");
            require(
                    !sent.command.getLast().equals("GET")
                            || order.firstPositionWith(key, token, position - 1) == position - 1,
                    sent,
                    reply,
                    "which was not the previous value");
        } else {
            require(order.firstPositionWith(key, token, sent.floor) >= 0, sent, reply, "which is stale");
            require(
                    token == null || cluster.scenario().clocksJump() || !order.hasExpired(token, sent.millis),
                    sent,
                    reply,
                    "which had expired when it was sent");
            position = order.firstPositionWith(key, token, Math.max(sent.floor, earlier));
            require(position >= 0, sent, reply, "which precedes an earlier command of its connection");
        }
        reached.put(sent.tag, position);
        countSuccess();
    }

    private static void require(boolean condition, Sent sent, RespReply reply, String otherwise) {
        if (!condition) {
            throw new Violation("pipeline: " + sent.command + " returns " + Session.plain(reply) + ", " + otherwise);
        }
    }

    @Override
    public void check() throws InterruptedException {
        for (String tag : TAGS) {
            for (String key : keys(tag)) {
                Progress.await("the keys must be readable", 30, () -> read(sent(tag, null, "GET", key)));
            }
        }
    }

    private String read(Sent last) {
        try (Session session = new Session(any(cluster.servers()), Server.PORT, cluster.log(), "last")) {
            RespReply reply = session.call(List.of(last.command)).getFirst();
            check(last, reply, new HashMap<>());
            return reply instanceof RespReply.Error(String line) ? line : "";
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }
}

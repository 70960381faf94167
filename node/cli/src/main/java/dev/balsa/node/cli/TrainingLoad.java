package dev.balsa.node.cli;

import dev.balsa.node.client.RespClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * The clients of {@code balsa train}. The JVM discards compiled code when it takes a branch that was never profiled, so
 * the load covers what a new server encounters: short-lived connections; new, existing and missing keys; single
 * commands and pipelines. Uses one thread per port.
 */
final class TrainingLoad {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int CONNECTIONS = 12;
    private static final int PIPELINE = 16;
    private static final int ROUNDS_OF_A_CONNECTION = 256;
    private static final int KEYS = 200_000;
    private static final int COLLECTIONS = 100;
    private static final String VALUE = "v".repeat(64);

    private final long endNanos;
    private final LongAdder commands = new LongAdder();

    TrainingLoad(Duration duration) {
        endNanos = System.nanoTime() + duration.toNanos();
    }

    /** Returns how many commands were answered. */
    long run(List<Integer> ports) throws InterruptedException {
        for (Thread client : ports.stream()
                .map(port -> Thread.ofPlatform().start(() -> work(port)))
                .toList()) {
            client.join();
        }
        return commands.sum();
    }

    private boolean continues() {
        return endNanos - System.nanoTime() > 0;
    }

    private void work(int port) {
        for (int first = port; continues(); first += ROUNDS_OF_A_CONNECTION) {
            List<RespClient> connections = new ArrayList<>();
            try {
                while (connections.size() < CONNECTIONS) {
                    connections.add(new RespClient("127.0.0.1", port, TIMEOUT_MILLIS));
                }
                for (int round = first; round < first + ROUNDS_OF_A_CONNECTION && continues(); round++) {
                    ask(connections, round);
                }
            } catch (IOException notYet) {
                LockSupport.parkNanos(AGAIN_NANOS);
            } finally {
                connections.forEach(RespClient::close);
            }
        }
    }

    private void ask(List<RespClient> connections, int round) throws IOException {
        int count = round % 17 == 0 ? PIPELINE : 1;
        int number = round * CONNECTIONS * PIPELINE;
        for (RespClient connection : connections) {
            connection.send(IntStream.range(number, number + count)
                    .mapToObj(i -> request(round, i))
                    .toList());
            number += count;
        }
        for (RespClient connection : connections) {
            for (int i = 0; i < count; i++) {
                connection.receive();
            }
        }
        commands.add((long) count * connections.size());
    }

    private static byte[][] request(int round, int number) {
        int chosen = Math.floorMod(number * 7919, KEYS);
        String key = "key:" + chosen;
        int collection = chosen % COLLECTIONS;
        return switch (round % 16) {
            case 0 -> RespClient.words("INCR", "counter:" + chosen);
            case 1 -> RespClient.words("HSET", "hash:" + collection, key, VALUE);
            case 2 -> RespClient.words("LPUSH", "list:" + collection, VALUE);
            case 3 -> RespClient.words("RPOP", "list:" + collection);
            case 4 -> RespClient.words("ZADD", "zset:" + collection, Integer.toString(chosen), key);
            case 5 -> RespClient.words("SET", "session:" + chosen, VALUE, "EX", "5");
            case 6 -> RespClient.words("HGET", "hash:" + collection, key);
            case 7, 8, 9 -> RespClient.words("GET", key);
            default -> RespClient.words("SET", key, VALUE);
        };
    }
}

package dev.balsa.node.warmup;

import dev.balsa.node.client.RespClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The clients of a scratch cluster. The JVM discards compiled code when it takes a branch that was never profiled, so
 * the load varies: short-lived connections; one client and many; single commands and pipelines; new, existing and
 * missing keys; small and large values. Used by one thread.
 */
final class SyntheticLoad implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int CONNECTIONS = 24;
    private static final int PIPELINE = 16;
    private static final int TURNS = 4;
    private static final int KEYS = 50_000;
    private static final int COLLECTIONS = 50;
    private static final String VALUE = "v".repeat(64);
    private static final String LARGE_VALUE = "v".repeat(2_000);

    private final ScratchCluster cluster;
    private final List<RespClient> connections = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);

    SyntheticLoad(ScratchCluster cluster) {
        this.cluster = cluster;
    }

    /** Has some clients send a few requests each, and returns the number of commands. */
    int round() throws IOException {
        if (connections.size() == CONNECTIONS && random.nextInt(4) == 0) {
            connections.remove(random.nextInt(CONNECTIONS)).close();
        }
        while (connections.size() < CONNECTIONS) {
            connect();
        }
        int size = random.nextInt(16);
        int clients = size < 3 ? 1 : size < 8 ? 4 : CONNECTIONS;
        int depth = size == 3 ? PIPELINE : 1;
        int first = random.nextInt(CONNECTIONS - clients + 1);
        int kind = random.nextInt(32);
        // As with real clients, a request follows its predecessor's reply, while those of the others are under way.
        for (int turn = 0; turn <= TURNS; turn++) {
            for (RespClient connection : connections.subList(first, first + clients)) {
                for (int i = 0; turn > 0 && i < depth; i++) {
                    connection.receive();
                }
                if (turn < TURNS) {
                    send(connection, kind, depth);
                }
            }
        }
        return TURNS * clients * depth;
    }

    private void send(RespClient connection, int kind, int depth) throws IOException {
        List<byte[][]> requests = new ArrayList<>();
        while (requests.size() < depth) {
            requests.add(request(kind < 4 ? random.nextInt(32) : kind));
        }
        connection.send(requests);
    }

    private void connect() throws IOException {
        List<Integer> ports = cluster.clientPorts();
        RespClient connection =
                new RespClient(ScratchCluster.HOST, ports.get(random.nextInt(ports.size())), TIMEOUT_MILLIS);
        connections.add(connection);
        connection.ask("AUTH", cluster.password());
        switch (random.nextInt(16)) {
            case 0 -> connection.ask("HELLO", "3");
            case 1 -> connection.ask("CONFIG", "GET", "save");
            case 2 -> connection.ask("CLIENT", "SETINFO", "LIB-NAME", "warm-up");
            case 3 -> connection.ask("PING");
            default -> {}
        }
    }

    private byte[][] request(int kind) {
        int number = random.nextInt(KEYS);
        String key = (number % 2 == 0 ? "key:" : "key:0000000") + number;
        int collection = number % COLLECTIONS;
        return switch (kind) {
            case 4 -> RespClient.words("INCR", "counter:" + collection);
            case 5 -> RespClient.words("HSET", "hash:" + collection, "field:" + number % 49, "value");
            case 6 -> RespClient.words("HGET", "hash:" + collection, "field:" + number % 99);
            case 7 -> RespClient.words(number % 3 == 0 ? "DEL" : "EXISTS", key);
            case 8 -> RespClient.words("SET", key, number % 16 == 0 ? LARGE_VALUE : VALUE, "EX", "2");
            case 9, 10, 11, 12, 13, 14, 15 -> RespClient.words("GET", key);
            default -> RespClient.words("SET", key, number % 3 == 0 ? "xxx" : VALUE);
        };
    }

    @Override
    public void close() {
        connections.forEach(RespClient::close);
    }
}

package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.chaos.workload.RandomCommands;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Clients that send all kinds of commands to all ports, also invalid and administrative ones. Each command must be
 * answered, and the replicas must stay equal.
 */
final class ArbitraryLoad extends Sessions {
    static final String DATABASE = "1";
    private static final String SCRIPT = "return redis.call('incr', KEYS[1] .. ARGV[1])";
    private static final String SHA = sha1(SCRIPT);
    private static final int LARGE_BYTES = 1_100_000;
    private static final int LISTENERS_MAX = 4;
    private static final Pattern LOCAL_STATE = Pattern.compile("EVAL .*(object|usage)");
    private static final Templates DATA = new Templates("deterministic-commands.txt");
    private static final Templates OTHERS = new Templates("arbitrary-commands.txt");
    private static final Templates DESTRUCTIVE = new Templates("destructive-commands.txt");
    private static final Templates LISTENING = new Templates("listening-commands.txt");

    private final boolean destructive;
    private final RandomCommands described = new RandomCommands(random, Set.of("MOVE", "COPY"));
    private final Queue<Session> listeners = new ArrayDeque<>();
    private final int largeOneIn = largeOneIn(8, 100, Integer.MAX_VALUE);
    private long serial;

    /** @param destructive whether the clients may harm the data and the commands of others */
    ArbitraryLoad(Plan plan, Cluster cluster, boolean destructive) {
        super(plan, cluster);
        this.destructive = destructive;
    }

    private static String sha1(String text) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-1").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    void converse(String client) throws IOException, InterruptedException {
        try (Session session = connect(client)) {
            var _ = session.call(List.of(List.of("HELLO", any(List.of("2", "3"))), List.of("SELECT", DATABASE)));
            while (random.nextInt(100) > 0 && proceed()) {
                if (random.nextInt(25) == 0) {
                    listen(client);
                }
                var _ = session.call(Stream.generate(this::next)
                        .limit(any(List.of(1, 1, 2, 6)))
                        .flatMap(List::stream)
                        .toList());
            }
        }
    }

    private Session connect(String client) throws IOException {
        return random.nextInt(4) == 0
                ? connect(any(cluster.nodes()), Server.CLUSTER_PORT, client)
                : connect(any(cluster.servers()), Server.PORT, client);
    }

    /** Below version 4, the replicas diverge if a script stores what it sees of their local state. */
    private List<List<String>> next() {
        List<List<String>> commands = anyCommands();
        return cluster.scenario().clusterVersion() < ClusterVersion.V4.number()
                        && commands.stream()
                                .anyMatch(command -> LOCAL_STATE
                                        .matcher(String.join(" ", command))
                                        .lookingAt())
                ? next()
                : commands;
    }

    private List<List<String>> anyCommands() {
        return switch (random.nextInt(12)) {
            case 0 -> List.of(described.next());
            case 1, 2, 3 -> DATA.next(random, this::variable);
            case 4 ->
                Stream.of(List.of(List.of("MULTI")), next(), next(), List.of(List.of("EXEC")))
                        .flatMap(List::stream)
                        .toList();
            case 5, 6 -> (destructive ? DESTRUCTIVE : OTHERS).next(random, this::variable);
            default -> OTHERS.next(random, this::variable);
        };
    }

    /** Opens a connection that subscribes or blocks, and never reads. */
    private void listen(String client) throws IOException {
        Session listener = connect(client);
        listeners.add(listener);
        if (listeners.size() > LISTENERS_MAX) {
            listeners.remove().close();
        }
        listener.send(List.of(List.of("HELLO", any(List.of("2", "3"))), List.of("SELECT", DATABASE)));
        listener.send(LISTENING.next(random, this::variable));
    }

    private String variable(String name) {
        return switch (name) {
            case "key" -> variable(any(List.of("string", "list", "set", "zset", "hash", "stream")));
            case "n" -> Integer.toString(random.nextInt(1, 5));
            case "member" -> "m" + random.nextInt(12);
            case "value" -> ++serial + "v".repeat(random.nextInt(200));
            case "large" -> "w".repeat(random.nextInt(largeOneIn) == 0 ? LARGE_BYTES : 1);
            case "document" -> "{\"n\":1,\"list\":[]}";
            case "id" -> ++serial + "-0";
            case "db", "otherdb" -> DATABASE;
            case "fresh" -> "fresh:" + ++serial;
            case "slot" -> Integer.toString(random.nextInt(Slots.COUNT));
            case "node" -> Server.id(any(cluster.nodes()).machine());
            case "script" -> SCRIPT;
            case "sha" -> SHA;
            case "library" ->
                "#!lua name=any\nredis.register_function('count', function(keys, args)"
                        + " return redis.call('incr', keys[1]) end) redis.register_function{function_name='peek',"
                        + " callback=function(keys) return redis.call('get', keys[1]) end, flags={'no-writes'}}"
                        + " redis.register_function('spin', function() for i = 1, 20000 do end end)";
            default -> "any-" + name + ":" + random.nextInt(3);
        };
    }

    /** A full group accepts no migrating slots, so the memory limit ends with the faults. */
    @Override
    public void stop() throws InterruptedException {
        super.stop();
        if (destructive) {
            Progress.await("maxmemory must be changed", 60, this::liftMemoryLimit);
        }
    }

    private String liftMemoryLimit() {
        for (Server node : cluster.nodes().stream()
                .filter(node -> !cluster.replicas(node).isEmpty())
                .toList()) {
            // A lagging node would replace its local value with a replicated one, so both are set. Only the local one
            // is certain to succeed in a cluster that has begun below version 3, which replicated settings need.
            for (int port : List.of(Server.PORT, Server.CLUSTER_PORT)) {
                try (Session session = new Session(node, port, cluster.log(), "last")) {
                    if (session.call("CONFIG", "SET", "maxmemory", "0") instanceof RespReply.Error(String line)
                            && (port == Server.CLUSTER_PORT
                                    || cluster.scenario().clusterVersion() >= ClusterVersion.V3.number())) {
                        return line;
                    }
                } catch (IOException e) {
                    return node + " fails: " + e.getMessage();
                }
            }
        }
        return "";
    }

    /** Every reply was checked when it arrived. */
    @Override
    public void check() {}
}

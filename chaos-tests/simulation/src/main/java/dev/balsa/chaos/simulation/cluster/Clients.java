package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.check.Verdict;
import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.client.Refused;
import dev.balsa.chaos.history.Edn;
import dev.balsa.chaos.history.Op;
import dev.balsa.chaos.history.Recorder;
import dev.balsa.chaos.history.Value;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.chaos.workload.Workload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The clients of one workload, one thread each, and their history. After an indeterminate operation a client continues
 * under a new process number, as in Jepsen.
 */
final class Clients implements Load {
    private static final int INSIST_SECONDS = 30;
    private static final int BACKOFF_MILLIS = 50;
    private static final int SHOWN_MAX = 300;
    private static final Pattern MOVED = Pattern.compile("MOVED (\\d+) ");

    private final Plan load;
    private final Workload workload;
    private final Cluster cluster;
    private final Random random;
    private final Pace pace;
    private final Recorder recorder = new Recorder(System::nanoTime);
    private final List<Thread> threads = new ArrayList<>();
    private final Map<Integer, Connection> connections = new TreeMap<>();
    private int lastProcess;
    private long successes;
    private String lastError = "";
    private boolean stopped;

    private record Connection(Client client, Server server) implements AutoCloseable {
        @Override
        public void close() {
            client.close();
        }
    }

    Clients(Plan load, Workload workload, Cluster cluster) {
        this.load = load;
        this.workload = workload;
        this.cluster = cluster;
        this.random = new Random(load.seed());
        this.pace = new Pace(load.pauseMicros(), cluster);
    }

    @Override
    public long successes() {
        return successes;
    }

    @Override
    public void start() throws InterruptedException {
        for (Workload.Operation operation : workload.first()) {
            insist(operation, new Recorder(System::nanoTime));
        }
        for (int i = 0; i < load.clients(); i++) {
            int number = i;
            threads.add(SimulatedProcess.current().spawn(() -> work(number)));
        }
    }

    @Override
    public void note(String event) {
        recorder.info(Op.NEMESIS, event, Value.nil(), "");
    }

    @Override
    public void cut(boolean withinCommand) {
        connections.values().stream()
                .map(Connection::client)
                .forEach(withinCommand ? Client::cutWithinCommand : Client::cut);
    }

    @Override
    public void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }

    @Override
    public void check() throws InterruptedException {
        for (Workload.Operation operation : workload.last()) {
            insist(operation, recorder);
        }
        Verdict verdict = workload.checker().check(recorder.history());
        if (verdict.outcome() == Verdict.Outcome.INVALID) {
            Verdict.Anomaly anomaly = verdict.anomalies().getFirst();
            throw new Violation(load.name() + ": " + anomaly.name() + ": " + anomaly.explanation()
                    + anomaly.ops().stream()
                            .map(op -> "\n    " + shown(op.text()))
                            .collect(Collectors.joining()));
        }
    }

    private void work(int number) throws InterruptedException {
        int process = ++lastProcess;
        // The last calm period in which the connection has worked. A fault may have broken it before.
        long working = 0;
        while (!stopped) {
            Connection connection =
                    connections.containsKey(number) ? connections.get(number) : connect(workload.readsOnly(number));
            if (connection != null) {
                connections.put(number, connection);
                long calm = cluster.calmPeriod();
                if (run(connection.client, workload.next(random, number), process, recorder)) {
                    working = calm;
                } else {
                    if (!isRedirectedReader(number, connection.server) && !hasLostSubscription(working)) {
                        cluster.requireExcuse(working, load.name(), lastError);
                    }
                    connections.remove(number).close();
                    process = connection.client.unsure() ? ++lastProcess : process;
                }
            }
            Thread.sleep(connections.containsKey(number) ? 0 : BACKOFF_MILLIS);
            pace.pause(random);
        }
        Optional.ofNullable(connections.remove(number)).ifPresent(Connection::close);
    }

    /** A node redirects the reads of a group that it has no replica of, or whose leader has just stepped down. */
    private boolean isRedirectedReader(int number, Server server) {
        Matcher moved = MOVED.matcher(lastError);
        String node = Server.id(server.machine());
        return workload.readsOnly(number)
                && moved.lookingAt()
                && (cluster.isDisturbed()
                        || Convergence.groups(cluster).stream()
                                .anyMatch(group -> group.slotSet().get(Integer.parseInt(moved.group(1)))
                                        && !group.members().contains(node)));
    }

    /** A proxy publishes through any node of its map, which it may have fetched from a removed node. */
    private boolean mayPublishAtRemovedNode(Server server) {
        List<Server> relays = server.isNode() ? List.of(server) : cluster.nodes();
        return relays.stream().anyMatch(node -> Convergence.isRemoved(cluster, node));
    }

    /** A connect attempt from the time of a partition can time out after the cluster has recovered. */
    private boolean hasLostSubscription(long period) {
        return load.name().equals("pubsub") && cluster.subscribersLostANodeIn(period);
    }

    /** Returns false if the connection cannot be used any more. */
    private boolean run(Client client, Workload.Operation operation, int process, Recorder history) {
        String f = operation.f();
        history.invoke(process, f, operation.argument());
        addEvent(process, "invokes", f, operation.argument());
        try {
            Value result = operation.body().run(client);
            history.ok(process, f, result);
            addEvent(process, "ok", f, result);
            successes++;
            return true;
        } catch (Refused refused) {
            lastError = refused.reason();
            history.fail(process, f, operation.argument(), lastError);
        } catch (IOException broken) {
            lastError = String.valueOf(broken.getMessage());
            if (client.unsure()) {
                history.info(process, f, operation.argument(), lastError);
            } else {
                history.fail(process, f, operation.argument(), lastError);
            }
        }
        addEvent(process, client.unsure() ? "unknown" : "failed", f, Value.text(lastError));
        // After an error, a transaction may be open.
        return lastError.isEmpty();
    }

    private void addEvent(int process, String event, String f, Value value) {
        if (cluster.log().isShown()) {
            cluster.log().trace(load.name() + " " + process + " " + event + " " + f + " " + shown(Edn.write(value)));
        }
    }

    private static String shown(String text) {
        return text.length() > SHOWN_MAX ? text.substring(0, SHOWN_MAX) + " ..." : text;
    }

    /** @param readsReplica whether the client reads from any replica, at the cluster port */
    private @Nullable Connection connect(boolean readsReplica) {
        List<Server> servers = readsReplica ? cluster.nodes() : cluster.servers();
        Server server = servers.get(random.nextInt(servers.size()));
        // The messages of a removed node reach only the processes that are still linked to it.
        if (load.name().equals("pubsub") && mayPublishAtRemovedNode(server)) {
            lastError = server + " may publish at a removed node";
            return null;
        }
        Client client = null;
        try {
            client = Client.connect(
                    server.address(readsReplica ? Server.CLUSTER_PORT : Server.PORT),
                    !server.isNode(),
                    workload.timeoutMillis());
            if (readsReplica) {
                Value _ = client.read("READONLY");
            }
            return new Connection(client, server);
        } catch (IOException | Refused e) {
            lastError = server + ": " + e.getMessage();
            Optional.ofNullable(client).ifPresent(Client::close);
            return null;
        }
    }

    private void insist(Workload.Operation operation, Recorder history) throws InterruptedException {
        Progress.await(load.name() + " must succeed without faults", INSIST_SECONDS, () -> {
            try (Connection connection = connect(false)) {
                return connection != null && run(connection.client, operation, ++lastProcess, history)
                        ? ""
                        : operation.f() + " fails with " + lastError;
            }
        });
    }
}

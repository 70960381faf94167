package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.check.Answers;
import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.client.Refused;
import dev.balsa.chaos.history.Value;
import dev.balsa.chaos.simulation.RareState;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.node.change.Change;
import dev.balsa.node.client.AdminClient;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.StatusQuery;
import dev.balsa.node.replica.Replica;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.internal.RecordCodec;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The cluster as one injection of a fault sees it: the victims that it can choose, and its duration. */
final class Target {
    private static final int BOOT_MILLIS_MAX = 1_000;
    private static final int HOLD_NANOS = 100_000;
    private static final int POLL_MILLIS = 250;
    private static final int POLLS_MAX = 32;

    final Cluster cluster;
    final List<Load> loads;
    final Random random;

    private final Scenario.Injection injection;
    private @Nullable Server caught;

    Target(Cluster cluster, List<Load> loads, Scenario.Injection injection) {
        this.cluster = cluster;
        this.loads = loads;
        this.injection = injection;
        this.random = new Random(injection.seed());
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /**
     * Waits until some server reaches a state, and holds its thread there for a moment, so that the fault hits the
     * middle of a protocol. In half of the cases, that server is the victim.
     */
    void await(RareState state, int timeoutMillis) throws InterruptedException {
        CompletableFuture<Machine> reached = new CompletableFuture<>();
        Runnable disarm = state.listen(() -> {
            if (reached.complete(SimulatedProcess.current().machine())) {
                LockSupport.parkNanos(HOLD_NANOS);
            }
        });
        SimulatedProcess.current().onDeath(disarm);
        try {
            Machine machine = reached.get(timeoutMillis, TimeUnit.MILLISECONDS);
            caught = cluster.servers().stream()
                    .filter(server -> server.machine().equals(machine))
                    .filter(_ -> random.nextBoolean())
                    .findAny()
                    .orElse(null);
        } catch (ExecutionException | TimeoutException e) {
            cluster.log().trace("no server has reached the state " + state);
        } finally {
            disarm.run();
        }
    }

    /** Chooses a server. In most cases it is the leader of a group. */
    Server victim() {
        if (caught != null) {
            return announced(caught);
        }
        List<ClusterMap.Group> groups = Convergence.groups(cluster);
        Machine leader = groups.isEmpty() || random.nextInt(3) == 0
                ? null
                : cluster.raft().leader(Replica.name(any(groups).id()));
        return announced(cluster.nodes().stream()
                .filter(node -> node.machine().equals(leader))
                .findAny()
                .orElseGet(() -> any(cluster.servers())));
    }

    <T> T announced(T subject) {
        cluster.log().trace("FAULT " + injection.fault() + " " + subject);
        return subject;
    }

    /** Waits for the duration of the fault, and then heals it. */
    void until(Runnable heal) throws InterruptedException {
        Thread.sleep(injection.forMillis());
        cluster.log().trace("HEAL " + injection.fault());
        heal.run();
    }

    /** Stops servers for the duration of the fault. */
    void stop(List<Server> servers, Consumer<Server> how) throws InterruptedException {
        servers.forEach(how);
        until(() -> servers.forEach(server -> server.start(random.nextInt(BOOT_MILLIS_MAX))));
    }

    /** Sends a command to any node, and ignores the outcome. */
    void send(Server node, String... command) {
        try (Client client = Client.connect(node.address(Server.PORT), false, 1_000)) {
            Value _ = client.read(command);
        } catch (IOException | Refused e) {
            cluster.log().trace(command[0] + " fails: " + e.getMessage());
        }
    }

    String anyHost() {
        return any(cluster.nodes()).machine().host();
    }

    /** Keeps the clients running while the controllers work, for a limited time. */
    void awaitControllers() throws InterruptedException {
        Thread.sleep(POLL_MILLIS);
        for (int i = 0; i < POLLS_MAX && !Convergence.unfinishedWork(cluster).isEmpty(); i++) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Calls the administration service, which may refuse, and lets the clients run while the change takes effect. */
    void operate(Change change) throws InterruptedException {
        String request = announced(RecordCodec.fields(change).toString());
        String address = anyHost() + ":" + Server.CLUSTER_PORT;
        ConnectOptions options = new ConnectOptions("", "", null);
        try {
            cluster.log()
                    .trace(request + ": "
                            + new AdminClient(() -> StatusQuery.ask(address, options), options)
                                    .submit(change, false)
                                    .lines());
        } catch (UserError refusal) {
            if (Answers.isInternal(String.valueOf(refusal.getMessage()))) {
                throw new Violation(request + " has crashed: " + refusal.getMessage());
            }
            cluster.log().trace(request + ": " + refusal.getMessage());
        }
        awaitControllers();
    }
}

package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.check.Answers;
import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.client.Refused;
import dev.balsa.chaos.history.Value;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.chaos.simulation.trial.Target;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.node.change.Change;
import dev.balsa.node.client.AdminClient;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.StatusQuery;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.internal.RecordCodec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Gives commands to a cluster, which may refuse them, and lets the clients run while they take effect. */
record Operator(Cluster cluster, Target target) {
    private static final int POLL_MILLIS = 250;
    private static final int POLLS_MAX = 32;
    private static final int NODES_MAX = 6;
    private static final int FAILOVER_SECONDS = 30;

    Server victim() {
        return (Server) target.victim();
    }

    String anyHost() {
        return target.any(cluster.nodes()).machine().host();
    }

    int anyGroup() {
        List<ClusterMap.Group> groups = Convergence.groups(cluster);
        return groups.isEmpty() ? 0 : target.any(groups).id();
    }

    /** Prefers a group that does not have the slot. */
    int groupWithout(int slot) {
        List<ClusterMap.Group> others = Convergence.groups(cluster).stream()
                .filter(group -> !group.slotSet().get(slot))
                .toList();
        return others.isEmpty() ? anyGroup() : target.any(others).id();
    }

    /** Sends a command to a server, and ignores the outcome. */
    void send(Server server, String... command) {
        try (Client client = Client.connect(server.address(Server.PORT), false, 1_000)) {
            Value _ = client.read(command);
        } catch (IOException | Refused e) {
            cluster.log().trace(command[0] + " fails: " + e.getMessage());
        }
    }

    /** Resets the connections between a server and the others. Those of its clients stay open. */
    void resetLinks(Server victim) {
        target.testbed
                .network()
                .reset(
                        victim.machine(),
                        cluster.servers().stream()
                                .filter(server -> !server.equals(victim))
                                .map(Server::machine)
                                .toList());
    }

    /** Waits for a limited time until the controllers have finished. */
    void awaitControllers() throws InterruptedException {
        Thread.sleep(POLL_MILLIS);
        for (int i = 0; i < POLLS_MAX && !Convergence.unfinishedWork(cluster).isEmpty(); i++) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Waits until a server writes to every group, although one other node is cut off. */
    void awaitFailover(Server server) throws InterruptedException {
        Progress.await(
                "a majority must serve",
                FAILOVER_SECONDS,
                () -> Convergence.refusal(cluster, server, Convergence.WRITES));
    }

    /** Starts a further node, unless the cluster is large already. Returns its machine. */
    Optional<Machine> join() throws IOException, InterruptedException {
        if (cluster.nodes().size() >= NODES_MAX) {
            return Optional.empty();
        }
        Server node = target.announced(cluster.join());
        awaitControllers();
        return Optional.of(node.machine());
    }

    /** Requests a change, and gives it time to take effect. */
    void submit(Change change) throws InterruptedException {
        request(change);
        awaitControllers();
    }

    /** Calls the administration service. */
    void request(Change change) throws InterruptedException {
        String request = target.announced(RecordCodec.fields(change).toString());
        String address = target.any(cluster.nodes()).clusterAddress();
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
    }
}

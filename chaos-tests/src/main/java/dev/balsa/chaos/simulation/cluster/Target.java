package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.client.Refused;
import dev.balsa.chaos.history.Value;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.node.cli.cluster.ClusterCommand;
import dev.balsa.node.replica.Replica;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import picocli.CommandLine;

/** The cluster as one injection of a fault sees it: the victims that it can choose, and its duration. */
final class Target {
    private static final int BOOT_MILLIS_MAX = 1_000;

    final Cluster cluster;
    final List<Clients> clients;
    final Random random;

    private final Scenario.Injection injection;

    Target(Cluster cluster, List<Clients> clients, Scenario.Injection injection) {
        this.cluster = cluster;
        this.clients = clients;
        this.injection = injection;
        this.random = new Random(injection.seed());
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Chooses a server. In most cases it is the leader of a group. */
    Server victim() {
        List<ClusterMap.Group> groups = Convergence.groups(cluster);
        Machine leader = groups.isEmpty() || random.nextInt(3) == 0 ? null
                : cluster.raft().leader(Replica.name(any(groups).id()));
        return announced(cluster.nodes().stream().filter(node -> node.machine().equals(leader)).findAny()
                .orElseGet(() -> any(cluster.servers())));
    }

    <T> T announced(T subject) {
        cluster.log().say("FAULT " + injection.fault() + " " + subject);
        return subject;
    }

    /** Waits for the duration of the fault, and then heals it. */
    void until(Runnable heal) throws InterruptedException {
        Thread.sleep(injection.forMillis());
        cluster.log().say("HEAL " + injection.fault());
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
            cluster.log().say(command[0] + " fails: " + e.getMessage());
        }
    }

    /** Runs {@code balsa cluster}, which may refuse or fail. */
    void operate(Object... arguments) {
        List<String> words = new ArrayList<>(Arrays.stream(arguments).map(String::valueOf).toList());
        String line = announced(String.join(" ", words));
        words.addAll(List.of("--addr", any(cluster.nodes()).machine().host() + ":" + Server.CLUSTER_PORT));
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output);
        int _ = new CommandLine(new ClusterCommand()).setOut(out).setErr(out)
                .setParameterExceptionHandler((failure, _) -> {
                    throw new AssertionError("balsa cluster " + line + " is invalid", failure);
                })
                .setExecutionExceptionHandler((failure, _, _) -> {
                    if (!(failure instanceof UserError || failure instanceof IOException)) {
                        throw new AssertionError("balsa cluster " + line + " has crashed", failure);
                    }
                    out.println(failure.getMessage());
                    return 1;
                }).execute(words.toArray(String[]::new));
        cluster.log().say(line + ": " + output.toString().strip());
    }
}

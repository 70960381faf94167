package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.chaos.simulation.trial.Target;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.node.bootstrap.Recovery;
import dev.balsa.node.bootstrap.RecoveryPlan;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.client.StatusQuery;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.internal.InternalCommand;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The two ways in which {@code balsa cluster recover} is used: rightly, and too late. */
record LostQuorum(Cluster cluster, Target target) {
    private static final int NOTICE_MILLIS = 1_500;
    private static final int RECOVERY_SECONDS = 120;
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final ConnectOptions ACCESS = new ConnectOptions("", "", null);

    /** The missing nodes return while the operator reads the plan, so the cluster must refuse it. */
    void confirmLate() throws InterruptedException {
        Server survivor = target.announced(target.any(cluster.nodes()));
        List<Server> others = others(survivor);
        others.forEach(node -> node.signal(SimulatedProcess::kill));
        Thread.sleep(NOTICE_MILLIS);
        Optional<Recovery> recovery = plan(survivor);
        others.forEach(node -> node.start(0));
        Progress.await("the nodes must return", RECOVERY_SECONDS, () -> Convergence.incompleteGroup(cluster));
        if (recovery.isPresent() && request(recovery.get()).isEmpty()) {
            throw new Violation("a recovery is accepted although every group has a leader again");
        }
    }

    /** A recovery can move the logs back, so a proxy must discard its clients and its positions in the logs. */
    void recover() throws IOException, InterruptedException {
        Server proxy = target.any(cluster.proxies());
        try (Session client = new Session(proxy, Server.PORT, cluster.log(), "earlier")) {
            var _ = client.call("PING");
            replaceMajority();
            Progress.await("a recovery must close the clients of a proxy", RECOVERY_SECONDS, () -> {
                try {
                    return proxy + " replies " + Session.plain(client.call("PING"));
                } catch (IOException _) {
                    return "";
                }
            });
        }
    }

    /** A majority is lost for good. One survivor has missed writes. */
    private void replaceMajority() throws IOException, InterruptedException {
        Server survivor = target.announced(target.any(cluster.nodes()));
        int count = cluster.nodes().size();
        survivor.signal(SimulatedProcess::kill);
        Thread.sleep(target.random.nextInt(3_000));
        List<Server> lost = others(survivor).stream().skip(count / 2 - 1L).toList();
        lost.forEach(Server::retire);
        survivor.start(0);
        Thread.sleep(NOTICE_MILLIS);
        cluster.writes().nextGeneration();
        Progress.await(
                "the survivor must accept a recovery",
                RECOVERY_SECONDS,
                NOTICE_MILLIS,
                () -> plan(survivor).map(this::request).orElse("there is no plan"));
        Progress.await("the survivor must recover", RECOVERY_SECONDS, () -> Convergence.unfinishedWork(cluster));
        for (Server _ : lost) {
            Server _ = cluster.join();
        }
        Progress.await("the new nodes must join", RECOVERY_SECONDS, () -> Convergence.absentNode(cluster));
        Thread.sleep(NOTICE_MILLIS);
        ClusterMap map = Convergence.map(cluster);
        if (map == null || map.nodes().size() != count) {
            throw new Violation("the recovered cluster lacks a node that has joined it");
        }
    }

    private List<Server> others(Server survivor) {
        return cluster.nodes().stream().filter(node -> !node.equals(survivor)).toList();
    }

    private Optional<Recovery> plan(Server survivor) {
        try {
            ClusterReport report = StatusQuery.ask(survivor.clusterAddress(), ACCESS);
            return report.hasLeaders()
                    ? Optional.empty()
                    : Optional.of(RecoveryPlan.of(report, Instant.now()).recovery());
        } catch (UserError e) {
            cluster.log().trace("there is no plan: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns the refusal, or an empty string. A node that accepts may close the connection before its reply. */
    private String request(Recovery recovery) {
        Server survivor = cluster.nodes().stream()
                .filter(node ->
                        Server.id(node.machine()).equals(recovery.survivors().getFirst()))
                .findAny()
                .orElseThrow();
        try (RespClient client = RespClient.open(survivor.clusterAddress(), ACCESS, TIMEOUT_MILLIS)) {
            client.ask(InternalCommand.RECOVER.array(recovery.text()));
            return "";
        } catch (UserError refusal) {
            return String.valueOf(refusal.getMessage());
        } catch (IOException _) {
            return "";
        }
    }
}

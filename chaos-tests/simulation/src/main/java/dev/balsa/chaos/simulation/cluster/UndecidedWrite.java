package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.trial.Target;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.List;

/**
 * A leader replicates a write, misses its commit, and then catches up by snapshot. It never sees the entry again, and
 * must not take it for lost. No other fault may be active.
 */
record UndecidedWrite(Operator operator, Target target) {
    private static final int SNAPSHOTS = 2;
    private static final int SNAPSHOT_MILLIS = 200;

    void run() throws InterruptedException {
        Cluster cluster = operator.cluster();
        Server victim = operator.victim();
        if (!victim.isNode() || !Convergence.survivesOneFailure(cluster)) {
            return;
        }
        String name = "undecided" + target.random.nextLong();
        List<List<String>> increments = Convergence.TAGS.stream()
                .map(tag -> List.of("INCR", tag + name))
                .toList();
        Runnable heal = target.deafen(victim);
        try (Session session = new Session(victim, Server.PORT, cluster.log(), "undecided")) {
            session.send(increments);
            compactWithout(victim);
            // TCP would otherwise deliver the missed requests.
            operator.resetLinks(victim);
            heal.run();
            for (List<String> increment : increments) {
                if (session.receive(increment) instanceof RespReply.Int(long count) && count > 1) {
                    throw new Violation(increment + " runs twice");
                }
            }
        } catch (IOException e) {
            cluster.log().trace("the outcome is unknown: " + e.getMessage());
        } finally {
            heal.run();
        }
    }

    /** A snapshot removes the entries up to the previous one from the log. */
    private void compactWithout(Server victim) throws InterruptedException {
        Cluster cluster = operator.cluster();
        List<Server> others =
                cluster.nodes().stream().filter(node -> !node.equals(victim)).toList();
        for (int i = 0; i < SNAPSHOTS; i++) {
            operator.awaitFailover(others.getFirst());
            others.forEach(node -> operator.send(node, "BGREWRITEAOF"));
            Thread.sleep(SNAPSHOT_MILLIS);
        }
    }
}

package dev.balsa.node.cli.cluster;

import dev.balsa.node.change.Change;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.cluster.ClusterMap;
import java.util.function.Function;

/** The steps that {@code remove} and {@code replace} share. With --wait, they also wait until the change is safe. */
abstract class NodeRemoval extends LongChangeCommand {
    /**
     * @param ofNode returns the change for the ID of the node, which unlike its number cannot come to mean another node
     */
    int remove(String given, Function<String, Change> ofNode) throws InterruptedException {
        ClusterReport report = cluster.report();
        ClusterMap.Node node = report.nodeOrRemoved(given);
        String name = report.map().name(node);
        Change change = ofNode.apply(node.id());
        var _ = deadline().retry(() -> submit(change), cause -> println("waiting: " + cause));
        if (follow(
                change,
                ": the members of some group are still changing. The removal of " + name
                        + " continues in the background; see 'balsa status'")) {
            println("done; " + name + " has left all groups");
        }
        return 0;
    }
}

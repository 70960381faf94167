package dev.balsa.chaos.run;

import dev.balsa.chaos.cluster.Ended;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.ProxyProcess;
import dev.balsa.chaos.cluster.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * An event that the harness did not cause: a process exited, a group changed its leader while no fault was active, or
 * the final state could not be read. Immutable.
 *
 * @param excuse why the incident is reported but does not fail the run; empty if it fails the run
 * @param evidence a readable description, which may have several lines
 */
public record Incident(String name, String excuse, String evidence) {
    /** The name of an unexpected process exit. */
    public static final String ENDED = "exited unexpectedly";

    private static final String LEADER_CHANGED = "leader changed without a fault";

    /** Returns whether the incident does not fail the run. */
    public boolean excused() {
        return !excuse.isEmpty();
    }

    /** Returns the name, followed by the excuse if there is one. */
    String title() {
        return excused() ? name + " (" + excuse + ")" : name;
    }

    /** Returns the incident of a workload whose final reads failed, so that its checker cannot detect lost writes. */
    static Incident unchecked(String workload, int failedReads) {
        return new Incident(
                "final state not checked", "", failedReads + " of the final reads of " + workload + " failed");
    }

    /** @param startNanos the start time of the clients, from {@link System#nanoTime} */
    static List<Incident> ends(TestCluster cluster, long startNanos) {
        List<Incident> ends = new ArrayList<>();
        for (NodeProcess node : cluster.nodes()) {
            node.ended().forEach(end -> ends.add(ended("node " + node.number(), end, startNanos)));
        }
        for (ProxyProcess proxy : cluster.proxies()) {
            proxy.ended().forEach(end -> ends.add(ended("the proxy", end, startNanos)));
        }
        return ends;
    }

    private static Incident ended(String who, Ended end, long startNanos) {
        return new Incident(
                ENDED,
                "",
                String.format(
                        Locale.ROOT,
                        "%s exited with status %d at %.3f s:%n%s",
                        who,
                        end.status(),
                        (end.nanos() - startNanos) / 1e9,
                        end.tail()));
    }

    /** Returns the leader changes that no fault explains. Requires local nodes with correct clocks. */
    static List<Incident> leaders(TestCluster cluster, Calm calm, Pressure pressure) throws IOException {
        List<List<String>> logs = new ArrayList<>();
        for (NodeProcess node : cluster.nodes()) {
            logs.add(Files.readAllLines(node.log(), StandardCharsets.ISO_8859_1));
        }
        List<Incident> changes = new ArrayList<>();
        int starved = 0;
        for (Leadership taken : Leadership.read(logs)) {
            if (taken.wanted() || !calm.at(taken.at())) {
                continue;
            }
            if (pressure.starved(taken.at())) {
                starved++;
                continue;
            }
            changes.add(new Incident(
                    LEADER_CHANGED,
                    "",
                    String.format(
                            Locale.ROOT,
                            "%s: node %d leads group %s in " + "term %d; CPU pressure was %.0f %%",
                            taken.at(),
                            taken.node(),
                            taken.group(),
                            taken.term(),
                            pressure.percent(taken.at()))));
        }
        if (starved > 0) {
            changes.add(new Incident(LEADER_CHANGED, "the machine's CPU was saturated", starved + " times"));
        }
        return changes;
    }
}

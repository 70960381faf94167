package dev.balsa.chaos.simulation.watch;

import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.node.replica.Replica;
import dev.balsa.proxy.backend.ReadQuorum.Witness;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks the statements with which a follower confirms the reads that it forwards. The leader may apply the statement
 * about any group to a read, so none may be in force if the follower had stored a later term when the read arrived.
 */
public final class WitnessWatch {
    private final List<Link> links = new ArrayList<>();

    /** @param stored the term of each group with a statement, when the last read arrived */
    private record Link(Object witness, Map<Integer, Long> stated, Map<Integer, Long> stored) {}

    private static Link linkOf(Object witness) {
        List<Link> links = SimulatedProcess.current().local(WitnessWatch.class, WitnessWatch::new).links;
        for (Link link : links.reversed()) {
            if (link.witness.equals(witness)) {
                return link;
            }
        }
        links.add(new Link(witness, new TreeMap<>(), new TreeMap<>()));
        return links.getLast();
    }

    /** {@code OutboundWitness.precede} begins. The statements that the previous read has met are known by now. */
    public static void precede(Object witness, int groupOfRead) {
        Link link = linkOf(witness);
        link.stated.forEach((group, term) -> {
            if (term < link.stored.getOrDefault(group, 0L)) {
                Violation.report(SimulatedProcess.current().name() + " has forwarded a read as a witness of term "
                        + term + " of group " + group + ", which it had left");
            }
            String name = Replica.name(group);
            WatchedReplica replica = RaftWatch.find(one -> one.config.group().equals(name));
            link.stored.put(group, replica == null ? 0 : replica.stable.term);
        });
    }

    /** {@code OutboundWitness.send} begins. */
    public static void send(Object witness, Object group, Witness statement) {
        if (group instanceof Integer id) {
            linkOf(witness).stated.compute(id, (_, _) -> statement.term() == 0 ? null : statement.term());
        }
    }

    /** {@code OutboundWitness.reset} begins. */
    public static void reset(Object witness) {
        linkOf(witness).stated.clear();
    }
}

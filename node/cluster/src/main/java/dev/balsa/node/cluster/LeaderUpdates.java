package dev.balsa.node.cluster;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.SortedMap;

/**
 * BALSA LEADS stamp: what a node tells another of groups that the other has no replica of: which of them it leads, in
 * the words of BALSA STATUS, and where slots have gone, unless both know the same. Stateless.
 */
public final class LeaderUpdates {
    private LeaderUpdates() {}

    /** For one who knows so much. */
    public static Args question(LeaderTable known) {
        return InternalCommand.LEADERS.args(known.owners().stamp());
    }

    /** What the node with that id replies. */
    public static void answer(Args question, LeaderTable known, String self, RespWriter reply) {
        SortedMap<Integer, Long> terms = known.termsOf(self);
        reply.map(2);
        reply.entry("moved", question.number(2) == known.owners().stamp() ? "" : known.owners().text());
        reply.bulk("groups");
        reply.array(terms.size());
        terms.forEach((group, term) -> {
            reply.map(3);
            reply.entry("id", group);
            reply.entry("role", "leader");
            reply.entry("term", term);
        });
    }
}

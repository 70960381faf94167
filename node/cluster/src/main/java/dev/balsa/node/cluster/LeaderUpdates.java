package dev.balsa.node.cluster;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.SortedMap;

/**
 * BALSA LEADS stamp: informs a node about groups of which it has no replica. The reply lists the groups that the sender
 * leads, in the format of BALSA STATUS, and the migrated slots unless both nodes have the same stamp. Stateless.
 */
public final class LeaderUpdates {
    private LeaderUpdates() {}

    /** Builds the request with the caller's stamp, so that unchanged data is omitted. */
    public static Args question(LeaderTable known) {
        return InternalCommand.LEADERS.args(known.owners().stamp());
    }

    /** Writes the reply of the node {@code self}. */
    public static void answer(Args question, LeaderTable known, String self, RespWriter reply) {
        SortedMap<Integer, Long> terms = known.termsOf(self);
        reply.map(2);
        reply.entry(
                "moved",
                question.number(2) == known.owners().stamp()
                        ? ""
                        : known.owners().text());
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

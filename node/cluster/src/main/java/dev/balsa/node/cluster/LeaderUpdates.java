package dev.balsa.node.cluster;

import dev.balsa.node.status.ReplicaStatus;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.List;

/**
 * BALSA LEADS stamp: informs a node about groups of which it has no replica. The reply lists the groups that the sender
 * leads, in the format of BALSA STATUS, and the migrated slots unless both nodes have the same stamp.
 */
public record LeaderUpdates(@RecordCodec.Added String moved, List<Role> groups) {
    public record Role(int id, String role, long term) {
        public boolean isLeader() {
            return role.equals(ReplicaStatus.LEADER);
        }
    }

    /** Builds the request with the caller's stamp, so that unchanged data is omitted. */
    public static Args question(LeaderTable known) {
        return InternalCommand.LEADERS.args(known.owners().stamp());
    }

    /** Writes the reply of the node {@code self}. */
    public static void answer(Args question, LeaderTable known, String self, RespWriter reply) {
        String moved = question.number(2) == known.owners().stamp()
                ? ""
                : known.owners().text();
        RecordCodec.write(
                reply,
                new LeaderUpdates(
                        moved,
                        known.termsOf(self).entrySet().stream()
                                .map(led -> new Role(led.getKey(), ReplicaStatus.LEADER, led.getValue()))
                                .toList()));
    }
}

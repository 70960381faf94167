package dev.balsa.node.admin;

import dev.balsa.node.change.Refusal;
import dev.balsa.proto.error.UserError;

/** Words refusals as the errors of Redis' cluster commands, which programs may compare. Stateless. */
final class RedisWording {
    private RedisWording() {}

    static UserError ofForget(Refusal refusal) {
        return refusal.code() == Refusal.Code.QUORUM && !refusal.subject().isEmpty()
                ? new UserError(refusal.subject()
                        + " would lose its quorum: first start the nodes that are down, or add a node")
                : refusal;
    }

    /** @param self the name of this node */
    static UserError ofFailover(Refusal refusal, String self) {
        if (refusal.code() == Refusal.Code.UPGRADE_NEEDED && !refusal.subject().isEmpty()) {
            return new UserError(refusal.subject() + " runs an older release that does not support this: upgrade it"
                    + " first, or send FAILOVER TO HOST PORT to the master");
        }
        return refusal.code() == Refusal.Code.DRAINED
                ? new UserError("this node is drained and cannot lead. Undo the drain first: balsa cluster drain "
                        + self + " --undo")
                : refusal;
    }

    /** @param obstacle the reason why this node cannot migrate slots, or an empty string */
    static UserError ofMigration(Refusal refusal, String obstacle) {
        return switch (refusal.code()) {
            case RESHARDING ->
                new UserError("resharding to a new number of groups is in progress: wait for it, or stop it with"
                        + " 'balsa cluster cancel'");
            case SETTINGS, UPGRADE_NEEDED -> obstacle.isEmpty() ? refusal : new UserError(obstacle);
            default -> refusal;
        };
    }
}

package dev.balsa.node.replica;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;

/** Chooses how a linearizable read runs: inside a batch of writes, immediately, or after a ReadIndex round. */
record ReadPath(GroupContext group, ProposalQueue proposals, Eviction eviction, Housekeeping housekeeping) {
    void accept(Request request, Args args) {
        boolean leads = group.leads();
        if (leads && (request.followsWrite() || eviction.isAwaited(request)
                || group.log().leadsAlone() && ScriptReach.mayTakeLong(request.spec()))) {
            proposals.addRead(request, args);
        } else if (leads && group.log().leadsAlone()) {
            // In a group of one, every acknowledged write has been applied.
            proposals.reads().runNow(request, args, group.clock.recentMillis(group.runner.starts(request.readNanos())));
            housekeeping.hasRead();
        } else if (!leads && !request.followerMayServe()) {
            group.refuseNotLeader(request, args);
        } else if (proposals.reads().waitingBytes() > group.config.waitingMaxBytes()) {
            request.notExecuted(new Request.Refusal.Busy("too many reads are waiting"), args);
        } else {
            proposals.reads().add(request, args);
            proposals.scheduleFlush();
        }
    }
}

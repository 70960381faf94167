package dev.balsa.node.client;

import dev.balsa.node.change.Change;
import dev.balsa.node.change.ChangeRequest;
import dev.balsa.node.change.ClusterAdmin;
import dev.balsa.node.change.LeaderRetry;
import dev.balsa.node.change.Outcome;
import dev.balsa.node.change.Refusal;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.function.Supplier;

/** Calls the administration service of a cluster from outside. Used by one thread. */
public final class AdminClient {
    private final ToolAccess access;

    /** @param reports supplies a fresh report, to find the metadata leader */
    public AdminClient(Supplier<ClusterReport> reports, ConnectOptions options) {
        this.access = new ToolAccess(reports, options);
    }

    /** @throws Refusal unless the change is accepted */
    public Outcome.Plan submit(Change change, boolean dryRun) throws InterruptedException {
        return execute(new ChangeRequest(dryRun ? ChangeRequest.Mode.PLAN : ChangeRequest.Mode.APPLY, change))
                .expect(Outcome.Plan.class);
    }

    /** @throws Refusal if the change was canceled, or the cluster is unavailable */
    public Outcome.Progress progress(Change change) throws InterruptedException {
        return execute(new ChangeRequest(ChangeRequest.Mode.PROGRESS, change)).expect(Outcome.Progress.class);
    }

    private Outcome execute(ChangeRequest request) throws InterruptedException {
        try {
            return LeaderRetry.send(ThreadScheduler.VIRTUAL, access::extraWaitMillis, () -> send(request));
        } catch (IOException e) {
            throw Refusal.unavailable(IoErrors.reason(e));
        }
    }

    private Outcome send(ChangeRequest request) throws IOException, InterruptedException {
        ClusterReport report = access.report();
        if (!ClusterAdmin.needsLeader(request.change(), report)) {
            return executeHere(request);
        }
        ClusterMap.Node leader = ToolAccess.leader(report, 0);
        if (!ClusterAdmin.runsOn(report.metadataLeader().orElseThrow())) {
            return executeHere(request);
        }
        RespReply reply = access.ask(leader, request.words());
        // Some plans need only the status, which restricted users may read.
        boolean restricted = reply instanceof RespReply.Error(String line) && line.startsWith("NOPERM");
        return restricted && request.mode() == ChangeRequest.Mode.PLAN
                ? executeHere(request)
                : LeaderRetry.outcome(reply);
    }

    private Outcome executeHere(ChangeRequest request) throws InterruptedException {
        return new ClusterAdmin(access, ThreadScheduler.VIRTUAL).execute(request);
    }
}

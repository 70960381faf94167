package dev.balsa.proxy.upstream;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.LeaderSource;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.Run;

/** The backend of a group that another process leads; it follows the current leader. Thread-safe. */
final class RemoteBackend implements Backend {
    private final int group;
    private final Upstreams upstreams;
    private final LeaderSource leaders;

    RemoteBackend(int group, Upstreams upstreams, LeaderSource leaders) {
        this.group = group;
        this.upstreams = upstreams;
        this.leaders = leaders;
    }

    @Override
    public void submit(Request request, Args args) {
        String leader = leaders.leaderAddress(group);
        if (leader.isEmpty()) {
            leaders.suspect(group, "");
            request.notExecuted(new Refusal.NotLeader(""), args);
        } else {
            upstreams.of(request.loop()).submit(leader, request, args, group);
        }
    }

    @Override
    public boolean trySubmit(Run run) {
        String leader = leaders.leaderAddress(group);
        return !leader.isEmpty() && upstreams.of(run.request(0).loop()).trySubmit(leader, run, group);
    }

    @Override
    public boolean unblock(Request request) {
        upstreams.of(request.loop()).blocking().unblock(request);
        return true;
    }
}

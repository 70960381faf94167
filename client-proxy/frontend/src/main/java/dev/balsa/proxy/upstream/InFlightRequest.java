package dev.balsa.proxy.upstream;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.LeaderSource;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import org.jspecify.annotations.Nullable;

/** A request on a link that has no reply yet, or the unanswered commands of a run. Owned by the link's loop. */
final class InFlightRequest {
    /** For a run, its first request. */
    final Request request;

    final @Nullable Run run;
    /** The number of the run's commands that have been answered. */
    int answered;
    /** Negative if the request has no group. */
    int group;
    /** The number of its bytes in the link's queue. */
    int bytes;
    /** The arguments of a long request, which are sent without copying; otherwise null. */
    @Nullable
    Args kept;
    /** The number of envelope arguments that precede the request. */
    int envelopeWords;
    /** The offset of the request's end in the link's total output stream. */
    long end;
    /** True if a part of the reply has been delivered. */
    boolean begun;
    /** True for a blocking read that can be resumed at the next leader. */
    boolean waitsAnywhere;

    private boolean seen;

    InFlightRequest(Request request, int group) {
        this.request = request;
        this.run = null;
        this.group = group;
    }

    InFlightRequest(Run run, int group) {
        this.request = run.request(0);
        this.run = run;
        this.group = group;
    }

    /** Called when {@code count} more commands of the run have been answered. */
    void answered(int count) {
        answered += count;
        seen = false;
    }

    /** False the first time that it is called for a request. */
    boolean isSeenAgain() {
        boolean before = seen;
        seen = true;
        return before;
    }

    /** Returns whether the request's group is known to have a leader other than the node at this address. */
    boolean isLedElsewhere(LeaderSource leaders, String address) {
        String leader = group < 0 ? "" : leaders.leaderAddress(group);
        return !leader.isEmpty() && !leader.equals(address);
    }
}

package dev.balsa.proxy.upstream;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.LeaderSource;
import dev.balsa.proxy.backend.Request;
import org.jspecify.annotations.Nullable;

/** A request on a link that has no reply yet. Reused; owned by the link's loop. */
final class InFlightRequest {
    @Nullable Request request;
    int group;
    /** What of it lies in the link's queue. */
    int bytes;
    /** A long request, whose arguments are sent from where they lie; else null. */
    @Nullable Args kept;
    /** Words that stand before the request itself. */
    int envelopeWords;
    /** Position of the request's end in all that was ever queued on the link. */
    long end;
    /** Whether a part of the reply was given to the request. */
    boolean begun;
    /** Whether it is a read that waits, and may as well do so at the next leader. */
    boolean waitsAnywhere;
    boolean seen;

    /** False the first time that it is called for a request. */
    boolean isSeenAgain() {
        boolean before = seen;
        seen = true;
        return before;
    }

    /** Whether its group is known to have another leader than the node at that address. */
    boolean isLedElsewhere(LeaderSource leaders, String address) {
        String leader = group < 0 ? "" : leaders.leaderAddress(group);
        return !leader.isEmpty() && !leader.equals(address);
    }

    Request request() {
        Request r = request;
        if (r == null) {
            throw new IllegalStateException("a request that is not in flight");
        }
        return r;
    }
}

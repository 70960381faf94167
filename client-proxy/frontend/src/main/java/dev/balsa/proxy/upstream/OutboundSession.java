package dev.balsa.proxy.upstream;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.SessionMessages.Verb;
import dev.balsa.proxy.recovery.SessionRecovery;
import dev.balsa.proxy.recovery.SessionRecovery.Recovery;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The client session of a link. Node and proxy both count the replies since the group opened the session, so sequence
 * numbers need not be sent. Each connection is a new session. The link's loop owns the instance.
 */
final class OutboundSession {
    private static final long ASKED_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Replies are acknowledged to the group once it has cached this many bytes of them. */
    private static final int ACK_BYTES = 64 << 10;

    private static final int EACH_BYTES = 16;
    /** Replies this short usually repeat the previous one, and then take no space in the cache. */
    private static final int OK_BYTES = 5;

    private final String address;
    private final boolean single;
    private final int group;
    private final int protocol;
    private final SessionRecovery sessionRecovery;
    private long session;
    private boolean agreed;
    private long answered;
    private long unacknowledgedBytes;
    private boolean refused;
    private long refusedNanos;

    OutboundSession(LinkKey key, SessionRecovery sessionRecovery) {
        this.address = key.address();
        this.single = key.lane() == LinkKey.Lane.BLOCKING;
        this.group = key.group();
        this.protocol = key.protocol();
        this.sessionRecovery = sessionRecovery;
    }

    /** True if the link must open a session. */
    boolean areWanted() {
        return group != LinkKey.NO_GROUP;
    }

    /** Returns the request that opens the session on a new connection. */
    List<byte[]> question() {
        session = ThreadLocalRandom.current().nextLong() >>> 1 | 1;
        return InternalCommand.GROUP.words(group, (single ? Verb.OPEN_SERIAL : Verb.OPEN).encode(session, protocol));
    }

    /** Records whether the group has accepted the session. */
    void begin(boolean agrees) {
        refused = !agrees;
        refusedNanos = System.nanoTime();
        if (agrees) {
            agreed = true;
            sessionRecovery.countSessions(group, 1);
        }
    }

    /** True if the session was refused because a member lacked support, and it is time to ask again. */
    boolean needsReopen() {
        return refused && System.nanoTime() - refusedNanos > ASKED_AGAIN_NANOS;
    }

    /** True if the session is open. */
    boolean count() {
        return agreed;
    }

    /** Counts a reply of the given size. */
    void answered(int bytes) {
        answered++;
        unacknowledgedBytes += bytes > OK_BYTES ? bytes + EACH_BYTES : 1;
        if (agreed && !single && unacknowledgedBytes > ACK_BYTES) {
            unacknowledgedBytes = 0;
            sessionRecovery.acknowledge(address, group, session, answered);
        }
    }

    /** Ends the session when the connection is lost, and returns the recovery for its writes. */
    Recovery lost(String reason) {
        Recovery rest = sessionRecovery.of(group, agreed ? session : 0, answered, reason);
        if (agreed) {
            agreed = false;
            sessionRecovery.countSessions(group, -1);
        }
        answered = 0;
        refused = false;
        return rest;
    }
}

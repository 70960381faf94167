package dev.balsa.proxy.upstream;

import dev.balsa.proxy.upstream.SessionRecovery.Recovery;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The numbers of a link's requests, for a group that keeps what its writes were answered: node and front count the
 * replies since the group has agreed. Each connection is a sender of its own. Owned by the link's loop.
 */
final class OutboundSession {
    private static final long ASKED_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The group is told what has been heard when it keeps so much of it. */
    private static final int HEARD_BYTES = 64 << 10;
    private static final int EACH_BYTES = 16;
    /** Such short replies mostly repeat the one before, and then take no room. */
    private static final int OK_BYTES = 5;

    private final String address;
    private final boolean single;
    private final int group;
    private final int protocol;
    private final SessionRecovery sessionRecovery;
    private long sender;
    private boolean agreed;
    private long answered;
    private long heardBytes;
    private boolean refused;
    private long refusedNanos;

    OutboundSession(LinkKey key, SessionRecovery sessionRecovery) {
        this.address = key.address();
        this.single = key.lane() == LinkKey.Lane.BLOCKING;
        this.group = key.group();
        this.protocol = key.protocol();
        this.sessionRecovery = sessionRecovery;
    }

    /** Whether the link is to ask for it. */
    boolean areWanted() {
        return group != LinkKey.NO_GROUP;
    }

    /** What a new connection asks. */
    String[] question() {
        sender = ThreadLocalRandom.current().nextLong() >>> 1 | 1;
        return new String[] {"BALSA", "GROUP", Integer.toString(group), "BALSA", "SENDER", single ? "OPENONE" : "OPEN",
            Long.toString(sender), Integer.toString(protocol)};
    }

    /** The group has answered. */
    void begin(boolean agrees) {
        refused = !agrees;
        refusedNanos = System.nanoTime();
        if (agrees) {
            agreed = true;
            sessionRecovery.held(group, 1);
        }
    }

    /** Whether a member could not do it, and may by now. */
    boolean areToBeAskedForAgain() {
        return refused && System.nanoTime() - refusedNanos > ASKED_AGAIN_NANOS;
    }

    /** Whether it has. */
    boolean count() {
        return agreed;
    }

    /** A reply of so many bytes has come. */
    void answered(int bytes) {
        answered++;
        heardBytes += bytes > OK_BYTES ? bytes + EACH_BYTES : 1;
        if (agreed && !single && heardBytes > HEARD_BYTES) {
            heardBytes = 0;
            sessionRecovery.acknowledge(address, group, sender, answered);
        }
    }

    /** The connection is lost; gives what goes on with its writes. */
    Recovery lost(String reason) {
        Recovery rest = sessionRecovery.of(group, agreed ? sender : 0, answered, reason);
        if (agreed) {
            agreed = false;
            sessionRecovery.held(group, -1);
        }
        answered = 0;
        refused = false;
        return rest;
    }
}

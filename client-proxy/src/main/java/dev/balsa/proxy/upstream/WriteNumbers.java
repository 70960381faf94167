package dev.balsa.proxy.upstream;

import dev.balsa.proxy.upstream.Resumptions.Resumption;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The numbers of a link's requests, for a group that keeps what its writes were answered: node and front count the
 * replies since the group has agreed. Each connection is a sender of its own. Owned by the link's loop.
 */
final class WriteNumbers {
    private static final long ASKED_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final int group;
    private final int protocol;
    private final Resumptions resumptions;
    private long sender;
    private boolean agreed;
    private long answered;
    private boolean refused;
    private long refusedNanos;

    WriteNumbers(LinkKey key, Resumptions resumptions) {
        this.group = key.group();
        this.protocol = key.protocol();
        this.resumptions = resumptions;
    }

    /** Whether the link is to ask for it. */
    boolean areWanted() {
        return group != LinkKey.NO_GROUP;
    }

    /** What a new connection asks. */
    String[] question() {
        sender = ThreadLocalRandom.current().nextLong() >>> 1 | 1;
        return new String[] {"BALSA", "GROUP", Integer.toString(group), "BALSA", "SENDER", "OPEN",
            Long.toString(sender), Integer.toString(protocol)};
    }

    /** The group has answered. */
    void begin(boolean agrees) {
        refused = !agrees;
        refusedNanos = System.nanoTime();
        if (agrees) {
            agreed = true;
            resumptions.held(group, 1);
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

    void answered() {
        answered++;
    }

    /** The connection is lost; gives what goes on with its writes. */
    Resumption lost(String reason) {
        Resumption rest = resumptions.of(group, agreed ? sender : 0, answered, reason);
        if (agreed) {
            agreed = false;
            resumptions.held(group, -1);
        }
        answered = 0;
        refused = false;
        return rest;
    }
}

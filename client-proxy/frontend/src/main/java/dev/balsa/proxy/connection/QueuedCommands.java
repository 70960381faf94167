package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import java.util.Arrays;

/** What is to be known of the commands that wait for EXEC without asking for them. Owned by the connection's loop. */
final class QueuedCommands {
    private int[] ofGroup = {};
    private int groupCount;
    private volatile int count;
    private boolean mayWrite;
    private boolean aborted;

    /** A transaction may begin. */
    void clear() {
        groupCount = 0;
        count = 0;
        mayWrite = false;
        aborted = false;
    }

    /** One was refused: EXEC will execute none, and Redis queues no more. */
    void abort() {
        aborted = true;
    }

    void add(CommandEntry entry, boolean writes) {
        if (aborted) {
            return;
        }
        mayWrite |= writes;
        int before = count;
        count = before + 1;
        switch (entry.kind()) {
            case KEYED, SPLIT, ALL_GROUPS, ANY_GROUP, ONLY_GROUP -> {
                if (groupCount == ofGroup.length) {
                    ofGroup = Arrays.copyOf(ofGroup, Math.max(8, groupCount * 2));
                }
                ofGroup[groupCount++] = entry.index();
            }
            case SESSION, USERS, PUBSUB, ADMIN, TRANSACTION -> {}
        }
    }

    /** How many there are. Any thread. */
    int count() {
        return count;
    }

    /** Whether one of them may change something. */
    boolean mayWrite() {
        return mayWrite;
    }

    /** The indexes of those that a group executes, in their order. */
    int[] ofGroup() {
        return Arrays.copyOf(ofGroup, groupCount);
    }
}

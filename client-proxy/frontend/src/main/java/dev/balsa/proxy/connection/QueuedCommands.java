package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import java.util.Arrays;

/** A summary of the commands queued for EXEC. Owned by the connection's event loop. */
final class QueuedCommands {
    private int[] ofGroup = {};
    private int groupCount;
    private volatile int count;
    private boolean mayWrite;
    private boolean needsAllGroups;
    private boolean aborted;

    /** Resets the summary for a new transaction. */
    void clear() {
        groupCount = 0;
        count = 0;
        mayWrite = false;
        needsAllGroups = false;
        aborted = false;
    }

    /** Called when a command was rejected: EXEC will execute none, and Redis queues no further commands. */
    void abort() {
        aborted = true;
    }

    /** @param isOwn whether the frontend executes the command */
    void add(CommandEntry entry, boolean writes, boolean isOwn) {
        if (aborted) {
            return;
        }
        mayWrite |= writes;
        int before = count;
        count = before + 1;
        if (isOwn && entry.kind() == CommandEntry.Kind.SEARCH) {
            return;
        }
        needsAllGroups |= entry.needsAllGroups() || entry.kind() == CommandEntry.Kind.SEARCH;
        switch (entry.kind()) {
            case KEYED, SPLIT, ALL_GROUPS, ANY_GROUP, ONLY_GROUP, SEARCH, LABELS -> {
                if (groupCount == ofGroup.length) {
                    ofGroup = Arrays.copyOf(ofGroup, Math.max(8, groupCount * 2));
                }
                ofGroup[groupCount++] = entry.index();
            }
            case SESSION, USERS, PUBSUB, ADMIN, TRANSACTION -> {}
        }
    }

    /** The number of queued commands. May be called on any thread. */
    int count() {
        return count;
    }

    /** True if any queued command may write. */
    boolean mayWrite() {
        return mayWrite;
    }

    /** True if any queued command concerns all groups. */
    boolean needsAllGroups() {
        return needsAllGroups;
    }

    /** The command table indexes of the queued commands that a group executes, in order. */
    int[] ofGroup() {
        return Arrays.copyOf(ofGroup, groupCount);
    }
}

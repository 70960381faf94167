package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.ValueKeys;
import dev.balsa.proto.log.EntryReader;
import dev.balsa.proto.resp.Args;
import java.nio.ByteBuffer;

/**
 * Reads the cold values of an entry in parallel before a follower applies it. The leader has done so for each request.
 * Owned by the group's loop.
 */
final class EntryFetch {
    private final GroupContext group;
    private final EntryReader entry = new EntryReader();
    private final Args args = new Args();
    private long index;
    private volatile long fetchedIndex;

    EntryFetch(GroupContext group) {
        this.group = group;
    }

    /** Starts the reads for an entry if necessary, and returns whether they are still in progress. */
    boolean isPending(long of, ByteBuffer data) {
        if (of != index) {
            if (group.runner.keyspace().tier().coldKeys() == 0) {
                return false;
            }
            index = of;
            start(of, data);
        }
        return fetchedIndex != of;
    }

    private void start(long of, ByteBuffer data) {
        Fetch fetch = new Fetch(group.runner.keyspace());
        entry.wrap(data);
        while (entry.next(args)) {
            ValueKeys.find(Commands.TABLE, args, entry.database(), fetch);
        }
        entry.clear();
        if (fetch.isEmpty()) {
            fetchedIndex = of;
        } else {
            fetch.start(() -> {
                fetchedIndex = of;
                group.loop.execute(group.applied::retry);
            });
        }
    }
}

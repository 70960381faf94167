package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.ValueKeys;
import dev.balsa.proto.log.EntryReader;
import dev.balsa.proto.resp.Args;
import java.nio.ByteBuffer;
import java.util.Iterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the cold values of an entry in parallel before a follower applies it. The leader has done so for each request.
 * While an entry waits, the values of the next ones are read ahead, because a replay of small entries would otherwise
 * wait for the disk once for each. Owned by the group's loop.
 */
final class EntryFetch {
    private static final Logger LOG = LoggerFactory.getLogger(EntryFetch.class);
    private static final int AHEAD_COMMANDS = 128;
    private static final long AHEAD_BYTES = 512 << 10;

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
        addKeys(data, fetch);
        if (fetch.isEmpty()) {
            fetchedIndex = of;
            return;
        }
        fetch.start(() -> {
            fetchedIndex = of;
            group.loop.execute(group.applied::retry);
        });
        if (fetchedIndex != of) {
            readAhead();
        }
    }

    private void readAhead() {
        Fetch fetch = new Fetch(group.runner.keyspace());
        Iterator<ByteBuffer> later = group.applied.waitingEntries().iterator();
        for (int commands = 0; later.hasNext() && fetch.coldBytes() < AHEAD_BYTES; ) {
            ByteBuffer data = later.next();
            commands += Math.clamp(EntryReader.count(data), 1, AHEAD_COMMANDS + 1);
            if (commands > AHEAD_COMMANDS) {
                break;
            }
            addKeys(data, fetch);
        }
        fetch.readAhead();
    }

    private void addKeys(ByteBuffer data, Fetch fetch) {
        try {
            entry.wrap(data);
            while (entry.next(args)) {
                ValueKeys.find(Commands.TABLE, args, entry.database(), fetch);
            }
        } catch (RuntimeException e) {
            // The entry must still be applied, which stops the replica if it is malformed.
            LOG.warn("group {}: cannot find the keys of a log entry in advance", group.name, e);
        } finally {
            entry.clear();
        }
    }
}

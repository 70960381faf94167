package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.ValueKeys;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import java.util.ArrayList;
import java.util.List;

/**
 * The keys of the first reads that a follower serves after each {@link #take}. The leader chooses the keys to evict, and
 * would not see these reads. A key appears once for each read, because LFU counts them. Owned by the group's loop.
 */
final class ReadSamples implements ValueKeys.Sink {
    private static final int BYTES_MAX = 256 << 10;
    /** The bytes of a key in the message, beyond its name. */
    private static final int KEY_BYTES = 16;

    private final List<KeyName> keys = new ArrayList<>();

    /** Nothing is sampled until a sample has been taken. */
    private int bytesLeft;

    void add(Request request, Args args) {
        if (bytesLeft > 0 && !request.isNoTouch()) {
            ValueKeys.find(Commands.TABLE, args, request.database(), this);
        }
    }

    @Override
    public void key(int database, Args args, int at) {
        if (bytesLeft > 0 && args.length(at) < BYTES_MAX) {
            bytesLeft -= KEY_BYTES + args.length(at);
            keys.add(new KeyName(database, args.copy(at)));
        }
    }

    List<KeyName> take() {
        List<KeyName> taken = List.copyOf(keys);
        keys.clear();
        bytesLeft = BYTES_MAX;
        return taken;
    }

    /** Treats the keys that the clients of another replica read as if they were read here. */
    static void touch(GroupContext group, List<KeyName> keys) {
        if (group.isClosed()) {
            return;
        }
        Keyspace keyspace = group.runner.keyspace();
        long logMillis = group.runner.logMillis();
        keyspace.time(
                logMillis, Math.max(logMillis, group.environment.wallMillis().getAsLong()));
        for (KeyName name : keys) {
            long ref = find(keyspace, name);
            if (ref != Keyspace.MISSING) {
                keyspace.database(name.database()).touch(ref);
            }
        }
        keyspace.time(logMillis, logMillis);
    }

    private static long find(Keyspace keyspace, KeyName name) {
        return name.database() < keyspace.databases()
                ? keyspace.database(name.database()).findStored(name.key(), 0, name.key().length)
                : Keyspace.MISSING;
    }
}

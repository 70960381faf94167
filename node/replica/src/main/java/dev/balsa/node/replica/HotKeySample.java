package dev.balsa.node.replica;

import dev.balsa.node.command.call.ValueKeys;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.resp.Args;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The keys of the first reads after each {@link #take} that find a resident value. Followers see no reads, so the leader
 * sends them this sample. A key is in it with a probability that grows with its heat. Owned by the group's loop.
 */
final class HotKeySample implements ValueKeys.Sink {
    private static final int READS_MAX = 4_096;
    private static final int NAME_BYTES_MAX = 256 << 10;

    private final GroupContext group;
    private final Set<KeyName> keys = new LinkedHashSet<>();

    /** Nothing is sampled until a sample has been taken. */
    private int readsLeft;

    private int bytesLeft;

    HotKeySample(GroupContext group) {
        this.group = group;
    }

    boolean isOpen() {
        return readsLeft > 0;
    }

    @Override
    public void key(int index, Args args, int at) {
        Keyspace keyspace = group.runner.keyspace();
        if (!isOpen() || index >= keyspace.databases() || args.length(at) > bytesLeft) {
            return;
        }
        readsLeft--;
        Database database = keyspace.database(index);
        long ref = database.findStored(args.array(), args.offset(at), args.length(at));
        if (ref != Keyspace.MISSING && !database.isCold(ref) && keys.add(new KeyName(index, args.copy(at)))) {
            bytesLeft -= args.length(at);
        }
    }

    List<KeyName> take() {
        List<KeyName> taken = List.copyOf(keys);
        keys.clear();
        readsLeft = READS_MAX;
        bytesLeft = NAME_BYTES_MAX;
        return taken;
    }
}

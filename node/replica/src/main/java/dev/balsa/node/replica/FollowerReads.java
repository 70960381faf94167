package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.ValueKeys;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import java.util.ArrayList;
import java.util.List;

/**
 * The keys of the first reads that a follower serves after each {@link #take}. The leader chooses the keys to evict, and
 * would not see these reads. A key appears once for each read, because LFU counts them. Owned by the group's loop.
 */
final class FollowerReads implements ValueKeys.Sink {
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
}

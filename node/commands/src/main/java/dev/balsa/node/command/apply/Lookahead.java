package dev.balsa.node.command.apply;

import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandTable;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.UpcomingKeys;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.KeyPositions;
import dev.balsa.proto.command.KeySink;
import dev.balsa.proto.log.EntryReader;
import dev.balsa.proto.resp.Args;

/** Scans commands before they run, and announces their keys as {@link UpcomingKeys}. Owned by the engine thread. */
public final class Lookahead {
    /** The commands or keys that are prefetched together. More would leave the fastest cache before they are used. */
    public static final int AT_ONCE = 32;
    /** With fewer keys there are too few cache misses to overlap. */
    private static final int KEYS_MIN = 4;
    /** A smaller keyspace fits in the CPU cache. */
    private static final long KEYSPACE_BYTES_MIN = 2 << 20;

    private static final byte[] NOTHING = {};

    private final Keyspace keyspace;
    private final UpcomingKeys keys;
    private final EntryReader entry = new EntryReader();
    private final Args args = new Args();
    private final KeySink sink = this::addKey;
    private int database;

    public Lookahead(Keyspace keyspace) {
        this.keyspace = keyspace;
        keys = keyspace.upcoming();
    }

    /** Returns whether prefetching about this many keys saves more time than it costs. */
    public static boolean pays(Keyspace keyspace, int count) {
        return count >= KEYS_MIN && keyspace.heldBytes() >= KEYSPACE_BYTES_MIN;
    }

    /** Prefetches the keys of the commands that a reader will return next. Returns the number of those commands. */
    public int prefetch(EntryReader position, CommandTable commands) {
        entry.peekAfter(position);
        int count = 0;
        for (; count < AT_ONCE && keys.size() < AT_ONCE && entry.next(args); count++) {
            Command command = commands.find(args);
            if (command != null) {
                add(entry.database(), command.spec());
            }
        }
        prefetch();
        return count;
    }

    /** Returns the object into which a command must be decoded for {@link #add}. */
    public Args args() {
        return args;
    }

    /** Adds the keys of the command in {@link #args}, as far as there is room. {@link #prefetch} must follow. */
    public void add(int of, CommandSpec spec) {
        database = of;
        if (database < keyspace.databases()) {
            var _ = KeyPositions.find(spec, args, sink);
        }
    }

    private void addKey(int i) {
        if (i < args.count()) {
            keys.add(keyspace.database(database), args.array(), args.offset(i), args.length(i));
        }
    }

    public void prefetch() {
        keys.prefetch();
    }

    /** See {@link UpcomingKeys#isReading}. */
    public boolean isReading(byte[] commands) {
        return keys.isReading(commands);
    }

    /** See {@link UpcomingKeys#findsColdValue}. */
    public boolean findsColdValue() {
        return keys.findsColdValue();
    }

    /** Must be called before the bytes of the commands change. */
    public void clear() {
        keys.clear();
        entry.clear();
        args.reset(NOTHING);
    }
}

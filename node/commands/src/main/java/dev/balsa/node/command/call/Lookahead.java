package dev.balsa.node.command.call;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.value.Prefetch;
import dev.balsa.proto.log.EntryReader;
import dev.balsa.proto.resp.Args;
import java.nio.ByteBuffer;

/** Scans commands before they run in order to {@link Prefetch} their keys. Owned by the engine thread. */
public final class Lookahead {
    /** With fewer commands there are too few cache misses to overlap. */
    private static final int COMMANDS_MIN = 4;
    /** A smaller keyspace fits in the CPU cache. */
    private static final long KEYSPACE_BYTES_MIN = 2 << 20;
    /** A longer argument is unlikely to be a key and is expensive to hash. */
    private static final int KEY_BYTES_MAX = 256;

    private final Prefetch prefetch = new Prefetch();

    /** Returns whether prefetching saves more time than it costs. */
    public static boolean pays(Keyspace keyspace, int commands) {
        return commands >= COMMANDS_MIN && keyspace.heldBytes() >= KEYSPACE_BYTES_MIN;
    }

    /** Prefetches the keys of all commands of a log entry, if that is worthwhile. */
    public void entry(Keyspace keyspace, ByteBuffer data) {
        if (pays(keyspace, EntryReader.count(data))) {
            EntryReader entry = new EntryReader().wrap(data);
            Args args = new Args();
            while (entry.next(args)) {
                add(keyspace, entry.database(), args);
            }
            finish();
        }
    }

    /** Prefetches the first argument of a command, which is nearly always its key. {@link #finish} must follow. */
    public void add(Keyspace keyspace, int database, Args command) {
        if (database < keyspace.databases() && command.count() > 1 && command.length(1) <= KEY_BYTES_MAX) {
            keyspace.database(database).prefetch(prefetch, command.array(), command.offset(1), command.length(1));
        }
    }

    /** Called after the last command has been added. */
    public void finish() {
        prefetch.finish();
    }
}

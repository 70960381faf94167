package dev.balsa.node.command.call;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.value.Prefetch;
import dev.balsa.proto.log.EntryReader;
import dev.balsa.proto.resp.Args;
import java.nio.ByteBuffer;

/** Goes through commands before they run, for the {@link Prefetch} of their keys. Owned by the engine thread. */
public final class Lookahead {
    /** Fewer have nothing to wait for together. */
    private static final int COMMANDS_MIN = 4;
    /** So little is in the cache anyway. */
    private static final long KEYSPACE_BYTES_MIN = 2 << 20;
    /** What is longer is hardly a key, and would take long to hash. */
    private static final int KEY_BYTES_MAX = 256;

    private final Prefetch prefetch = new Prefetch();

    /** Whether it gains more than it costs. */
    public static boolean pays(Keyspace keyspace, int commands) {
        return commands >= COMMANDS_MIN && keyspace.heldBytes() >= KEYSPACE_BYTES_MIN;
    }

    /** All commands of an entry of the log, if that pays. */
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

    /** The first argument of a command is taken for its key, as it nearly always is. {@link #finish} must follow. */
    public void add(Keyspace keyspace, int database, Args command) {
        if (database < keyspace.databases() && command.count() > 1 && command.length(1) <= KEY_BYTES_MAX) {
            keyspace.database(database).prefetch(prefetch, command.array(), command.offset(1), command.length(1));
        }
    }

    /** The last command has been added. */
    public void finish() {
        prefetch.finish();
    }
}

package dev.balsa.node.aof;

import static dev.balsa.node.command.pieces.KeyPieces.word;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.pieces.KeyPieces;
import dev.balsa.node.engine.EntryView;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Snapshot;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.SortedMap;

/*
 *     dump       a b c d e f g h ...        all keys but c and f are streamed from the file on each iteration
 *     changes    INCR c   DEL f   SET x 1   c, f and x are loaded into memory and modified there
 */

/** A view of a dump plus later changes that holds only the changed keys in memory. Owned by one thread. */
final class PassingView implements Snapshot {
    /** The payload of a larger value could exceed the heap, so it is copied in pieces. */
    private static final long WHOLE_MAX_BYTES = 32 << 20;

    private final Path dump;
    private final NamedKeys named;
    private final Snapshot held;
    private final long[] sizes;
    private final long[] sizesWithExpiry;

    /**
     * Reads the dump once, so that errors in it are detected early.
     *
     * @param keyspace an empty keyspace, which receives the changed keys
     */
    PassingView(Path dump, NamedKeys named, RedisData changes, Keyspace keyspace, RedisData.Listener listener)
            throws IOException {
        this.dump = dump;
        this.named = named;
        sizes = new long[keyspace.databases()];
        sizesWithExpiry = new long[sizes.length];
        keyspace.timeOfLoading(0);
        ReplicaState state = new ReplicaState(keyspace);
        DumpSlices.read(dump, listener, view -> {
            view.libraries().values().forEach(keyspace.libraries()::add);
            if (view.indexDefinitions().length > 0) {
                keyspace.indexDefinitions(view.indexDefinitions());
            }
            view.forEach((database, entry) -> {
                if (isNamed(entry)) {
                    hold(state, database, entry);
                } else {
                    sizes[database]++;
                    sizesWithExpiry[database] += entry.expireAtMillis() == 0 ? 0 : 1;
                }
            });
        });
        changes.load(keyspace, listener);
        keyspace.time(0, 0);
        held = keyspace.snapshot();
    }

    private boolean isNamed(EntryView entry) {
        return named.has(entry.segment(), entry.keyOffset(), entry.keyLength());
    }

    /** Copies a key into a keyspace. */
    static void hold(ReplicaState state, int database, EntryView entry) {
        byte[] key = entry.key();
        byte[] deadline = word(Long.toString(entry.expireAtMillis()));
        if (!entry.isLarge() || entry.large().memoryBytes() <= WHOLE_MAX_BYTES) {
            run(state, database, word("RESTORE"), key, deadline, DumpPayload.dumpWhole(entry), word("ABSTTL"));
            return;
        }
        try {
            KeyPieces.make(entry, key, (commands, _) -> commands.forEach(words -> run(state, database, words)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (entry.expireAtMillis() != 0) {
            run(state, database, word("PEXPIREAT"), key, deadline);
        }
    }

    private static void run(ReplicaState state, int database, byte[]... words) {
        Args args = Args.of(words);
        RespWriter reply = new RespWriter(64);
        var command = Commands.TABLE.find(args);
        if (command != null) {
            command.run(Commands.call(state, args, reply).next(database, 0));
        }
        state.keyspace().tier().settle(0);
        state.keyspace().tier().relieve(null);
        if (reply.length() == 0 || reply.array()[0] == '-') {
            throw new UncheckedIOException(new IOException("cannot load a value into memory: "
                    + new String(reply.array(), 0, reply.length(), StandardCharsets.ISO_8859_1).strip()));
        }
    }

    @Override
    public void forEach(Visitor visitor) {
        try {
            DumpSlices.read(
                    dump,
                    RedisData.Listener.NONE,
                    view -> view.forEach((database, entry) -> {
                        if (!isNamed(entry)) {
                            visitor.visit(database, entry);
                        }
                    }));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        held.forEach(visitor);
    }

    @Override
    public int databases() {
        return sizes.length;
    }

    @Override
    public long size(int database) {
        return sizes[database] + held.size(database);
    }

    @Override
    public long sizeWithExpiry(int database) {
        return sizesWithExpiry[database] + held.sizeWithExpiry(database);
    }

    @Override
    public long logMillis() {
        return held.logMillis();
    }

    @Override
    public EncodingLimits limits() {
        return held.limits();
    }

    @Override
    public byte[] indexDefinitions() {
        return held.indexDefinitions();
    }

    @Override
    public SortedMap<String, byte[]> libraries() {
        return held.libraries();
    }

    @Override
    public void close() {
        held.close();
    }
}

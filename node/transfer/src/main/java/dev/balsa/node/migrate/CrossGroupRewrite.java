package dev.balsa.node.migrate;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Computes the effects of a command whose keys are in several groups, so that no single group can run it, such as
 * RENAME, SUNIONSTORE or LMOVE. Used by one thread.
 */
final class CrossGroupRewrite implements AutoCloseable {
    private static final long ARENA_BYTES = 32L << 30;
    private static final int RECLAIMED = 1 << 16;

    private final ReplicaState state = new ReplicaState(1, ARENA_BYTES);

    /**
     * The state of a key before the command.
     *
     * @param payload the DUMP payload and the expiry time; empty if the key does not exist
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Value(byte[] key, byte[][] payload) {}

    /** A changed key, and the command that applies the change. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Change(int database, byte[] key, byte[][] command) {}

    /**
     * Returns the changes, in the order of the keys.
     *
     * @param done true if one group has already applied the command and may have advanced; an error is then ignored
     */
    List<Change> run(int database, Args command, List<Value> values, boolean done) {
        Args words = effective(command);
        int into = into(command, database);
        // The key of the destination's name in this database says nothing about the destination in another.
        List<Value> before = values.stream()
                .map(value -> into != database && Arrays.equals(value.key(), command.copy(2))
                        ? new Value(value.key(), new byte[0][])
                        : value)
                .toList();
        state.keyspace().clear();
        while (state.keyspace().reclaim(RECLAIMED)) {
            // Frees the memory of the previous command.
        }
        state.keyspace().timeOfLoading(System.currentTimeMillis());
        for (Value value : before) {
            if (value.payload().length > 0) {
                var _ = run(state, Args.of(restore(value.key(), value.payload())));
            }
        }
        String problem = run(state, words);
        if (!problem.isEmpty() && !done) {
            throw new UserError(
                    "the source's command '" + command.text(0) + "' cannot be run on the target: " + problem);
        }
        List<Change> changes = new ArrayList<>();
        for (Value value : before) {
            byte[][] now = now(value.key());
            if (!Arrays.deepEquals(now, value.payload())) {
                changes.add(new Change(
                        into,
                        value.key(),
                        now.length > 0
                                ? restore(value.key(), now)
                                : new byte[][] {MigrationTarget.word("DEL"), value.key()}));
            }
        }
        return changes;
    }

    /** Drops the command's conditions. They held on the source, but may not hold when it is repeated here. */
    private static Args effective(Args command) {
        return switch (command.text(0).toUpperCase(Locale.ROOT)) {
            case "RENAMENX" -> Args.of(MigrationTarget.word("RENAME"), command.copy(1), command.copy(2));
            case "COPY" ->
                Args.of(
                        MigrationTarget.word("COPY"),
                        command.copy(1),
                        command.copy(2),
                        MigrationTarget.word("REPLACE"));
            default -> command;
        };
    }

    /** Returns the database that changes. With COPY source destination DB index, only the destination does. */
    private static int into(Args command, int database) {
        return command.is(0, "COPY") && command.count() > 4 && command.is(3, "DB")
                ? (int) command.number(4)
                : command.is(0, "COPY") && command.count() > 5 ? (int) command.number(5) : database;
    }

    private static byte[][] restore(byte[] key, byte[][] payload) {
        return new byte[][] {
            MigrationTarget.word("RESTORE"),
            key,
            payload[1],
            payload[0],
            MigrationTarget.word("REPLACE"),
            MigrationTarget.word("ABSTTL")
        };
    }

    /** Runs a command, and returns its error or an empty string. */
    static String run(ReplicaState state, Args words) {
        Command command = Commands.TABLE.find(words);
        if (command == null) {
            return "unknown command";
        }
        RespWriter reply = new RespWriter(256);
        command.run(Commands.call(state, words, reply));
        return reply.length() == 0 || reply.array()[0] != '-'
                ? ""
                : new String(reply.array(), 1, reply.length() - 1, StandardCharsets.ISO_8859_1).strip();
    }

    private byte[][] now(byte[] key) {
        Database database = state.keyspace().database(0);
        long ref = database.find(key, 0, key.length);
        return ref == Keyspace.MISSING
                ? new byte[0][]
                : new byte[][] {
                    DumpPayload.dumpWhole(database.entry(ref)),
                    MigrationTarget.word(Long.toString(database.expireAtMillis(ref)))
                };
    }

    @Override
    public void close() {
        state.close();
    }
}

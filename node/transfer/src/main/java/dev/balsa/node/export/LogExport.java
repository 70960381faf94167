package dev.balsa.node.export;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.apply.EntryApplier;
import dev.balsa.node.command.apply.OutcomeSink;
import dev.balsa.node.command.apply.UserRights;
import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ReadyKeys;
import dev.balsa.node.command.script.RunningScript;
import dev.balsa.node.command.script.Scripting;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.KeyspaceListener;
import dev.balsa.node.engine.rdb.RdbMerge;
import dev.balsa.node.engine.rdb.RdbProgress;
import dev.balsa.node.engine.rdb.RdbReader;
import dev.balsa.node.replica.ScriptVerdicts;
import dev.balsa.node.replica.SnapshotFiles;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates;
import dev.balsa.node.state.Waiters;
import dev.balsa.node.state.metadata.SharedUsers;
import dev.balsa.proto.log.EntryFormatException;
import dev.balsa.proto.log.EntryReader;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.config.MachineMemory;
import dev.balsa.raft.jraft.DamagedFileException;
import dev.balsa.raft.jraft.SavedSnapshot;
import dev.balsa.raft.log.LogRecord;
import dev.balsa.raft.log.MembershipText;
import dev.balsa.raft.log.RecordType;
import dev.balsa.raft.log.SegmentLogReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/*
 * The keys that have expired by the time of an entry can only be determined by executing the commands. The export
 * therefore replays them against a keyspace, as a replica would, and Effects records the results.
 */

/** Writes the state and the log of a stopped replica as an append-only file that redis-server loads. Single use. */
public final class LogExport {
    private static final long ARENA_BYTES = MachineMemory.ofThisProcess().arenaBytes();
    private static final int SLICE = 1024;

    private final ScriptVerdicts verdicts;

    private final ReplicaState state;
    private final Keyspace keyspace;
    private final OutcomeSink sink = new DatabaseCheck();
    private EntryApplier applier;
    private final AofOutput out;
    private final Scripting scripting;
    private long snapshotIndex;
    private long lastIndex;
    private long entries;
    private long expired;
    private int members;
    private final UserRights users = new UserRights();
    private final Effects effects;
    private @Nullable DamagedFileException damaged;
    /** True if only the final state is written, for example because migrated keys are not client commands. */
    private boolean onlyTheEnd;

    private LogExport(ScriptVerdicts verdicts, ReplicaState state, AofOutput out) {
        this.verdicts = verdicts;
        this.state = state;
        this.keyspace = state.keyspace();
        this.out = out;
        effects = new Effects(out);
        scripting = new Scripting(Commands.TABLE, new Surroundings());
        scripting.recorder(effects);
        keyspace.listener(new Removals());
        applier = applierAt(0);
    }

    private EntryApplier applierAt(long logMillis) {
        Call call = new Call(state, new Args(), new RespWriter(4096), scripting);
        return new EntryApplier(call, scripting, logMillis, new DiscardingListener());
    }

    /**
     * The data to export.
     *
     * @param group the directory of the replica, e.g. {@code DIR/g0}
     * @param until the index of the last entry, Long.MAX_VALUE for all
     * @param databases the node's configured number of databases
     */
    public record Source(Path group, long until, int databases) {}

    /**
     * The result of an export.
     *
     * @param snapshotIndex the last index in the snapshot that starts the file, 0 without one
     * @param lastIndex the index of the last entry exported
     * @param entries the number of log entries exported, including those without commands
     * @param commands the number of commands after the snapshot, excluding SELECT
     * @param expired the number of those commands that delete an expired key
     * @param members the group's size in the newest configuration found, 0 if none was found
     * @param databases the minimum number of databases that the loading server needs
     * @param damagedSnapshot the error in a newer snapshot that was skipped by replaying the log, or null
     * @param onlyState whether the file has the final state instead of commands
     * @param hasIndexes whether the data has definitions of search indexes, or dictionaries
     * @param users those of the cluster, if this is the metadata group and an ACL command has changed them
     */
    public record Result(
            long snapshotIndex,
            long lastIndex,
            long entries,
            long commands,
            long expired,
            int members,
            int databases,
            long bytes,
            @Nullable String damagedSnapshot,
            boolean onlyState,
            boolean hasIndexes,
            SharedUsers users) {}

    /**
     * Writes {@code file}, which is synced to disk on return and unusable after an exception.
     *
     * @throws IOException if data is damaged or missing; the message names the file and the offset
     */
    public static Result write(Source source, Path file) throws IOException {
        return write(source, file, false);
    }

    /**
     * Writes the final state of several groups as one RDB file, which is also a valid AOF. Their commands cannot share
     * a file, because a flush or a swap of databases would affect the keys of the other groups.
     */
    public static SortedMap<Integer, Result> write(SortedMap<Integer, Source> sources, Path file) throws IOException {
        SortedMap<Integer, Result> results = new TreeMap<>();
        SortedMap<Integer, FileChannel> parts = new TreeMap<>();
        try (FileChannel into = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            for (Map.Entry<Integer, Source> source : sources.entrySet()) {
                Path part = file.resolveSibling(file.getFileName() + "." + source.getKey());
                try {
                    results.put(source.getKey(), write(source.getValue(), part, true));
                    parts.put(source.getKey(), FileChannel.open(part));
                } finally {
                    Files.deleteIfExists(part);
                }
            }
            RdbMerge.write(parts, SlotStates.OWNERSHIP, Map.of(), into, RdbProgress.NONE);
            into.force(true);
        } finally {
            for (FileChannel part : parts.values()) {
                part.close();
            }
        }
        return results;
    }

    /** @param toMerge whether to write only the final state, for a merge with other groups */
    private static Result write(Source source, Path file, boolean toMerge) throws IOException {
        Ahead ahead = ahead(source);
        try (SegmentLogReader log = SegmentLogReader.open(source.group().resolve("log"));
                ReplicaState state = new ReplicaState(source.databases(), ARENA_BYTES);
                AofOutput out = new AofOutput(file)) {
            LogExport export = new LogExport(ahead.verdicts, state, out);
            export.onlyTheEnd = ahead.slotsMoved || toMerge;
            export.begin(source, log.firstIndex());
            export.muteIfSlotsMoved();
            export.entries(log, source.until());
            export.writeEnd(toMerge);
            return export.result(out.finish());
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Loads the newest intact snapshot that the log continues and that does not exceed the last requested index. */
    private void begin(Source source, long firstIndex) throws IOException {
        for (Path directory : SavedSnapshot.list(source.group())) {
            long index = SavedSnapshot.index(directory);
            if (index > source.until() || index + 1 < firstIndex) {
                continue;
            }
            try {
                SavedSnapshot snapshot = SavedSnapshot.verify(directory);
                load(snapshot);
                return;
            } catch (DamagedFileException e) {
                damaged = damaged == null ? e : damaged;
            }
        }
        if (firstIndex > 1) {
            if (damaged != null) {
                throw damaged;
            }
            throw new IOException("the log begins at index " + firstIndex
                    + " and there is no snapshot of the earlier entries"
                    + (source.until() == Long.MAX_VALUE ? "" : " up to index " + source.until()));
        }
    }

    private void load(SavedSnapshot snapshot) throws IOException {
        Path rdb = snapshot.directory().resolve(SnapshotFiles.FILE);
        long logMillis = SnapshotFiles.load(snapshot.directory(), state);
        applier = applierAt(logMillis);
        onlyTheEnd |= state.slots().version() != 0;
        if (!onlyTheEnd && RdbReader.namesItsVersion(rdb)) {
            out.preamble(rdb);
        } else if (!onlyTheEnd) {
            out.preamble(keyspace, logMillis);
        }
        snapshotIndex = snapshot.lastIndex();
        lastIndex = snapshotIndex;
        members = snapshot.members();
        keyspace.time(logMillis, logMillis);
        effects.deaths(keyspace);
    }

    private void muteIfSlotsMoved() {
        if (onlyTheEnd) {
            scripting.recorder(null);
            keyspace.listener(KeyspaceListener.NONE);
        }
    }

    /**
     * Writes the final state if commands cannot represent the log, without the slots that were still in transit. Redis
     * loads such a file completely or refuses it.
     */
    private void writeEnd(boolean toMerge) throws IOException {
        if (out.hasOptionalPayload()) {
            out.clear();
            onlyTheEnd = true;
        }
        state.slots().emptied();
        if (toMerge) {
            out.preamble(state, applier.logMillis());
        } else if (onlyTheEnd) {
            out.preamble(keyspace, applier.logMillis());
        }
    }

    private void entries(SegmentLogReader log, long until) throws IOException {
        // Damage after the last requested index is ignored.
        for (long read = log.firstIndex() - 1; read < until; read++) {
            @Nullable LogRecord record = log.next();
            if (record == null) {
                return;
            }
            if (record.index() <= snapshotIndex) {
                continue;
            }
            if (record.type() == RecordType.CONFIGURATION) {
                members = MembershipText.decode(record.payload()).peers().size();
            } else if (record.type() == RecordType.DATA) {
                try {
                    commands(record.payload(), record.term());
                } catch (EntryFormatException e) {
                    throw new IOException(
                            "Damaged log: " + record.file() + " at offset " + record.offset() + ", entry "
                                    + record.index() + ": " + e.getMessage(),
                            e);
                }
            }
            lastIndex = record.index();
            entries++;
        }
    }

    private void commands(byte[] payload, long term) {
        applier.begin(term, ByteBuffer.wrap(payload));
        effects.deaths(keyspace);
        applier.apply(sink);
        keyspace.reclaim(SLICE);
    }

    /** The log does not record the number of databases, so the one that the user gave may be too low. */
    private final class DatabaseCheck implements OutcomeSink {
        @Override
        public void executing(Call call, int database) {
            if (database >= keyspace.databases()) {
                throw new UncheckedIOException(new IOException("a command uses database " + database + ", but only "
                        + keyspace.databases() + " databases are assumed: specify the node's number with --databases"));
            }
        }
    }

    /**
     * The facts that a first pass must collect before the log is replayed.
     *
     * @param verdicts the verdicts on long-running scripts, which follow their scripts in the log
     */
    private record Ahead(ScriptVerdicts verdicts, boolean slotsMoved) {}

    private static Ahead ahead(Source source) throws IOException {
        ScriptVerdicts verdicts = new ScriptVerdicts();
        boolean slotsMoved = false;
        try (SegmentLogReader log = SegmentLogReader.open(source.group().resolve("log"))) {
            // Damage after the last requested index is ignored.
            for (long read = log.firstIndex() - 1; read < source.until(); read++) {
                LogRecord record = log.next();
                if (record == null) {
                    break;
                }
                if (record.type() == RecordType.DATA) {
                    verdicts.committed(ByteBuffer.wrap(record.payload()));
                    slotsMoved |= EntryReader.hasMovedSlots(ByteBuffer.wrap(record.payload()));
                }
            }
        }
        return new Ahead(verdicts, slotsMoved);
    }

    /** The environment of replayed scripts. */
    private final class Surroundings implements Scripting.Surroundings {
        @Override
        public Scripting.Rights rights(String user, String rights) {
            return users.of(user, rights);
        }

        @Override
        public void willWrite(RunningScript script) {
            ScriptVerdicts.endUnless(!Boolean.FALSE.equals(verdicts.on(script.id())));
        }

        @Override
        public boolean mayGrow(RunningScript script, long times, long bytes) {
            return verdicts.mayGrow(script.id(), times);
        }

        @Override
        public void ask(RunningScript script, long call, Args asked, RespWriter reply) {
            byte[] reported = loggedReply(script, call);
            reply.raw(reported, 0, reported.length);
        }

        @Override
        public byte[] leaderReply(RunningScript script, long call, byte[] own) {
            return loggedReply(script, call);
        }

        private byte[] loggedReply(RunningScript script, long call) {
            byte[] reported = verdicts.answer(script.id(), call);
            // The log ends before the answer, so the rest of the script cannot be replayed.
            ScriptVerdicts.endUnless(reported != null);
            return Objects.requireNonNull(reported);
        }
    }

    /** Discards the replies to blocked commands. */
    private static final class DiscardingListener implements ReadyKeys.Listener {
        @Override
        public int protocol(long id) {
            return 2;
        }

        @Override
        public void served(Waiters.Waiter waiter, Args ran, RespWriter answer) {}

        @Override
        public void ended(Waiters.Waiter waiter, Waiters.End how, RespWriter answer) {}
    }

    /** Writes expirations and evictions. */
    private final class Removals implements KeyspaceListener {
        @Override
        public void savepoint() {
            out.savepoint();
        }

        @Override
        public void rolledBack() {
            out.rolledBack();
        }

        @Override
        public void expired(int database, byte[] key) {
            effects.removed(database, key);
            expired++;
        }

        @Override
        public void fieldsExpired(int database, byte[] key, List<byte[]> fields) {
            effects.fieldsExpired(database, key, fields);
        }

        @Override
        public void evicted(int database, byte[] key) {
            effects.removed(database, key);
        }
    }

    private Result result(long bytes) {
        int databases = out.highestDatabase() + 1;
        for (int i = databases; i < keyspace.databases(); i++) {
            databases = keyspace.database(i).size() > 0 ? i + 1 : databases;
        }
        return new Result(
                snapshotIndex,
                lastIndex,
                entries,
                out.commands(),
                expired,
                members,
                databases,
                bytes,
                damaged == null ? null : damaged.getMessage(),
                onlyTheEnd,
                keyspace.indexDefinitions().length > 0,
                state.cluster().users());
    }
}

package dev.balsa.node.export;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Transaction;
import dev.balsa.node.replica.SnapshotFiles;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.KeyPositions;
import dev.balsa.proto.log.EntryReader;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.config.MachineMemory;
import dev.balsa.raft.jraft.SavedSnapshot;
import dev.balsa.raft.log.LogRecord;
import dev.balsa.raft.log.RecordType;
import dev.balsa.raft.log.SegmentLogReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the slots in which a stopped replica has or had keys. In a directory from an older release, this is the only
 * evidence of the group's slots. Single use.
 */
public final class SlotsUsed {
    private static final long ARENA_BYTES = MachineMemory.ofThisProcess().arenaBytes();
    private static final Set<String> BEGINNING = Set.of("lock", "meta.tmp");

    private final BitSet slots = new BitSet(Slots.COUNT);
    private final int databases;
    private boolean hasMigrated;

    private SlotsUsed(int databases) {
        this.databases = databases;
    }

    /**
     * Reads the snapshot and the log. A replica without a log has not been bootstrapped yet. After a migration,
     * the keys say nothing about the initial slots, so the result is empty: a node that rejoins its cluster can receive
     * such data before it has saved a map.
     *
     * @param group the directory of the replica, e.g. {@code DIR/g0}
     * @throws IOException if they cannot be read
     */
    public static BitSet of(Path group, int databases) throws IOException {
        SlotsUsed used = new SlotsUsed(databases);
        List<Path> snapshots = SavedSnapshot.list(group);
        if (!snapshots.isEmpty()) {
            used.inSnapshot(snapshots.getFirst());
        }
        Path directory = group.resolve("log");
        if (isBootstrapped(directory) || !snapshots.isEmpty()) {
            try (SegmentLogReader log = SegmentLogReader.open(directory)) {
                used.inLog(log);
            }
        }
        return used.hasMigrated ? new BitSet() : used.slots;
    }

    /** A first start that was killed may have left only a partly initialized log. */
    private static boolean isBootstrapped(Path log) throws IOException {
        if (!Files.isDirectory(log)) {
            return false;
        }
        try (Stream<Path> files = Files.list(log)) {
            return files.anyMatch(file -> !BEGINNING.contains(String.valueOf(file.getFileName())));
        }
    }

    private void inSnapshot(Path directory) throws IOException {
        try (ReplicaState state = new ReplicaState(databases, ARENA_BYTES)) {
            SnapshotFiles.load(directory, state);
            hasMigrated = state.slots().version() != 0;
            for (int database = 0; database < databases; database++) {
                for (int slot = 0; slot < Slots.COUNT; slot++) {
                    if (state.keyspace().database(database).sizeOfSlot(slot) > 0) {
                        slots.set(slot);
                    }
                }
            }
        }
    }

    private void inLog(SegmentLogReader log) throws IOException {
        EntryReader entry = new EntryReader();
        Args args = new Args();
        for (@Nullable LogRecord record = log.next(); record != null; record = log.next()) {
            if (record.type() == RecordType.DATA) {
                entry.wrap(record.payload(), 0, record.payload().length);
                while (entry.next(args)) {
                    ofCommand(args);
                }
            }
        }
    }

    private void ofCommand(Args args) {
        Command command = Commands.TABLE.find(args);
        if (command == null) {
            return;
        }
        hasMigrated |= command.requires() == Feature.SLOT_MIGRATION;
        if (!Transaction.isOne(command.spec())) {
            ofKeys(command.spec(), args);
            return;
        }
        Transaction transaction = new Transaction();
        Args part = new Args();
        if (transaction.open(RequestBytes.copy(args), databases)) {
            while (transaction.next(part)) {
                Command inside = Transaction.find(Commands.TABLE, part, false);
                if (inside != null) {
                    ofKeys(inside.spec(), part);
                }
            }
        }
    }

    private void ofKeys(CommandSpec spec, Args args) {
        BitSet found = new BitSet();
        if (KeyPositions.find(spec, args, found::set) != KeyPositions.MALFORMED) {
            found.stream().forEach(key -> slots.set(Slots.slot(args, key)));
        }
    }
}

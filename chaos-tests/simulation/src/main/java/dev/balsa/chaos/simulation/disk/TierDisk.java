package dev.balsa.chaos.simulation.disk;

import dev.balsa.chaos.simulation.runtime.Fiber;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.node.engine.tier.RecordId;
import dev.balsa.node.engine.tier.RecordStore;
import dev.balsa.node.tier.RecordFiles;
import dev.balsa.node.tier.RocksRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The device that holds the disk tier of a machine. It replaces RocksDB, and keeps the records in memory. */
public final class TierDisk {
    private static final long STALL_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final long accessNanos;
    private final SplittableRandom random;
    private Records records = new Records();
    private int stalls;
    private int writeFailures;
    private long written;
    private long read;

    private record Key(int store, long serial) {}

    /** @param accessNanos the mean duration of a read or a write */
    public TierDisk(Machine machine, long accessNanos) {
        this.accessNanos = accessNanos;
        this.random = machine.scheduler().random().split();
        machine.attach(this);
    }

    /** The substitute for {@link RocksRecords#open}. */
    public static RecordFiles open(Path directory, long bufferBytes) {
        Machine machine = SimulatedProcess.current().machine();
        TierDisk disk = Objects.requireNonNull(machine.device(TierDisk.class), "the machine has no disk for a tier");
        disk.access();
        disk.records = disk.new Records();
        return disk.records;
    }

    /** Returns the number of records that all processes of the machine have written. */
    public long written() {
        return written;
    }

    /** Returns the number of records that they have read back, without the scans of snapshots and digests. */
    public long read() {
        return read;
    }

    /** Blocks all reads and writes. Returns the action that ends this. */
    public Runnable stall() {
        stalls++;
        return () -> stalls--;
    }

    /** Makes all writes fail. Returns the action that ends this. */
    public Runnable failWrites() {
        writeFailures++;
        return () -> writeFailures--;
    }

    /** Drops, truncates or flips a bit in a share of the records of the running process. */
    public void damage(Random choice, double share) {
        for (Key key : List.copyOf(records.all.keySet())) {
            if (choice.nextDouble() < share) {
                records.all.compute(key, (_, record) -> damaged(Objects.requireNonNull(record), choice));
            }
        }
    }

    private static byte @Nullable [] damaged(byte[] record, Random choice) {
        int kind = choice.nextInt(3);
        if (kind == 0 || record.length == 0) {
            return null;
        }
        int at = choice.nextInt(record.length);
        if (kind == 1) {
            return Arrays.copyOf(record, at);
        }
        byte[] flipped = record.clone();
        flipped[at] ^= (byte) (1 << choice.nextInt(Byte.SIZE));
        return flipped;
    }

    private void access() {
        boolean _ = Fiber.awaitUninterruptibly(() -> false, random.nextLong(2 * accessNanos));
        awaitMoving();
    }

    private void awaitMoving() {
        while (stalls > 0) {
            boolean _ = Fiber.awaitUninterruptibly(() -> false, STALL_POLL_NANOS);
        }
    }

    /** The files of one process. */
    private final class Records implements RecordFiles {
        private final SortedMap<Key, byte[]> all =
                new TreeMap<>(Comparator.comparingInt(Key::store).thenComparingLong(Key::serial));
        private boolean closed;

        private void requireOpen() throws IOException {
            if (closed) {
                throw new IOException("the disk tier is closed");
            }
        }

        @Override
        public void write(List<Change> changes) throws IOException {
            access();
            requireOpen();
            if (writeFailures > 0) {
                throw new IOException("Input/output error");
            }
            for (Change change : changes) {
                switch (change) {
                    case Change.Put(int store, RecordId id, byte[] record) -> put(new Key(store, id.serial()), record);
                    case Change.Delete(int store, RecordId id) -> all.remove(new Key(store, id.serial()));
                    case Change.DeleteAll(int store) ->
                        all.subMap(new Key(store, 0), new Key(store + 1, 0)).clear();
                }
            }
        }

        /** The deletions of RocksDB are undefined for a key that was written twice. */
        private void put(Key key, byte[] record) {
            written++;
            if (all.put(key, record.clone()) != null) {
                Violation.report(SimulatedProcess.current().name() + " writes a record of the disk tier twice");
            }
        }

        @Override
        public byte @Nullable [] get(int store, RecordId id) throws IOException {
            access();
            byte[] record = find(store, id);
            read += record == null ? 0 : 1;
            return record;
        }

        private byte @Nullable [] find(int store, RecordId id) throws IOException {
            requireOpen();
            byte[] record = all.get(new Key(store, id.serial()));
            return record == null ? null : record.clone();
        }

        /** A scan reads ahead, so that it waits only for a stalled disk. */
        @Override
        public RecordStore.Scan scan(int store) {
            return id -> {
                awaitMoving();
                return find(store, id);
            };
        }

        @Override
        public long diskBytes() {
            return all.values().stream().mapToLong(record -> record.length).sum();
        }

        @Override
        public void compact() {}

        @Override
        public void close() {
            closed = true;
        }
    }
}

package dev.balsa.chaos.simulation.consensus;

import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.StateMachine;
import dev.balsa.raft.log.DiskSync;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A state machine whose state is a hash of all its entries, so that a wrong snapshot or replay cannot cancel out. */
final class Ledger implements StateMachine {
    private static final String FILE = "ledger";
    private static final int PADDING_BYTES_MAX = 100_000;

    private final Proposals proposals;
    /** The hash after each entry, which all replicas of the group share. */
    private final NavigableMap<Long, Long> hashes;

    private final Random random;
    private final Consumer<Throwable> onFailure;
    private long index;
    private long hash;
    private long stalledUntilNanos = System.nanoTime();

    Ledger(Proposals proposals, NavigableMap<Long, Long> hashes, Random random, Consumer<Throwable> onFailure) {
        this.proposals = proposals;
        this.hashes = hashes;
        this.random = random;
        this.onFailure = onFailure;
    }

    long index() {
        return index;
    }

    /** Makes {@link #apply} block. Must be called in the ledger's process. */
    void stall(int millis) {
        stalledUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Override
    public boolean hasCapacity(int entries, long bytes) {
        return !isBehind();
    }

    @Override
    public boolean isBehind() {
        return stalledUntilNanos - System.nanoTime() > 0;
    }

    @Override
    public void apply(long entry, long term, ByteBuffer data, @Nullable Proposal proposal) {
        long id = data.getLong();
        index = entry;
        hash = hash * 31 + id;
        if (hashes.computeIfAbsent(entry, _ -> hash) != hash) {
            Violation.report("the state after entry " + entry + " differs between two replicas");
        }
        proposals.applied(id, entry, proposal);
        if (isBehind()) {
            LockSupport.parkNanos(stalledUntilNanos - System.nanoTime());
        }
    }

    @Override
    public void save(Path directory, SnapshotDone done) {
        byte[] content = ByteBuffer.allocate(2 * Long.BYTES + random.nextInt(PADDING_BYTES_MAX))
                .putLong(index)
                .putLong(hash)
                .array();
        Thread _ = SimulatedProcess.current().spawn(() -> {
            try {
                DiskSync.file(Files.write(directory.resolve(FILE), content));
                done.saved(List.of(FILE));
            } catch (IOException e) {
                done.failed(e);
            }
        });
    }

    @Override
    public boolean load(Path directory, long lastIndex, long lastTerm) {
        try {
            ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(directory.resolve(FILE)));
            index = content.getLong();
            hash = content.getLong();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        // After a recovery, the hashes of the entries before the survivor's snapshot may be unknown.
        if (index > lastIndex
                || !hashes.subMap(index, false, lastIndex, true).isEmpty()
                || hashes.getOrDefault(index, hash) != hash) {
            Violation.report("a snapshot does not hold the state at its index " + lastIndex);
        }
        return true;
    }

    @Override
    public void leaderStart(long term) {}

    @Override
    public void leaderStop(RaftFailure reason) {}

    @Override
    public void following(String leader, long term) {}

    @Override
    public void failed(Throwable cause) {
        onFailure.accept(cause);
    }
}

package dev.balsa.node.archiving;

import dev.balsa.node.backup.origin.BackupPeer;
import dev.balsa.node.psync.FullCopy;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.state.SlotStates;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A view of a replica for a full backup. It is saved to a local file first, so that a slow destination keeps neither
 * old values in memory nor the replica from taking snapshots. Thread-safe.
 */
final class SavedView {
    private static final int READ_BYTES = 256 << 10;
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration SAVED_TIMEOUT = Duration.ofMinutes(5);

    private final Replica replica;
    private final LongSupplier onOpen;
    private CompletableFuture<Replica.View> view = new CompletableFuture<>();
    private @Nullable CompletableFuture<FullCopy> file;
    private boolean closed;
    private volatile long index;
    private volatile boolean pins = true;
    private volatile long usedNanos = System.nanoTime();

    /** @param onOpen runs on the group's loop, atomically with the creation of the view, and returns its index */
    SavedView(Replica replica, LongSupplier onOpen) {
        this.replica = replica;
        this.onOpen = onOpen;
    }

    BackupPeer.View open(long id) throws IOException {
        byte[] slots = Futures.await(begin()).state().section(SlotStates.FIELD);
        return new BackupPeer.View(id, index, ByteBuffer.wrap(slots));
    }

    private synchronized CompletableFuture<Replica.View> begin() throws IOException {
        requireOpen();
        view = replica.view(() -> index = onOpen.getAsLong());
        return view;
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("the copy of group " + replica.id() + " is closed");
        }
    }

    long pinned(int group) {
        return pins && replica.id() == group ? index : Long.MAX_VALUE;
    }

    synchronized boolean isAbandoned() {
        return System.nanoTime() - usedNanos > (file == null ? OPEN_TIMEOUT : SAVED_TIMEOUT).toNanos();
    }

    synchronized long save(FullCopy.Place place, Executor executor) throws IOException {
        requireOpen();
        usedNanos = System.nanoTime();
        if (file == null) {
            file = view.thenApplyAsync(
                    open -> {
                        try {
                            return FullCopy.write(open, place);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e.getMessage(), e);
                        }
                    },
                    executor);
        }
        return file.isDone() ? Futures.await(file).length() : -1;
    }

    byte[] read(long offset) throws IOException {
        CompletableFuture<FullCopy> saved;
        synchronized (this) {
            saved = file;
        }
        if (saved == null) {
            throw new IOException("the view has not been saved");
        }
        pins = false;
        usedNanos = System.nanoTime();
        byte[] bytes = new byte[READ_BYTES];
        int count =
                Futures.await(saved).read(offset, Unpooled.wrappedBuffer(bytes).clear(), bytes.length, false);
        return count == bytes.length ? bytes : Arrays.copyOf(bytes, count);
    }

    synchronized void close() {
        closed = true;
        var _ = file == null ? view.thenAccept(Replica.View::close) : file.thenAccept(FullCopy::release);
    }
}

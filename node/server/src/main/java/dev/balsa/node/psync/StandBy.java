package dev.balsa.node.psync;

import java.util.ArrayDeque;

/**
 * Retains the last minute of the stream, so that this node can continue the backup log if the node that writes it
 * fails. Thread-safe (synchronized).
 */
final class StandBy implements StreamReader {
    private static final int SECONDS = 60;
    private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 32;

    private final ReplicationBacklog stream;
    private final ArrayDeque<Long> ends = new ArrayDeque<>();
    private volatile long position;
    private volatile boolean open = true;

    StandBy(ReplicationBacklog stream) {
        this.stream = stream;
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public synchronized void startsAt(long place) {
        ends.clear();
        position = place;
    }

    @Override
    public void tick(long timeoutNanos) {
        long end = stream.end();
        synchronized (this) {
            ends.add(end);
            if (ends.size() > SECONDS) {
                position = Math.max(position, ends.remove());
            }
        }
    }

    /** Retains less data instead of being disconnected. */
    @Override
    public synchronized boolean isTooFarBehind(long unread) {
        position += Math.max(0, unread - BYTES_MAX);
        return false;
    }

    @Override
    public boolean needsSnapshotOnly() {
        return false;
    }

    @Override
    public boolean takesChanges() {
        return true;
    }

    @Override
    public boolean needsRecoveryPoints() {
        return false;
    }

    @Override
    public void begin(FullCopy of, String id) {
        of.release();
    }

    @Override
    public void resume(String id) {}

    @Override
    public void defer(String why) {
        open = false;
    }

    @Override
    public void cut(String why) {
        open = false;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public boolean mayReturn() {
        return false;
    }

    @Override
    public void wake() {}

    @Override
    public String toString() {
        return "the local backup standby";
    }
}

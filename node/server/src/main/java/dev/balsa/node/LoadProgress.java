package dev.balsa.node;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.replica.Replica;
import dev.balsa.proxy.connection.LoadingPorts;
import dev.balsa.proxy.tls.Tls;
import dev.balsa.raft.GroupStatus;
import io.netty.channel.EventLoopGroup;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows how far a node has read its data: in the log, and during its start also to clients. Thread-safe. */
final class LoadProgress {
    private static final Logger LOG = LoggerFactory.getLogger(LoadProgress.class);
    /** Less is loaded before a client would ask twice. */
    private static final long NOTICEABLE_BYTES = 4 << 20;

    private static final long LONG_LOG_BYTES = 32 << 20;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final NodeConfig config;
    private final EventLoopGroup loops;
    private final Tls tls;
    private @Nullable LoadingPorts ports;
    private boolean started;
    private long reportedNanos = System.nanoTime();
    private volatile double percent;

    LoadProgress(NodeConfig config, EventLoopGroup loops, Tls tls) {
        this.config = config;
        this.loops = loops;
        this.tls = tls;
    }

    void read(Path file, long bytes) {
        if (bytes >= NOTICEABLE_BYTES) {
            openPorts();
            report("reading " + file, bytes, file.toFile().length());
        }
    }

    synchronized void report(String step, long done, long total) {
        percent = 100.0 * done / Math.max(done, total);
        if (System.nanoTime() - reportedNanos >= REPORT_NANOS) {
            reportedNanos = System.nanoTime();
            LOG.info("{}: {} %", step, (int) percent);
        }
    }

    /**
     * Waits while the only replica of a group replays a long log, because no other node can serve its clients. A script
     * that does not end, or a replay that does not advance, needs the real ports.
     */
    void awaitReplay(Replica replica, BooleanSupplier stopped) {
        GroupStatus start = replica.raft().status();
        long applied = start.appliedIndex();
        long advancedNanos = System.nanoTime();
        while (start.logBytes() >= LONG_LOG_BYTES
                && (applied < start.lastIndex() || replica.isBehind())
                && System.nanoTime() - advancedNanos < STALLED_NANOS
                && !replica.backend().isBusy()
                && !stopped.getAsBoolean()) {
            openPorts();
            LockSupport.parkNanos(POLL_NANOS);
            long before = applied;
            applied = replica.raft().status().appliedIndex();
            advancedNanos = applied > before ? System.nanoTime() : advancedNanos;
            report(
                    "replaying the log of group " + Replica.name(replica.id()),
                    applied - start.snapshotIndex(),
                    start.lastIndex() - start.snapshotIndex());
        }
    }

    private synchronized void openPorts() {
        if (ports == null && !started) {
            ports = new LoadingPorts(loops, () -> percent);
            if (config.port() != 0) {
                ports.open(config.bind(), config.port(), null);
            }
            if (config.tlsPort() != 0) {
                ports.open(config.bind(), config.tlsPort(), tls.accepting(Tls.Port.CLIENTS));
            }
        }
    }

    /** Releases the client ports for good. */
    synchronized void endStart() {
        started = true;
        if (ports != null) {
            ports.close();
            ports = null;
        }
    }
}

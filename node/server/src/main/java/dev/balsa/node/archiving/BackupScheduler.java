package dev.balsa.node.archiving;

import dev.balsa.node.admin.AdminRow;
import dev.balsa.node.backup.Archive;
import dev.balsa.node.backup.BackupStatus;
import dev.balsa.node.backup.ContinuousBackup;
import dev.balsa.node.backup.Times;
import dev.balsa.node.backup.origin.ClusterOrigin;
import dev.balsa.node.backup.store.Stores;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proxy.config.Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the backups that the directives configure, if this node is the cluster's backup writer. Thread-safe. */
public final class BackupScheduler implements AutoCloseable {
    /** A new writer must mark its first recovery point soon after its election. */
    public static final int TICK_MILLIS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);
    private static final List<String> DIRECTIVES =
            List.of("backup-to", "backup-every", "backup-retention", "backup-log", "backup-key-file");
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final Duration MARK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration MARK_RETRY = Duration.ofMillis(200);
    /** Longer than an election, during which no cut is possible. */
    private static final Duration MARK_TIMEOUT = Duration.ofSeconds(10);

    private final NodeCluster cluster;
    private final LocalPeer local;
    private final BackupElection election;
    private final Map<String, String> wanted = new ConcurrentHashMap<>();
    private volatile @Nullable Term term;
    private volatile String vacancy = "";
    private boolean closed;

    public BackupScheduler(Settings settings, NodeCluster cluster, LocalPeer local, BackupElection election) {
        this.cluster = cluster;
        this.local = local;
        this.election = election;
        for (String name : DIRECTIVES) {
            settings.onChange(name, value -> {
                String problem = name.equals("backup-to") ? Stores.problem(value) : null;
                if (problem == null) {
                    wanted.put(name, value);
                }
                return problem;
            });
        }
    }

    public AdminRow row() {
        return new AdminRow(InternalCommand.ARCHIVE, call -> RemotePeer.serve(call, local, cluster::users));
    }

    /** Starts or stops the backups as needed. */
    public synchronized void reconcile() {
        Map<String, String> directives = Map.copyOf(wanted);
        boolean configured =
                !closed && !directives.getOrDefault("backup-to", "").isEmpty();
        boolean writes = configured && election.isWriter();
        local.reconcile(group -> writes || !cluster.isEverywhere(group));
        String absent = configured ? election.vacancy() : "";
        if (!absent.isEmpty() && !absent.equals(vacancy)) {
            LOG.warn("backups are not running: {}", absent);
        }
        vacancy = absent;
        Term current = term;
        if (current != null && !(writes && current.directives.equals(directives))) {
            stop();
        }
        if (writes && term == null) {
            Term next = new Term(directives);
            term = next;
            next.start();
        }
    }

    public BackupStatus status() {
        Term current = term;
        return current == null ? BackupStatus.failing("", vacancy) : current.status();
    }

    /** Returns the size of the changes that this node keeps until they are archived. */
    public long bufferedBytes() {
        return local.bufferedBytes();
    }

    /** Starts a backup immediately. Returns false if one is in progress or this node is not the writer. */
    public boolean copyNow() {
        Term current = term;
        ContinuousBackup backup = current == null ? null : current.backup;
        return backup != null && backup.copyNow();
    }

    private void stop() {
        Term current = term;
        term = null;
        if (current != null) {
            current.threads.forEach(Thread::interrupt);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        stop();
    }

    /** The time for which this node is the writer with the same directives. */
    private final class Term {
        private final Map<String, String> directives;
        private final ClusterOrigin origin = new ClusterOrigin(cluster, local.marks());
        private List<Thread> threads = List.of();
        private volatile @Nullable ContinuousBackup backup;
        private volatile String startError = "";
        private volatile String markError = "";

        Term(Map<String, String> directives) {
            this.directives = directives;
        }

        void start() {
            threads = List.of(
                    Thread.ofPlatform().daemon().name("balsa-backups").start(this::write),
                    Thread.ofPlatform().daemon().name("balsa-recovery-points").start(this::mark));
        }

        private String value(String name) {
            return directives.getOrDefault(name, "");
        }

        BackupStatus status() {
            ContinuousBackup running = backup;
            return running == null
                    ? BackupStatus.failing(value("backup-to"), startError)
                    : running.status().orError(markError);
        }

        private void write() {
            LOG.info("started writing backups to {}", value("backup-to"));
            try {
                ContinuousBackup created;
                while ((created = create()) == null) {
                    Thread.sleep(RETRY);
                }
                backup = created;
                created.run();
            } catch (InterruptedException _) {
                LOG.info("stopped writing backups to {}", value("backup-to"));
            }
        }

        private @Nullable ContinuousBackup create() {
            try {
                String keep = value("backup-retention");
                return new ContinuousBackup(
                        origin,
                        new Archive(Stores.at(value("backup-to"), value("backup-key-file"))),
                        new ContinuousBackup.Plan(
                                Times.of(value("backup-every")),
                                keep.isEmpty() ? null : Times.of(keep),
                                value("backup-log").equals("yes")),
                        ContinuousBackup.Environment.of(
                                line -> LOG.info("backups: {}", line), line -> LOG.warn("backups: {}", line)));
            } catch (RuntimeException | Error e) {
                startError = report(e, startError);
                return null;
            }
        }

        private void mark() {
            long markedNanos = System.nanoTime();
            while (value("backup-log").equals("yes") && !Thread.currentThread().isInterrupted()) {
                try {
                    var _ = origin.mark();
                    markedNanos = System.nanoTime();
                    markError = "";
                    Thread.sleep(MARK_INTERVAL);
                } catch (IOException | RuntimeException e) {
                    boolean overdue = System.nanoTime() - markedNanos > MARK_TIMEOUT.toNanos();
                    markError = overdue ? report(e, markError) : "";
                    LockSupport.parkNanos((overdue ? MARK_INTERVAL : MARK_RETRY).toNanos());
                } catch (InterruptedException _) {
                    return;
                }
            }
        }

        private static String report(Throwable failure, String reported) {
            String reason = ContinuousBackup.reason(failure);
            if (!reason.equals(reported)) {
                LOG.warn("backups failed, will retry: {}", reason);
            }
            return reason;
        }
    }
}

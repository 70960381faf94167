package dev.balsa.node.backup;

import dev.balsa.proto.error.UserError;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.task.BackgroundFailures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the backups that the directives configure, if this node is the cluster's backup writer. Thread-safe
 * (synchronized).
 */
public final class BackupScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);
    private static final List<String> DIRECTIVES =
            List.of("backup-to", "backup-every", "backup-retention", "backup-log", "backup-key-file");
    private static final Duration AGAIN = Duration.ofMinutes(1);

    private final Origin origin;
    private final BooleanSupplier turn;
    private final Supplier<String> vacancy;
    private final Path spool;
    private final Map<String, String> wanted = new HashMap<>();
    private Map<String, String> done = Map.of();
    private volatile boolean standby;
    private volatile String vacant = "";
    private @Nullable Thread thread;
    private volatile @Nullable ContinuousBackup backup;
    private volatile ContinuousBackup.Stats without = ContinuousBackup.Stats.NONE;

    /**
     * @param turn whether this node is the backup writer
     * @param vacancy why no node can write backups, if this node is responsible for reporting that; else empty
     * @param spool the directory that buffers changes while the destination is unavailable
     */
    public BackupScheduler(
            Settings settings, Origin origin, BooleanSupplier turn, Supplier<String> vacancy, Path spool) {
        this.vacancy = vacancy;
        this.origin = origin;
        this.turn = turn;
        this.spool = spool;
        for (String name : DIRECTIVES) {
            settings.onChange(name, value -> {
                String problem = name.equals("backup-to") ? Stores.problem(value) : null;
                if (problem == null) {
                    want(name, value);
                }
                return problem;
            });
        }
        settings.follow("backup-standby", value -> standby = value.equals("yes"));
    }

    private synchronized void want(String name, String value) {
        wanted.put(name, value);
    }

    /** Starts or stops the backups as needed. Called every second. */
    public synchronized void reconcile() {
        Map<String, String> now = turn.getAsBoolean() && isConfigured() ? Map.copyOf(wanted) : Map.of();
        origin.standBy(standby
                && isConfigured()
                && wanted.getOrDefault("backup-log", "").equals("yes"));
        String absent = isConfigured() ? vacancy.get() : "";
        if (!absent.isEmpty() && !absent.equals(vacant)) {
            LOG.warn("backups are not running: {}", absent);
        }
        vacant = absent;
        if (!now.equals(done)) {
            close();
            done = now;
            if (!now.isEmpty()) {
                thread = Thread.ofPlatform().daemon().name("balsa-backups").start(() -> keep(now));
            }
        }
    }

    private void keep(Map<String, String> plan) {
        String place = plan.getOrDefault("backup-to", "");
        String keep = plan.getOrDefault("backup-retention", "");
        LOG.info("started writing backups to {}", place);
        try {
            while (true) {
                try {
                    Archive archive = new Archive(Stores.at(place, plan.getOrDefault("backup-key-file", "")));
                    ContinuousBackup now = new ContinuousBackup(
                            origin,
                            archive,
                            new ContinuousBackup.Plan(
                                    Times.of(plan.getOrDefault("backup-every", "")),
                                    keep.isEmpty() ? null : Times.of(keep),
                                    plan.getOrDefault("backup-log", "").equals("yes"),
                                    spool),
                            line -> LOG.info("backups: {}", line),
                            line -> LOG.warn("backups: {}", line));
                    report(now, ContinuousBackup.Stats.NONE);
                    now.run();
                } catch (IOException | RuntimeException | Error e) {
                    if (!(e instanceof IOException || e instanceof UserError)) {
                        BackgroundFailures.record("backups", e);
                    }
                    String why = ContinuousBackup.reason(e);
                    LOG.warn("backups failed, will retry in a minute: {}", why);
                    report(null, new ContinuousBackup.Stats(place, List.of(), 0, false, why));
                }
                Thread.sleep(AGAIN);
            }
        } catch (InterruptedException e) {
            LOG.info("stopped writing backups to {}", place);
        }
    }

    /** Publishes the status. Reports from a thread that has been stopped are ignored. */
    private synchronized void report(@Nullable ContinuousBackup now, ContinuousBackup.Stats otherwise) {
        if (thread == Thread.currentThread()) {
            backup = now;
            without = otherwise;
        }
    }

    public ContinuousBackup.Stats stats() {
        ContinuousBackup now = backup;
        String absent = vacant;
        return now != null
                ? now.stats()
                : absent.isEmpty() ? without : new ContinuousBackup.Stats("", List.of(), 0, false, absent);
    }

    private boolean isConfigured() {
        return !wanted.getOrDefault("backup-to", "").isEmpty();
    }

    /** Starts a backup immediately. Returns false if one is in progress or this node is not the writer. */
    public boolean copyNow() {
        ContinuousBackup now = backup;
        return now != null && now.copyNow();
    }

    @Override
    public synchronized void close() {
        Thread running = thread;
        if (running != null) {
            running.interrupt();
            thread = null;
            backup = null;
            without = ContinuousBackup.Stats.NONE;
        }
    }
}

package dev.balsa.node.backup;

import dev.balsa.node.backup.store.DamagedException;
import dev.balsa.node.backup.store.WrongKeyError;
import dev.balsa.node.client.IoErrors;
import dev.balsa.proto.error.UserError;
import dev.balsa.proxy.task.BackgroundFailures;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes periodic full backups and archives every change that follows them. All its state can be read from the
 * destination, so another node can take over at any time.
 *
 * <p>It has two activities, so that a long backup does not delay the log: {@link #archiveChanges} and {@link #maintain}.
 */
public final class ContinuousBackup {
    private static final Duration TICK = Duration.ofMillis(500);
    private static final int RETRY_SECONDS_MIN = 5;
    private static final int RETRY_SECONDS_MAX = 60;
    private static final Duration REVIEW_INTERVAL = Duration.ofMinutes(15);
    private static final Duration GAP_REPORTED_FOR = Duration.ofHours(1);
    /** A backup gets no log if the log has caught up this many times without passing its mark. */
    private static final int ANCHOR_ROUNDS_MAX = 20;

    private final Origin origin;
    private final Archive archive;
    private final Plan plan;
    private final Environment environment;
    private final Map<Task, String> errors = new ConcurrentSkipListMap<>();
    private final AtomicLong caughtUp = new AtomicLong();
    private volatile @Nullable Catalog catalog;
    private volatile @Nullable LogWriter log;
    /** Why the log needs a new full backup, until it has one. */
    private volatile String gap = "";

    private volatile boolean requested;
    private volatile boolean copying;
    private volatile @Nullable Unpublished unpublished;
    /** A writer whose log the catalog does not reach. */
    private volatile @Nullable LogWriter unreachable;

    // Owned by archiveChanges.
    private @Nullable Point brokenAt;
    private String brokenBy = "";
    private Pause logPause = Pause.NONE;

    // Owned by maintain.
    private Pause copyPause = Pause.NONE;
    private Pause reviewPause = Pause.NONE;
    private boolean pruneDue;
    private @Nullable Point merged;

    /**
     * The backup policy.
     *
     * @param every the interval between full backups
     * @param keep the retention period; null = unlimited
     * @param log whether every change is archived too
     */
    public record Plan(Duration every, @Nullable Duration keep, boolean log) {}

    /** @param out receives progress messages */
    public record Environment(
            InstantSource clock, RandomGenerator random, Consumer<String> out, Consumer<String> warnings) {
        public static Environment of(Consumer<String> out, Consumer<String> warnings) {
            return new Environment(() -> Instant.now(), new Random(new SecureRandom().nextLong()), out, warnings);
        }
    }

    private enum Task {
        COPY("no backup: "),
        LOG(""),
        REVIEW("the destination cannot be maintained: "),
        PRUNE("old backups cannot be pruned: ");

        private final String prefix;

        Task(String prefix) {
            this.prefix = prefix;
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    /** A wait that also ends if the clock is set back. */
    private record Pause(Instant from, Duration length) {
        static final Pause NONE = new Pause(Instant.EPOCH, Duration.ZERO);

        boolean isOver(Instant now) {
            return Duration.between(from, now).abs().compareTo(length) >= 0;
        }
    }

    /** A backup that waits until {@code log} has stored its mark. */
    private record Unpublished(
            BackupRun.Draft draft, @Nullable LogWriter log, long sinceRound) {}

    public ContinuousBackup(Origin origin, Archive archive, Plan plan, Environment environment) {
        this.origin = origin;
        this.archive = archive;
        this.plan = plan;
        this.environment = environment;
    }

    /** Fails if the store is unreachable, which at the start suggests a wrong address. */
    public void checkDestination() throws IOException {
        var _ = archive.read();
    }

    /** Runs until the thread is interrupted. */
    public void run() throws InterruptedException {
        Thread maintenance = Thread.ofPlatform().daemon().name("balsa-backup").start(() -> {
            try {
                repeat(this::maintain);
            } catch (InterruptedException _) {
                // The backups have stopped.
            }
        });
        try {
            repeat(this::archiveChanges);
        } finally {
            maintenance.interrupt();
        }
    }

    private static void repeat(Runnable activity) throws InterruptedException {
        while (true) {
            activity.run();
            Thread.sleep(TICK);
        }
    }

    public BackupStatus status() {
        Catalog known = Objects.requireNonNullElse(catalog, Catalog.EMPTY);
        LogWriter writer = log;
        Optional<Catalog.Entry> current = writer == null ? Optional.empty() : entryOf(known, writer);
        List<Period> periods = new ArrayList<>(known.periods());
        Instant logged = known.newest(entry -> entry.anchor() != null && plan.log())
                .map(Catalog.Entry::end)
                .orElse(Instant.EPOCH);
        if (writer != null && current.isPresent()) {
            writer.periodsAfter(current.get().end()).forEach(period -> period.appendTo(periods));
            logged = writer.archivedUntil();
        }
        Instant now = now();
        String recentGap = known.backups().reversed().stream()
                .takeWhile(backup -> !new Pause(backup.recoveryPoint(), GAP_REPORTED_FOR).isOver(now))
                .map(backup -> backup.lineage().gap())
                .filter(reason -> !reason.isEmpty())
                .findFirst()
                .orElse("");
        return new BackupStatus(
                archive.toString(),
                known.backups(),
                periods,
                logged.toEpochMilli(),
                copying,
                Stream.concat(
                                errors.values().stream(),
                                known.unreadable().values().stream().limit(1))
                        .collect(Collectors.joining("; ")),
                gap.isEmpty() ? recentGap : gap);
    }

    /** Starts the next backup immediately. Returns false if one is in progress. */
    public boolean copyNow() {
        boolean idle = !copying;
        if (idle) {
            requested = true;
        }
        return idle;
    }

    private Instant now() {
        return environment.clock.instant();
    }

    private static Optional<Catalog.Entry> entryOf(Catalog known, LogWriter writer) {
        String timeline = writer.head().timeline();
        return known.newest(
                entry -> entry.anchor() != null && entry.anchor().timeline().equals(timeline));
    }

    /** Records the outcome of a step in the status, and returns whether it succeeded. */
    private boolean attempt(Task task, Step step) {
        try {
            step.run();
            errors.remove(task);
            return true;
        } catch (IOException | RuntimeException | Error e) {
            String error = task.prefix + reason(e);
            if (!error.equals(errors.put(task, error))
                    && !Thread.currentThread().isInterrupted()) {
                environment.warnings.accept("failed     " + error);
                if (!(e instanceof IOException || e instanceof UserError)) {
                    BackgroundFailures.record("backups", e);
                }
            }
            return false;
        }
    }

    public static String reason(Throwable e) {
        return e instanceof IOException io
                ? IoErrors.reason(io)
                : e instanceof UserError ? String.valueOf(e.getMessage()) : e.toString();
    }

    // -- the change log ---------------------------------------------------------------------------------------------

    /** Stores the segments that are due. */
    void archiveChanges() {
        if (logPause.isOver(now()) && !attempt(Task.LOG, this::followLog)) {
            // Opening the log takes many requests.
            logPause = new Pause(now(), Duration.ofSeconds(log == null ? RETRY_SECONDS_MIN : 1));
        }
    }

    private void followLog() throws IOException {
        LogWriter writer = log;
        if (catalog == null || plan.log() && (writer == null || writer.equals(unreachable))) {
            log = null;
            Catalog known = archive.readAs(origin.owner());
            catalog = known;
            writer = plan.log() ? open(known) : null;
            log = writer;
        }
        if (writer == null) {
            return;
        }
        try {
            boolean more = true;
            while (more && !Thread.currentThread().isInterrupted()) {
                more = writer.append(now(), unpublished != null);
            }
            caughtUp.incrementAndGet();
        } catch (GapException e) {
            // The catalog is read first: a predecessor may have stored and released the changes at the last moment.
            brokenAt = writer.head();
            brokenBy = String.valueOf(e.getMessage());
            log = null;
        }
    }

    private LogWriter open(Catalog known) throws IOException {
        Optional<Catalog.Entry> newest = known.newest(entry -> entry.anchor() != null);
        if (newest.isPresent()) {
            Point head = archive.route(known, newest.get()).end();
            String obstacle = head.equals(brokenAt) ? brokenBy : newest.get().missing();
            if (obstacle.isEmpty()) {
                try {
                    LogWriter resumed = LogWriter.resume(origin, archive.store(), head, now(), environment.random);
                    environment.out.accept("following  the log continues after " + head.time());
                    return resumed;
                } catch (DamagedException | WrongKeyError e) {
                    obstacle = String.valueOf(e.getMessage());
                }
            }
            reportGap("the change log ends at " + head.time() + ": " + obstacle);
        }
        return LogWriter.start(origin, archive.store(), now(), environment.random);
    }

    private void reportGap(String reason) {
        if (!reason.equals(gap)) {
            environment.warnings.accept("gap        " + reason);
        }
        gap = reason;
    }

    // -- full backups, merging and pruning --------------------------------------------------------------------------

    /** Takes a full backup if one is due, and keeps the destination in order. */
    void maintain() {
        LogWriter writer = log;
        Catalog known = catalog;
        if (known == null || plan.log() && writer == null) {
            return;
        }
        Instant begun = now();
        if (copyPause.isOver(begun)
                && (unpublished != null || isCopyDue(known, writer))
                && !attempt(Task.COPY, () -> copy(writer))) {
            // A quick failure is cheap and often transient, so it is retried sooner.
            long seconds =
                    Math.clamp(2 * Duration.between(begun, now()).toSeconds(), RETRY_SECONDS_MIN, RETRY_SECONDS_MAX);
            copyPause = new Pause(now(), Duration.ofSeconds(seconds));
        }
        copying = unpublished != null;
        if (!copying && reviewPause.isOver(now())) {
            pruneDue = pruneDue && !attempt(Task.PRUNE, this::prune);
            boolean done = attempt(Task.REVIEW, () -> review(writer));
            reviewPause = new Pause(now(), done ? REVIEW_INTERVAL : Duration.ofSeconds(RETRY_SECONDS_MAX));
        }
    }

    /** Backups that were taken by hand do not count if there is a log, because they do not shorten its replay. */
    private boolean isCopyDue(Catalog known, @Nullable LogWriter writer) {
        Optional<Catalog.Entry> last = writer == null ? known.newest() : entryOf(known, writer);
        return requested
                || !gap.isEmpty()
                || last.isEmpty()
                || new Pause(last.get().backup().recoveryPoint(), plan.every()).isOver(now());
    }

    private void copy(@Nullable LogWriter writer) throws IOException {
        Unpublished waiting = unpublished;
        if (waiting == null) {
            copying = true;
            if (writer != null) {
                writer.watch(true);
            }
            waiting = new Unpublished(
                    new BackupRun(archive, now(), environment.random, _ -> {}).write(origin), writer, caughtUp.get());
            unpublished = waiting;
            requested = false;
        }
        LogWriter following = waiting.log;
        boolean current = following != null && following.equals(log);
        Point anchor = following == null ? null : following.pointOf(waiting.draft.mark());
        if (anchor == null && current && caughtUp.get() - waiting.sinceRound < ANCHOR_ROUNDS_MAX) {
            return;
        }
        String closedGap = current ? gap : "";
        Backup backup =
                anchor == null ? waiting.draft.backup() : waiting.draft.backup().anchoredAt(anchor, closedGap);
        BackupRun.publish(archive, backup);
        catalog = archive.read();
        if (anchor != null && gap.equals(closedGap)) {
            gap = "";
        }
        if (following != null) {
            following.watch(false);
        }
        unpublished = null;
        pruneDue = true;
        reviewPause = Pause.NONE;
        environment.out.accept("written    " + backup.id() + ", " + backup.bytes() + " bytes");
        if (anchor == null && current) {
            throw new IOException("the change log has missed the recovery point of " + backup.id());
        }
    }

    private void prune() throws IOException {
        Duration keep = plan.keep();
        if (keep == null) {
            CatalogCache.write(archive.store(), Objects.requireNonNull(catalog).entries());
            return;
        }
        int gone = new Retention(archive, now().minus(keep)).prune(origin.owner());
        if (gone > 0) {
            environment.out.accept("deleted    " + (gone == 1 ? "1 old backup" : gone + " old backups"));
        }
    }

    /** Checks that a restore would reach the end of the log, and merges the directories that are complete. */
    private void review(@Nullable LogWriter writer) throws IOException {
        Point head = writer == null ? null : writer.head();
        Catalog known;
        try {
            known = archive.readAs(origin.owner());
        } catch (UserError refused) {
            unreachable = writer;
            throw refused;
        }
        catalog = known;
        Optional<Catalog.Entry> entry = writer == null ? Optional.empty() : entryOf(known, writer);
        if (head == null || entry.isEmpty()) {
            return;
        }
        Point end = archive.route(known, entry.get()).end();
        if (end.number() < head.number()
                || end.writer() > head.writer()
                        && end.writer() != Objects.requireNonNull(writer).head().writer()) {
            unreachable = writer;
        } else {
            merge(head);
        }
    }

    private void merge(Point head) throws IOException {
        long size = Segment.POINTS_PER_DIRECTORY;
        // A predecessor may have left the last complete directory.
        long first = merged != null && merged.timeline().equals(head.timeline())
                ? merged.number()
                : Math.max(0, head.number() - size);
        if (first / size < head.number() / size && !mayDelete(head)) {
            first = head.number();
        }
        for (long number = first; number / size < head.number() / size; number += size) {
            try {
                SegmentMerge.merge(archive.store(), Segment.directory(head.timeline(), number));
            } catch (DamagedException | WrongKeyError e) {
                reportGap(String.valueOf(e.getMessage()));
            }
        }
        merged = head;
    }

    /** An account may be append-only on purpose. A merge would then only store the log twice. */
    private boolean mayDelete(Point head) throws IOException {
        try {
            archive.store().delete(Segment.directory(head.timeline(), head.number()) + "probe");
            return true;
        } catch (UserError denied) {
            environment.out.accept("unmerged   " + denied.getMessage());
            return false;
        }
    }
}

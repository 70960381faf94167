package dev.balsa.node.backup;

import dev.balsa.node.client.IoErrors;
import dev.balsa.node.source.Spool;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/*
 *     node --- changes ---> spool ---> log segments --------> store        every few seconds
 *          \-- copy ----------------> full backup -----------> store        every few hours, and after a gap in the log
 */

/**
 * Takes periodic full backups and archives every change that follows them. While the store is unavailable, changes
 * accumulate in the spool and clients are not affected. Used by one thread.
 */
public final class ContinuousBackup {
    private static final int AGAIN_MILLIS = 1_000;
    private static final int AGAIN_SECONDS_MIN = 5;
    private static final int AGAIN_SECONDS_MAX = 60;
    private static final int WAIT_MILLIS = 200;
    private static final int BUFFER_BYTES = 256 << 10;

    private final Origin origin;
    private final Archive archive;
    private final Plan plan;
    private final Consumer<String> out;
    private final Consumer<String> warnings;
    private final AtomicBoolean copying = new AtomicBoolean();
    private volatile Instant next = Instant.MIN;
    private volatile List<Backup> backups = List.of();
    private volatile Instant logged = Instant.EPOCH;
    /** Each activity clears only its own error. */
    private volatile String logError = "";

    private volatile String copyError = "";
    private volatile String pruneError = "";
    /** The users last written to the destination; null until they have been read. */
    private @Nullable List<String> users;

    private String stream = "";
    private long place;
    /** A pending joint, written as soon as a segment follows it. */
    private @Nullable LogJoint joint;

    /**
     * The backup policy.
     *
     * @param every the interval between full backups
     * @param keep the retention period; null = unlimited
     * @param log whether every change is archived too
     * @param spool the directory that buffers changes until the store has accepted them
     */
    public record Plan(Duration every, @Nullable Duration keep, boolean log, Path spool) {}

    /**
     * The status of the backups.
     *
     * @param place the destination; empty if this node does not write backups
     * @param backups the existing backups, oldest first
     * @param logMillis the last archived recovery point, in milliseconds since the epoch; 0 = none
     * @param copying whether a backup is in progress
     * @param error the error of the last write attempt; empty if it succeeded
     */
    public record Stats(String place, List<Backup> backups, long logMillis, boolean copying, String error) {
        public static final Stats NONE = new Stats("", List.of(), 0, false, "");

        /** Returns the recovery point of the newest backup in milliseconds since the epoch, or 0 if there is none. */
        public long newestMillis() {
            return backups.isEmpty() ? 0 : backups.getLast().recoveryPoint().toEpochMilli();
        }
    }

    /** @param out receives progress messages */
    public ContinuousBackup(
            Origin origin, Archive archive, Plan plan, Consumer<String> out, Consumer<String> warnings) {
        this.origin = origin;
        this.archive = archive;
        this.plan = plan;
        this.out = out;
        this.warnings = warnings;
    }

    /**
     * Runs until the thread is interrupted.
     *
     * @throws IOException if the store is unreachable at the start, which suggests a wrong address
     */
    public void run() throws IOException, InterruptedException {
        backups = archive.backups();
        if (!backups.isEmpty()) {
            next = backups.getLast().recoveryPoint().plus(plan.every());
        }
        String reported = "";
        while (!Thread.currentThread().isInterrupted()) {
            try {
                if (plan.log()) {
                    followLog();
                } else {
                    copyIfDue();
                }
                reported = "";
            } catch (IOException | UserError e) {
                String what = reason(e);
                logError = what;
                if (!what.equals(reported)) {
                    warnings.accept("broken     " + what + "; will retry");
                }
                reported = what;
            }
            Thread.sleep(AGAIN_MILLIS);
        }
    }

    static String reason(Throwable e) {
        return e instanceof IOException io
                ? IoErrors.reason(io)
                : e instanceof UserError ? String.valueOf(e.getMessage()) : e.toString();
    }

    public Stats stats() {
        String error = Stream.of(copyError, logError, pruneError)
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
        return new Stats(archive.toString(), backups, logged.toEpochMilli(), copying.get(), error);
    }

    /** Starts the next backup immediately. Returns false if one is in progress. */
    public boolean copyNow() {
        boolean idle = !copying.get();
        if (idle) {
            next = Instant.MIN;
        }
        return idle;
    }

    private void followLog() throws IOException, InterruptedException {
        Origin.Changes changes = changes();
        try {
            if (!changes.stream().equals(stream) || changes.from() != place) {
                // The log after a gap needs a new full backup.
                next = Instant.MIN;
                joint = null;
            }
            logError = "";
            stream = changes.stream();
            place = changes.from();
            try (Spool spool = new Spool(plan.spool(), place)) {
                follow(changes, spool);
            }
        } finally {
            changes.close();
        }
    }

    /** Resumes the stream at this node's offset or, initially, at the end of the previous writer's log. */
    private Origin.Changes changes() throws IOException {
        if (stream.isEmpty() && !backups.isEmpty()) {
            Archive.End end = archive.end();
            Origin.Changes next =
                    end.last().isEmpty() || !origin.sharesHistory(end.stream()) ? null : origin.after(end.last());
            if (next != null && next.stream().equals(end.stream())) {
                // This node wrote the end of the log itself, so its own offsets still hold.
                next.close();
                stream = end.stream();
                place = end.place();
            } else if (next != null) {
                stream = next.stream();
                place = next.from();
                joint = new LogJoint(end.stream(), end.place(), Instant.now(), stream, place);
                out.accept("following  resuming the log where another node stopped");
                return next;
            }
        }
        return origin.changes(stream, place);
    }

    private void follow(Origin.Changes changes, Spool spool) throws IOException, InterruptedException {
        Thread reader = Thread.ofPlatform().daemon().name("balsa-changes").start(() -> read(changes, spool));
        Thread speaker = Thread.ofVirtual().start(() -> speak(changes, spool));
        try {
            write(spool);
        } finally {
            changes.close();
            speaker.interrupt();
            reader.join();
        }
    }

    private static void read(Origin.Changes changes, Spool spool) {
        byte[] bytes = new byte[BUFFER_BYTES];
        try {
            while (true) {
                spool.add(bytes, changes.read(bytes));
            }
        } catch (IOException e) {
            spool.end(e);
        } catch (RuntimeException | Error e) {
            spool.end(new IOException("reading the change stream failed: " + e, e));
            throw e;
        }
    }

    private static void speak(Origin.Changes changes, Spool spool) {
        try {
            while (true) {
                changes.acknowledge(spool.end());
                Thread.sleep(AGAIN_MILLIS);
            }
        } catch (IOException | InterruptedException e) {
            // The reader also sees an I/O error, and an interrupt is the normal way to stop.
        }
    }

    /** Never returns normally: it throws when the link breaks. */
    private void write(Spool spool) throws IOException, InterruptedException {
        PieceWriter pieces = new PieceWriter(stream, place);
        byte[] bytes = new byte[BUFFER_BYTES];
        long read = place;
        try {
            while (true) {
                int count = spool.read(read, bytes, 0, WAIT_MILLIS);
                pieces.add(bytes, count);
                read += count;
                if (pieces.isDue()) {
                    put(pieces);
                }
                copyIfDue();
            }
        } catch (IOException e) {
            put(pieces);
            throw e;
        }
    }

    private void put(PieceWriter pieces) throws InterruptedException {
        boolean reported = false;
        while (true) {
            try {
                place = pieces.put(archive.store());
                LogJoint before = joint;
                if (before != null && place > before.from()) {
                    archive.store().put(before.name(), _ -> {});
                    joint = null;
                }
                putUsers(pieces.recoveryPoint());
                logged = pieces.recoveryPoint();
                logError = "";
                return;
            } catch (IOException | UserError e) {
                if (!reported) {
                    warnings.accept("waiting    " + archive + " is not accepting writes: " + reason(e));
                }
                reported = true;
                logError = reason(e);
                Thread.sleep(AGAIN_MILLIS);
            }
        }
    }

    /** Users are not in the change stream, so they are compared whenever a segment is written. */
    private void putUsers(Instant moment) throws IOException {
        List<String> now = moment.isAfter(logged) ? origin.users() : null;
        if (now != null && !now.equals(users)) {
            archive.store().put(new UserVersion(moment).name(), into -> into.write(UserVersion.file(now)));
            users = now;
        }
    }

    private void copyIfDue() {
        if (Instant.now().isAfter(next) && copying.compareAndSet(false, true)) {
            next = Instant.now().plus(plan.every());
            Thread.ofPlatform().daemon().name("balsa-backup").start(this::copy);
        }
    }

    private void copy() {
        Instant begun = Instant.now();
        try {
            Backup backup = BackupRun.run(origin, archive, _ -> {});
            backups = Stream.concat(backups.stream(), Stream.of(backup)).toList();
            copyError = "";
            out.accept("written    " + backup.id() + ", " + backup.bytes() + " bytes");
            prune();
        } catch (IOException | RuntimeException | Error e) {
            copyError = reason(e);
            // A quick failure, such as during a slot migration, is cheap and often transient, so it is retried sooner.
            long pause = Math.clamp(
                    2 * Duration.between(begun, Instant.now()).toSeconds(), AGAIN_SECONDS_MIN, AGAIN_SECONDS_MAX);
            warnings.accept("failed     no backup: " + reason(e) + "; will retry in " + pause + " s");
            next = Instant.now().plusSeconds(pause);
        } finally {
            copying.set(false);
        }
    }

    /** A failure here does not trigger another backup. The next one prunes again. */
    private void prune() {
        Duration keep = plan.keep();
        try {
            int gone = keep == null ? 0 : archive.prune(keep);
            if (gone > 0) {
                backups = archive.backups();
                out.accept("deleted    " + (gone == 1 ? "1 old backup" : gone + " old backups"));
            }
            pruneError = "";
        } catch (IOException | RuntimeException e) {
            pruneError = "old backups cannot be pruned: " + reason(e);
            warnings.accept("failed     " + pruneError);
        }
    }
}

package dev.balsa.node.backup;

import dev.balsa.node.client.IoErrors;
import dev.balsa.node.migrate.Spool;
import dev.balsa.proxy.config.UserError;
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
 *     node --- changes ---> spool ---> pieces of the log ---> store        each some seconds
 *          \-- copy ----------------> backup ---------------> store        each few hours, and whenever the log broke
 */

/**
 * Keeps backups for as long as it runs: a new one each so often, and every change behind it. A store that is away costs
 * nobody but the spool anything. Used by one thread.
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
    private final AtomicBoolean copying = new AtomicBoolean();
    private volatile Instant next = Instant.MIN;
    private volatile List<Backup> backups = List.of();
    private volatile Instant logged = Instant.EPOCH;
    /** Each activity clears its own failure only. */
    private volatile String logTrouble = "";
    private volatile String copyTrouble = "";
    private volatile String pruneTrouble = "";
    /** The users that the destination has; null until they were read. */
    private @Nullable List<String> users;
    private String stream = "";
    private long place;
    /** To be written as soon as there is something behind it. */
    private @Nullable LogJoint joint;

    /**
     * What is to be kept.
     *
     * @param every how often all is copied
     * @param keep how long; null: for ever
     * @param log whether each change is kept, too
     * @param spool where changes wait that the store has not taken yet
     */
    public record Plan(Duration every, @Nullable Duration keep, boolean log, Path spool) {}

    /**
     * How it goes.
     *
     * @param place where they lie; empty: this node keeps none
     * @param backups those that are there, the oldest first
     * @param logMillis moment up to which changes are kept, in milliseconds since 1970; 0: never
     * @param copying whether one is being written
     * @param trouble why the last attempt to write something failed; empty: it did not
     */
    public record Stats(String place, List<Backup> backups, long logMillis, boolean copying, String trouble) {
        public static final Stats NONE = new Stats("", List.of(), 0, false, "");

        /** Moment of the newest backup, in milliseconds since 1970; 0: there is none. */
        public long newestMillis() {
            return backups.isEmpty() ? 0 : backups.getLast().recoveryPoint().toEpochMilli();
        }
    }

    /** @param out takes lines for people */
    public ContinuousBackup(Origin origin, Archive archive, Plan plan, Consumer<String> out) {
        this.origin = origin;
        this.archive = archive;
        this.plan = plan;
        this.out = out;
    }

    /**
     * Goes on until it is interrupted.
     *
     * @throws IOException if the store cannot be reached at the beginning: the address may be wrong
     */
    public void run() throws IOException, InterruptedException {
        backups = archive.backups();
        if (!backups.isEmpty()) {
            next = backups.getLast().recoveryPoint().plus(plan.every());
        }
        String told = "";
        while (!Thread.currentThread().isInterrupted()) {
            try {
                if (plan.log()) {
                    followLog();
                } else {
                    copyIfDue();
                }
                told = "";
            } catch (IOException | UserError e) {
                String what = reason(e);
                logTrouble = what;
                if (!what.equals(told)) {
                    out.accept("broken     " + what + "; goes on by itself");
                }
                told = what;
            }
            Thread.sleep(AGAIN_MILLIS);
        }
    }

    static String reason(Throwable e) {
        return e instanceof IOException io ? IoErrors.reason(io)
                : e instanceof UserError ? String.valueOf(e.getMessage()) : e.toString();
    }

    /** What there is to say of it. */
    public Stats stats() {
        String trouble = Stream.of(copyTrouble, logTrouble, pruneTrouble).filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
        return new Stats(archive.toString(), backups, logged.toEpochMilli(), copying.get(), trouble);
    }

    /** Has the next backup begin at once. False: one is being written. */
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
                // What is behind the gap needs a copy of its own.
                next = Instant.MIN;
                joint = null;
            }
            logTrouble = "";
            stream = changes.stream();
            place = changes.from();
            try (Spool spool = new Spool(plan.spool(), place)) {
                follow(changes, spool);
            }
        } finally {
            changes.close();
        }
    }

    /** Where this node has been; at first where another one ended, so that its backups still count. */
    private Origin.Changes changes() throws IOException {
        if (stream.isEmpty() && !backups.isEmpty()) {
            Archive.End end = archive.end(backups.getLast());
            Origin.Changes next = end.last().isEmpty() ? null : origin.after(end.last());
            if (next != null && next.stream().equals(end.stream())) {
                // This node wrote the end of the log itself, so its own offsets still hold.
                next.close();
                stream = end.stream();
                place = end.place();
            } else if (next != null) {
                stream = next.stream();
                place = next.from();
                joint = new LogJoint(end.stream(), end.place(), Instant.now(), stream, place);
                out.accept("following  the log goes on where another node has ended");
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
            spool.end(new IOException("the reader of changes failed: " + e, e));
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
            // The reader hears of the one, and the other is the end.
        }
    }

    /** Returns never: the link breaks some time. */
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
        boolean told = false;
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
                logTrouble = "";
                return;
            } catch (IOException | UserError e) {
                if (!told) {
                    out.accept("waiting    " + archive + " takes nothing: " + reason(e));
                }
                told = true;
                logTrouble = reason(e);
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
            copyTrouble = "";
            out.accept("written    " + backup.id() + ", " + backup.bytes() + " bytes");
            prune();
        } catch (IOException | RuntimeException | Error e) {
            copyTrouble = reason(e);
            // What fails at once, as while slots move, costs little and may be right in a moment.
            long pause = Math.clamp(2 * Duration.between(begun, Instant.now()).toSeconds(), AGAIN_SECONDS_MIN,
                    AGAIN_SECONDS_MAX);
            out.accept("failed     no backup: " + reason(e) + "; tried again in " + pause + " s");
            next = Instant.now().plusSeconds(pause);
        } finally {
            copying.set(false);
        }
    }

    /** A failure here is no reason for another backup: the next one prunes again. */
    private void prune() {
        Duration keep = plan.keep();
        try {
            int gone = keep == null ? 0 : archive.prune(keep);
            if (gone > 0) {
                backups = archive.backups();
                out.accept("deleted    " + (gone == 1 ? "1 old backup" : gone + " old backups"));
            }
            pruneTrouble = "";
        } catch (IOException | RuntimeException e) {
            pruneTrouble = "old backups cannot be pruned: " + reason(e);
            out.accept("failed     " + pruneTrouble);
        }
    }
}

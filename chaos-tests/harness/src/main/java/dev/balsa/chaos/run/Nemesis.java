package dev.balsa.chaos.run;

import dev.balsa.chaos.history.Op;
import dev.balsa.chaos.history.Recorder;
import dev.balsa.chaos.history.Value;
import dev.balsa.chaos.nemesis.Arena;
import dev.balsa.chaos.nemesis.Fault;
import dev.balsa.chaos.nemesis.FaultMissedException;
import dev.balsa.chaos.nemesis.Journey;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Injects and heals faults, one or two at a time, at random intervals, and records them in every history. */
final class Nemesis implements Runnable, Journey.Stage {
    private static final int CALM_MILLIS_MAX = 4_000;
    private static final int WHOLE_MAX_SECONDS = 30;
    private static final int ELECTION_MAX_SECONDS = 60;
    private static final int BROKEN_MILLIS_MIN = 1_000;
    private static final int BROKEN_MILLIS_MAX = 6_000;
    /** The interval between fault-free periods, in which no leader change can be attributed to a fault. */
    private static final long CALM_EVERY_NANOS = TimeUnit.MINUTES.toNanos(3);

    private static final int LONG_CALM_MILLIS = 30_000;
    private static final String PAUSED_CLIENTS = "backup-check";

    private final Arena arena;
    private final List<Fault> faults;
    private final Coverage coverage;
    private final BackupCheck backups;
    private final List<Recorder> recorders;
    private final Random random;
    private final Consumer<String> progress;
    private final List<String> troubles = new ArrayList<>();
    private final Object stopping = new Object();
    private final Calm calm = new Calm(Instant.now());
    private boolean stop;

    Nemesis(
            Arena arena,
            List<Fault> faults,
            Coverage coverage,
            BackupCheck backups,
            List<Recorder> recorders,
            long seed,
            Consumer<String> progress) {
        this.backups = backups;
        this.arena = arena;
        this.faults = List.copyOf(faults);
        this.coverage = coverage;
        this.recorders = List.copyOf(recorders);
        this.random = new Random(seed);
        this.progress = progress;
    }

    /** Returns the errors that occurred while injecting or healing faults. */
    List<String> troubles() {
        synchronized (stopping) {
            return List.copyOf(troubles);
        }
    }

    /** Returns the fault-free periods. */
    Calm calm() {
        return calm;
    }

    void stop() {
        synchronized (stopping) {
            stop = true;
            stopping.notifyAll();
        }
    }

    @Override
    public void run() {
        List<Fault> bag = new ArrayList<>();
        long lastCalm = System.nanoTime();
        try {
            while (rest(calmMillis())) {
                if (backups.isDue()) {
                    // The history records the pause as a fault, because it delays Pub/Sub messages.
                    note(PAUSED_CLIENTS, "begins");
                    backups.capture();
                    note("heal-" + PAUSED_CLIENTS, "done");
                }
                if (faults.isEmpty()) {
                    continue;
                }
                List<Fault> pending = coverage.pending();
                if (pending.isEmpty() && System.nanoTime() - lastCalm > CALM_EVERY_NANOS) {
                    progress.accept("no faults for " + LONG_CALM_MILLIS / 1_000 + " s");
                    rest(LONG_CALM_MILLIS);
                    lastCalm = System.nanoTime();
                    continue;
                }
                if (bag.isEmpty()) {
                    // Every fault is used once before any is repeated.
                    bag.addAll(pending.isEmpty() ? faults : pending);
                    Collections.shuffle(bag, random);
                }
                calm.ends(Instant.now());
                List<Fault> chosen = new ArrayList<>();
                chosen.add(bag.removeLast());
                boolean another = !bag.isEmpty() && random.nextInt(4) == 0;
                if (another && !(chosen.getFirst().destroys() && bag.getLast().destroys())) {
                    chosen.add(bag.removeLast());
                }
                injectAndHeal(chosen);
                calm.begins(Instant.now());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The pauses are short until every required fault has been injected. */
    private int calmMillis() {
        return 1_000 + (coverage.pending().isEmpty() ? random.nextInt(CALM_MILLIS_MAX) : 0);
    }

    private void injectAndHeal(List<Fault> chosen) throws InterruptedException {
        List<Fault> hit = new ArrayList<>();
        for (Fault fault : chosen) {
            if (fault.destroys() && !arena.awaitWhole(WHOLE_MAX_SECONDS)) {
                // No system survives the loss of a majority's data.
                progress.accept("skipping " + fault.name() + " this time: not every node has caught up");
            } else if (inject(fault)) {
                hit.add(fault);
            }
        }
        rest(BROKEN_MILLIS_MIN + random.nextInt(BROKEN_MILLIS_MAX - BROKEN_MILLIS_MIN));
        for (Fault fault : chosen.reversed()) {
            heal(fault);
        }
        // Nodes start slowly on a slow machine, and a cluster that never serves tests nothing.
        arena.awaitLeaders(ELECTION_MAX_SECONDS);
        for (Fault fault : chosen) {
            note("heal-" + fault.name(), "the wait for leaders has ended");
            coverage.record(fault, hit.contains(fault));
        }
    }

    /** Runs a {@link Journey}; an alternative to {@link #run}. */
    void travel(int groups, int seconds, Plan.Travel travel) {
        calm.ends(Instant.now());
        try {
            new Journey(arena, random, this).play(groups, seconds, travel.from());
        } catch (IOException | IllegalStateException e) {
            error("journey", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void suffer(Fault fault) throws InterruptedException {
        coverage.record(fault, inject(fault));
        rest(BROKEN_MILLIS_MIN + random.nextInt(BROKEN_MILLIS_MAX / 2));
        heal(fault);
    }

    @Override
    public void did(String what) {
        progress.accept(what);
    }

    /** @return whether the fault hit a target */
    private boolean inject(Fault fault) throws InterruptedException {
        note(fault.name(), "begins");
        try {
            String what = fault.inject(arena, random);
            note(fault.name(), what);
            progress.accept(fault.name() + ": " + what);
            return true;
        } catch (FaultMissedException missed) {
            note(fault.name(), "missed: " + missed.getMessage());
            progress.accept(fault.name() + " missed: " + missed.getMessage());
        } catch (IOException | IllegalStateException e) {
            error(fault.name(), e);
        }
        return false;
    }

    private void heal(Fault fault) throws InterruptedException {
        try {
            fault.heal(arena);
        } catch (IOException | IllegalStateException e) {
            error(fault.name(), e);
        }
        note("heal-" + fault.name(), "done");
    }

    private void error(String name, Exception e) {
        synchronized (stopping) {
            troubles.add(name + ": " + e.getMessage());
        }
        progress.accept(name + " failed: " + e.getMessage());
    }

    private void note(String f, String what) {
        for (Recorder recorder : recorders) {
            recorder.info(Op.NEMESIS, f, Value.text(what), "");
        }
    }

    /** @return false if the nemesis has been stopped */
    private boolean rest(int millis) throws InterruptedException {
        long until = System.nanoTime() + millis * 1_000_000L;
        synchronized (stopping) {
            for (long left = until - System.nanoTime(); !stop && left > 0; left = until - System.nanoTime()) {
                stopping.wait(left / 1_000_000 + 1);
            }
            return !stop;
        }
    }
}

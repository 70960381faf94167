package dev.balsa.chaos.simulation.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A host with its own clocks. It outlives its processes. */
public final class Machine {
    private static final long EPOCH_MILLIS = 1_800_000_000_000L;

    private final Scheduler scheduler;
    private final int number;
    private final long originNanos;
    private final List<SimulatedProcess> processes = new ArrayList<>();
    private final ByType devices = new ByType();
    private double rate = 1;
    private long wallOffsetMillis;
    private boolean powered = true;

    /** @param number the last byte of the address */
    public Machine(Scheduler scheduler, int number) {
        this.scheduler = scheduler;
        this.number = number;
        // The origin of System.nanoTime is arbitrary, and may be negative.
        this.originNanos = scheduler.random().nextLong() >> 8;
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    public int number() {
        return number;
    }

    public String host() {
        return "10.0.0." + number;
    }

    /** Sets the rate of the monotonic clock, before any process starts. */
    public void drift(double newRate) {
        rate = newRate;
    }

    public void setWallClock(long offsetMillis) {
        wallOffsetMillis = offsetMillis;
    }

    public long nanos() {
        return originNanos + (long) ((double) scheduler.nanos() * rate);
    }

    public long wallMillis() {
        return EPOCH_MILLIS + wallOffsetMillis + TimeUnit.NANOSECONDS.toMillis(scheduler.nanos());
    }

    /** Runs an action once the monotonic clock has advanced by at least this much. */
    public void after(long delayNanos, Runnable action) {
        scheduler.after(trueNanos(delayNanos), action);
    }

    /** Returns the true time in which the monotonic clock advances by at least this much. */
    long trueNanos(long clockNanos) {
        return Math.clamp((long) ((double) clockNanos / rate + 2), 0, Scheduler.DELAY_MAX_NANOS);
    }

    /** Adds a model that belongs to this machine, such as its disk. */
    public void attach(Object device) {
        devices.add(device);
    }

    public <T> @Nullable T device(Class<T> type) {
        return devices.find(type);
    }

    public boolean isPowered() {
        return powered;
    }

    /** Starts a process, and turns the machine on if necessary. */
    public SimulatedProcess start(String name) {
        powered = true;
        processes.removeIf(process -> !process.isAlive());
        processes.add(new SimulatedProcess(this, name));
        return processes.getLast();
    }

    /** Kills all processes. Unlike after a crash of a process, no peer learns that its connections are gone. */
    public void powerOff() {
        powered = false;
        processes.forEach(SimulatedProcess::kill);
    }
}

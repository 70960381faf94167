package dev.balsa.chaos.simulation.trial;

import dev.balsa.chaos.simulation.disk.Disk;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A machine, and a supervisor that runs one program on it. */
public abstract class Host {
    private static final int RESTART_MILLIS = 500;

    private final String name;
    private final Machine machine;
    private @Nullable SimulatedProcess process;
    private boolean retired;

    protected Host(String name, Machine machine) {
        this.name = name;
        this.machine = machine;
    }

    /** Runs the program until it exits. Returns false if the host has left its cluster, and stops for good. */
    protected abstract boolean serve() throws IOException, InterruptedException;

    public final Machine machine() {
        return machine;
    }

    /** Returns null if the machine has no disk. */
    public final @Nullable Disk disk() {
        return machine.device(Disk.class);
    }

    /** Returns null if the process is not running. */
    public final @Nullable SimulatedProcess process() {
        return process != null && process.isAlive() ? process : null;
    }

    public final boolean isRetired() {
        return retired;
    }

    /** Kills the process, and never starts it again. */
    public final void retire() {
        retired = true;
        signal(SimulatedProcess::kill);
    }

    /**
     * Starts the process, unless it runs. Like a service manager, this restarts a process that exits.
     *
     * @param bootMillis the time until the JVM runs the program
     */
    public final void start(long bootMillis) {
        if (process() == null && !retired) {
            SimulatedProcess started = machine.start(name);
            process = started;
            Thread _ = started.spawn(() -> {
                Thread.sleep(bootMillis);
                retired |= !serve();
                started.kill();
                start(RESTART_MILLIS);
            });
        }
    }

    public final void signal(Consumer<SimulatedProcess> signal) {
        Optional.ofNullable(process()).ifPresent(signal);
    }

    /** Kills the process, and empties the disk. */
    public final void wipe() throws IOException {
        signal(SimulatedProcess::kill);
        Objects.requireNonNull(disk()).erase();
    }

    @Override
    public final String toString() {
        return name;
    }
}

package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.Simulator;
import dev.balsa.chaos.simulation.runtime.Scheduler;
import dev.balsa.node.files.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Sets up the models for a run, drives it, and cleans up after it. */
public final class ClusterSimulator implements Simulator {
    private static final long STEPS_MAX = 20_000_000;
    private static final int FRAMES_SHOWN = 12;

    private final Path directory;

    /** @param scratch an existing directory */
    public ClusterSimulator(Path scratch) {
        directory = scratch.resolve("run");
    }

    @Override
    public Outcome run(Run run, @Nullable Consumer<String> log) throws IOException {
        Scheduler scheduler = new Scheduler(run.seed());
        Trial trial = new Trial(scheduler, run, directory, SimulatedLog.install(scheduler, log));
        Throwable failure;
        try {
            trial.start();
            failure = scheduler.run(trial::isDone, STEPS_MAX);
            if (failure != null && log != null) {
                trial.logState();
            }
        } finally {
            trial.close();
            Directories.remove(directory);
        }
        Scenario scenario = trial.scenario();
        return new Outcome(
                failure == null ? "" : describe(failure),
                scenario.topology(),
                scenario.parts(),
                scheduler.trace(),
                trial.operations(),
                TimeUnit.NANOSECONDS.toMillis(scheduler.nanos()),
                scheduler.steps());
    }

    private static String describe(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof Violation) {
            return String.valueOf(cause.getMessage());
        }
        return failure.getMessage()
                + Arrays.stream(cause.getStackTrace())
                        .limit(FRAMES_SHOWN)
                        .map(frame -> "\n    at " + frame.getClassName() + "." + frame.getMethodName() + ":"
                                + frame.getLineNumber())
                        .collect(Collectors.joining("", "\n  " + cause, ""));
    }
}

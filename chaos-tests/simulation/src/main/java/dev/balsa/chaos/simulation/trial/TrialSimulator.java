package dev.balsa.chaos.simulation.trial;

import dev.balsa.chaos.simulation.Simulator;
import dev.balsa.chaos.simulation.cluster.ClusterTrial;
import dev.balsa.chaos.simulation.consensus.ConsensusTrial;
import dev.balsa.chaos.simulation.runtime.Scheduler;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.node.files.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Sets up the models for a run, drives it, and cleans up after it. */
public final class TrialSimulator implements Simulator {
    private static final long STEPS_MAX = 50_000_000;
    private static final int FRAMES_SHOWN = 12;
    private static final int WAITING_FRAMES_SHOWN = 6;

    private final Path directory;

    /** @param scratch an existing directory */
    public TrialSimulator(Path scratch) {
        directory = scratch.resolve("run");
    }

    /** A run that has not started. */
    private record Setup(Testbed testbed, Choices choices, Trial<?> trial, Nemesis<?> nemesis) {
        Plan plan() {
            return new Plan(trial.topology() + ", " + testbed.environment(), choices.parts());
        }
    }

    private Setup setUp(Run run, @Nullable Consumer<String> log) {
        Scheduler scheduler = new Scheduler(run.seed());
        Choices choices = new Choices(run);
        Testbed testbed =
                new Testbed(scheduler, Environment.choose(choices), directory, SimulatedLog.install(scheduler, log));
        Trial<?> trial = switch (run.tier()) {
            case CLUSTER -> new ClusterTrial(testbed, choices);
            case CONSENSUS -> new ConsensusTrial(testbed, choices);
        };
        return new Setup(testbed, choices, trial, new Nemesis<>(testbed, choices, trial, run.episodes()));
    }

    @Override
    public Plan plan(Run run) {
        return setUp(run, null).plan();
    }

    @Override
    public Outcome run(Run run, @Nullable Consumer<String> log) throws IOException {
        Setup setup = setUp(run, log);
        Testbed testbed = setup.testbed;
        Scheduler scheduler = testbed.scheduler();
        AtomicBoolean done = new AtomicBoolean();
        Throwable failure;
        try {
            Thread _ = testbed.clientMachine().start("test").spawn(() -> {
                setup.nemesis.run();
                done.set(true);
            });
            failure = scheduler.run(done::get, STEPS_MAX);
            if (failure != null && log != null) {
                setup.trial.logState();
                logState(testbed);
            }
        } finally {
            testbed.close();
            Directories.remove(directory);
        }
        return new Outcome(
                failure == null ? "" : describe(failure),
                setup.nemesis.begun(),
                scheduler.trace(),
                setup.trial.operations(),
                TimeUnit.NANOSECONDS.toMillis(scheduler.nanos()));
    }

    /** Logs the state of every replica, and where each thread waits, unless it is idle. */
    private static void logState(Testbed testbed) {
        testbed.raft().replicas().forEach(replica -> testbed.log().trace(replica.toString()));
        for (Host host : testbed.hosts()) {
            host.signal(process -> process.threads().stream()
                    .map(TrialSimulator::productFrames)
                    .filter(frames -> !frames.isEmpty())
                    .forEach(frames -> testbed.log().trace(host + " waits in " + frames)));
        }
    }

    private static List<String> productFrames(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .filter(frame ->
                        frame.getClassName().matches("dev\\.balsa\\.(node|proxy|raft)\\..*|.*jraft\\.core\\..*"))
                .limit(WAITING_FRAMES_SHOWN)
                .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                .toList();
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
                        .dropWhile(frame -> frame.getModuleName() != null)
                        .limit(FRAMES_SHOWN)
                        .map(frame -> "\n    at " + frame.getClassName() + "." + frame.getMethodName() + ":"
                                + frame.getLineNumber())
                        .collect(Collectors.joining("", "\n  " + cause, ""));
    }
}

package dev.balsa.chaos.simulation;

import dev.balsa.chaos.bug.PlantedBug;
import dev.balsa.node.backup.Times;
import dev.balsa.node.files.Directories;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code balsa simulate} command. */
@Command(
        name = "balsa simulate",
        sortOptions = false,
        description = "Runs whole clusters in one thread and in virtual time, with faults, and checks their guarantees."
                + " A seed determines the cluster, its clients, its faults and the timing of every thread and packet.",
        footer = {
            "",
            "Exit status: 0 all seeds passed, 1 a seed failed, 2 invalid arguments.",
            "",
            "Examples:",
            "  balsa simulate                             new seeds for a minute",
            "  balsa simulate --time 8h                   new seeds overnight",
            "  balsa simulate --from 1 --seeds 1000       the seeds 1 to 1000",
            "  balsa simulate --seed 7 --log              one seed, with the log of all its processes"
        })
public final class SimulateCommand implements Callable<Integer> {
    private static final Duration DEFAULT_TIME = Duration.ofMinutes(1);
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** Scripts recurse on the stack of the one real thread. */
    private static final long STACK_BYTES = 64L << 20;

    @Option(names = "--time", paramLabel = "TIME", description = "Run for this long, such as 90s, 10m or 8h.")
    private @Nullable String time;

    @Option(names = "--seeds", paramLabel = "N", description = "Run this many seeds.")
    private @Nullable Long seeds;

    @Option(names = "--from", paramLabel = "SEED", description = "The first seed (default: a new one).")
    private @Nullable Long from;

    @Option(names = "--seed", paramLabel = "SEED", description = "Replay one seed, and describe it.")
    private @Nullable Long seed;

    @Option(
            names = "--without",
            split = ",",
            paramLabel = "PART",
            description = "With --seed: leave out these settings, workloads and faults.")
    private List<Integer> without = List.of();

    @Option(names = "--log", description = "With --seed: print the log of all processes, and every operation.")
    private boolean log;

    @Option(names = "--verbose", description = "Print a line for each seed.")
    private boolean verbose;

    @Option(names = "--keep-going", description = "List all failing seeds, instead of shrinking the first one.")
    private boolean keepGoing;

    @Option(
            names = "--bug",
            paramLabel = "NAME",
            description = "Plant a bug of chaos-tests/planted-bugs.txt, and stop at the first seed that finds it.")
    private @Nullable String bug;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    private boolean unusedHelp;

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    private final SimulationLoader.Overlay overlay;
    private final LongUnaryOperator order;

    SimulateCommand(SimulationLoader.Overlay overlay) {
        this(overlay, LongUnaryOperator.identity());
    }

    /** @param order a permutation of the seeds to search */
    SimulateCommand(SimulationLoader.Overlay overlay, LongUnaryOperator order) {
        this.overlay = overlay;
        this.order = order;
    }

    public static void main(String[] arguments) throws InterruptedException, ExecutionException {
        System.exit(new SimulateCommand(SimulationLoader.Overlay.NONE).execute(arguments));
    }

    int execute(String... arguments) throws InterruptedException, ExecutionException {
        Locale.setDefault(Locale.ROOT);
        FutureTask<Integer> task = new FutureTask<>(
                () -> new CommandLine(this).setUsageHelpWidth(110).execute(arguments));
        Thread.ofPlatform().name("simulation").stackSize(STACK_BYTES).start(task);
        return task.get();
    }

    @Override
    public Integer call() throws IOException {
        if (seed == null ? log || !without.isEmpty() : time != null || seeds != null || from != null) {
            throw new ParameterException(
                    spec.commandLine(), "--log and --without need --seed, which excludes --time, --seeds and --from");
        }
        if (seeds != null && seeds < 1) {
            throw new ParameterException(spec.commandLine(), "--seeds must be at least 1");
        }
        Duration limit = duration();
        Path memory = Path.of("/dev/shm");
        Path scratch = Files.isWritable(memory)
                ? Files.createTempDirectory(memory, "balsa-simulation")
                : Files.createTempDirectory("balsa-simulation");
        try {
            Simulator simulator = SimulationLoader.load(bug == null ? overlay : plant(bug), scratch);
            return seed != null
                    ? replay(simulator, new Simulator.Run(seed, new TreeSet<>(without)))
                    : search(simulator, limit);
        } finally {
            Directories.remove(scratch);
        }
    }

    private SimulationLoader.Overlay plant(String name) throws IOException {
        try {
            return PlantedBug.named(PlantedBug.Finder.SIMULATION, name).compile()::getOrDefault;
        } catch (IllegalArgumentException unknown) {
            throw new ParameterException(spec.commandLine(), unknown.getMessage());
        }
    }

    private Duration duration() {
        try {
            return time != null ? Times.of(time) : seeds == null ? DEFAULT_TIME : ChronoUnit.CENTURIES.getDuration();
        } catch (UserError | IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--time: " + e.getMessage(), e);
        }
    }

    private int replay(Simulator simulator, Simulator.Run run) throws IOException {
        Simulator.Outcome outcome = simulator.run(run, log ? this::println : null);
        println("seed " + run.seed() + ": " + outcome.topology());
        outcome.parts().forEach((number, part) -> println(String.format(Locale.ROOT, "%4d  %s", number, part)));
        println(summary(outcome));
        println(outcome.passed() ? "passed" : "FAILED: " + outcome.failure());
        return outcome.passed() ? 0 : 1;
    }

    private int search(Simulator simulator, Duration limit) throws IOException {
        long first = from != null ? from : new SecureRandom().nextLong(1_000_000_000_000L);
        long startNanos = System.nanoTime();
        long reportedNanos = startNanos;
        Totals totals = new Totals(first);
        do {
            Simulator.Run run = new Simulator.Run(order.applyAsLong(totals.nextSeed()));
            Simulator.Outcome outcome = simulator.run(run, null);
            totals.add(outcome);
            if (!outcome.passed()) {
                println("seed " + run.seed() + " FAILED: "
                        + outcome.failure().lines().findFirst().orElseThrow());
            } else if (verbose) {
                println("seed " + run.seed() + " passed: " + summary(outcome));
            }
            if (!outcome.passed() && !keepGoing) {
                Simulator.Run smallest = bug == null ? Shrinker.shrink(simulator, run) : run;
                int _ = replay(simulator, smallest);
                println("To replay it: " + smallest.command() + (bug == null ? "" : " --bug " + bug) + " --log");
                return 1;
            }
            if (System.nanoTime() - reportedNanos > PROGRESS_NANOS) {
                reportedNanos = System.nanoTime();
                println(totals.toString());
            }
        } while ((seeds == null || totals.nextSeed() - first < seeds)
                && System.nanoTime() - startNanos < limit.toNanos());
        for (RareState state : RareState.values()) {
            println(String.format(Locale.ROOT, "%,12d  %s", state.count(), state));
        }
        println(totals.toString());
        return totals.failures() == 0 ? 0 : 1;
    }

    private static String summary(Simulator.Outcome outcome) {
        return String.format(
                Locale.ROOT,
                "%,d operations in %.1f simulated seconds, trace %016x",
                outcome.operations(),
                outcome.millis() / 1e3,
                outcome.trace());
    }

    private void println(String line) {
        spec.commandLine().getOut().println(line);
    }
}

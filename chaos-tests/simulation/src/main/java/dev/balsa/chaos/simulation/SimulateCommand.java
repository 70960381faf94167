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
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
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
        description = "Runs whole clusters, and Raft groups on their own, in one thread and in virtual time, with"
                + " faults, and checks their guarantees. A seed determines the cluster, its clients, its faults and"
                + " the timing of every thread and packet.",
        footer = {
            "",
            "Exit status: 0 all seeds passed, 1 a seed failed or an unlisted mutant survived, 2 invalid arguments.",
            "",
            "Examples:",
            "  balsa simulate                             new seeds for a minute",
            "  balsa simulate --time 8h                   new seeds overnight",
            "  balsa simulate --from 1 --seeds 1000       the seeds 1 to 1000",
            "  balsa simulate --like 'consensus tier'     only Raft and its storage",
            "  balsa simulate --mutants 200 --time 3h     the mutation score",
            "  balsa simulate --seed 7 --log              one seed, with the log of all its processes"
        })
public final class SimulateCommand implements Callable<Integer> {
    private static final Duration DEFAULT_TIME = Duration.ofMinutes(1);
    private static final int SKIPPED_MAX = 100_000;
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

    @Option(names = "--episodes", paramLabel = "N", description = "End each seed after this many episodes of faults.")
    private int episodes = Simulator.Run.ALL_EPISODES;

    @Option(
            names = "--like",
            paramLabel = "REGEX",
            description = "Run only the seeds whose description matches, such as 'consensus tier' or 'recover'."
                    + " May be repeated.")
    private List<Pattern> like = List.of();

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
            names = "--mutants",
            paramLabel = "N",
            description = "Draw this many mutants of chaos-tests/mutated-sources.txt, and report which the seeds find.")
    private @Nullable Integer mutants;

    @Option(names = "--draw", paramLabel = "SEED", description = "With --mutants: another sample than the published 1.")
    private long draw = 1;

    @Option(
            names = "--mutate",
            paramLabel = "REGEX",
            description = "With --mutants: only those whose names match. --seed replays with all of them.")
    private Pattern mutated = Pattern.compile("");

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    private boolean unusedHelp;

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    private final SimulationLoader.Overlay overlay;

    SimulateCommand(SimulationLoader.Overlay overlay) {
        this.overlay = overlay;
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
        if (mutants != null && (mutants < 1 || bug != null)) {
            throw new ParameterException(spec.commandLine(), "--mutants must be at least 1, and excludes --bug");
        }
        Duration limit = duration();
        long first = from != null ? from : new SecureRandom().nextLong(1_000_000_000_000L);
        Path memory = Path.of("/dev/shm");
        Path parent = Files.isWritable(memory) ? memory : Path.of(System.getProperty("java.io.tmpdir"));
        // The name has a fixed length, because replies can contain it.
        Path scratch = Files.createDirectory(parent.resolve("balsa-simulation-" + UUID.randomUUID()));
        try {
            if (mutants != null) {
                return score(mutants, first, limit, scratch);
            }
            Simulator simulator = SimulationLoader.load(bug == null ? overlay : plant(bug), scratch);
            return seed != null
                    ? replay(simulator, new Simulator.Run(seed, new TreeSet<>(without), episodes))
                    : search(simulator, run -> simulator.run(run, null), first, limit);
        } finally {
            Directories.remove(scratch);
        }
    }

    private int score(int count, long first, Duration limit, Path scratch) throws IOException {
        List<Mutant> candidates = MutantSample.candidates();
        List<Mutant> sample = MutantSample.draw(candidates, count, draw).stream()
                .filter(mutant -> mutated.matcher(mutant.name()).find())
                .toList();
        if (sample.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--mutate matches no mutant of the sample");
        }
        println("testing " + sample.size() + " of " + candidates.size() + " mutants");
        MutationScore score = new MutationScore(sample, Survivors.read(), this::println);
        Simulator simulator = SimulationLoader.load(score.build(), scratch);
        if (seed != null) {
            BitSet all = new BitSet();
            all.set(0, sample.size());
            BitSet _ = MutantSwitch.activate(all);
            return replay(simulator, new Simulator.Run(seed, new TreeSet<>(without), episodes));
        }
        int status = search(simulator, run -> score.test(simulator, run), first, limit);
        return score.report() ? status : 1;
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
        return describe(simulator, run, simulator.run(run, log ? this::println : null));
    }

    private int describe(Simulator simulator, Simulator.Run run, Simulator.Outcome outcome) {
        int shown = outcome.passed() ? run.episodes() : outcome.episodes();
        println("seed " + run.seed() + ": " + simulator.plan(new Simulator.Run(run.seed(), run.without(), shown)));
        println(summary(outcome));
        println(outcome.passed() ? "passed" : "FAILED: " + outcome.failure());
        return outcome.passed() ? 0 : 1;
    }

    private interface Runner {
        Simulator.Outcome run(Simulator.Run run) throws IOException;
    }

    /** Returns the first run from a seed on that is like all patterns. */
    private Simulator.Run next(Simulator simulator, long first) {
        return LongStream.range(first, first + SKIPPED_MAX)
                .mapToObj(one -> new Simulator.Run(one, new TreeSet<>(), episodes))
                .filter(run -> {
                    String plan = like.isEmpty() ? "" : simulator.plan(run).toString();
                    return like.stream()
                            .allMatch(pattern -> pattern.matcher(plan).find());
                })
                .findFirst()
                .orElseThrow(() -> new ParameterException(
                        spec.commandLine(),
                        "--like matches none of " + SKIPPED_MAX + " seeds; --seed shows a description"));
    }

    private int search(Simulator simulator, Runner runner, long first, Duration limit) throws IOException {
        long startNanos = System.nanoTime();
        long reportedNanos = startNanos;
        Totals totals = new Totals(first);
        do {
            Simulator.Run run = next(simulator, totals.nextSeed());
            Simulator.Outcome outcome = runner.run(run);
            totals.add(run.seed(), outcome);
            if (!outcome.passed()) {
                println("seed " + run.seed() + " FAILED: "
                        + outcome.failure().lines().findFirst().orElseThrow());
            } else if (verbose) {
                println("seed " + run.seed() + " passed: " + summary(outcome));
            }
            if (!outcome.passed() && !keepGoing) {
                Simulator.Run smallest = bug == null ? Shrinker.shrink(simulator, run) : run;
                int _ = bug == null ? replay(simulator, smallest) : describe(simulator, run, outcome);
                println("To replay it: " + smallest.command() + (bug == null ? "" : " --bug " + bug) + " --log");
                return 1;
            }
            if (System.nanoTime() - reportedNanos > PROGRESS_NANOS) {
                reportedNanos = System.nanoTime();
                println(totals.toString());
            }
        } while ((seeds == null || totals.seeds() < seeds) && System.nanoTime() - startNanos < limit.toNanos());
        for (RareState state : RareState.values()) {
            println(String.format(Locale.ROOT, "%,12d  %s", state.count(), state));
        }
        println(totals.toString());
        return totals.failures() == 0 ? 0 : 1;
    }

    private static String summary(Simulator.Outcome outcome) {
        return String.format(
                Locale.ROOT,
                "%d episodes and %,d operations in %.1f simulated seconds, trace %016x",
                outcome.episodes(),
                outcome.operations(),
                outcome.millis() / 1e3,
                outcome.trace());
    }

    private void println(String line) {
        spec.commandLine().getOut().println(line);
    }
}

package dev.balsa.chaos.simulation.trial;

import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.watch.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * A phase in which disks, processors or the network stay slow. Unlike the faults of an episode, slowness does not heal
 * before progress is required: the system must elect leaders, also after a crash, serve writes, and keep its leaders.
 */
public final class LastingSlowness {
    /** The seed itself selects the phase, so that the other choices do not depend on it. */
    private static final int SEEDS_OF_A_CYCLE = 32;

    private static final List<Integer> SEEDS_WITH_SLOWNESS = List.of(13, 22, 29);

    private static final int PROGRESS_SECONDS = 240;
    private static final int SHARE_OF_PROCESSOR = 10;

    /** What must go on. */
    public interface Service {
        /** Waits until each of these hosts serves writes. */
        void awaitWrites(int seconds, Predicate<Host> among) throws InterruptedException;

        /** Returns whether every group keeps its quorum without any one host. */
        boolean survivesOneFailure();
    }

    private enum Cause {
        DISK("syncs of %d ms", 100, 500, 2_000),
        PROCESSOR("a tenth of a processor, with gaps of up to %d ms", 90, 500, 1_500),
        NETWORK("round trips of %d ms", 200, 400, 800);

        private final String text;
        private final int mild;
        private final int bad;
        private final int worst;

        Cause(String text, int mild, int bad, int worst) {
            this.text = text;
            this.mild = mild;
            this.bad = bad;
            this.worst = worst;
        }
    }

    private final Testbed testbed;
    private final Random random;
    private final Cause cause;
    private final int millis;
    private final boolean sparesOne;
    private final boolean fromStart;

    private LastingSlowness(Testbed testbed, Random random) {
        this.testbed = testbed;
        this.random = random;
        cause = Cause.values()[random.nextInt(Cause.values().length)];
        millis = List.of(cause.mild, cause.bad, cause.worst).get(random.nextInt(3));
        sparesOne = cause != Cause.NETWORK && random.nextInt(3) == 0;
        fromStart = random.nextBoolean();
    }

    /** Returns the phase of a seed, if it has one. */
    public static Optional<LastingSlowness> choose(Testbed testbed, Choices choices) {
        return Optional.of(choices.seed())
                .filter(seed -> SEEDS_WITH_SLOWNESS.contains(Math.floorMod(seed, SEEDS_OF_A_CYCLE)))
                .map(_ -> new LastingSlowness(testbed, new Random(choices.random.nextLong())))
                .filter(slowness -> choices.includes(slowness.toString()));
    }

    /** Returns whether a new system may start under this slowness. */
    public boolean isFromStart() {
        return fromStart;
    }

    /**
     * Runs the phase, on a system that has no other fault.
     *
     * @param calmSeconds the time for which the leaders must then stay
     */
    public void endure(Service service, int calmSeconds) throws InterruptedException {
        boolean survives = service.survivesOneFailure();
        Runnable end = begin();
        Optional<Host> leader = testbed.raft().leaders().stream().findFirst().flatMap(testbed::hostOf);
        if (leader.isPresent() && survives) {
            Host victim = leader.get();
            testbed.log().trace("FAULT crash of " + victim + " under lasting slowness");
            if (random.nextBoolean()) {
                testbed.powerOff(victim);
            }
            victim.signal(SimulatedProcess::kill);
            service.awaitWrites(PROGRESS_SECONDS, host -> !host.equals(victim));
            victim.start(0);
        }
        awaitStableLeaders(service, calmSeconds);
        end.run();
    }

    private void awaitStableLeaders(Service service, int calmSeconds) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PROGRESS_SECONDS);
        List<Long> terms = List.of();
        for (long since = 0; ; Thread.sleep(1_000)) {
            service.awaitWrites(PROGRESS_SECONDS, _ -> true);
            long now = System.nanoTime();
            if (!terms.equals(testbed.raft().terms())) {
                if (now - deadline > 0) {
                    throw new Violation("no progress: the leaders keep changing under " + this);
                }
                terms = testbed.raft().terms();
                since = now;
            } else if (now - since > TimeUnit.SECONDS.toNanos(calmSeconds)) {
                return;
            }
        }
    }

    /** Returns the action that ends the slowness. */
    public Runnable begin() {
        testbed.log().trace("FAULT " + this);
        List<Host> hosts = new ArrayList<>(testbed.hosts());
        Collections.shuffle(hosts, random);
        List<Host> slow = hosts.subList(sparesOne ? 1 : 0, hosts.size());
        long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
        List<Runnable> ends = switch (cause) {
            case DISK ->
                slow.stream()
                        .flatMap(host -> Optional.ofNullable(host.disk()).stream())
                        .map(disk -> disk.throttle(nanos))
                        .toList();
            case PROCESSOR -> slow.stream().map(host -> starve(host, nanos)).toList();
            case NETWORK -> List.of(testbed.network().lengthen(nanos / 2));
        };
        return () -> {
            testbed.log().trace("HEAL " + this);
            ends.forEach(Runnable::run);
        };
    }

    private Runnable starve(Host host, long gapNanosMax) {
        AtomicBoolean ended = new AtomicBoolean();
        Thread _ = SimulatedProcess.current().spawn(() -> {
            while (!ended.get()) {
                long gapNanos = random.nextLong(gapNanosMax / 4, gapNanosMax);
                host.signal(SimulatedProcess::pause);
                TimeUnit.NANOSECONDS.sleep(gapNanos);
                host.signal(SimulatedProcess::resume);
                TimeUnit.NANOSECONDS.sleep(gapNanos / (SHARE_OF_PROCESSOR - 1));
            }
        });
        return () -> {
            ended.set(true);
            host.signal(SimulatedProcess::resume);
        };
    }

    @Override
    public String toString() {
        return "lasting slowness" + (sparesOne ? " of all hosts but one: " : ": ") + cause.text.formatted(millis);
    }
}

package dev.balsa.chaos.simulation.trial;

import dev.balsa.chaos.simulation.disk.Disk;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The failures of processes, disks, clocks and the network. */
@SuppressWarnings("ImmutableEnumChecker") // The actions have no state.
public enum Failure implements Fault<Object> {
    KILL(t -> t.stop(List.of(t.victim()), host -> host.signal(SimulatedProcess::kill))),
    POWER_OFF(t -> t.stop(List.of(t.victim()), t.testbed::powerOff)),
    POWER_OFF_ALL(t -> t.stop(
            t.announced(t.testbed.hosts().stream()
                    .filter(host -> host.disk() != null)
                    .toList()),
            t.testbed::powerOff)),
    CRASH_LOOP(Failure::crashLoop),
    TERMINATE(Failure::terminate),
    PAUSE(t -> t.until(t.pause(t.victim()))),
    STALL_THREAD(Failure::outlastStall),
    ISOLATE(t -> t.until(t.isolate(t.victim()))),
    DEAFEN(t -> t.until(t.deafen(t.victim()))),
    MUTE(t -> partition(t, (victim, from, _) -> from.equals(victim))),
    CUT_LINKS(Failure::cutLinks),
    LOSS(t -> {
        t.testbed.network().loss(t.announced(t.any(List.of(0.02, 0.1, 0.3))));
        t.until(() -> t.testbed.network().loss(0));
    }),
    RESET_CONNECTIONS(t -> t.testbed.network().reset(t.victim().machine(), t.random.nextDouble())),
    SLOW_CONNECTIONS(t -> t.until(t.testbed
            .network()
            .slowDown(
                    t.victim().machine(),
                    t.any(List.of(0.05, 0.2)),
                    TimeUnit.MILLISECONDS.toNanos(t.any(List.of(20, 200, 800)))))),
    SLOW_DISK(t -> disk(t, Disk::slowDown)),
    FULL_DISK(t -> disk(t, Disk::fill)),
    CLOCK_JUMP(t -> {
        // A wrong time server affects all machines.
        List<Host> hosts = t.random.nextInt(3) == 0 ? t.announced(t.testbed.hosts()) : List.of(t.victim());
        long offsetMillis = t.random.nextLong(-1_000, 1_000) * t.any(List.of(1, 10, 1_000, 20_000, 20_000));
        hosts.forEach(host -> host.machine().setWallClock(offsetMillis));
        t.until(() -> hosts.forEach(host -> host.machine().setWallClock(0)));
    });

    /** The failures after which a leader can miss that it was replaced. */
    public static final List<Failure> DEPOSING = List.of(ISOLATE, ISOLATE, DEAFEN, MUTE, PAUSE, CUT_LINKS);

    private static final int SYNCS_OF_A_START = 60;

    private final Action action;

    private interface Action {
        void run(Target target) throws InterruptedException;
    }

    private interface Cut {
        boolean drops(Machine victim, Machine from, Machine to);
    }

    Failure(Action action) {
        this.action = action;
    }

    @Override
    public void inject(Object system, Target target) throws InterruptedException {
        action.run(target);
    }

    /** A process dies again while it repairs its files, or just after that. */
    private static void crashLoop(Target target) throws InterruptedException {
        Host victim = target.victim();
        for (int i = target.random.nextInt(2, 5); i > 0; i--) {
            if (target.random.nextBoolean()) {
                target.testbed.powerOff(victim);
            }
            victim.signal(SimulatedProcess::kill);
            victim.start(0);
            TimeUnit.NANOSECONDS.sleep(target.random.nextLong(
                    SYNCS_OF_A_START * target.testbed.environment().syncNanos()));
        }
    }

    /** {@link Target#await} holds the thread that has reached the trigger. Meanwhile, its host is often deposed. */
    private static void outlastStall(Target target) throws InterruptedException {
        Runnable heal = target.random.nextInt(4) > 0 ? target.isolate(target.victim()) : () -> {};
        Thread.sleep(target.durationMillis() / 2);
        heal.run();
        Thread.sleep(target.durationMillis() / 2);
    }

    private static void terminate(Target target) throws InterruptedException {
        Host victim = target.victim();
        SimulatedProcess process = victim.process();
        if (process != null) {
            process.terminate();
            Progress.await("a process must obey SIGTERM", 60, () -> process.isAlive() ? victim + " runs" : "");
            target.stop(List.of(victim), target.random.nextBoolean() ? target.testbed::powerOff : _ -> {});
        }
    }

    private static void disk(Target target, Function<Disk, Runnable> fault) throws InterruptedException {
        Disk disk = target.victim().disk();
        if (disk != null) {
            target.until(fault.apply(disk));
        }
    }

    private static void partition(Target target, Cut cut) throws InterruptedException {
        Machine victim = target.victim().machine();
        target.until(target.partition((from, to) -> cut.drops(victim, from, to)));
    }

    /** Cuts a random set of links, which yields halves, bridges and rings. */
    private static void cutLinks(Target target) throws InterruptedException {
        long links = target.random.nextLong();
        partition(target, (_, from, to) -> (links >> (from.number() * to.number()) & 1) == 1);
    }

    @Override
    public String toString() {
        return Fault.nameOf(this);
    }
}

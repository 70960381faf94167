package dev.balsa.chaos.simulation.trial;

import dev.balsa.chaos.simulation.RareState;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The testbed as one injection of a fault sees it: the victims that it can choose, and its duration. */
public final class Target {
    private static final int BOOT_MILLIS_MAX = 1_000;
    private static final int HOLD_NANOS = 100_000;
    private static final int SYNCS_MAX = 8;

    public final Testbed testbed;
    public final Random random;

    private final Episode.Injection<?> injection;
    private @Nullable Host caught;

    Target(Testbed testbed, Episode.Injection<?> injection) {
        this.testbed = testbed;
        this.injection = injection;
        this.random = new Random(injection.seed());
    }

    public <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /**
     * Waits until some host reaches a state, and holds its thread there for a moment, so that the fault hits the middle
     * of a protocol. Or the fault waits for a few further syncs. In most cases, that host is the victim.
     */
    public void await(RareState state, int timeoutMillis) throws InterruptedException {
        long holdNanos = injection.fault().equals(Failure.STALL_THREAD)
                ? TimeUnit.MILLISECONDS.toNanos(injection.forMillis())
                : HOLD_NANOS;
        Optional<Host> host = new Breakpoint(testbed, state, holdNanos).await(timeoutMillis);
        caught = random.nextInt(4) > 0 ? host.orElse(null) : null;
        if (host.isPresent() && random.nextBoolean()) {
            TimeUnit.NANOSECONDS.sleep(
                    random.nextLong(SYNCS_MAX * testbed.environment().syncNanos()));
        }
    }

    /** Holds the next thread that reaches a state, until the breakpoint is closed. */
    public Breakpoint breakAt(RareState state) {
        return new Breakpoint(testbed, announced(state), Long.MAX_VALUE);
    }

    /** Chooses a host. In most cases it is the leader of a group. */
    public Host victim() {
        List<Machine> leaders = testbed.raft().leaders();
        Optional<Host> leader =
                leaders.isEmpty() || random.nextInt(3) == 0 ? Optional.empty() : testbed.hostOf(any(leaders));
        return announced(caught != null ? caught : leader.orElseGet(() -> any(testbed.hosts())));
    }

    /** Chooses a host without a preference for leaders. */
    public Host anyOrCaught(List<? extends Host> hosts) {
        return caught != null ? caught : any(hosts);
    }

    public <T> T announced(T subject) {
        testbed.log().trace("FAULT " + injection.fault() + " " + subject);
        return subject;
    }

    /** Pauses the process of a host. Returns the action that resumes it. */
    public Runnable pause(Host host) {
        host.signal(SimulatedProcess::pause);
        return () -> host.signal(SimulatedProcess::resume);
    }

    /** Cuts a host off from the other servers. Returns the action that heals. */
    public Runnable isolate(Host host) {
        return partition((from, to) -> from.equals(host.machine()) || to.equals(host.machine()));
    }

    /** Drops what the other servers send to a host. Returns the action that heals. */
    public Runnable deafen(Host host) {
        return partition((_, to) -> to.equals(host.machine()));
    }

    /** Drops what some machines send to a host, and heals after a time. */
    public void deafenFor(Host host, int millis, Predicate<Machine> senders) throws InterruptedException {
        Runnable heal = testbed.network().partition((from, to) -> to.equals(host.machine()) && senders.test(from));
        Thread.sleep(millis);
        heal.run();
    }

    /** The clients reach every server, also one that is cut off. */
    Runnable partition(BiPredicate<Machine, Machine> drops) {
        return testbed.network()
                .partition((from, to) -> Testbed.isFallible(from) && Testbed.isFallible(to) && drops.test(from, to));
    }

    int durationMillis() {
        return injection.forMillis();
    }

    /** Waits for the duration of the fault, and then heals it. */
    public void until(Runnable heal) throws InterruptedException {
        Thread.sleep(injection.forMillis());
        testbed.log().trace("HEAL " + injection.fault());
        heal.run();
    }

    /** Stops hosts for the duration of the fault. */
    public <H extends Host> void stop(List<H> hosts, Consumer<H> how) throws InterruptedException {
        hosts.forEach(how);
        until(() -> hosts.forEach(host -> host.start(random.nextInt(BOOT_MILLIS_MAX))));
    }
}

package dev.balsa.chaos.simulation.trial;

import dev.balsa.chaos.simulation.RareState;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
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
        CompletableFuture<Machine> reached = new CompletableFuture<>();
        Runnable disarm = state.listen(() -> {
            if (reached.complete(SimulatedProcess.current().machine())) {
                LockSupport.parkNanos(HOLD_NANOS);
            }
        });
        SimulatedProcess.current().onDeath(disarm);
        try {
            Machine machine = reached.get(timeoutMillis, TimeUnit.MILLISECONDS);
            caught = random.nextInt(4) > 0 ? hostOf(machine).orElse(null) : null;
            if (random.nextBoolean()) {
                TimeUnit.NANOSECONDS.sleep(
                        random.nextLong(SYNCS_MAX * testbed.environment().syncNanos()));
            }
        } catch (ExecutionException | TimeoutException e) {
            testbed.log().trace("no host has reached the state " + state);
        } finally {
            disarm.run();
        }
    }

    private Optional<Host> hostOf(Machine machine) {
        return testbed.hosts().stream()
                .filter(host -> host.machine().equals(machine))
                .findAny();
    }

    /** Chooses a host. In most cases it is the leader of a group. */
    public Host victim() {
        List<Machine> leaders = testbed.raft().leaders();
        Optional<Host> leader = leaders.isEmpty() || random.nextInt(3) == 0 ? Optional.empty() : hostOf(any(leaders));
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

package dev.balsa.chaos.simulation.trial;

import dev.balsa.chaos.simulation.RareState;
import dev.balsa.chaos.simulation.runtime.Fiber;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Holds the first thread that reaches a state, while the other threads of its process continue. */
public final class Breakpoint implements AutoCloseable {
    private final Testbed testbed;
    private final RareState state;
    private final Runnable disarm;
    private final CompletableFuture<Machine> reached = new CompletableFuture<>();
    private @Nullable Thread held;
    private boolean closed;

    Breakpoint(Testbed testbed, RareState state, long holdNanos) {
        this.testbed = testbed;
        this.state = state;
        disarm = state.listen(() -> {
            if (reached.complete(SimulatedProcess.current().machine())) {
                held = Thread.currentThread();
                boolean _ = Fiber.awaitUninterruptibly(() -> closed, holdNanos);
            }
        });
        SimulatedProcess.current().onDeath(disarm);
    }

    /** Returns the host of the thread. After a timeout, no thread is held. */
    public Optional<Host> await(int timeoutMillis) throws InterruptedException {
        try {
            return testbed.hostOf(reached.get(timeoutMillis, TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            testbed.log().trace("no host has reached the state " + state);
            return Optional.empty();
        } finally {
            disarm.run();
        }
    }

    /** Lets the thread continue. */
    public void resume() {
        closed = true;
        disarm.run();
        Optional.ofNullable(held).ifPresent(LockSupport::unpark);
    }

    @Override
    public void close() {
        resume();
    }
}

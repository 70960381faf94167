package dev.balsa.chaos.simulation.runtime;

import java.io.IOError;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A set of threads that are paused and killed together, and the resources that their death releases. */
public final class SimulatedProcess {
    private final Machine machine;
    private final String name;
    private final long startNanos;
    private final List<Runnable> resources = new ArrayList<>();
    private final List<Runnable> deferred = new ArrayList<>();
    private final List<Thread> shutdownHooks = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final ByType locals = new ByType();
    private final List<Runnable> stalledTasks = new ArrayList<>();
    private @Nullable String stalledClass;
    private boolean alive = true;
    private boolean paused;
    private boolean expectsIoErrors;

    /** The code of a thread. An exception ends the run. */
    @FunctionalInterface
    public interface Body {
        void run() throws Exception;
    }

    SimulatedProcess(Machine machine, String name) {
        this.machine = machine;
        this.name = name;
        this.startNanos = machine.nanos();
    }

    /** Returns the process of the running thread. */
    public static SimulatedProcess current() {
        return Fiber.current().process();
    }

    public Machine machine() {
        return machine;
    }

    public String name() {
        return name;
    }

    /** Returns the start time on the machine's monotonic clock. */
    public long startNanos() {
        return startNanos;
    }

    public boolean isAlive() {
        return alive;
    }

    public Thread spawn(Body body) {
        Thread thread = new Fiber(this, body).thread();
        thread.start();
        return thread;
    }

    /** Returns the threads that have started and not ended. */
    public List<Thread> threads() {
        return threads;
    }

    /** Returns the instance of a model that belongs to this process, which is created on first use. */
    public <T> T local(Class<T> type, Supplier<T> creation) {
        T known = locals.find(type);
        return known != null ? known : locals.add(creation.get());
    }

    /** Makes the event loops postpone the tasks that a class submits. Returns the action that ends this. */
    public Runnable stallTasksOf(String className) {
        stalledClass = className;
        return () -> {
            stalledClass = null;
            stalledTasks.forEach(Runnable::run);
            stalledTasks.clear();
        };
    }

    /** Keeps a task if it is stalled, and passes it to the executor later. */
    boolean tryStall(Runnable task, Executor executor) {
        return stalledClass != null
                && task.getClass().getNestHost().getName().equals(stalledClass)
                && stalledTasks.add(() -> executor.execute(task));
    }

    /** Lets an {@link IOError}, with which the product abandons a damaged record, end a task or a thread. */
    public void expectIoErrors() {
        expectsIoErrors = true;
    }

    /** Returns whether an uncaught exception is no reason to fail the run. */
    boolean excuses(Throwable failure) {
        return expectsIoErrors && failure instanceof IOError;
    }

    /** Registers the release of a resource. It must not block. */
    public void onDeath(Runnable release) {
        resources.add(release);
    }

    /** Runs a step of a thread, unless the process is dead, or later if it is paused. */
    void step(Runnable resumption) {
        if (alive && paused) {
            deferred.add(resumption);
        } else if (alive) {
            resumption.run();
        }
    }

    /** SIGSTOP. */
    public void pause() {
        paused = true;
    }

    /** SIGCONT. */
    public void resume() {
        paused = false;
        deferred.forEach(resumption -> machine.scheduler().wake(() -> step(resumption)));
        deferred.clear();
    }

    List<Thread> shutdownHooks() {
        return shutdownHooks;
    }

    /** SIGTERM: runs the shutdown hooks, and then ends the process. */
    public void terminate() {
        List<Thread> hooks = List.copyOf(shutdownHooks);
        Thread _ = spawn(() -> {
            hooks.forEach(Runnable::run);
            kill();
        });
    }

    /** SIGKILL. The threads never run again. A thread that kills its own process runs until it blocks. */
    public void kill() {
        if (alive) {
            alive = false;
            machine.scheduler().monitors().abandon(this);
            resources.forEach(Runnable::run);
            resources.clear();
            deferred.clear();
        }
    }
}

package dev.balsa.chaos.simulation.runtime;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractEventExecutor;
import io.netty.util.concurrent.DefaultPromise;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Delayed;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A Netty event loop on a simulated thread. As in Netty, each iteration handles I/O first, and then the tasks. */
public final class SimulatedLoop extends AbstractEventExecutor implements EventLoop {
    /** A loop whose tasks keep adding tasks still lets other threads run. */
    private static final int TASKS_OF_A_TURN_MAX = 256;

    private static final int TURN_NANOS = 1_000;

    private final SimulatedProcess process;
    private final Thread thread;
    private final Queue<Runnable> io = new ArrayDeque<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Channel> channels = new ArrayList<>();
    private final Promise<Boolean> termination = ImmediateEventExecutor.INSTANCE.newPromise();
    private boolean idle;

    public SimulatedLoop(SimulatedProcess process) {
        this.process = process;
        this.thread = process.spawn(this::run);
        process.onDeath(() -> termination.trySuccess(true));
    }

    public SimulatedProcess process() {
        return process;
    }

    private void run() {
        while (!termination.isDone() || !io.isEmpty() || !tasks.isEmpty()) {
            turn();
            if (!io.isEmpty() || !tasks.isEmpty()) {
                boolean _ = Fiber.awaitUninterruptibly(() -> false, TURN_NANOS);
            } else if (!termination.isDone()) {
                idle = true;
                while (idle) {
                    LockSupport.park();
                }
            }
        }
    }

    private void turn() {
        for (int i = io.size(); i > 0 && !io.isEmpty(); i--) {
            survive(io.remove());
        }
        for (int i = 0; i < TASKS_OF_A_TURN_MAX && !tasks.isEmpty(); i++) {
            Runnable task = tasks.remove();
            if (!process.tryStall(task, this::resubmit)) {
                survive(task);
            }
        }
    }

    /** Netty's loop survives a task that fails. */
    private void survive(Runnable task) {
        try {
            task.run();
        } catch (IOError e) {
            if (!process.excuses(e)) {
                throw e;
            }
        }
    }

    private void resubmit(Runnable task) {
        tasks.add(task);
        wakeUp();
    }

    /** The substitute for a nested iteration, which a running script takes. */
    public static void take(EventLoop loop) {
        if (loop.inEventLoop()) {
            boolean _ = Fiber.awaitUninterruptibly(() -> false, TURN_NANOS);
            ((SimulatedLoop) loop).turn();
        }
    }

    private void wakeUp() {
        if (idle) {
            idle = false;
            LockSupport.unpark(thread);
        }
    }

    /** Reports that a socket is ready. */
    public void onIo(Runnable handler) {
        io.add(handler);
        wakeUp();
    }

    @Override
    public void execute(Runnable task) {
        lazyExecute(task);
        wakeUp();
    }

    @Override
    public void lazyExecute(Runnable task) {
        if (isShutdown() && process.isAlive() && !inEventLoop()) {
            throw new RejectedExecutionException("event executor terminated");
        }
        tasks.add(task);
    }

    @Override
    public boolean inEventLoop(Thread other) {
        return thread.equals(other);
    }

    // -- timers -----------------------------------------------------------------------------------------------------

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return new Timer(task, 0, unit.toNanos(delay));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
        return new Timer(task, unit.toNanos(delay), unit.toNanos(first));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long period, TimeUnit unit) {
        return scheduleWithFixedDelay(task, first, period, unit);
    }

    private final class Timer extends DefaultPromise<Boolean> implements ScheduledFuture<Boolean> {
        private final Runnable task;
        private final long periodNanos;
        private long dueNanos;

        /** @param periodNanos 0 to run once */
        Timer(Runnable task, long periodNanos, long delayNanos) {
            super(SimulatedLoop.this);
            this.task = task;
            this.periodNanos = periodNanos;
            if (isShutdown() && process.isAlive() && !inEventLoop()) {
                throw new RejectedExecutionException("event executor terminated");
            }
            set(delayNanos);
        }

        private void set(long delayNanos) {
            dueNanos = process.machine().nanos() + delayNanos;
            process.machine().after(delayNanos, () -> {
                if (!isDone() && !isShutdown()) {
                    execute(this::fire);
                }
            });
        }

        private void fire() {
            if (!isDone()) {
                task.run();
                if (periodNanos == 0) {
                    trySuccess(true);
                } else {
                    set(periodNanos);
                }
            }
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(Math.max(0, dueNanos - process.machine().nanos()), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }

    // -- channels ---------------------------------------------------------------------------------------------------

    @Override
    public EventLoopGroup parent() {
        return this;
    }

    @Override
    public EventLoop next() {
        return this;
    }

    @Override
    public ChannelFuture register(Channel channel) {
        return register(new DefaultChannelPromise(channel, this));
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        channels.removeIf(channel -> !channel.isOpen());
        channels.add(promise.channel());
        promise.channel().unsafe().register(this, promise);
        return promise;
    }

    @Override
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return register(promise);
    }

    // -- shutdown ---------------------------------------------------------------------------------------------------

    @Override
    @Deprecated
    public void shutdown() {
        termination.trySuccess(true);
        wakeUp();
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        tasks.add(() -> {
            List.copyOf(channels).forEach(channel -> channel.unsafe().close(channel.voidPromise()));
            shutdown();
        });
        wakeUp();
        return termination;
    }

    @Override
    public Future<?> terminationFuture() {
        return termination;
    }

    @Override
    public boolean isShuttingDown() {
        return termination.isDone();
    }

    @Override
    public boolean isShutdown() {
        return termination.isDone();
    }

    @Override
    public boolean isTerminated() {
        return termination.isDone();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return Waits.awaitUninterruptibly(termination, timeout, unit);
    }
}

package dev.balsa.proxy.task;

import io.netty.channel.EventLoop;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** The real time of a Netty event loop. */
public record EventLoopClock(EventLoop loop) implements LoopClock {
    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public void schedule(long delayMillis, Runnable task) {
        try {
            if (delayMillis == 0) {
                loop.execute(task);
            } else {
                var _ = loop.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
            }
        } catch (RejectedExecutionException e) {
            // A loop that stops cancels its other timers too.
            if (!loop.isShutdown()) {
                throw e;
            }
        }
    }
}

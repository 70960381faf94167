package dev.balsa.chaos.simulation.runtime;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractEventExecutorGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The event loops of a process. */
public final class SimulatedLoops extends AbstractEventExecutorGroup implements EventLoopGroup {
    private final List<SimulatedLoop> loops;
    private int turn;

    public SimulatedLoops(int count) {
        loops = Stream.generate(() -> new SimulatedLoop(SimulatedProcess.current()))
                .limit(count)
                .toList();
    }

    @Override
    public EventLoop next() {
        return loops.get(turn++ % loops.size());
    }

    @Override
    public Iterator<EventExecutor> iterator() {
        return List.<EventExecutor>copyOf(loops).iterator();
    }

    @Override
    public ChannelFuture register(Channel channel) {
        return next().register(channel);
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        return next().register(promise);
    }

    @Override
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return register(promise);
    }

    @Override
    @Deprecated
    public void shutdown() {
        var _ = shutdownGracefully();
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        for (SimulatedLoop loop : loops) {
            var _ = loop.shutdownGracefully();
        }
        return terminationFuture();
    }

    @Override
    public Future<?> terminationFuture() {
        return loops.getLast().terminationFuture();
    }

    @Override
    public boolean isShuttingDown() {
        return isShutdown();
    }

    @Override
    public boolean isShutdown() {
        return terminationFuture().isDone();
    }

    @Override
    public boolean isTerminated() {
        return isShutdown();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return loops.getLast().awaitTermination(timeout, unit);
    }
}

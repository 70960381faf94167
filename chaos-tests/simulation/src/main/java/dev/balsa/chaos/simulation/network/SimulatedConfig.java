package dev.balsa.chaos.simulation.network;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelConfig;

/** The options of a simulated channel. Its buffers are on the heap, because a killed process releases none. */
final class SimulatedConfig extends DefaultChannelConfig {
    private static final ByteBufAllocator HEAP = new AbstractByteBufAllocator() {
        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            return new UnpooledHeapByteBuf(this, initialCapacity, maxCapacity);
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            return newHeapBuffer(initialCapacity, maxCapacity);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }
    };

    private boolean allowsHalfClosure;

    SimulatedConfig(Channel channel) {
        super(channel);
        setAllocator(HEAP);
    }

    boolean allowsHalfClosure() {
        return allowsHalfClosure;
    }

    /** Accepts the options of the kernel too, which have no effect. */
    @Override
    public <T> boolean setOption(ChannelOption<T> option, T value) {
        if (option.equals(ChannelOption.ALLOW_HALF_CLOSURE)) {
            allowsHalfClosure = value.equals(true);
        }
        boolean _ = super.setOption(option, value);
        return true;
    }
}

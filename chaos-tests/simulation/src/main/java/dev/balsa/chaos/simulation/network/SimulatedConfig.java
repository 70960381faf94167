package dev.balsa.chaos.simulation.network;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelConfig;
import org.jspecify.annotations.Nullable;

/** The options of a simulated channel. Its buffers are on the heap, because a killed process releases none. */
final class SimulatedConfig extends DefaultChannelConfig {
    private static final ByteBufAllocator HEAP = new AbstractByteBufAllocator() {
        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            return new Recycling(this, initialCapacity, maxCapacity);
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

    /** Reuses the last large array, because Raft's transport takes one for each small message. */
    private static final class Recycling extends UnpooledHeapByteBuf {
        private static final int BYTES_MIN = 8 << 10;
        private static byte @Nullable [] spare;

        Recycling(ByteBufAllocator allocator, int initialCapacity, int maxCapacity) {
            super(allocator, initialCapacity, maxCapacity);
        }

        @Override
        protected byte[] allocateArray(int length) {
            byte[] array = spare;
            if (array == null || array.length != length) {
                return new byte[length];
            }
            spare = null;
            return array;
        }

        @Override
        protected void freeArray(byte[] array) {
            spare = array.length >= BYTES_MIN ? array : spare;
        }
    }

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

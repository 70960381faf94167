package dev.balsa.chaos.simulation.network;

import dev.balsa.chaos.simulation.runtime.SimulatedLoop;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelId;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A Netty channel on a simulated TCP connection. */
public final class SimulatedChannel extends AbstractChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);
    private static final int READ_BYTES_MAX = 64 << 10;

    private final SimulatedConfig config = new SimulatedConfig(this);
    private final TcpSocket socket;
    private @Nullable ChannelPromise connecting;
    private boolean reading;
    private boolean inputShutDown;
    private boolean signaled;

    public SimulatedChannel() {
        this(null, Network.current().newSocket());
    }

    SimulatedChannel(@Nullable Channel parent, TcpSocket socket) {
        super(parent, new Id(socket.local().getPort()));
        this.socket = socket;
    }

    /** Netty's own IDs are random, and determine the hash code of a channel. */
    record Id(int port) implements ChannelId {
        @Override
        public String asShortText() {
            return Integer.toString(port);
        }

        @Override
        public String asLongText() {
            return asShortText();
        }

        @Override
        public int compareTo(ChannelId other) {
            return asLongText().compareTo(other.asLongText());
        }
    }

    private void signal() {
        if (!signaled && isOpen() && isRegistered()) {
            signaled = true;
            ((SimulatedLoop) eventLoop()).onIo(this::onReady);
        }
    }

    private void onReady() {
        signaled = false;
        ChannelPromise promise = connecting;
        IOException error = socket.error();
        if (promise != null && error != null) {
            refuse(error);
        } else if (promise != null && socket.isConnected()) {
            connecting = null;
            promise.trySuccess();
            pipeline().fireChannelActive();
        }
        if (isActive()) {
            ((SocketUnsafe) unsafe()).resumeWriting();
        }
        if (isActive() && reading && config.isAutoRead() && !inputShutDown && socket.isReadable()) {
            receive();
        }
    }

    private void refuse(IOException cause) {
        ChannelPromise promise = connecting;
        connecting = null;
        if (promise != null && promise.tryFailure(cause)) {
            unsafe().close(voidPromise());
        }
    }

    private void receive() {
        byte[] bytes = new byte[Math.min(socket.available(), READ_BYTES_MAX)];
        try {
            inputShutDown = socket.read(bytes, 0, bytes.length) < 0;
        } catch (IOException e) {
            pipeline().fireExceptionCaught(e);
            unsafe().close(voidPromise());
            return;
        }
        if (!inputShutDown) {
            pipeline().fireChannelRead(alloc().buffer(bytes.length).writeBytes(bytes));
            pipeline().fireChannelReadComplete();
        } else if (config.allowsHalfClosure()) {
            pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        } else {
            unsafe().close(voidPromise());
        }
    }

    @Override
    protected void doBeginRead() {
        reading = true;
        if (socket.isReadable()) {
            signal();
        }
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer out) throws Exception {
        while (out.current() instanceof ByteBuf buffer && (socket.writableBytes() > 0 || socket.error() != null)) {
            int length = Math.min(buffer.readableBytes(), socket.writableBytes());
            socket.write(ByteBuffer.wrap(ByteBufUtil.getBytes(buffer, buffer.readerIndex(), length)));
            out.removeBytes(length);
        }
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new SocketUnsafe();
    }

    private final class SocketUnsafe extends AbstractUnsafe {
        @Override
        public void connect(SocketAddress remote, @Nullable SocketAddress local, ChannelPromise promise) {
            connecting = promise;
            socket.connect((InetSocketAddress) remote);
            var _ = eventLoop()
                    .schedule(
                            () -> refuse(new ConnectTimeoutException("connection timed out: " + remote)),
                            config.getConnectTimeoutMillis(),
                            TimeUnit.MILLISECONDS);
        }

        void resumeWriting() {
            flush0();
        }
    }

    @Override
    protected void doRegister(ChannelPromise promise) {
        socket.onReady(this::signal);
        promise.setSuccess();
    }

    @Override
    protected void doClose() {
        socket.close();
        ChannelPromise promise = connecting;
        connecting = null;
        if (promise != null) {
            promise.tryFailure(new ClosedChannelException());
        }
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBind(SocketAddress address) {
        throw new UnsupportedOperationException("the network chooses the local address");
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return loop instanceof SimulatedLoop;
    }

    @Override
    protected SocketAddress localAddress0() {
        return socket.local();
    }

    @Override
    protected @Nullable SocketAddress remoteAddress0() {
        return socket.remote();
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return !socket.isClosed();
    }

    @Override
    public boolean isActive() {
        return isOpen() && socket.isConnected() && connecting == null;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}

package dev.balsa.chaos.simulation.network;

import dev.balsa.chaos.simulation.runtime.SimulatedLoop;
import dev.balsa.chaos.simulation.runtime.SimulatedLoops;
import dev.balsa.proxy.transport.IoTransport;
import io.netty.channel.AbstractServerChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelId;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** A Netty channel on a simulated listening port. */
public final class SimulatedServerChannel extends AbstractServerChannel {
    private final SimulatedConfig config = new SimulatedConfig(this);
    private @Nullable SocketAddress address;
    private Runnable closePort = () -> {};
    private boolean open = true;

    /** The substitute for {@code IoTransport.listening}. */
    public static Class<? extends ServerChannel> listening(IoTransport receiver) {
        return SimulatedServerChannel.class;
    }

    /** The substitute for {@code IoTransport.connected}. */
    public static Class<? extends Channel> connected(IoTransport receiver) {
        return SimulatedChannel.class;
    }

    /** The substitute for {@code RespServer.newLoops}. */
    public static EventLoopGroup newLoops(int threads, IoTransport transport) {
        return new SimulatedLoops(threads);
    }

    /** The substitutes for Raft's {@code Transports}. */
    public static EventLoopGroup newLoops(String name, int threads) {
        return new SimulatedLoops(threads);
    }

    public static Class<? extends ServerChannel> serverChannel(EventLoopGroup loops) {
        return SimulatedServerChannel.class;
    }

    public static Class<? extends Channel> clientChannel(EventLoopGroup loops) {
        return SimulatedChannel.class;
    }

    public static boolean areUsable(EventLoopGroup loops) {
        return true;
    }

    @Override
    protected ChannelId newId() {
        return new SimulatedChannel.Id(0);
    }

    @Override
    protected void doBind(SocketAddress local) throws BindException {
        address = local;
        closePort = Network.current()
                .listen(
                        ((InetSocketAddress) local).getPort(),
                        socket -> ((SimulatedLoop) eventLoop()).onIo(() -> accept(socket)));
    }

    private void accept(TcpSocket socket) {
        if (open) {
            pipeline().fireChannelRead(new SimulatedChannel(this, socket));
            pipeline().fireChannelReadComplete();
        } else {
            socket.abort();
        }
    }

    @Override
    protected void doClose() {
        open = false;
        closePort.run();
    }

    @Override
    protected void doBeginRead() {}

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return loop instanceof SimulatedLoop;
    }

    @Override
    protected @Nullable SocketAddress localAddress0() {
        return address;
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public boolean isActive() {
        return open && address != null;
    }
}

package dev.balsa.proxy.upstream;

import dev.balsa.proxy.tls.TlsLinks;
import dev.balsa.proxy.transport.HostNames;
import dev.balsa.proxy.transport.IoTransport;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;

/** Connections on a given event loop. Stateless. */
final class Loops {
    /** So long after its last word a node is asked by the system whether it is there; it may think for hours. */
    private static final int KEEPALIVE_SECONDS = 60;

    private Loops() {}

    /**
     * Begins to connect.
     *
     * @param link what is at this end of the connection, behind TLS if that is configured
     * @param address {@code host:port}
     * @throws RuntimeException if it is no address, or there is not even a socket, as when too many files are open
     */
    static ChannelFuture connect(EventLoop loop, UpstreamSettings settings, ChannelHandler link, String address) {
        int colon = address.lastIndexOf(':');
        ChannelFuture connecting = bootstrap(loop, settings, link)
                .connect(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
        Throwable failure = connecting.cause();
        if (failure != null) {
            // A listener would hear of it before the caller has noted its request, or on another thread than the loop.
            throw new ChannelException(root(failure).toString(), failure);
        }
        IoTransport.keepAlive(connecting.channel(), KEEPALIVE_SECONDS);
        return connecting;
    }

    private static Throwable root(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null ? failure : root(cause);
    }

    private static Bootstrap bootstrap(EventLoop loop, UpstreamSettings settings, ChannelHandler link) {
        TlsLinks tls = settings.tls();
        return new Bootstrap()
                .group(loop)
                .channel(IoTransport.of(loop).connected())
                .resolver(HostNames.INSTANCE)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, settings.connectTimeoutMillis())
                .handler(tls == null ? link : new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(tls.connect(channel), link);
                    }
                });
    }
}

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

/** Opens outgoing connections on a given event loop. Stateless. */
final class Loops {
    /** The idle time before TCP keepalive probes. A node may legitimately take hours to reply. */
    private static final int KEEPALIVE_SECONDS = 60;

    private Loops() {}

    /**
     * Starts to connect.
     *
     * @param link the handler for this end of the connection, placed behind TLS if that is configured
     * @param address {@code host:port}
     * @throws RuntimeException if the address is invalid or no socket can be created, as when too many files are open
     */
    static ChannelFuture connect(EventLoop loop, UpstreamSettings settings, ChannelHandler link, String address) {
        int colon = address.lastIndexOf(':');
        ChannelFuture connecting = bootstrap(loop, settings, link)
                .connect(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
        Throwable failure = connecting.cause();
        if (failure != null) {
            // A listener would be called before the caller has registered its request, or outside the event loop.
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
                .handler(
                        tls == null
                                ? link
                                : new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        channel.pipeline().addLast(tls.connect(channel), link);
                                    }
                                });
    }
}

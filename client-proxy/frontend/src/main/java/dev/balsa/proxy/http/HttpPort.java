package dev.balsa.proxy.http;

import dev.balsa.proxy.config.Bind;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.tls.Tls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP port for probes, Prometheus and the web console. It can be opened before clients are served, so that a
 * process that is loading its data is not mistaken for a dead one.
 *
 * <p>Thread-safe. It uses two threads of its own and none of the clients' event loops: one for all connections,
 * including the console's, and one that may block while collecting metrics. /livez therefore responds even if a metric
 * blocks.
 */
public final class HttpPort implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HttpPort.class);
    private static final int CONNECTIONS_MAX = 64;
    private static final int LINE_MAX_BYTES = 2_048;
    private static final int HEADERS_MAX_BYTES = 8_192;
    private static final int CLOSE_SECONDS = 2;

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("balsa-http", true), NioIoHandler.newFactory());
    private final ExecutorService maker = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("balsa-figures").factory());
    private final LoopWatch watch;
    private final Pages pages;
    private final Console console;
    private final List<Channel> listening = new ArrayList<>();
    /** The open connections, oldest first. Owned by the event loop. */
    private final Set<Channel> connections = new LinkedHashSet<>();

    private HttpPort(HttpConfig config, EventLoopGroup clients, Tls tls) {
        console = new Console(config, connections::remove);
        watch = new LoopWatch(clients, loop.next());
        pages = new Pages(watch, tls, maker);
    }

    /**
     * Opens the port.
     *
     * @param tls must have certificates if {@code config} enables TLS
     * @param clients the event loops that /livez checks
     * @return null if {@code config} disables the port
     * @throws IOException if an address cannot be bound; the message names it
     */
    public static @Nullable HttpPort open(HttpConfig config, Tls tls, EventLoopGroup clients) throws IOException {
        return config.port() == 0 ? null : listen(config, tls, clients);
    }

    /** Like {@link #open}, but port 0 means any free port. */
    static HttpPort listen(HttpConfig config, Tls tls, EventLoopGroup clients) throws IOException {
        HttpPort port = new HttpPort(config, clients, tls);
        try {
            for (String address : config.bind()) {
                port.listen(address, config.port(), config.tls() ? tls.accepting(Tls.Port.HTTP) : null);
            }
        } catch (IOException e) {
            port.close();
            throw e;
        }
        return port;
    }

    private void listen(String name, int port, Tls.@Nullable Accepting tls) throws IOException {
        InetSocketAddress address = Bind.at(name, port);
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel client) {
                        accept(client, tls);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (bound.isSuccess()) {
            listening.add(bound.channel());
        } else if (Bind.isOptional(name)) {
            log.debug("not listening for HTTP on {}: {}", address, bound.cause().getMessage());
        } else {
            throw new IOException(
                    "http-port: cannot listen on " + address + ": "
                            + bound.cause().getMessage(),
                    bound.cause());
        }
    }

    private void accept(Channel client, Tls.@Nullable Accepting tls) {
        if (connections.size() >= CONNECTIONS_MAX) {
            // Close the oldest connection, so that held connections cannot lock out probes.
            var _ = connections.iterator().next().close();
        }
        connections.add(client);
        client.closeFuture().addListener(_ -> connections.remove(client));
        if (tls != null) {
            client.pipeline().addLast(tls.handler(client));
        }
        client.pipeline()
                .addLast(
                        new HttpServerCodec(new HttpDecoderConfig()
                                .setMaxInitialLineLength(LINE_MAX_BYTES)
                                .setMaxHeaderSize(HEADERS_MAX_BYTES)),
                        new HttpExchange(pages, console));
    }

    /** Called when the process starts to serve clients. */
    public void serve(MetricsSource figures, Frontend frontend) {
        pages.serve(figures, frontend);
    }

    /** Called when the process begins to shut down; readiness checks fail from then on. */
    public void leave() {
        pages.leave();
    }

    /** The listening port of the first bind address. */
    public int port() {
        return ((InetSocketAddress) listening.getFirst().localAddress()).getPort();
    }

    @Override
    public void close() {
        watch.close();
        maker.shutdownNow();
        var _ = loop.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    }
}

package dev.balsa.proxy.connection;

import dev.balsa.proxy.acl.Users;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.frontend.ClientIdentity;
import dev.balsa.proxy.frontend.ClientRegistry;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.LoopState;
import dev.balsa.proxy.tls.Tls;
import dev.balsa.proxy.transport.IoTransport;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A listening port. Thread-safe: {@link #close} may be called on any thread. */
public final class RespServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RespServer.class);
    private static final String TOO_MANY = "ERR max number of clients reached";
    /** Connections beyond maxclients for the cluster's other processes, so local clients cannot lock theirs out. */
    private static final int LINKS_KEPT = 128;
    /**
     * The maximum number of connections accepted per event loop iteration. By default Netty's epoll transport accepts
     * one and assumes that no more are pending. A loop with many clients iterates rarely, and a client that finds the
     * accept queue full waits for a second.
     */
    private static final int ACCEPTED_MAX = 256;

    private static final int CLOSE_SECONDS = 5;

    private final Channel channel;

    private RespServer(Channel channel) {
        this.channel = channel;
    }

    /**
     * Listens on an address.
     *
     * @param port 0 = any free port, see {@link #port()}
     * @param loops event loops (epoll or NIO) for this port and its connections; shared, closed by the caller
     * @throws IOException if the address cannot be bound; the message names it
     */
    public static RespServer listen(Frontend frontend, Mode mode, InetSocketAddress address, EventLoopGroup loops)
            throws IOException {
        return listen(frontend, mode, address, loops, null);
    }

    /**
     * Like {@link #listen(Frontend, Mode, InetSocketAddress, EventLoopGroup)}.
     *
     * @param tls null for plaintext
     */
    public static RespServer listen(
            Frontend frontend, Mode mode, InetSocketAddress address, EventLoopGroup loops, Tls.@Nullable Accepting tls)
            throws IOException {
        return bind(
                bootstrap(frontend, loops, client -> accept(frontend, mode, client, tls, ""))
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true),
                address,
                loops);
    }

    /** Listens for Sentinel clients. */
    static RespServer listenForSentinelClients(
            Frontend frontend,
            String password,
            InetSocketAddress address,
            EventLoopGroup loops,
            Tls.@Nullable Accepting tls)
            throws IOException {
        return bind(
                bootstrap(frontend, loops, client -> {
                    if (!frontend.clients().enter(frontend.settings().maxclients())) {
                        frontend.stats().connectionRejected();
                        var _ = client.close();
                        return;
                    }
                    IoTransport.keepAlive(client, frontend.settings().keepaliveSeconds());
                    if (tls != null) {
                        client.pipeline().addLast(tls.handler(client));
                    }
                    client.pipeline().addLast(new SentinelConnection(frontend, client, password, tls != null));
                }),
                address,
                loops);
    }

    static RespServer bind(ServerBootstrap bootstrap, InetSocketAddress address, EventLoopGroup loops)
            throws IOException {
        ChannelFuture bound = bootstrap
                .channel(IoTransport.of(loops).listening())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen on " + address + ": " + bound.cause().getMessage(), bound.cause());
        }
        return new RespServer(bound.channel());
    }

    /**
     * Listens on a Unix domain socket.
     *
     * @throws IOException if the socket cannot be bound; the message names it
     */
    static RespServer listen(Frontend frontend, SocketFile socket, EventLoopGroup loops) throws IOException {
        IoTransport transport = IoTransport.of(loops);
        try {
            socket.clear();
            ChannelFuture bound = bootstrap(
                            frontend, loops, client -> accept(frontend, Mode.PLAIN, client, null, socket.shown()))
                    .channel(socket.listening(transport))
                    .childOption(ChannelOption.ALLOW_HALF_CLOSURE, transport != IoTransport.NIO)
                    .bind(socket.address(transport))
                    .awaitUninterruptibly();
            if (!bound.isSuccess()) {
                throw new IOException(bound.cause().getMessage(), bound.cause());
            }
            socket.open();
            return new RespServer(bound.channel());
        } catch (IOException e) {
            throw new IOException("cannot listen on unixsocket " + socket.file() + ": " + e.getMessage(), e);
        }
    }

    private static ServerBootstrap bootstrap(Frontend frontend, EventLoopGroup loops, Consumer<Channel> accept) {
        return new ServerBootstrap()
                .group(loops)
                .option(ChannelOption.SO_BACKLOG, frontend.settings().tcpBacklog())
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new ServerChannelRecvByteBufAllocator()
                                .respectMaybeMoreData(false)
                                .maxMessagesPerRead(ACCEPTED_MAX))
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel client) {
                        accept.accept(client);
                    }
                });
    }

    /**
     * Serves a client that connected through another transport. The handlers in its pipeline must exchange RESP bytes.
     * Must be called on the client's event loop.
     */
    public static void join(Frontend frontend, Channel client) {
        accept(frontend, Mode.PLAIN, client, null, "");
    }

    /** @param file the path of the Unix domain socket; empty for a TCP port */
    private static void accept(Frontend frontend, Mode mode, Channel client, Tls.@Nullable Accepting tls, String file) {
        frontend.stats().connectionReceived();
        int max = frontend.settings().maxclients();
        boolean full = !frontend.clients().enter(max);
        if (full && (mode == Mode.PLAIN || !frontend.clients().enter(max + LINKS_KEPT))) {
            frontend.stats().connectionRejected();
            log.debug("refusing {}: maxclients is reached", client.remoteAddress());
            if (tls != null) {
                // No error can be sent before the TLS handshake; Redis behaves the same.
                var _ = client.close();
                return;
            }
            byte[] line = ("-" + TOO_MANY + "\r\n").getBytes(StandardCharsets.US_ASCII);
            var _ = client.writeAndFlush(client.alloc().buffer(line.length).writeBytes(line))
                    .addListener(ChannelFutureListener.CLOSE);
            return;
        }
        if (file.isEmpty()) {
            IoTransport.keepAlive(client, frontend.settings().keepaliveSeconds());
        }
        boolean usersKnown = frontend.users().state() != Users.State.UNKNOWN;
        boolean keptOut = usersKnown && file.isEmpty() && frontend.keepsOut(client);
        if (tls != null) {
            client.pipeline().addLast(tls.handler(client), new HandshakeWatch());
        }
        if (keptOut && mode == Mode.PLAIN) {
            frontend.stats().connectionRejected();
            frontend.clients().leave();
            ProtectedMode.refuse(client);
            return;
        }
        LoopState loop = frontend.loop(client.eventLoop());
        long id = frontend.clients().nextId();
        Connection connection = new Connection(
                frontend,
                mode,
                loop,
                file.isEmpty()
                        ? ClientIdentity.of(id, client)
                        : new ClientIdentity(id, client, file, file, System.nanoTime()));
        // StartupGate decides on a provisional session, but the users may have been confirmed in the meantime.
        keptOut |= !usersKnown && !connection.session().isProvisional() && file.isEmpty() && frontend.keepsOut(client);
        if (full || keptOut) {
            connection.session().protectedModeError(full ? TOO_MANY : ProtectedMode.DENIED);
        }
        client.pipeline().addLast(connection);
    }

    /** Creates event loops with the best transport available on this machine. */
    public static EventLoopGroup newLoops(int threads) {
        return newLoops(threads, IoTransport.named("auto"));
    }

    public static EventLoopGroup newLoops(int threads, IoTransport transport) {
        return new MultiThreadIoEventLoopGroup(threads, new DeepThreads("balsa-io"), transport.handler());
    }

    /**
     * Creates threads with large stacks. Event loops run scripts, which may recurse through library callbacks. Stack
     * memory is committed only as it is used.
     */
    private static final class DeepThreads extends DefaultThreadFactory {
        private static final long STACK_BYTES = 16L << 20;

        DeepThreads(String name) {
            super(name);
        }

        @Override
        protected Thread newThread(Runnable work, String name) {
            return new FastThreadLocalThread(threadGroup, work, name, STACK_BYTES);
        }
    }

    public int port() {
        return ((InetSocketAddress) channel.localAddress()).getPort();
    }

    /** Stops listening. Existing connections stay open; see {@link ClientRegistry#closeAll}. */
    @Override
    public void close() {
        Future<?> closed = channel.close();
        if (!channel.eventLoop().inEventLoop() && !closed.awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS)) {
            log.warn("{} was not closed within {} s", channel, CLOSE_SECONDS);
        }
    }
}

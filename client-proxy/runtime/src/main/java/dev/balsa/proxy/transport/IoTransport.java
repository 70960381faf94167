package dev.balsa.proxy.transport;

import dev.balsa.proxy.config.ConfigFile.ConfigException;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.uring.IoUring;
import io.netty.channel.uring.IoUringChannelOption;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.channel.uring.IoUringServerSocketChannel;
import io.netty.channel.uring.IoUringSocketChannel;
import java.net.SocketOption;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import jdk.net.ExtendedSocketOptions;

/** The system interface that event loops use for socket I/O ({@code io-transport}). */
public enum IoTransport {
    EPOLL(LastingEpoll.class, EpollServerSocketChannel.class, EpollSocketChannel.class),
    IO_URING(IoUringIoHandler.class, IoUringServerSocketChannel.class, IoUringSocketChannel.class),
    NIO(NioIoHandler.class, NioServerSocketChannel.class, NioSocketChannel.class);

    /** The largest value that the kernel accepts. */
    private static final int KEEPALIVE_MAX_SECONDS = 32_767;

    private static final int KEEPALIVE_PROBES = 3;

    /** Values of the setting. */
    public static final List<String> NAMES = List.of("auto", "epoll", "io_uring", "nio");

    private final Class<? extends IoHandler> handler;
    private final Class<? extends ServerChannel> listening;
    private final Class<? extends Channel> connected;

    IoTransport(
            Class<? extends IoHandler> handler,
            Class<? extends ServerChannel> listening,
            Class<? extends Channel> connected) {
        this.handler = handler;
        this.listening = listening;
        this.connected = connected;
    }

    /**
     * Returns the transport with this name; {@code auto} is epoll on Linux, otherwise NIO.
     *
     * @throws ConfigException with the cause, if the transport is unavailable on this machine
     */
    public static IoTransport named(String name) {
        if (name.equals("auto")) {
            return Epoll.isAvailable() ? EPOLL : NIO;
        }
        IoTransport wanted = valueOf(name.toUpperCase(Locale.ROOT));
        Throwable missing = switch (wanted) {
            case EPOLL -> Epoll.unavailabilityCause();
            case IO_URING -> IoUring.unavailabilityCause();
            case NIO -> null;
        };
        if (missing != null) {
            throw new ConfigException(
                    "io-transport " + name + " is not available here (" + missing.getMessage() + "): use auto");
        }
        return wanted;
    }

    public static IoTransport of(EventLoopGroup loops) {
        return Arrays.stream(values())
                .filter(transport -> loops instanceof IoEventLoopGroup io && io.isIoType(transport.handler))
                .findFirst()
                .orElse(NIO);
    }

    /**
     * Configures TCP keepalive: the kernel probes an idle peer three times, a third of {@code seconds} apart, and
     * closes the connection if there is no response.
     *
     * @param seconds the idle time before the first probe; 0 disables keepalive
     */
    public static void keepAlive(Channel channel, int seconds) {
        try {
            channel.config().setOption(ChannelOption.SO_KEEPALIVE, seconds > 0);
            if (seconds > 0) {
                int idle = Math.min(seconds, KEEPALIVE_MAX_SECONDS);
                set(
                        channel,
                        EpollChannelOption.TCP_KEEPIDLE,
                        IoUringChannelOption.TCP_KEEPIDLE,
                        ExtendedSocketOptions.TCP_KEEPIDLE,
                        idle);
                set(
                        channel,
                        EpollChannelOption.TCP_KEEPINTVL,
                        IoUringChannelOption.TCP_KEEPINTVL,
                        ExtendedSocketOptions.TCP_KEEPINTERVAL,
                        Math.max(1, idle / KEEPALIVE_PROBES));
                set(
                        channel,
                        EpollChannelOption.TCP_KEEPCNT,
                        IoUringChannelOption.TCP_KEEPCNT,
                        ExtendedSocketOptions.TCP_KEEPCOUNT,
                        KEEPALIVE_PROBES);
            }
        } catch (ChannelException _) {
            // Some systems reject the option if the client has already disconnected; the next read detects that.
        }
    }

    private static void set(
            Channel channel,
            ChannelOption<Integer> epoll,
            ChannelOption<Integer> uring,
            SocketOption<Integer> nio,
            int value) {
        ChannelOption<Integer> option = channel instanceof EpollSocketChannel
                ? epoll
                : channel instanceof IoUringSocketChannel ? uring : NioChannelOption.of(nio);
        channel.config().setOption(option, value);
    }

    /** Returns the name as listed in {@link #NAMES}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    public IoHandlerFactory handler() {
        return switch (this) {
            case EPOLL -> LastingEpoll.newFactory();
            case IO_URING -> IoUringIoHandler.newFactory();
            case NIO -> NioIoHandler.newFactory();
        };
    }

    public Class<? extends ServerChannel> listening() {
        return listening;
    }

    public Class<? extends Channel> connected() {
        return connected;
    }
}

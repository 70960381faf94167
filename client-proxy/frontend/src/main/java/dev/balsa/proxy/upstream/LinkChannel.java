package dev.balsa.proxy.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.DecoderException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The socket of a {@link NodeLink}. It connects on demand, after a failure with exponential backoff, and ignores the
 * events of its earlier connections. Owned by its event loop.
 */
final class LinkChannel extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(LinkChannel.class);
    private static final int BACKOFF_FIRST_MILLIS = 10;

    /** The events of the current connection. */
    interface Listener {
        void connected();

        /** @param bytes valid only during the call */
        void received(ByteBuf bytes);

        void writable();

        /** Called when the connect timeout has passed, whether or not the connection has been established. */
        void connectTimeoutPassed();

        /** Must call {@link #close}. */
        void failed(String reason);
    }

    private final String address;
    private final UpstreamSettings settings;
    private final EventLoop loop;
    private final Listener listener;
    private final HandshakeTimeout timeout;
    private @Nullable Channel channel;
    private boolean failureLogged;
    private int backoffMillis;
    private long notBeforeNanos = System.nanoTime();

    LinkChannel(String address, UpstreamSettings settings, EventLoop loop, Listener listener) {
        this.address = address;
        this.settings = settings;
        this.loop = loop;
        this.listener = listener;
        this.timeout = new HandshakeTimeout(settings.connectTimeoutMillis());
    }

    /** Returns the current connection, which may still be connecting, or null. */
    @Nullable
    Channel current() {
        return channel;
    }

    /** Starts to connect. Returns false during the backoff, or if the attempt fails at once. */
    boolean tryConnect() {
        if (System.nanoTime() - notBeforeNanos < 0) {
            return false;
        }
        ChannelFuture connecting;
        try {
            connecting = Loops.connect(loop, settings, this, address);
        } catch (RuntimeException e) {
            logOnce("cannot connect to {}: {}", e);
            backOff();
            return false;
        }
        Channel opened = connecting.channel();
        channel = opened;
        connecting.addListener(result -> {
            if (!result.isSuccess()) {
                fail(opened, "cannot connect: " + result.cause().getMessage());
            }
        });
        var _ = loop.schedule(
                () -> {
                    if (isCurrent(opened)) {
                        listener.connectTimeoutPassed();
                    }
                },
                timeout.millis(),
                TimeUnit.MILLISECONDS);
        return true;
    }

    /** Called when the node has accepted the handshake. */
    void established() {
        failureLogged = false;
        timeout.onEstablished();
        resetBackoff();
    }

    /** See {@link HandshakeTimeout#expire}. */
    String expireHandshake() {
        return timeout.expire();
    }

    /** Makes the next backoff the shortest. */
    void resetBackoff() {
        backoffMillis = 0;
    }

    /** Allows the next attempt at once. */
    void skipBackoff() {
        notBeforeNanos = System.nanoTime();
    }

    /** Pauses or resumes reading. */
    void reads(boolean value) {
        if (channel != null && channel.config().isAutoRead() != value) {
            channel.config().setAutoRead(value);
        }
    }

    /** Fails the current connection after the loop's current task. */
    void failLater(String reason) {
        Channel now = channel;
        if (now != null) {
            loop.execute(() -> fail(now, reason));
        }
    }

    void close() {
        Channel old = channel;
        channel = null;
        backOff();
        if (old != null) {
            var _ = old.close();
        }
    }

    private void backOff() {
        backoffMillis = Math.min(settings.backoffMaxMillis(), Math.max(BACKOFF_FIRST_MILLIS, backoffMillis * 2));
        notBeforeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(backoffMillis);
    }

    private boolean isCurrent(Channel other) {
        return Objects.equals(other, channel);
    }

    private void fail(Channel failed, String reason) {
        if (isCurrent(failed)) {
            listener.failed(reason);
        }
    }

    /** The link keeps retrying, so the same cause would fill the log. */
    private void logOnce(String format, Throwable cause) {
        if (!failureLogged) {
            failureLogged = true;
            log.warn(format, address, cause.getMessage());
        }
    }

    @Override
    public boolean isSharable() {
        return true; // The handler is reused for successive connections, never for two concurrently.
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (isCurrent(ctx.channel())) {
            listener.connected();
        } else {
            var _ = ctx.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (isCurrent(ctx.channel())) {
                listener.received(bytes);
            }
        } finally {
            bytes.release();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (isCurrent(ctx.channel()) && ctx.channel().isWritable()) {
            listener.writable();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        fail(ctx.channel(), "the node has closed the connection");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (isCurrent(ctx.channel()) && cause instanceof DecoderException) {
            // One side has rejected the other's certificate.
            logOnce("TLS handshake with {} failed: {}", cause);
        }
        fail(ctx.channel(), cause.toString());
        var _ = ctx.close();
    }
}

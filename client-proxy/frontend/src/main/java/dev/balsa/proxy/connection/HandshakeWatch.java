package dev.balsa.proxy.connection;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A handler between TLS and the connection that logs handshake failures and is removed after the handshake. Owned by
 * the connection's event loop.
 */
final class HandshakeWatch extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(HandshakeWatch.class);
    /** The time of the last warning. Warnings are rate-limited so that port scans do not flood the log. */
    private static final AtomicLong REPORT_NANOS = new AtomicLong(System.nanoTime() - TimeUnit.MINUTES.toNanos(1));

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                ctx.pipeline().remove(this);
            } else {
                failed(ctx, handshake.cause());
            }
        }
        super.userEventTriggered(ctx, event);
    }

    /** Data that arrives without a handshake is plaintext, on a port that allows it. */
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ctx.pipeline().remove(this);
        ctx.fireChannelRead(message);
    }

    private void failed(ChannelHandlerContext ctx, Throwable cause) {
        String line = "Error accepting a client connection: {} (addr={} laddr={})";
        long reported = REPORT_NANOS.get();
        long now = System.nanoTime();
        if (now - reported >= TimeUnit.SECONDS.toNanos(1) && REPORT_NANOS.compareAndSet(reported, now)) {
            log.warn(
                    line,
                    cause.getMessage(),
                    ctx.channel().remoteAddress(),
                    ctx.channel().localAddress());
        } else {
            log.debug(
                    line,
                    cause.getMessage(),
                    ctx.channel().remoteAddress(),
                    ctx.channel().localAddress());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        // A handshake failure has already been logged. Any other error also closes the connection.
        if (!(cause instanceof DecoderException)) {
            log.debug("client {} disconnected: {}", ctx.channel().remoteAddress(), cause.toString());
        }
        var _ = ctx.close();
    }
}

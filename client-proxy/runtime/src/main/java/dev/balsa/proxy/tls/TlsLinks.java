package dev.balsa.proxy.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.net.SocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS between the processes of a cluster: either required ({@code yes}) or negotiated per peer ({@code optional}). The
 * optional mode is for turning TLS on or off in a rolling restart.
 *
 * <p>In optional mode, the first byte of an incoming connection selects TLS or plaintext. An outgoing connection tries
 * plaintext first. If the peer disconnects or replies with a TLS alert, the next attempt uses TLS, and falls back to
 * plaintext if that fails. One attempt is therefore lost when a peer restarts with {@code yes} or {@code no}. The mode
 * is no more secure than {@code no}, because a man in the middle can force a downgrade.
 *
 * <p>Thread-safe: the peers that need TLS are kept in a concurrent set.
 */
public final class TlsLinks {
    private static final Logger log = LoggerFactory.getLogger(TlsLinks.class);
    private static final int ALERT = 0x15;
    private static final int HANDSHAKE = 0x16;
    /** Bounds the set, so that the addresses of removed processes are not kept forever. */
    private static final int REMEMBERED_MAX = 1_024;

    private final Tls tls;
    private final boolean optional;
    private final Set<SocketAddress> encrypted = ConcurrentHashMap.newKeySet();

    private TlsLinks(Tls tls, boolean optional) {
        this.tls = tls;
        this.optional = optional;
    }

    /** Returns the links for a value of {@code tls-cluster} or {@code tls-replication}, or null for {@code no}. */
    public static @Nullable TlsLinks of(String value, Tls tls) {
        boolean optional = value.equals("optional");
        if (optional) {
            log.warn("TLS within the cluster is optional, which is no more secure than plaintext; set it to 'yes' once"
                    + " all processes have certificates");
        }
        return value.equals("no") ? null : new TlsLinks(tls, optional);
    }

    /** Returns the factory of the first pipeline handler for connections accepted on a port. */
    public Tls.Accepting accepting(Tls.Port port) {
        return optional ? _ -> new Accepted(port) : tls.accepting(port);
    }

    /** Returns the first pipeline handler for an outgoing connection. */
    public ChannelHandler connect(Channel channel) {
        return optional ? new Made() : tls.connect(channel);
    }

    private static int firstByte(Object message) {
        return message instanceof ByteBuf bytes && bytes.isReadable() ? bytes.getUnsignedByte(bytes.readerIndex()) : -1;
    }

    /** Replaces itself with TLS, or removes itself, depending on the first byte. Owned by the connection's loop. */
    private final class Accepted extends ChannelInboundHandlerAdapter {
        private final Tls.Port port;

        Accepted(Tls.Port port) {
            this.port = port;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            int first = firstByte(message);
            if (first == HANDSHAKE) {
                ctx.pipeline().replace(this, null, tls.accepting(port).handler(ctx.channel()));
            } else if (first >= 0) {
                ctx.pipeline().remove(this);
            }
            // The replacement handler, if any, receives the message.
            ctx.fireChannelRead(message);
        }
    }

    /** Replaces itself with TLS if the peer rejected plaintext last time. Owned by the connection's loop. */
    private final class Made extends ChannelInboundHandlerAdapter {
        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            SocketAddress peer = ctx.channel().remoteAddress();
            if (encrypted.contains(peer)) {
                SslHandler handler = tls.connect(ctx.channel());
                var _ = handler.handshakeFuture().addListener(done -> {
                    if (!done.isSuccess()) {
                        encrypted.remove(peer);
                    }
                });
                ctx.pipeline().replace(this, null, handler);
            }
            ctx.fireChannelActive();
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            int first = firstByte(message);
            if (first == ALERT) {
                ((ByteBuf) message).release();
                var _ = ctx.close();
                return;
            }
            if (first >= 0) {
                ctx.pipeline().remove(this);
            }
            ctx.fireChannelRead(message);
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            if (encrypted.size() >= REMEMBERED_MAX) {
                encrypted.clear();
            }
            encrypted.add(ctx.channel().remoteAddress());
            ctx.fireChannelInactive();
        }
    }
}

package dev.balsa.proxy.upstream;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.buffer.ByteQueue;
import dev.balsa.proxy.frontend.AccessCheck;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.transport.LinkSecret;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * SYNC, PSYNC and REPLCONF on a proxy, for {@code redis-cli --rdb} and for replicas. The stream comes from a node on a
 * connection of its own. That connection has all permissions, so it gets only these commands, never the client's bytes.
 * Thread-safe: the state of a tunnel belongs to its client's loop.
 */
public final class ReplicaTunnels {
    private static final AttributeKey<Tunnel> TUNNEL = AttributeKey.valueOf(ReplicaTunnels.class, "tunnel");
    private static final byte[] NO_REPLY = {};

    private final Supplier<Frontend> frontend;
    private final UpstreamSettings settings;
    private final Supplier<String> node;

    /** @param node supplies the cluster address of the node to replicate from; empty if none is known */
    public ReplicaTunnels(Supplier<Frontend> frontend, UpstreamSettings settings, Supplier<String> node) {
        this.frontend = frontend;
        this.settings = settings;
        this.node = node;
    }

    /** Called on the request's loop. */
    public void submit(Request request, Args args) {
        Client client = frontend.get().clients().find(request.clientId());
        if (client == null) {
            fail(request, "ERR the connection is closed");
            return;
        }
        String denied = args.is(0, "REPLCONF") ? null : AccessCheck.admitReplica(client, args);
        if (denied != null) {
            fail(request, denied);
            return;
        }
        Channel channel = client.peer().channel();
        Tunnel tunnel = channel.attr(TUNNEL).get();
        if (tunnel == null) {
            String address = node.get();
            if (address.isEmpty()) {
                fail(request, Request.Refusal.CLUSTER_DOWN);
                return;
            }
            tunnel = new Tunnel(channel, address);
            channel.attr(TUNNEL).set(tunnel);
        }
        tunnel.send(request, args);
    }

    private static void fail(Request request, String line) {
        byte[] reply = ReplyBytes.error(line);
        request.reply(reply, 0, reply.length);
    }

    /** Returns the replies to REPLCONF line by line, and copies everything after SYNC or PSYNC to the client. */
    private final class Tunnel extends ChannelInboundHandlerAdapter {
        private final Channel client;
        private final ChannelFuture connected;
        private final ByteQueue line = new ByteQueue();
        private boolean authenticated;
        private @Nullable Request awaited;
        private boolean streams;

        Tunnel(Channel client, String address) {
            this.client = client;
            connected = Loops.connect(client.eventLoop(), settings, this, address);
            connected.channel().closeFuture().addListener(_ -> closed(address));
            client.closeFuture().addListener(_ -> {
                var _ = connected.channel().close();
            });
            write(Args.of("AUTH", LinkSecret.USER, settings.proof()));
        }

        private void write(Args command) {
            RespWriter out = new RespWriter(64);
            RequestBytes.append(command, out);
            connected.addListener(_ -> {
                var _ = connected.channel().writeAndFlush(Unpooled.wrappedBuffer(out.copy()));
            });
        }

        void send(Request request, Args args) {
            boolean replconf = args.is(0, "REPLCONF");
            if (!streams || replconf) {
                write(args);
            }
            streams |= !replconf;
            if (streams) {
                request.reply(NO_REPLY, 0, 0);
            } else {
                awaited = request;
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            while (bytes.isReadable() && (!authenticated || awaited != null)) {
                int end = bytes.bytesBefore((byte) '\n');
                line.append(bytes.readSlice(end < 0 ? bytes.readableBytes() : end + 1));
                if (end >= 0) {
                    replied(Arrays.copyOfRange(line.array(), line.from(), line.to()));
                }
            }
            // The next part is read when the client has taken this one.
            ctx.channel().config().setAutoRead(false);
            client.writeAndFlush(bytes).addListener(_ -> ctx.channel().config().setAutoRead(true));
        }

        private void replied(byte[] reply) {
            line.clear();
            Request request = awaited;
            if (request != null && (authenticated || reply[0] == '-')) {
                awaited = null;
                request.reply(reply, 0, reply.length);
            }
            authenticated = true;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            var _ = ctx.close();
        }

        private void closed(String address) {
            client.attr(TUNNEL).set(null);
            Request request = awaited;
            awaited = null;
            if (request != null) {
                fail(request, "ERR the connection to " + address + " has failed");
            } else if (streams) {
                client.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            }
        }
    }
}

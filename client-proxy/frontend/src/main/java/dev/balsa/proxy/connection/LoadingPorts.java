package dev.balsa.proxy.connection;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespLimits;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.buffer.ByteQueue;
import dev.balsa.proxy.config.Bind;
import dev.balsa.proxy.tls.Tls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers LOADING on the client ports of a node that is reading its data. No users are known yet, so it reveals only
 * the progress. Its connections end with it, because their AUTH, SELECT or MULTI has not taken effect. Thread-safe.
 */
public final class LoadingPorts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LoadingPorts.class);
    private static final int REQUEST_MAX_BYTES = 16 << 10;
    private static final int CONNECTIONS_MAX = 512;

    private final EventLoopGroup loops;
    private final DoubleSupplier percent;
    private final List<RespServer> servers = new CopyOnWriteArrayList<>();
    private final ChannelGroup clients;

    public LoadingPorts(EventLoopGroup loops, DoubleSupplier percent) {
        this.loops = loops;
        this.percent = percent;
        clients = new DefaultChannelGroup(loops.next(), true);
    }

    /** Opens a port where that is possible. {@link Listeners} reports a failure later. */
    public void open(List<String> bind, int port, Tls.@Nullable Accepting tls) {
        for (String name : bind) {
            try {
                servers.add(RespServer.bind(
                        new ServerBootstrap().group(loops).childHandler(new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel client) {
                                accept(client, tls);
                            }
                        }),
                        Bind.at(name, port),
                        loops));
            } catch (IOException e) {
                LOG.debug("not listening on {} port {}: {}", name, port, e.getMessage());
            }
        }
    }

    private void accept(Channel client, Tls.@Nullable Accepting tls) {
        clients.add(client);
        if (tls != null) {
            client.pipeline().addLast(tls.handler(client));
        }
        client.pipeline().addLast(new Handler());
        if (clients.size() > CONNECTIONS_MAX) {
            var _ = client.close();
        }
    }

    private final class Handler extends SimpleChannelInboundHandler<ByteBuf> {
        private final RespDecoder decoder = new RespDecoder(RespLimits.DEFAULT);
        private final ByteQueue input = new ByteQueue();
        private final Args args = new Args();

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
            input.append(bytes);
            RespWriter out = new RespWriter(128);
            int length = 0;
            while (!input.isEmpty() && (length = decoder.decode(input.array(), input.from(), input.to(), args)) > 0) {
                if (args.count() > 0) {
                    answer(args.is(0, "INFO"), out);
                }
                input.consumed(length);
            }
            boolean closes = length < 0
                    || input.size() > REQUEST_MAX_BYTES
                    || !ctx.channel().isWritable();
            if (closes) {
                answer(false, out);
            }
            var _ = ctx.writeAndFlush(Unpooled.wrappedBuffer(out.array(), 0, out.length()));
            if (closes) {
                var _ = ctx.close();
            }
        }

        private void answer(boolean info, RespWriter out) {
            if (info) {
                out.bulk(String.format(
                        Locale.ROOT,
                        "# Persistence\r\nloading:1\r\nloading_loaded_perc:%.2f\r\n",
                        percent.getAsDouble()));
            } else {
                out.error("LOADING Redis is loading the dataset in memory");
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            var _ = ctx.close();
        }
    }

    @Override
    public void close() {
        servers.forEach(RespServer::close);
        var _ = clients.close();
    }
}

package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.util.Endpoint;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Opens outgoing connections. Immutable and thread-safe. */
final class Connector {
    /** A new attempt finds a network that has healed sooner than the retransmissions of an old one. */
    private static final int TCP_TIMEOUT_MILLIS = 1_000;

    private final RaftRpc rpc;
    private final @Nullable RaftTls tls;

    Connector(RaftRpc rpc) {
        this.rpc = rpc;
        this.tls = rpc.config().tls();
    }

    /**
     * Starts an attempt, which calls the peer's {@code onUp} or {@code onDown} on its loop. Host names are resolved on
     * another thread.
     */
    void connect(RpcPeer peer) {
        Endpoint endpoint = peer.endpoint();
        if (NetUtil.isValidIpV4Address(endpoint.getIp()) || NetUtil.isValidIpV6Address(endpoint.getIp())) {
            connect(peer, new InetSocketAddress(endpoint.getIp(), endpoint.getPort()));
            return;
        }
        // A DNS lookup may block for seconds, so it must run neither on a loop nor on the lane that handles votes.
        Thread.ofPlatform().daemon().name("raft-lookup").start(() -> {
            InetSocketAddress resolved = new InetSocketAddress(endpoint.getIp(), endpoint.getPort());
            try {
                peer.loop().execute(() -> connect(peer, resolved));
            } catch (RejectedExecutionException closed) {
                // The process is shutting down.
            }
        });
    }

    private void connect(RpcPeer peer, InetSocketAddress address) {
        if (address.isUnresolved()) {
            peer.onDown(
                    null, new UnknownHostException("cannot resolve host " + address.getHostString() + ", will retry"));
            return;
        }
        RpcConfig config = rpc.config();
        ChannelFuture attempt = Transports.tune(new Bootstrap().group(peer.loop()), config)
                .channel(Transports.clientChannel(rpc.loops()))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, rpc.extended(TCP_TIMEOUT_MILLIS))
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (tls != null) {
                            channel.pipeline().addLast(tls.connecting(channel));
                        }
                        channel.pipeline().addLast(new ClientConnection(rpc, peer));
                    }
                })
                .connect(address);
        var _ = attempt.addListener(done -> {
            if (!done.isSuccess()) {
                peer.onDown(null, done.cause());
            }
        });
    }
}

package dev.balsa.chaos.testkit;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.proxy.Proxy;
import dev.balsa.proxy.ProxyConfig;
import dev.balsa.proxy.connection.RespServer;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A proxy in this process. */
public final class LocalProxy implements AutoCloseable {
    public static final String HOST = "127.0.0.1";

    private final EventLoopGroup loops = RespServer.newLoops(1);
    private final Proxy proxy;

    /** @param options command-line options, as {@code --name value} */
    public LocalProxy(NodeProcess seed, String... options) throws IOException {
        List<String> all =
                new ArrayList<>(List.of("--seeds", seed.ports().clusterAddress(), "--bind", HOST, "--port", "0"));
        all.addAll(List.of(options));
        proxy = Proxy.start(ProxyConfig.read(all), loops, () -> {});
    }

    public int port() {
        return proxy.port();
    }

    @Override
    public void close() {
        proxy.close();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}

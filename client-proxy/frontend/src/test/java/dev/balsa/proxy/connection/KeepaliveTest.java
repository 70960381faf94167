package dev.balsa.proxy.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proxy.FakeCluster;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.transport.IoTransport;
import dev.balsa.testkit.RawClient;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The socket options that {@code tcp-keepalive} sets on accepted connections. */
class KeepaliveTest {
    private final FakeCluster cluster = new FakeCluster(1, null);

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static List<Object> options(Client client, List<ChannelOption<?>> names) {
        List<Object> values = new ArrayList<>();
        names.forEach(name -> values.add(client.peer().channel().config().getOption(name)));
        return values;
    }

    /** Returns the socket options of a new connection to {@code port}. */
    private List<Object> ofNewClient(int port, List<ChannelOption<?>> names) throws IOException {
        try (RawClient client = new RawClient(port)) {
            long id = Long.parseLong(client.call("CLIENT ID").substring(1));
            return options(
                    cluster.frontend.clients().select(any -> any.id() == id).getFirst(), names);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_silent_client_is_asked_three_times_whether_it_is_there() throws IOException {
        List<ChannelOption<?>> names = List.of(
                ChannelOption.SO_KEEPALIVE,
                EpollChannelOption.TCP_KEEPIDLE,
                EpollChannelOption.TCP_KEEPINTVL,
                EpollChannelOption.TCP_KEEPCNT);
        int port = cluster.listen(Mode.PLAIN);
        assertThat(ofNewClient(port, names)).containsExactly(true, 300, 100, 3);
        cluster.settings.keepaliveSeconds(2);
        assertThat(ofNewClient(port, names)).containsExactly(true, 2, 1, 3);
        cluster.settings.keepaliveSeconds(Integer.MAX_VALUE);
        assertThat(ofNewClient(port, names)).containsExactly(true, 32_767, 10_922, 3);
        cluster.settings.keepaliveSeconds(0);
        assertThat(ofNewClient(port, names).getFirst()).isEqualTo(false);
    }

    @Test
    void so_it_is_without_epoll() throws IOException {
        EventLoopGroup loops = RespServer.newLoops(1, IoTransport.NIO);
        cluster.settings.keepaliveSeconds(60);
        try (RespServer server = RespServer.listen(
                cluster.frontend, Mode.PLAIN, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), loops)) {
            List<ChannelOption<?>> names = List.of(
                    ChannelOption.SO_KEEPALIVE,
                    NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE),
                    NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL),
                    NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT));
            assertThat(ofNewClient(server.port(), names)).containsExactly(true, 60, 20, 3);
        } finally {
            loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
        }
    }
}

package dev.balsa.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.balsa.proxy.config.ConfigFile.ConfigException;
import dev.balsa.proxy.connection.RespServer;
import dev.balsa.proxy.transport.IoTransport;
import dev.balsa.raft.jraft.rpc.RaftRpc;
import dev.balsa.raft.jraft.rpc.RpcConfig;
import dev.balsa.testkit.Integration;
import io.netty.channel.EventLoopGroup;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leaders run ReadIndex rounds on the event loops that serve clients, with any transport. */
@Timeout(60)
@Integration
class ReadLinksTest {
    @ParameterizedTest
    @ValueSource(strings = {"epoll", "io_uring", "nio"})
    void members_are_asked_from_the_loops_of_clients(String name) throws Exception {
        EventLoopGroup loops = RespServer.newLoops(1, availableTransport(name));
        try (RaftRpc member = RaftRpc.open(RpcConfig.defaults("links"));
                RaftRpc leader = RaftRpc.open(RpcConfig.defaults("links"), loops)) {
            member.termSource((group, term) -> term == 7);
            RpcServer server = member.server(new Endpoint("127.0.0.1", 0));
            assertThat(server.init(null)).isTrue();
            Endpoint endpoint = new Endpoint("127.0.0.1", server.boundPort());
            CompletableFuture<Object> answer = new CompletableFuture<>();
            leader.warm(endpoint);
            await().atMost(30, TimeUnit.SECONDS).ignoreExceptions().until(() -> {
                leader.confirm(endpoint, RaftRpc.question("g0", 7), (yes, error) -> answer.complete(yes), 10_000);
                return true;
            });
            assertThat(answer.get(20, TimeUnit.SECONDS)).isEqualTo(true);
        } finally {
            loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
        }
    }

    private static IoTransport availableTransport(String name) {
        try {
            return IoTransport.named(name);
        } catch (ConfigException missing) {
            assumeThat(true).as(missing.getMessage()).isFalse();
            throw missing;
        }
    }
}

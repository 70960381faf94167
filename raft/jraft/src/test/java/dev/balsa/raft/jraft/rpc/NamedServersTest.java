package dev.balsa.raft.jraft.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.balsa.testkit.Ports;
import org.junit.jupiter.api.Test;

/** Members addressed by host name: the server that responds must be the intended member. */
final class NamedServersTest {
    private static final int TIMEOUT_MILLIS = 20_000;

    private static Object ask(RpcClient client, Endpoint endpoint) throws Exception {
        return client.invokeSync(endpoint, RpcPair.append(7, 10), TIMEOUT_MILLIS);
    }

    @Test
    void a_name_that_leads_to_another_member_is_no_connection() throws Exception {
        int port = Ports.free();
        RpcConfig config = RpcPair.PATIENT;
        try (RaftRpc named = RaftRpc.open(config.withName("localhost:" + port, true));
                RaftRpc other = RaftRpc.open(config.withName("other:1", true));
                RaftRpc unnamed = RaftRpc.open(config)) {
            RpcServer server = named.server(new Endpoint("127.0.0.1", port));
            server.registerProcessor(RpcPair.processor(
                    AppendEntriesRequest.class,
                    (context, request) -> context.sendResponse(RpcPair.reply(request.getPrevLogIndex()))));
            server.init(null);
            // The server is reachable by its name, and by clients that do not check names.
            assertThat(ask(other.client(), new Endpoint("localhost", port))).isEqualTo(RpcPair.reply(7));
            assertThat(ask(unnamed.client(), new Endpoint("127.0.0.1", port))).isEqualTo(RpcPair.reply(7));
            assertThat(named.hasMetItself()).isFalse();
            assertThat(ask(named.client(), new Endpoint("localhost", port))).isEqualTo(RpcPair.reply(7));
            assertThat(named.hasMetItself()).isTrue();
            // The same host under another name, as if a stale record still pointed to it.
            assertThatThrownBy(() -> ask(other.client(), new Endpoint("127.0.0.1", port)))
                    .hasMessageContaining("lost");
        }
    }
}

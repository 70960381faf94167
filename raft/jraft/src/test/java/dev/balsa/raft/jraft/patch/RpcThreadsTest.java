package dev.balsa.raft.jraft.patch;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcUtils;
import dev.balsa.raft.jraft.JRaftHost;
import dev.balsa.testkit.Ports;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class RpcThreadsTest {
    @Test
    void jrafts_rpc_callbacks_wake_none_of_its_own_threads() throws Exception {
        var host = new JRaftHost(new JRaftHost.Listen("127.0.0.1", Ports.free()));
        try {
            var ran = new CompletableFuture<Boolean>();
            var _ = RpcUtils.runInThread(
                    () -> ran.complete(Thread.currentThread().isVirtual()));
            assertThat(ran.get(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            host.close();
        }
    }
}

package dev.balsa.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class TestClusterTest {
    @Test
    @EnabledOnOs(OS.LINUX)
    void the_ports_of_stopped_processes_stay_reserved_for_them(@TempDir Path directory) throws IOException {
        try (TestCluster cluster = TestCluster.create(directory.resolve("cluster"), 1, 1)) {
            NodeProcess.Ports node = cluster.node(1).ports();
            int proxy = cluster.addProxy().address().getPort();

            assertThat(List.of(node.plain(), node.cluster(), node.raft(), proxy))
                    .doesNotHaveDuplicates()
                    .allSatisfy(port -> {
                        InetSocketAddress address = new InetSocketAddress(node.host(), port);
                        assertThat(canListen(address, true)).isTrue();
                        assertThat(canListen(address, false)).isFalse();
                    });
        }
    }

    private static boolean canListen(InetSocketAddress address, boolean reuseAddress) throws IOException {
        try (ServerSocket server = new ServerSocket()) {
            server.setReuseAddress(reuseAddress);
            server.bind(address);
            return true;
        } catch (BindException taken) {
            return false;
        }
    }
}

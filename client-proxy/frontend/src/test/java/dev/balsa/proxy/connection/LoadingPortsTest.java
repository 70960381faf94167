package dev.balsa.proxy.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LoadingPortsTest {
    @Test
    void clients_get_loading_and_the_progress_until_the_ports_close() throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        EventLoopGroup loops = RespServer.newLoops(1);
        LoadingPorts ports = new LoadingPorts(loops, () -> 12.5);
        ports.open(List.of("127.0.0.1"), port, null);
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
            client.setSoTimeout(60_000);
            var in = new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII));

            client.getOutputStream().write("*1\r\n$4\r\nPING\r\ninfo\r\n".getBytes(StandardCharsets.US_ASCII));

            assertThat(in.readLine()).isEqualTo("-LOADING Redis is loading the dataset in memory");
            assertThat(in.readLine()).startsWith("$");
            ports.close();
            assertThat(in.lines()).contains("loading:1", "loading_loaded_perc:12.50");
        } finally {
            var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}

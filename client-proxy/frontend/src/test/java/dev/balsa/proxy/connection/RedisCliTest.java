package dev.balsa.proxy.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proxy.FakeCluster;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Prerequisites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests with the real redis-cli. */
@Integration
class RedisCliTest {

    private final FakeCluster cluster = new FakeCluster(3, null);
    private int port;

    @BeforeEach
    void listen() throws IOException {
        port = cluster.listen(Mode.PLAIN);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String run(String input, String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(Prerequisites.program("redis-cli"), "-p", Integer.toString(port)));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (var in = process.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
        }
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void it_talks_resp2_and_resp3() throws IOException {
        assertThat(run("", "SET", "a", "1")).isEqualTo("OK\n");
        assertThat(run("", "-3", "MGET", "a", "b")).isEqualTo("1\n\n");
        assertThat(run("", "-n", "2", "GET", "a")).isEqualTo("\n");
        assertThat(run("PING\nECHO hi\n")).isEqualTo("PONG\nhi\n");
    }

    @Test
    void its_pipe_mode_gets_every_reply() throws IOException {
        StringBuilder input = new StringBuilder();
        for (int i = 0; i < 5_000; i++) {
            input.append("SET key").append(i).append(" v\r\n");
        }
        assertThat(run(input.toString(), "--pipe")).contains("errors: 0, replies: 5000");
        assertThat(run("", "DBSIZE")).isEqualTo("5000\n");
        assertThat(run("", "--scan").lines()).hasSize(5_000);
    }
}

package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalServer;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server process with a Persian locale and the time zone of Nepal. */
@Timeout(180)
@Integration
class AnyMachineTest {
    private static final int TIMEOUT_SECONDS = 60;

    @TempDir
    private Path directory;

    private Process start(int port, int raftPort) throws IOException {
        return LocalProcess.balsa(
                        directory.resolve("log"),
                        List.of("-Duser.language=fa", "-Duser.country=IR", "-Duser.timezone=Asia/Kathmandu"),
                        List.of(
                                "server",
                                "--port",
                                Integer.toString(port),
                                "--raft-port",
                                Integer.toString(raftPort),
                                "--dir",
                                "with a blank"))
                .directory(directory.toFile())
                .start();
    }

    /** A background job of a shell script ignores SIGINT, and so do all of its children. */
    private static String interrupt(Process server) throws IOException {
        Path status = Path.of("/proc/" + server.pid() + "/status");
        boolean ignored = Files.exists(status)
                && Files.readAllLines(status, StandardCharsets.UTF_8).stream()
                        .filter(line -> line.startsWith("SigIgn:"))
                        .anyMatch(line -> (Long.parseUnsignedLong(
                                                line.substring("SigIgn:".length())
                                                        .strip(),
                                                16)
                                        & 1 << 1)
                                != 0);
        return ignored ? "TERM" : "INT";
    }

    private static void end(Process server, String signal) throws Exception {
        assertThat(new ProcessBuilder("kill", "-" + signal, Long.toString(server.pid()))
                        .start()
                        .waitFor())
                .isZero();
        assertThat(server.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(server.exitValue()).as("status after SIG" + signal).isZero();
    }

    @Test
    void data_outlives_a_restart_and_signals_end_a_server_with_status_0() throws Exception {
        int port = Ports.free();
        int raftPort = Ports.free();
        Process server = start(port, raftPort);
        try (RespClient client = LocalServer.connect(port)) {
            LocalServer.ask(client, "SET", "greeting", "hello");
            assertThat(LocalServer.ask(client, "SAVE")).doesNotStartWith("-");
            FailureTest.assertOneSentence(
                    "is in use by another process (pid " + server.pid() + ")",
                    "server",
                    "--port",
                    Integer.toString(Ports.free()),
                    "--raft-port",
                    Integer.toString(Ports.free()),
                    "--dir",
                    directory.resolve("with a blank").toString());
            end(server, "TERM");
            server = start(port, raftPort);
            try (RespClient again = LocalServer.connect(port)) {
                assertThat(LocalServer.ask(again, "GET", "greeting")).contains("hello");
            }
            end(server, interrupt(server));
        } finally {
            server.destroyForcibly();
        }
    }
}

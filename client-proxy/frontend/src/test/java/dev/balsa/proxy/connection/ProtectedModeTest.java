package dev.balsa.proxy.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.proxy.FakeCluster;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.transport.LinkSecret;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clients that connect from a non-loopback address of this machine, and so appear to be remote. */
@Integration
class ProtectedModeTest {
    private final FakeCluster cluster = new FakeCluster(1, null);
    private final InetAddress outside;

    ProtectedModeTest() throws IOException {
        InetAddress found = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                .findFirst()
                .orElse(null);
        if (found == null) {
            System.out.println("skipped: this machine has no address but loopback");
        }
        assumeTrue(found != null, "no address but loopback");
        outside = found;
    }

    @BeforeEach
    void protect() {
        cluster.frontend.users().links().secret("dummy", true);
        cluster.settings.protectedMode(true);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private int listen(Mode mode) throws IOException {
        return RespServer.listen(cluster.frontend, mode, new InetSocketAddress("0.0.0.0", 0), cluster.loops())
                .port();
    }

    private RawClient stranger(int port) throws IOException {
        return new RawClient(new Socket(outside, port));
    }

    @Test
    void others_are_kept_out_while_there_is_no_password() throws IOException {
        int port = listen(Mode.PLAIN);
        try (RawClient client = stranger(port);
                RawClient local = new RawClient(port)) {
            assertThat(client.reply())
                    .startsWith("-DENIED Redis is running in protected mode because protected mode is enabled")
                    .endsWith("in order for the server to start accepting connections from the outside.");
            assertThat(client.isClosedByServer()).isTrue();
            assertThat(local.call("PING")).isEqualTo("+PONG");
            assertThat(cluster.frontend.clients().count()).isEqualTo(1);
        }
        cluster.settings.protectedMode(false);
        try (RawClient client = stranger(port)) {
            assertThat(client.call("PING")).isEqualTo("+PONG");
        }
        cluster.settings.protectedMode(true).requirepass("dummy");
        try (RawClient client = stranger(port)) {
            assertThat(client.call("PING")).startsWith("-NOAUTH");
            assertThat(client.call("AUTH dummy")).isEqualTo("+OK");
        }
    }

    @Test
    void other_cluster_processes_are_admitted_after_they_identify_themselves() throws IOException {
        int port = listen(Mode.CLUSTER);
        try (RawClient client = stranger(port)) {
            assertThat(client.call("HELLO 3")).startsWith("-DENIED");
            assertThat(client.isClosedByServer()).isTrue();
        }
        String proof = new String(LinkSecret.proof("dummy"), StandardCharsets.US_ASCII);
        try (RawClient link = stranger(port)) {
            link.send("HELLO", "3", "AUTH", LinkSecret.USER, proof);
            assertThat(link.reply()).startsWith("%");
            assertThat(link.call("PING")).isEqualTo("+PONG");
        }
        try (RawClient link = stranger(port)) {
            link.send("AUTH", LinkSecret.USER, proof.replace(proof.charAt(0), 'x'));
            assertThat(link.reply()).startsWith("-WRONGPASS");
            assertThat(link.call("PING")).startsWith("-DENIED");
            assertThat(link.isClosedByServer()).isTrue();
        }
        try (RawClient local = new RawClient(port)) {
            assertThat(local.call("PING")).isEqualTo("+PONG");
        }
    }
}

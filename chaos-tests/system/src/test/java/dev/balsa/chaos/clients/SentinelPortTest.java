package dev.balsa.chaos.clients;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.Node;
import dev.balsa.node.NodeMain;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.proxy.tls.CertificateAuthority;
import dev.balsa.proxy.tls.Tls;
import dev.balsa.proxy.tls.TlsConfig;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisSentinelClient;

/** A real Sentinel client on {@code sentinel-port}, with TLS and a password that differs from that of the data. */
@Integration
class SentinelPortTest {
    private static final String HOST = "127.0.0.1";

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    @Test
    void jedis_finds_the_tls_port_with_the_password_of_the_sentinels() throws Exception {
        CertificateAuthority authority = new CertificateAuthority("ca", Duration.ofDays(1));
        Files.writeString(directory.resolve("ca.crt"), authority.certificate());
        authority.issue(directory, "node", List.of(HOST));
        HostAndPort sentinel = new HostAndPort(HOST, Ports.free());
        HostAndPort data = new HostAndPort(HOST, Ports.free());
        NodeConfig config = NodeConfig.load(
                null,
                List.of(
                        "--dir",
                        file("data"),
                        "--bind",
                        HOST,
                        "--port",
                        "0",
                        "--raft-port",
                        "" + Ports.free(),
                        "--tls-port",
                        "" + data.getPort(),
                        "--tls-cert-file",
                        file("node.crt"),
                        "--tls-key-file",
                        file("node.key"),
                        "--tls-ca-cert-file",
                        file("ca.crt"),
                        "--requirepass",
                        "data",
                        "--sentinel-port",
                        "" + sentinel.getPort(),
                        "--sentinel-requirepass",
                        "watch"));

        try (Node _ = NodeMain.startGuest(config)) {
            assertThat(master(sentinel, "watch")).containsExactly(HOST, "" + data.getPort());
            assertThatThrownBy(() -> master(sentinel, null)).hasMessageStartingWith("NOAUTH");
            assertThatThrownBy(() -> master(sentinel, "data")).hasMessageStartingWith("WRONGPASS");
            try (RedisSentinelClient client = RedisSentinelClient.builder()
                    .masterName(SentinelClient.MASTER)
                    .sentinels(Set.of(sentinel))
                    .sentinelClientConfig(config("watch"))
                    .clientConfig(config("data"))
                    .build()) {
                assertThat(client.incr("n")).isEqualTo(1);
            }
        }
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    private List<String> master(HostAndPort sentinel, @Nullable String password) throws IOException {
        try (Jedis jedis = new Jedis(sentinel, config(password))) {
            return jedis.sentinelGetMasterAddrByName(SentinelClient.MASTER);
        }
    }

    @SuppressWarnings("deprecation") // the replacement for ssl() requires key stores
    private JedisClientConfig config(@Nullable String password) throws IOException {
        TlsConfig tls = new TlsConfig(
                new TlsConfig.Identity(file("node.crt"), file("node.key"), ""),
                TlsConfig.Identity.NONE,
                file("ca.crt"),
                "",
                ClientAuth.NONE,
                TlsConfig.PROTOCOLS,
                0,
                0);
        return DefaultJedisClientConfig.builder()
                .ssl(true)
                .timeoutMillis((int) TIMEOUT.toMillis())
                .password(password)
                .sslSocketFactory(Tls.forTools(tls, false).getSocketFactory())
                .build();
    }
}

package dev.balsa.node.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cli.Tool;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.node.testkit.LocalServer;
import dev.balsa.proxy.Proxy;
import dev.balsa.proxy.ProxyConfig;
import dev.balsa.proxy.connection.RespServer;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command on whole databases reaches a group that was added while its proxy was paused. */
@Integration
class OutdatedMapTest {
    /**
     * Each case has its own database with the key a, which migrates to the new group.
     *
     * @param queued a command that is queued in a transaction before the migration, or empty
     * @param left the number of keys afterwards
     */
    private record Case(String queued, String command, String reply, int left) {}

    private static final List<Case> CASES = List.of(
            new Case("", "SWAPDB 0 15", "+OK", 0),
            new Case("", "DBSIZE", ":1", 1),
            new Case("", "KEYS *", "*1 $1 a", 1),
            new Case("", "RANDOMKEY", "$1 a", 1),
            new Case("", "FLUSHDB", "+OK", 0),
            new Case("DBSIZE", "EXEC", "*1 :1", 1),
            new Case("KEYS *", "EXEC", "*1 *1 $1 a", 1),
            new Case("FLUSHDB", "EXEC", "*1 +OK", 0));

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private final EventLoopGroup loop = RespServer.newLoops(1);
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final List<RawClient> clients = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void commands_on_whole_databases_cover_the_new_group(int groups) throws Exception {
        int clusterPort = Ports.free();
        LocalNode node = LocalNode.start(directory, "--groups", "" + groups, "--cluster-port", "" + clusterPort);
        LocalServer.connect(node.port()).close();
        Proxy proxy = Proxy.start(ProxyConfig.of(List.of("127.0.0.1:" + clusterPort), "127.0.0.1", 0), loop, () -> {});
        try {
            addGroupAndCheck(node, proxy, groups);
        } finally {
            resumed.complete(null);
            proxy.close();
            node.stop();
        }
    }

    private void addGroupAndCheck(LocalNode node, Proxy proxy, int groups) throws IOException {
        for (Case each : CASES) {
            prepare(proxy.port(), each.queued);
        }
        RawClient atNode = prepare(node.port(), "DBSIZE");

        loop.execute(resumed::join);
        Tool.at(node.port(), "cluster", "groups", "" + (groups + 1), "--wait", "60");
        assertThat(Tool.at(node.port(), "cluster", "move", "15495", "--to", "" + groups, "--dry-run"))
                .contains("already owns");
        for (int i = 0; i < CASES.size(); i++) {
            clients.get(i).send((CASES.get(i).command + "\r\n").getBytes(StandardCharsets.US_ASCII));
        }
        resumed.complete(null);

        SoftAssertions softly = new SoftAssertions();
        softly.assertThat(atNode.call("EXEC")).as("with a current map").isEqualTo("*1 :1");
        for (int i = 0; i < CASES.size(); i++) {
            Case each = CASES.get(i);
            softly.assertThat(clients.get(i).reply()).as("%s", each).isEqualTo(each.reply);
            softly.assertThat(clients.get(i).call("EXISTS a"))
                    .as("after %s", each)
                    .isEqualTo(":" + each.left);
        }
        softly.assertAll();
    }

    private RawClient prepare(int port, String queued) throws IOException {
        RawClient client = RawClient.connect(port);
        client.call("SELECT " + clients.size());
        clients.add(client);
        assertThat(client.call("SET a 1")).isEqualTo("+OK");
        if (!queued.isEmpty()) {
            client.call("MULTI");
            assertThat(client.call(queued)).isEqualTo("+QUEUED");
        }
        return client;
    }
}

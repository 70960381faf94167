package dev.balsa.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.node.testkit.ReleasedDirectory;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.Proxy;
import dev.balsa.proxy.ProxyConfig;
import dev.balsa.proxy.connection.RespServer;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The logins that nodes and proxies accept after ACL commands, CONFIG SET and edits of their configurations. */
@Integration
class PasswordChangeTest {
    private static final String ANONYMOUS = "anonymous";

    private final EventLoopGroup loops = RespServer.newLoops(1);
    private final Map<Integer, Node> nodes = new HashMap<>();
    private final List<Proxy> proxies = new ArrayList<>();
    private List<ClusterMap.Node> members = LocalNode.members(1);

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        proxies.forEach(Proxy::close);
        nodes.values().forEach(Node::close);
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private int port(int number) {
        return members.get(number).port();
    }

    private void stop(int number) {
        Node running = nodes.remove(number);
        if (running != null) {
            running.close();
        }
    }

    /** Starts or restarts a member, and returns its port. */
    private int start(int number, String... directives) throws IOException {
        return startOn("disk" + number, number, directives);
    }

    private int startOn(String disk, int number, String... directives) throws IOException {
        stop(number);
        ClusterMap.Node self = members.get(number);
        List<String> lines = new ArrayList<>(List.of(
                "dir " + directory.resolve(disk),
                "port " + self.port(),
                "cluster-port " + self.clusterPort(),
                "raft-port " + self.raftPort(),
                "bind 127.0.0.1",
                "cluster-secret secret",
                "bootstrap-delay-millis 0",
                "shutdown-timeout 0"));
        if (members.size() > 1) {
            lines.add("node-id " + self.id());
            members.forEach(one -> lines.add("cluster-node " + one.id() + " 127.0.0.1 " + one.port() + " "
                    + one.clusterPort() + " " + one.raftPort()));
        }
        lines.addAll(List.of(directives));
        nodes.put(number, NodeBuilder.start(NodeConfig.load(Files.write(directory.resolve("conf"), lines), List.of())));
        return self.port();
    }

    private void startCluster(String... directives) throws IOException {
        members = LocalNode.members(3);
        for (int number = 0; number < members.size(); number++) {
            start(number, directives);
        }
    }

    private int proxy(String... options) throws IOException {
        List<String> all = new ArrayList<>(List.of("--bind", "127.0.0.1", "--port", "0", "--masterauth", "secret"));
        all.addAll(List.of("--seeds", members.getFirst().clusterAddress()));
        all.addAll(List.of(options));
        proxies.add(Proxy.start(ProxyConfig.read(all), loops, () -> {}));
        return proxies.getLast().port();
    }

    /** Logs in and sends a request, both repeated while the cluster has no leader. Returns the first refusal. */
    private static String call(int port, String login, String request) {
        return await().atMost(Duration.ofMinutes(2))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () -> {
                            try (RawClient client = new RawClient(port)) {
                                String reply = login.equals(ANONYMOUS) ? "+OK" : client.call("AUTH " + login);
                                return reply.equals("+OK") ? client.call(request) : reply;
                            }
                        },
                        reply -> !reply.matches("-(CLUSTERDOWN|TRYAGAIN|LOADING) .*"));
    }

    private static void run(int port, String login, String request) {
        assertThat(call(port, login, request)).as(request).matches("\\+OK|:1");
    }

    /** Returns those of the logins, and of no login, that the process accepts. */
    private static List<String> accepted(int port, String... logins) {
        List<String> all = new ArrayList<>(List.of(ANONYMOUS));
        all.addAll(List.of(logins));
        all.removeIf(login -> call(port, login, "GET key").matches("-(NOAUTH|WRONGPASS|ERR AUTH) .*"));
        return all;
    }

    private void assertAllAccept(String valid, String... others) {
        List<String> logins = new ArrayList<>(List.of(others));
        logins.add(valid);
        for (int number : nodes.keySet()) {
            assertThat(accepted(port(number), logins.toArray(String[]::new)))
                    .as("node %d", number)
                    .containsExactly(valid);
        }
    }

    @Test
    void requirepass_applies_after_an_acl_command_and_changes_only_the_password() throws IOException {
        int port = start(0);
        run(port, ANONYMOUS, "ACL SETUSER metrics on >m +info");
        run(port, ANONYMOUS, "ACL SETUSER default -flushall");

        start(0, "requirepass one");
        assertThat(accepted(port, "one", "metrics m")).containsExactly("one", "metrics m");
        start(0, "requirepass two");
        assertAllAccept("two", "one");
        assertThat(call(port, "two", "FLUSHALL")).startsWith("-NOPERM");

        run(port, "two", "ACL SETUSER default resetpass >three");
        start(0, "requirepass two");
        assertAllAccept("three", "two");
        start(0, "requirepass one");
        assertAllAccept("three", "one");
    }

    @Test
    void the_aclfile_counts_by_its_edits_since_it_was_saved_or_loaded() throws IOException {
        Path file = Files.writeString(directory.resolve("users.acl"), "user alice on >a +get\n");
        String[] directives = {"aclfile " + file, "requirepass old"};
        int port = start(0, directives);
        run(port, "old", "CONFIG SET requirepass new");
        run(port, "new", "ACL LOAD");
        assertAllAccept("new", "old");
        run(port, "new", "ACL SETUSER bob on >b +get");
        run(port, "new", "ACL SAVE");
        run(port, "new", "ACL SETUSER carol on >c +get");

        Files.writeString(file, Files.readString(file).replaceAll("user bob .*", "user dave on >d +get"));
        start(0, directives);

        assertThat(accepted(port, "old", "new", "alice a", "bob b", "carol c", "dave d"))
                .containsExactly("new", "alice a", "carol c", "dave d");
    }

    @Test
    void a_rolling_change_applies_at_its_first_node_and_no_outdated_node_undoes_it() throws IOException {
        startCluster("requirepass one");
        assertAllAccept("one");

        run(start(0, "requirepass two"), "two", "SET key value");
        assertAllAccept("two", "one");
        start(1, "requirepass one");
        assertAllAccept("two", "one");
        startOn("empty", 2, "requirepass one");
        assertAllAccept("two", "one");

        stop(1);
        run(port(0), "two", "CONFIG SET requirepass three");
        run(port(0), "three", "CONFIG SET requirepass four");
        start(1, "requirepass three");
        assertAllAccept("four", "three");
        start(0);
        assertAllAccept("four", "two");
    }

    @Nightly
    @Test
    void an_earlier_password_returns_when_all_nodes_have_it() throws IOException {
        startCluster("requirepass one");
        assertAllAccept("one");
        run(start(0, "requirepass two"), "two", "SET key value");
        run(start(1, "requirepass two"), "two", "SET key value");

        start(0, "requirepass one");
        assertAllAccept("two", "one");
        run(start(1, "requirepass one"), "one", "SET key value");
        assertAllAccept("one", "two");
    }

    @Test
    void no_process_accepts_a_password_after_its_revocation_has_been_answered() throws Exception {
        startCluster("requirepass p0");
        int http = Ports.free();
        int proxy = proxy("--requirepass", "p0", "--http-port", "" + http);
        List<Integer> ports = List.of(port(0), members.get(1).clusterPort(), proxy, port(2));
        try (HttpClient scraper = HttpClient.newHttpClient()) {
            for (int round = 0; round < 8; round++) {
                String old = "p" + round;
                String change = round < 4 ? "CONFIG SET requirepass " : "ACL SETUSER default resetpass >";
                run(ports.get(round % 4), old, change + "p" + (round + 1));
                assertThat(metrics(scraper, http, old)).isEqualTo(401);
                for (int port : ports.reversed()) {
                    assertThat(call(port, old, "PING")).startsWith("-WRONGPASS");
                }
            }
            assertThat(metrics(scraper, http, "p8")).isEqualTo(200);
        }
        assertThat(accepted(proxy("--requirepass", "p3"), "p3", "p8")).containsExactly("p8");

        run(port(0), "p8", "ACL SETUSER app on >a ~* +get");
        try (RawClient app = new RawClient(proxy)) {
            assertThat(app.call("AUTH app a")).isEqualTo("+OK");
            run(port(0), "p8", "ACL SETUSER app -get");
            assertThat(app.call("GET key")).startsWith("-NOPERM");
        }
    }

    @Test
    void a_password_that_would_stay_valid_between_the_nodes_is_not_revoked() throws IOException {
        startCluster("cluster-secret \"\"", "requirepass secret");
        run(port(0), "secret", "ACL SETUSER default >second");
        for (int port : List.of(port(1), proxy())) {
            for (String change : List.of(
                    "CONFIG SET requirepass new",
                    "ACL SETUSER default <secret",
                    "ACL SETUSER default off",
                    "ACL SETUSER default -@write")) {
                assertThat(call(port, "secret", change)).as(change).contains("first give the nodes a cluster-secret");
            }
        }
        run(port(2), "secret", "ACL SETUSER default <second");
        assertAllAccept("secret", "new", "second");
    }

    private static int metrics(HttpClient scraper, int port, String password) throws Exception {
        String login = Base64.getEncoder().encodeToString(("default:" + password).getBytes(StandardCharsets.UTF_8));
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics"))
                .header("Authorization", "Basic " + login)
                .build();
        return scraper.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    @Test
    void a_login_that_cannot_be_confirmed_gives_only_the_diagnostics() throws IOException {
        startCluster("requirepass one", "route-timeout-millis 300");
        run(port(0), "one", "SET key value");
        stop(1);
        stop(2);

        try (RawClient client = new RawClient(port(0))) {
            assertThat(client.call("AUTH one")).isEqualTo("+OK");
            assertThat(client.call("BALSA STATUS")).contains(members.getFirst().id());
            assertThat(client.call("SUBSCRIBE news")).startsWith("-CLUSTERDOWN");
            start(1, "requirepass one");
            await().atMost(Duration.ofMinutes(2)).until(() -> client.call("GET key"), reply -> reply.endsWith("value"));
        }
    }

    @Test
    void a_proxy_keeps_its_own_password() throws IOException {
        int port = start(0);
        int proxy = proxy("--requirepass", "front");
        run(proxy, "front", "ACL SETUSER metrics on >m +info");
        assertThat(accepted(proxy, "front")).containsExactly("front");
        assertThat(accepted(port, "front")).containsExactly(ANONYMOUS);

        run(port, ANONYMOUS, "CONFIG SET requirepass back");
        assertThat(accepted(proxy, "front", "back")).containsExactly("front");
        assertThat(call(proxy, "front", "ACL SETUSER default resetpass >x")).contains("its own requirepass");
        assertThat(call(proxy, "front", "CONFIG SET requirepass x")).contains("its own requirepass");

        start(0);
        assertThat(accepted(proxy("--requirepass", "front"), "front", "back")).containsExactly("front");
    }

    /** The configuration of that release had these lines, but ACL commands had overridden all of them. */
    @Test
    void an_upgrade_keeps_the_users_in_force_until_the_configuration_is_edited() throws IOException {
        ReleasedDirectory.withOverriddenUsers(directory.resolve("disk0"));
        String[] directives = {"requirepass configured", "user app on >configured ~* +@all", "user deleted on >d"};
        String[] logins = {"configured", "current", "app configured", "app current", "deleted d", "added a"};

        int port = start(0, directives);
        assertThat(accepted(port, logins)).containsExactly("current", "app current", "added a");
        assertThat(accepted(proxy("--requirepass", "configured"), logins))
                .containsExactly("current", "app current", "added a");
        run(port, "current", "BALSA LEVEL 5");
        start(0, directives);
        assertThat(accepted(port, logins)).containsExactly("current", "app current", "added a");
        assertThat(call(port, "app current", "SET key value")).startsWith("-NOPERM");

        directives[0] = "requirepass edited";
        start(0, directives);
        assertThat(accepted(port, "current", "edited", "app current")).containsExactly("edited", "app current");
    }

    @Test
    void an_upgrade_applies_a_requirepass_that_the_earlier_release_has_ignored() throws IOException {
        ReleasedDirectory.atVersion(4, directory.resolve("disk0"));

        assertThat(accepted(start(0, "requirepass ignored"), "ignored", "reader reader-password"))
                .containsExactly("ignored", "reader reader-password");
    }
}

package dev.balsa.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.transport.LinkSecret;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The access that a connection with few or no ACL permissions has to a running server. */
@Integration
class RestrictedUserTest {
    private final int clusterPort = Ports.free();

    @TempDir
    private Path directory;

    private static RawClient connect(int port, String... auth) throws IOException {
        RawClient client = RawClient.connect(port);
        if (auth.length > 0) {
            client.send(auth);
            assertThat(client.reply()).isEqualTo("+OK");
        }
        return client;
    }

    private static String logInAsLink(RawClient client, String secret) throws IOException {
        client.send("AUTH", LinkSecret.USER, new String(LinkSecret.proof(secret), StandardCharsets.US_ASCII));
        return client.reply();
    }

    private static void stop(LocalNode node, RawClient admin) throws IOException {
        admin.send("SHUTDOWN");
        await().atMost(Duration.ofMinutes(1)).until(node::hasEnded);
    }

    @Test
    void no_reply_shows_a_secret_or_a_foreign_key() throws Exception {
        LocalNode node = LocalNode.start(
                directory,
                "--cluster-port",
                "" + clusterPort,
                "--slow-request-millis",
                "1",
                "--requirepass",
                "marker-password",
                "--cluster-secret",
                "marker-secret");
        try (RawClient admin = connect(node.port(), "AUTH", "marker-password")) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> admin.call("DBSIZE").startsWith(":"));
            admin.send(
                    "EVAL",
                    "for i = 1, 3e6 do end return redis.call('set', KEYS[1], ARGV[1])",
                    "1",
                    "marker-key",
                    "marker-value");
            assertThat(admin.reply()).isEqualTo("+OK");
            assertThat(admin.call("ACL SETUSER app on >pw ~app:* +@all -@dangerous +balsa +config|get"))
                    .isEqualTo("+OK");
            assertThat(admin.call("BALSA SLOW")).contains("marker-value");
            assertThat(admin.call("CONFIG GET cluster-secret")).contains("marker-secret");
            for (int port : List.of(node.port(), clusterPort)) {
                try (RawClient app = connect(port, "AUTH", "app", "pw")) {
                    assertThat(app.call("CONFIG GET maxclients requirepass")).contains("maxclients", "(redacted)");
                    for (String line : List.of(
                            "CONFIG GET *",
                            "BALSA AT * CONFIG GET *",
                            "BALSA SLOW",
                            "BALSA AT * BALSA SLOW",
                            "BALSA KEYS",
                            "BALSA STATUS",
                            "BALSA EVENTS",
                            "BALSA HISTORY",
                            "BALSA BACKUPS",
                            "BALSA MAP",
                            "MULTI",
                            "CONFIG GET *",
                            "EXEC")) {
                        assertThat(app.call(line)).as(line).doesNotContain("marker");
                    }
                }
            }
            stop(node, admin);
        }
    }

    @Test
    void no_command_shows_a_secret_or_the_value_of_a_foreign_key() throws Exception {
        LocalNode node = LocalNode.start(
                directory,
                "--cluster-port",
                "" + clusterPort,
                "--requirepass",
                "marker-password",
                "--cluster-secret",
                "marker-secret");
        try (RawClient admin = connect(node.port(), "AUTH", "marker-password")) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> admin.call("DBSIZE").startsWith(":"));
            for (String line : List.of(
                    "SET string marker",
                    "RPUSH list marker",
                    "HSET hash f marker",
                    "SADD set marker",
                    "ZADD zset 1 marker",
                    "XADD stream 1 f marker",
                    "RPUSH app:list string",
                    "ACL SETUSER app on >pw ~app:* &* +@all -@dangerous +balsa +config|get +sort +sort_ro +info")) {
                assertThat(admin.call(line)).doesNotStartWith("-");
            }
            admin.send("COMMAND", "LIST");
            List<String> commands = ((RespReply.Array) admin.tree())
                    .items().stream()
                            .map(name -> ((RespReply.Bulk) name).text().replace('|', ' '))
                            .toList();
            assertThat(commands).contains("get", "balsa slow", "config get");
            for (String command : commands) {
                for (int port : List.of(node.port(), clusterPort)) {
                    assertThat(repliesToEveryForm(port, command)).as(command).doesNotContain("marker");
                }
            }
            assertThat(admin.call("GET string")).contains("marker");
            stop(node, admin);
        }
    }

    private static String repliesToEveryForm(int port, String command) throws IOException {
        try (RawClient app = connect(port, "AUTH", "app", "pw")) {
            ByteArrayOutputStream requests = new ByteArrayOutputStream();
            for (String key : List.of("string", "list", "hash", "set", "zset", "stream")) {
                for (String form : List.of(
                        "",
                        "*",
                        "K",
                        "K f",
                        "K 0 -1",
                        "K - +",
                        "1 K",
                        "app:list K",
                        "2 app:none K",
                        "STREAMS K 0",
                        "app:list BY nosort GET *",
                        "return{redis.call('get','K')} 0")) {
                    String line = command + " " + form.replace("K", key);
                    requests.writeBytes(RawClient.frame(line.strip().split(" ", -1)));
                }
            }
            requests.writeBytes(RawClient.frame("QUIT"));
            app.send(requests.toByteArray());
            return new String(app.socket().getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    @Test
    void backup_settings_and_the_change_feed_need_the_rights_for_all_keys() throws Exception {
        LocalNode node = LocalNode.start(directory);
        try (RawClient admin = connect(node.port())) {
            await().atMost(Duration.ofMinutes(1)).until(() -> admin.call("DBSIZE"), ":0"::equals);
            assertThat(admin.call("ACL SETUSER app on >pw")).isEqualTo("+OK");
            try (RawClient app = connect(node.port(), "AUTH", "app", "pw")) {
                for (String rights :
                        List.of("+config|set", "~* +config|set", "%R~* +@all", "~app:* +@all", "~* db=0 +@all")) {
                    assertThat(admin.call("ACL SETUSER app reset on +balsa " + rights))
                            .isEqualTo("+OK");
                    for (String setting :
                            List.of("backup-to x", "BACKUP-KEY-FILE x", "backup-retention 1s", "backup-for 1s")) {
                        assertThat(app.call("CONFIG SET timeout 0 " + setting)).startsWith("-NOPERM");
                        assertThat(app.call("BALSA AT * CONFIG SET " + setting)).startsWith("-NOPERM");
                    }
                    assertThat(app.call("CONFIG SET timeout 0")).isEqualTo("+OK");
                }
                assertThat(admin.call("ACL SETUSER app reset on ~* +@all -flushall"))
                        .isEqualTo("+OK");
                assertThat(app.call("CONFIG SET backup-retention 7d")).isEqualTo("+OK");

                assertThat(admin.call("ACL SETUSER app resetkeys ~*:feed:*")).isEqualTo("+OK");
                assertThat(app.call("XREAD STREAMS balsa:feed:group:0 0")).startsWith("-NOPERM");
                assertThat(app.call("XREAD STREAMS news:feed:1 0")).isEqualTo("*-1");
                assertThat(admin.call("ACL SETUSER app %R~*")).isEqualTo("+OK");
                assertThat(app.call("XREAD STREAMS balsa:feed:group:0 0")).doesNotStartWith("-NOPERM");
            }
            stop(node, admin);
        }
    }

    @Test
    void a_user_who_revokes_its_own_channel_gets_the_reply() throws Exception {
        LocalNode node = LocalNode.start(directory, "--cluster-port", "" + clusterPort);
        try (RawClient admin = connect(node.port())) {
            await().atMost(Duration.ofMinutes(1)).until(() -> admin.call("DBSIZE"), ":0"::equals);
            assertThat(admin.call("ACL SETUSER app on >pw &news +@all")).isEqualTo("+OK");
            try (RawClient app = connect(node.port(), "AUTH", "app", "pw")) {
                app.call("HELLO 3");
                assertThat(app.call("SUBSCRIBE news")).contains("subscribe");
                assertThat(app.call("ACL SETUSER app resetchannels")).isEqualTo("+OK");
                assertThat(app.isClosedByServer()).isTrue();
            }
            stop(node, admin);
        }
    }

    @Test
    void requirepass_protects_a_default_user_that_the_aclfile_leaves_without_a_password() throws Exception {
        Path users = Files.writeString(directory.resolve("users.txt"), "user default on nopass ~* &* +@all\n");
        LocalNode node = LocalNode.start(directory, "--requirepass", "pw", "--aclfile", users.toString());
        try (RawClient client = connect(node.port())) {
            assertThat(client.call("GET a")).startsWith("-NOAUTH");
        }
        node.stopAs("pw");
    }

    @Test
    void without_a_secret_a_link_has_the_rights_of_an_anonymous_client_and_loses_them_with_it() throws Exception {
        LocalNode node = LocalNode.start(directory, "--cluster-port", "" + clusterPort);
        try (RawClient admin = connect(node.port());
                RawClient early = connect(clusterPort);
                RawClient late = connect(clusterPort)) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> admin.call("DBSIZE").startsWith(":"));
            assertThat(logInAsLink(early, "")).isEqualTo("+OK");
            assertThat(admin.call("ACL SETUSER default >pw")).isEqualTo("+OK");
            assertThat(early.isClosedByServer()).isTrue();
            assertThat(logInAsLink(late, "")).startsWith("-WRONGPASS");
            stop(node, admin);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void requirepass_applies_beside_an_aclfile_with_comments_that_omits_the_default_user(String charset)
            throws Exception {
        Path users = Files.writeString(
                directory.resolve("users.txt"),
                "\uFEFF# Users\r\n  #more\r\nuser app on >grün ~* +@all\r\n",
                Charset.forName(charset));
        LocalNode node = LocalNode.start(directory, "--requirepass", "pw", "--aclfile", users.toString());
        for (int round = 0; round < 2; round++) {
            try (RawClient client = connect(node.port())) {
                assertThat(client.call("GET a")).startsWith("-NOAUTH");
                client.send("AUTH app grün\r\n".getBytes(StandardCharsets.UTF_8));
                assertThat(client.reply()).isEqualTo("+OK");
                assertThat(client.call("AUTH pw")).isEqualTo("+OK");
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> client.call("ACL LOAD").equals("+OK"));
            }
        }
        node.stopAs("pw");
    }
}

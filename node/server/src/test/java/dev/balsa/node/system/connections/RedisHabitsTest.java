package dev.balsa.node.system.connections;

import static dev.balsa.node.testkit.LocalServer.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.node.testkit.LocalServer;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Common administrative operations of a running redis-server, performed on one Balsa server. */
@Integration
class RedisHabitsTest {
    @TempDir
    private Path directory;

    @Test
    void a_running_server_is_set_up_as_redis_is() throws Exception {
        Files.writeString(
                directory.resolve("users.acl"), "user default on nopass ~* &* +@all\nuser alice on >a ~* +get\n");
        LocalNode node = LocalNode.start(
                directory,
                "--unixsocket",
                "redis.sock",
                "--unixsocketperm",
                "770",
                "--aclfile",
                "users.acl",
                "--maxmemory",
                "100mb",
                "--enable-debug-command",
                "yes",
                "--port",
                Integer.toString(Ports.free()));
        try (RespClient client = node.connect()) {
            scripts(client);
            socket(client);
            port(client);
            settings(client);
            users(client);
            node.stop(client);
        }
        assertThat(directory.resolve("redis.sock")).doesNotExist();
    }

    private static void scripts(RespClient client) throws IOException {
        for (String wait : List.of("WAIT 0", "WAITAOF 1 0")) {
            assertThat(ask(client, (wait + " " + Long.MAX_VALUE).split(" "))).isEqualTo("-ERR timeout is out of range");
        }
        assertThat(ask(client, "CONFIG", "SET", "maxmemory", "1")).isEqualTo("OK");
        assertThat(ask(client, "SET", "k", "v")).startsWith("-OOM ");
        assertThat(ask(client, "CONFIG", "SET", "maxmemory", "100mb")).isEqualTo("OK");
        assertThat(ask(
                        client,
                        "EVAL",
                        "redis.call('SET', 'k', redis.call('INFO', 'server')) return {"
                                + "string.match(redis.call('GET', 'k'), 'redis_mode:%a+'), redis.call('PUBSUB', 'NUMSUB', 'c')[2], "
                                + "redis.call('COMMAND', 'INFO', 'get')[1][2], redis.call('LASTSAVE') > 0}",
                        "0"))
                .isEqualTo("[\"redis_mode:standalone\", (integer) 0, (integer) 2, (integer) 1]");
        assertThat(ask(client, "CONFIG", "RESETSTAT")).isEqualTo("OK");
        ask(client, "EVAL", "redis.pcall('SELECT', 99) redis.pcall('CONFIG', 'GET', 'a') redis.call('INCR', 'k')", "0");
        assertThat(ask(client, "INFO", "errorstats")).contains("errorstat_ERR:count=3");
        assertThat(ask(client, "INFO", "commandstats"))
                .contains("cmdstat_config|get:calls=0,")
                .contains("rejected_calls=1,failed_calls=0");
        assertThat(ask(client, "EVAL", "redis.setresp(3) return redis.call('DEBUG', 'PROTOCOL', 'attrib')", "0"))
                .isEqualTo("\"Some real reply following the attribute\"");
        // The script allocates more in total than it may allocate at one time, and retains most of it.
        String gathers = "local t = {} for i = 1, 8e5 do t[i] = redis.call('SET', 'k', i) end return #t";
        assertThat(ask(client, "EVAL", gathers, "0")).isEqualTo("(integer) 800000");
    }

    private void socket(RespClient client) throws IOException {
        Path file = directory.resolve("redis.sock");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rwxrwx---");
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(file))) {
            channel.write(ByteBuffer.wrap("PING\r\n".getBytes(StandardCharsets.US_ASCII)));
            ByteBuffer reply = ByteBuffer.allocate(7);
            while (reply.hasRemaining() && channel.read(reply) >= 0) {
                // Read until the reply is complete.
            }
            assertThat(new String(reply.array(), StandardCharsets.US_ASCII)).isEqualTo("+PONG\r\n");
            assertThat(ask(client, "CLIENT", "LIST"))
                    .contains("addr=" + file + ":0 ")
                    .contains(" flags=U ");
        }
    }

    private static void port(RespClient client) throws IOException {
        int another = Ports.free();
        assertThat(ask(client, "CONFIG", "SET", "port", Integer.toString(another)))
                .isEqualTo("OK");
        LocalServer.connect(another).close();
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(ask(client, "CONFIG", "SET", "timeout", "5", "port", Integer.toString(taken.getLocalPort())))
                    .endsWith("argument 'port') - Unable to listen on this port. Check server logs.");
        }
        assertThat(ask(client, "CONFIG", "GET", "timeout")).isEqualTo("[\"timeout\", \"0\"]");
        LocalServer.connect(another).close();
    }

    private static void settings(RespClient client) throws IOException {
        assertThat(ask(
                        client,
                        "CONFIG",
                        "SET",
                        "hz",
                        "100",
                        "lua-time-limit",
                        "10",
                        "repl-backlog-size",
                        "100mb",
                        "list-compress-depth",
                        "1",
                        "maxmemory-clients",
                        "10%"))
                .isEqualTo("OK");
        assertThat(ask(client, "CONFIG", "GET", "maxmemory-clients")).isEqualTo("[\"maxmemory-clients\", \"10%\"]");
    }

    private void users(RespClient client) throws IOException {
        Path file = directory.resolve("users.acl");
        assertThat(ask(client, "ACL", "USERS")).isEqualTo("[\"alice\", \"default\"]");
        assertThat(ask(client, "ACL", "SETUSER", "bob", "on", ">b")).isEqualTo("OK");
        assertThat(ask(client, "ACL", "SAVE")).isEqualTo("OK");
        assertThat(file).content().contains("user bob on ").doesNotContain(">b");
        Files.writeString(file, "user alice on >a\nuser alice off\n");
        assertThat(ask(client, "ACL", "LOAD")).startsWith("-ERR " + file + ":2: Duplicate user 'alice' found");
        Files.writeString(file, "user carol on >c ~* +get\n");
        assertThat(ask(client, "ACL", "LOAD")).isEqualTo("OK");
        assertThat(ask(client, "ACL", "USERS")).isEqualTo("[\"carol\", \"default\"]");
        Files.delete(file);
        assertThat(ask(client, "ACL", "LOAD")).endsWith("opening file '" + file + "': No such file or directory");
    }
}

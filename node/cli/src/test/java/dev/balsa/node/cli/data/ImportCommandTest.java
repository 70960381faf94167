package dev.balsa.node.cli.data;

import static dev.balsa.node.testkit.LocalServer.ask;
import static dev.balsa.node.testkit.LocalServer.connect;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cli.Balsa;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.resp.Args;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.Seed;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code balsa import} into a node, over a reliable connection and over one that breaks repeatedly. */
@Integration
class ImportCommandTest {
    private static final int ELEMENTS = 40_000;
    private static final String FILLER = "x".repeat(50);

    private final long seed = Seed.of(ImportCommandTest.class);
    private final StringWriter out = new StringWriter();
    private final int port = Ports.free();
    private @Nullable LocalNode node;

    @TempDir
    private Path root;

    @BeforeEach
    void start() {
        node = LocalNode.start(root.resolve("node"), "--port", "" + port);
    }

    @AfterEach
    void stop() throws Exception {
        Objects.requireNonNull(node).stop();
    }

    /**
     * Each large value is sent in several pieces; the connection breaks within pieces, after them, and before replies.
     */
    @Test
    void large_values_arrive_whole_whenever_the_connection_breaks() throws IOException {
        Path file = largeValues();
        try (RespClient client = connect(port);
                BreakingRelay relay = new BreakingRelay(port, new Random(seed))) {
            int status = run("import", file.toString(), "--addr", "127.0.0.1:" + relay.port());
            assertThat(status).as(out.toString()).isZero();
            assertThat(relay.broken()).isPositive();
            assertThat(out.toString()).contains("imported 9 of 9 keys").contains("retrying");
            assertThat(ask(client, "DBSIZE")).isEqualTo("(integer) 9");
            assertThat(ask(client, "JSON.ARRLEN", "json")).isEqualTo("(integer) " + ELEMENTS);
            assertThat(ask(client, "BF.EXISTS", "bloom", "item")).isEqualTo("(integer) 1");
            assertThat(ask(client, "PEXPIRETIME", "bloom")).isEqualTo("(integer) 4000000000000");
            assertThat(ask(client, "TTL", "json")).isEqualTo("(integer) -1");
            assertThat(ask(client, "LRANGE", "list", "0", "-1")).isEqualTo(strings(i -> "e" + i % 7 + FILLER));
            assertThat(ask(client, "ZRANGE", "zset", "0", "-1")).isEqualTo(strings(i -> "m" + i + FILLER));
            assertThat(ask(client, "ZSCORE", "zset", "m1" + FILLER)).isEqualTo("\"0.1\"");
            assertThat(ask(client, "STRLEN", "string")).isEqualTo("(integer) " + ELEMENTS * 60);
            assertThat(ask(client, "HLEN", "hash")).isEqualTo("(integer) " + ELEMENTS);
            assertThat(ask(client, "SCARD", "set")).isEqualTo("(integer) " + ELEMENTS);
            assertThat(ask(client, "XLEN", "stream")).isEqualTo("(integer) " + ELEMENTS);
            assertThat(ask(client, "XPENDING", "stream", "g"))
                    .contains("\"1-5\"")
                    .contains("\"alice\"");
            assertThat(ask(client, "PEXPIRETIME", "list")).isEqualTo("(integer) 4000000000000");
            assertThat(ask(client, "TTL", "set")).isEqualTo("(integer) -1");
        }
    }

    @Test
    void existing_keys_are_kept_and_too_many_databases_change_nothing() throws IOException {
        String address = "127.0.0.1:" + port;
        try (RespClient client = connect(port)) {
            assertThat(run("import", resource("32-databases.rdb"), "--addr", address))
                    .isEqualTo(2);
            assertThat(out.toString()).contains("database 31").contains("'databases 32'");
            assertThat(ask(client, "DBSIZE")).isEqualTo("(integer) 0");

            ask(client, "SET", "new", "mine");
            assertThat(run("import", resource("aof-beside-old-dump"), "--addr", address))
                    .isZero();
            assertThat(out.toString()).contains("imported 1 of 2 keys, 1 already existed");
            assertThat(ask(client, "MGET", "balance", "new")).isEqualTo("[\"250\", \"mine\"]");
            assertThat(run("import", resource("aof-beside-old-dump"), "--addr", address, "--replace"))
                    .isZero();
            assertThat(ask(client, "MGET", "balance", "new")).isEqualTo("[\"250\", \"y\"]");
        }
        String unused = "127.0.0.1:" + Ports.free();
        assertThat(run("import", resource("stream-length.rdb"), "--addr", unused, "--pass", "dummy-secret"))
                .isEqualTo(2);
        assertThat(out.toString()).contains(unused).doesNotContain("dummy-secret");
    }

    private int run(String... arguments) {
        out.getBuffer().setLength(0);
        CommandLine line = Balsa.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(out, true));
        return line.execute(arguments);
    }

    private interface Text {
        String of(int i);
    }

    private static String strings(Text text) {
        List<String> all = new ArrayList<>();
        for (int i = 0; i < ELEMENTS; i++) {
            all.add('"' + text.of(i) + '"');
        }
        return all.toString();
    }

    private Path largeValues() throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        write(file, "SET", "string", "0123456789".repeat(ELEMENTS * 6));
        write(file, "SET", "small", "value");
        write(file, "JSON.SET", "json", "$", "[]");
        write(file, "BF.INSERT", "bloom", "CAPACITY", "2000000", "ITEMS", "item");
        write(file, "PEXPIREAT", "bloom", "4000000000000");
        for (int i = 0; i < ELEMENTS; i++) {
            write(file, "RPUSH", "list", "e" + i % 7 + FILLER);
            write(file, "SADD", "set", "m" + i + FILLER);
            write(file, "JSON.ARRAPPEND", "json", "$", '"' + FILLER + '"');
            write(file, "HSET", "hash", "f" + i, FILLER);
            write(file, "ZADD", "zset", i + "e-1", "m" + i + FILLER);
            write(file, "XADD", "stream", "1-" + (i + 1), "f", FILLER);
        }
        write(file, "PEXPIREAT", "list", "4000000000000");
        write(file, "XGROUP", "CREATE", "stream", "g", "0");
        write(file, "XCLAIM", "stream", "g", "alice", "0", "1-5", "FORCE", "JUSTID", "LASTID", "1-5");
        return Files.write(root.resolve("appendonly.aof"), file.toByteArray());
    }

    private static void write(ByteArrayOutputStream file, String... words) {
        Args args = Args.of(words);
        file.write(args.array(), args.start(), args.end() - args.start());
    }

    private static String resource(String name) {
        return Path.of("../transfer/src/test/resources/takeover", name)
                .toAbsolutePath()
                .normalize()
                .toString();
    }
}

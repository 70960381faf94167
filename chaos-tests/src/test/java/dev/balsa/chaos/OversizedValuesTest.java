package dev.balsa.chaos;

import static dev.balsa.chaos.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.node.command.ScaledData;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.testkit.Nightly;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each command on data of three times the size of the heap, or of the limit of its type. The node must answer,
 * survive, and have the same data after a crash.
 */
@Nightly
class OversizedValuesTest {
    private static final int BYTES = 216_000_000;
    /** Shorter elements are slower, and reveal smaller amounts of heap for each element. */
    private static final int WIDTH = Integer.getInteger("balsa.width", 1_080);
    private static final int COUNT = BYTES / WIDTH;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @ParameterizedTest
    @MethodSource("dev.balsa.node.command.ScaledData#all")
    void every_command_gives_its_result_or_an_error(ScaledData data) throws Exception {
        try (TestCluster cluster = TestCluster.create(directory, 1, 1, "enable-debug-command yes",
                "rdbcompression no", "feed-max-bytes 1mb")) {
            cluster.jvmOptions(List.of("-Xmx72m", "-Xmn12m", "-XX:TieredStopAtLevel=4"));
            cluster.startAll();
            Until.allServe(cluster);
            NodeProcess node = cluster.node(1);
            try (Socket client = new Socket(node.ports().host(), node.ports().plain())) {
                client.setSoTimeout((int) TIMEOUT.toMillis());
                runAll(client, data);
            }
            Until.serves(node); // Its probe writes a key.
            String digest = digest(node);

            node.kill();
            node.start();
            Until.serves(node);

            assertThat(digest(node)).isEqualTo(digest);
        }
    }

    private static void runAll(Socket client, ScaledData data) {
        data.filling(COUNT, WIDTH).forEach(words -> assertThat(call(client, words)).doesNotStartWith("-"));
        long fullBytes = bytes(client);
        call(client, List.of("COPY", ScaledData.KEY, "original"));
        for (ScaledData.Request request : data.requests()) {
            if (bytes(client) < fullBytes * 3 / 4) {
                assertThat(call(client, List.of("COPY", "original", ScaledData.KEY, "REPLACE"))).isEqualTo(":1");
            }
            String reply = call(client, request.words(COUNT, WIDTH));
            assertThat(reply).as(request.line()).doesNotStartWith(request.mayBeRefused() ? "-ERR internal" : "-");
            call(client, List.of("DEL", "d"));
        }
    }

    private static long bytes(Socket client) {
        return Math.max(0, Long.parseLong(call(client, List.of("MEMORY", "USAGE", ScaledData.KEY)).substring(1)));
    }

    private static String digest(NodeProcess node) {
        return await().atMost(TIMEOUT).until(() -> {
            try (RespSocket client = node.ports().connect((int) TIMEOUT.toMillis())) {
                return client.call("DEBUG", "DIGEST");
            }
        }, reply -> !reply.startsWith("-"));
    }

    /** Checks that the reply is well-formed, and returns its first line. */
    private static String call(Socket client, List<String> words) {
        RespWriter request = new RespWriter(64);
        request.array(words.size());
        words.forEach(request::bulk);
        try {
            client.getOutputStream().write(request.copy());
            return readReply(client.getInputStream());
        } catch (IOException e) {
            throw new UncheckedIOException(String.format(Locale.ROOT, "no reply to %.80s", words), e);
        }
    }

    private static String readReply(InputStream socket) throws IOException {
        InputStream in = new BufferedInputStream(socket);
        String first = null;
        for (long values = 1; values > 0; values--) {
            StringBuilder line = new StringBuilder();
            for (int c = in.read(); c != '\n'; c = in.read()) {
                if (c < 0) {
                    throw new EOFException();
                }
                line.append((char) c);
            }
            String text = line.toString().strip();
            first = first == null ? text : first;
            switch (text.charAt(0)) {
                case '*' -> values += Math.max(0, Long.parseLong(text.substring(1)));
                case '$' -> in.skipNBytes(text.equals("$-1") ? 0 : Long.parseLong(text.substring(1)) + 2);
                case '+', '-', ':' -> {}
                default -> throw new IOException("malformed reply: " + text);
            }
        }
        return Objects.requireNonNull(first);
    }
}

package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.cli.Balsa;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Reference;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Redis 8.8 rounds vectors differently, and does not replicate their replacement. */
@Integration
class MigrateVectorsTest {
    private static final int DIMENSIONS = 200;
    private static final List<String> QUANTIZATIONS = List.of("Q8", "NOQUANT", "BIN");

    private final long seed = Seed.of(MigrateVectorsTest.class);
    private final Random random = new Random(seed);

    @TempDir
    private Path directory;

    @Test
    void verify_accepts_rounding_and_reports_a_replaced_vector() throws Exception {
        LocalNode node = LocalNode.start(Files.createDirectory(directory.resolve("balsa")));
        Path files = Files.createDirectory(directory.resolve("peer"));
        try (RedisServer server = RedisServer.start(Reference.REDIS_8_8, files, "--repl-diskless-sync-delay", "0");
                RespConnection source = new RespConnection(server.port());
                RespConnection balsa = new RespConnection(node.port())) {
            String sides = " redis://127.0.0.1:" + server.port() + " --to 127.0.0.1:" + node.port();
            add(source, 0, 5);
            assertThat(run(0, "migrate check" + sides)).contains("does not replicate a VADD");
            var migration = CompletableFuture.runAsync(() -> run(0, "migrate" + sides + " --spool " + directory));
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> balsa.call("VCARD", "BIN").equals(new Reply.Whole(5)) || migration.isDone());

            add(source, 5, 100);
            assertThat(run(0, "migrate verify" + sides)).contains("all equal");
            add(source, 7, 8);
            assertThat(run(1, "migrate verify" + sides))
                    .contains(QUANTIZATIONS.stream()
                            .map(key -> "'" + key + "' in database 0: the content of the vectorset differs")
                            .toList());
            run(0, "migrate finish" + sides);
            migration.join();
        } finally {
            node.stop();
        }
    }

    private void add(RespConnection source, int from, int to) throws IOException {
        for (String quantization : QUANTIZATIONS) {
            for (int element = from; element < to; element++) {
                List<String> request = new ArrayList<>(List.of("VADD", quantization, "VALUES", "" + DIMENSIONS));
                random.doubles(DIMENSIONS, -1, 1).forEach(value -> request.add(Double.toString(value)));
                request.addAll(List.of("e" + element, quantization));
                assertThat(source.call(request)).isInstanceOf(Reply.Whole.class);
            }
        }
    }

    private String run(int status, String line) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        assertThat(Balsa.commandLine().setOut(writer).setErr(writer).execute(line.split(" ", -1)))
                .as("seed %d%n%s", seed, output)
                .isEqualTo(status);
        return output.toString();
    }
}

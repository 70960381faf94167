package dev.balsa.chaos.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Reference;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the code blocks of the manual's emergency procedures, with only the addresses and paths replaced. */
@Nightly
class ProceduresTest {
    private static final Path GUIDES = Path.of("../../docs/guides");
    private static final int TIMEOUT_MILLIS = 10_000;

    @TempDir
    private Path directory;

    private static List<String> blocks(String guide, String heading) throws IOException {
        String section = Files.readString(GUIDES.resolve(guide))
                .split("# " + heading + "\n", -1)[1]
                .split("\n#", -1)[0];
        return Pattern.compile("(?s)```\n(.*?)```")
                .matcher(section)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private String run(String block, NodeProcess node) throws IOException, InterruptedException {
        StringBuilder output = new StringBuilder();
        for (String line : block.lines().toList()) {
            List<String> words = Stream.of(line.split(" ", -1))
                    .skip(1)
                    .map(word -> word.replace("'", "")
                            .replace("6379", "" + node.ports().plain())
                            .replace("10.0.0.1", node.ports().host())
                            .replace("/backups", directory.toString()))
                    .toList();
            if (line.startsWith("balsa ")) {
                var result = Cli.run(words.toArray(String[]::new));
                assertThat(result.status()).as("%s: %s", line, result).isZero();
            } else {
                Process client = new ProcessBuilder(
                                Stream.concat(Stream.of(Reference.REDIS_7_2.program("cli"), "-e"), words.stream())
                                        .toList())
                        .redirectErrorStream(true)
                        .start();
                output.append(new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
                assertThat(client.waitFor()).as("%s: %s", line, output).isZero();
            }
        }
        return output.toString();
    }

    private TestCluster create(String name) throws IOException {
        return TestCluster.create(
                Files.createDirectory(directory.resolve(name)),
                3,
                2,
                "backup-to " + directory.resolve("prod"),
                "cluster-secret links");
    }

    private static void start(TestCluster cluster) throws Exception {
        cluster.startAll();
        Until.allServe(cluster);
        // The wait has written a key.
        assertThat(cluster.node(1).ports().ask("FLUSHALL")).isEqualTo("+OK");
    }

    @Test
    void the_whole_cluster_is_lost() throws Exception {
        RedisServer.require();
        List<String> steps = blocks("recover.md", "The whole cluster is lost");
        try (TestCluster lost = create("lost")) {
            start(lost);
            Until.archived(directory.resolve("prod").toString(), 0);
            assertThat(Until.oneLeads(lost).ports().ask("ACL", "SETUSER", "app", "on", ">OLD", "~*", "+@read"))
                    .isEqualTo("+OK");
            assertThat(lost.node(1).ports().ask("MSET", "a", "1", "b", "2", "c", "3"))
                    .isEqualTo("+OK");
            Until.archived(directory.resolve("prod").toString(), 3);
        }
        try (TestCluster rebuilt = create("rebuilt")) {
            start(rebuilt);
            await().atMost(Until.TIMEOUT)
                    .untilAsserted(() -> assertThat(Cli.balsa(
                                    "status", "--addr", rebuilt.node(1).ports().clusterAddress()))
                            .contains("belongs to another cluster"));

            run(steps.get(0), rebuilt.node(1));
            for (NodeProcess node : rebuilt.nodes()) {
                run(steps.get(1), node);
            }
            Until.archived(directory.resolve("prod2").toString(), 3);
            run(steps.get(2), rebuilt.node(1));

            assertThat(rebuilt.node(2).ports().ask("EXISTS", "a", "b", "c")).isEqualTo(":3");
            assertThat(rebuilt.node(2).ports().ask("AUTH", "app", "OLD")).isEqualTo("+OK");
        }
    }

    @Test
    void a_password_has_leaked() throws Exception {
        RedisServer.require();
        List<String> steps = blocks("secure.md", "Replace a leaked password");
        try (TestCluster cluster = create("cluster")) {
            start(cluster);
            assertThat(cluster.node(1).ports().ask("ACL", "SETUSER", "app", "on", ">OLD", "~*", "+@read"))
                    .isEqualTo("+OK");
            for (NodeProcess node : cluster.nodes()) {
                await("the new user is known")
                        .atMost(Until.TIMEOUT)
                        .until(() -> node.ports().ask("AUTH", "app", "OLD").equals("+OK"));
            }
            try (RespSocket intruder = cluster.node(3).ports().connect(TIMEOUT_MILLIS)) {
                assertThat(intruder.call("AUTH", "app", "OLD")).isEqualTo("+OK");

                run(steps.get(0), cluster.node(1));

                assertThatThrownBy(() -> intruder.call("GET", "a")).isInstanceOf(IOException.class);
            }
            assertThat(run(steps.get(1), cluster.node(1))).contains("user app on");
            for (NodeProcess node : cluster.nodes()) {
                assertThat(node.ports().ask("AUTH", "app", "NEW")).isEqualTo("+OK");
                assertThat(node.ports().ask("AUTH", "app", "OLD")).startsWith("-WRONGPASS");
            }
        }
    }
}

package dev.balsa.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.testkit.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that cluster clients of other languages reach every key with the commands they send to all masters, while each
 * node leads one group. The programs are in {@code src/test/masters} and {@code src/test/npm}; those whose language or
 * library is not installed are skipped.
 */
abstract class ProgramScenarios extends ClientScenarios {
    private static final Path SOURCE = Path.of("src/test/masters");
    /** The expected output for 300 keys with the values 0 to 299, each incremented once. */
    private static final List<String> RIGHT =
            List.of("counted 300", "listed 300", "scanned 300", "scripts 45150", "heard hello", "left 0 None");

    @BeforeEach
    void each_node_leads_one_group() throws IOException {
        cluster().spreadLeaders();
    }

    @Test
    void redis_py() throws Exception {
        // Debian's Python: another one on the PATH would not find its libraries.
        Path python = Path.of("/usr/bin/python3");
        requireLibrary(
                Files.isExecutable(python)
                        ? List.of(python.toString(), "-c", "import redis.cluster")
                        : List.of("false"),
                "python3-redis");
        passes(List.of(python.toString(), SOURCE.resolve("redis_py.py").toString()));
    }

    @Test
    void phpredis() throws Exception {
        Prerequisites.program("php");
        requireLibrary(List.of("php", "-r", "exit(class_exists('RedisCluster') ? 0 : 1);"), "php-redis");
        passes(List.of("php", SOURCE.resolve("phpredis.php").toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ioredis", "node-redis"})
    void clients_of_node(String library) throws Exception {
        NodePackages.install();
        passes(List.of("node", NodePackages.program("masters.cjs"), library));
    }

    private static void requireLibrary(List<String> probe, String name) throws IOException, InterruptedException {
        Prerequisites.require(Tool.run("", probe).status() == 0, name);
    }

    private void passes(List<String> program) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(program);
        IntStream.rangeClosed(1, ClientCluster.NODES)
                .mapToObj(this::node)
                .map(NodeProcess.Ports::clusterAddress)
                .forEach(command::add);
        Tool.Result result = Tool.run("", command);
        assertThat(result.status()).as(result.output()).isZero();
        assertThat(result.lines()).containsExactlyElementsOf(RIGHT);
    }
}

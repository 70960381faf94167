package dev.balsa.chaos.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.node.backup.Archive;
import dev.balsa.node.backup.store.Stores;
import dev.balsa.node.client.RespClient;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** This commit works with the nodes, the tools and the backups of the last release. */
@Nightly
class MixedToolsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Path CURRENT = Path.of("../../balsa").toAbsolutePath().normalize();
    /** Each command, and a part of its output. */
    private static final String STEPS = """
            finalize-upgrade 3 | nothing to do
            ok-to-stop 2 --wait 60 | yes
            ok-to-stop 3 | was granted the restart lease
            drain 2 --wait 60 | leads no group
            lead 0 2 | is drained
            drain 2 --undo | may lead again
            lead 0 1 --wait 60 | leads group 0
            balance off | balancing is off
            balance on | balancing is on
            groups 2 --wait 120 | done
            move 0-100 --to 1 --wait 60 | done
            cancel --wait 60 | no more slots
            replicas 3 --wait 120 | done
            replace 4 3 --wait 120 | has left all groups
            remove 3 --wait 120 | has left all groups
            """;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path directory;

    private static Path released;

    private final List<ClusterMap.Node> members = IntStream.rangeClosed(1, 4)
            .mapToObj(i -> new ClusterMap.Node(
                    Integer.toString(i).repeat(40), "127.0.0.1", Ports.free(), Ports.free(), Ports.free()))
            .toList();
    private final List<Process> nodes = new ArrayList<>();

    @BeforeAll
    static void build() throws Exception {
        released = ReleasedCommit.build(directory);
    }

    @AfterEach
    void stop() {
        nodes.forEach(node -> node.destroyForcibly().onExit().join());
    }

    private void startAll(Path launcher) throws IOException {
        for (ClusterMap.Node member : members) {
            start(launcher, member);
        }
    }

    private void start(Path launcher, ClusterMap.Node self) throws IOException {
        String options = "node --dir data" + self.port() + "-" + nodes.size()
                + " --bind 127.0.0.1 --warm-up no --election-timeout-millis 2000 --node-id " + self.id() + " --port "
                + self.port()
                + members.stream()
                        .map(node -> " --cluster-node " + node.id() + " " + node.host() + " " + node.port() + " "
                                + node.clusterPort() + " " + node.raftPort())
                        .collect(Collectors.joining());
        nodes.add(command(launcher, options)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(self.port() + ".log").toFile())
                .start());
    }

    private static ProcessBuilder command(Path launcher, String arguments) {
        return new ProcessBuilder(Stream.concat(Stream.of(launcher.toString()), Stream.of(arguments.split(" ", -1)))
                        .toList())
                .directory(directory.toFile());
    }

    private String run(Path launcher, String arguments) throws IOException {
        Process tool = command(
                        launcher, arguments + " --addr " + members.getFirst().clusterAddress())
                .redirectErrorStream(true)
                .start();
        return new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /** Returns the nodes and groups of the JSON status, with every number as 0. */
    private String statusLayout(Path launcher) throws IOException {
        String json = run(launcher, "status --json");
        return json.substring(json.indexOf("\n  \"epoch\"")).replaceAll("\": -?\\d+", "\": 0");
    }

    /** Returns what the hooks of the chart learn with the tools of an image. The nodes get the host names of pods. */
    private String hookStatus(Path launcher, String options) throws IOException {
        String script = """
                . ./cluster.sh
                . ./older-image.sh
                NAME=pod DOMAIN=test REPLICAS=1 options=$1
                balsa() { "$0" "$1" "$2" $options 2>&1 | sed s/127.0.0.1/pod-0.test/; }
                read_status
                echo "members$members, down$down, groups $groups $initial_groups, healthy $healthy, cause $cause"
                """;
        Process hook = new ProcessBuilder("sh", "-c", script, launcher.toString(), options)
                .directory(CURRENT.resolveSibling("deploy/helm/balsa/files/scripts")
                        .toFile())
                .redirectErrorStream(true)
                .start();
        return new String(hook.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    /** Returns the replies to unsafe changes, with the ports and IDs of the same members for each release. */
    private List<String> refusals(Path launcher) throws Exception {
        startAll(launcher);
        await().atMost(TIMEOUT)
                .until(() -> run(launcher, "cluster lead 0 1 --wait 60").contains("leads group 0"));
        ClusterMap.Node first = members.get(0);
        ClusterMap.Node second = members.get(1);
        List<String> replies = new ArrayList<>(List.of(error(first, "CLUSTER FORGET " + second.id())));
        assertThat(run(launcher, "cluster drain 2 --wait 60")).contains("leads no group");
        replies.add(error(second, "CLUSTER FAILOVER"));
        replies.add(error(second, "CLUSTER MIGRATION IMPORT 0 9"));
        replies.add(error(first, "CLUSTER MIGRATION IMPORT 0 9"));
        nodes.removeLast().destroyForcibly().onExit().join();
        replies.add(error(first, "CLUSTER FORGET " + second.id()));
        stop();
        return replies;
    }

    private static void call(ClusterMap.Node node, String command) throws IOException {
        try (RespClient client = new RespClient(node.host(), node.clusterPort(), 60_000)) {
            client.ask(command.split(" ", -1));
        }
    }

    private static String error(ClusterMap.Node node, String command) {
        // A new leader refuses migrations until its followers have reported their versions.
        return await().atMost(TIMEOUT)
                .until(
                        () -> assertThrows(UserError.class, () -> call(node, command), command)
                                .getMessage(),
                        line -> !line.contains("TRYAGAIN"));
    }

    @Test
    void the_cluster_commands_refuse_with_the_released_errors() throws Exception {
        assertThat(refusals(CURRENT)).isEqualTo(refusals(released));
    }

    @Test
    void the_hooks_of_the_chart_work_with_both_images() throws IOException {
        startAll(released);
        String first = "--addr " + members.getFirst().clusterAddress();
        for (Path image : List.of(released, CURRENT)) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(hookStatus(image, first))
                            .isEqualTo("members 0, down, groups 1 1, healthy yes, cause"));
        }
        nodes.removeLast().destroyForcibly().onExit().join();
        for (Path image : List.of(released, CURRENT)) {
            assertThat(hookStatus(image, first)).isEqualTo("members 0, down 0, groups 1 1, healthy no, cause");
            assertThat(hookStatus(image, first + " --user unknown -a wrong")).endsWith("cause denied");
            assertThat(hookStatus(image, "--addr " + members.getLast().clusterAddress()))
                    .endsWith("cause absent");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void every_change_works_and_the_status_is_the_same(boolean toolsAreNewer) throws IOException {
        Path tools = toolsAreNewer ? CURRENT : released;
        startAll(toolsAreNewer ? released : CURRENT);
        await().atMost(TIMEOUT).until(() -> run(tools, "status").contains("OK: "));
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(statusLayout(CURRENT)).isEqualTo(statusLayout(released)));

        for (String step : STEPS.lines().toList()) {
            String[] parts = step.split(" \\| ", -1);
            assertThat(run(tools, "cluster " + parts[0])).as(parts[0]).contains(parts[1]);
        }
    }

    @Test
    void the_backups_continue_through_an_upgrade_and_its_rollback(@TempDir Path home) throws IOException {
        Path key = Files.writeString(home.resolve("key"), "0123456789abcdef".repeat(4) + "\n");
        String place = home.resolve("backups").toString();
        Function<Instant, String> restore = time -> Cli.balsa(
                "restore",
                place,
                "--key-file",
                key.toString(),
                "--at",
                time.toString(),
                "--rdb",
                home.resolve("out.rdb").toString());
        List<Instant> moments = new ArrayList<>();
        try (TestCluster cluster = TestCluster.create(
                Files.createDirectory(home.resolve("nodes")),
                3,
                2,
                "backup-to " + place,
                "backup-key-file " + key,
                "backup-retention 1d")) {
            cluster.nodes().forEach(node -> node.launcher(released));
            cluster.startAll();
            Until.allServe(cluster);
            for (String step : List.of("start", "upgrade", "rollback", "upgrade", "finalize")) {
                if (step.equals("finalize")) {
                    Cli.cluster(cluster.node(1), "finalize-upgrade");
                }
                for (NodeProcess node : step.equals("start") ? List.<NodeProcess>of() : cluster.nodes()) {
                    node.stop();
                    node.launcher(step.equals("rollback") ? released : null);
                    node.start();
                    Until.allServe(cluster);
                }
                assertThat(cluster.node(1).ports().ask("SET", "key" + moments.size(), step))
                        .isEqualTo("+OK");
                // The wait for the nodes has written a key too.
                Until.archived(place, moments.size() + 2, "--key-file", key.toString());
                moments.add(new Archive(Stores.at(place, key.toString()))
                        .catalog()
                        .newest()
                        .orElseThrow()
                        .end());
            }
        }
        for (int i = 0; i < moments.size(); i++) {
            assertThat(restore.apply(moments.get(i))).contains((i + 2) + " keys as of " + moments.get(i));
        }
    }
}

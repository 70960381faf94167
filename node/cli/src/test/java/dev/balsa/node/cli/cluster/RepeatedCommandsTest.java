package dev.balsa.node.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.cli.Balsa;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.client.StatusQuery;
import dev.balsa.node.client.ToolAccess;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.Proxy;
import dev.balsa.proxy.ProxyConfig;
import dev.balsa.proxy.connection.RespServer;
import dev.balsa.testkit.Nightly;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs every subcommand of {@code balsa cluster} twice. The second run must succeed and change nothing. */
@Nightly
class RepeatedCommandsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int NODES = 5;
    /** Subcommands that do not act on a running cluster. */
    private static final Set<String> OFFLINE = Set.of("recover");
    /** {@code #2} stands for the name of the second node. */
    private static final List<String> STEPS = List.of(
            "finalize-upgrade",
            "ok-to-stop #2 --wait 60",
            "drain #2 --wait 60",
            "drain #2 --undo",
            "lead 0 #3 --wait 60",
            "lead 0 --undo",
            "balance off",
            "balance on",
            "groups 2 --wait 120",
            "move 0-100 --to 1 --wait 60",
            "cancel --wait 60",
            "replicas 3 --full-replica #3 --wait 120",
            "replace #5 #4 --wait 120",
            "remove #2 --wait 120");

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private final List<ClusterMap.Node> members = LocalNode.members(NODES);
    private final List<LocalNode> nodes = new ArrayList<>();

    private record Run(int status, String output) {}

    @Test
    void the_steps_cover_every_subcommand() {
        Set<String> all = new TreeSet<>(OFFLINE);
        STEPS.forEach(step -> all.add(step.split(" ", -1)[0]));

        assertThat(
                        Objects.requireNonNull(
                                        Balsa.commandLine().getSubcommands().get("cluster"))
                                .getSubcommands()
                                .values()
                                .stream()
                                .map(CommandLine::getCommandName))
                .isNotEmpty()
                .isSubsetOf(all);
    }

    @Test
    void repeating_a_command_changes_nothing() throws Exception {
        nodes.addAll(LocalNode.startCluster(directory, members));
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> !state().isEmpty());
        for (String step : STEPS) {
            System.out.println(step + ": " + succeed(step));
            String before = state();

            Run again = cluster(step);

            assertThat(again.status()).as("%s: %s", step, again).isZero();
            assertThat(state()).as("%s: %s", step, again).isEqualTo(before);
            if (step.startsWith("replicas")) {
                everyAddressServesABackup();
            }
        }
        assertThat(cluster("remove 2").output()).contains("It would now mean " + name(3));
        assertThat(succeed("remove 1 --dry-run"))
                .contains(name(1) + " can be removed", "warning: afterwards, one more failure stops groups 0, 1");
        onlyOneOfTwoRacingRemovalsIsAccepted();
    }

    @AfterEach
    void stop() {
        for (LocalNode node : nodes) {
            await().atMost(TIMEOUT).until(() -> {
                try (RespClient client = new RespClient("127.0.0.1", node.port(), 10_000)) {
                    client.ask("SHUTDOWN", "NOSAVE", "NOW");
                } catch (IOException _) {
                    // A node that stops closes the connection, and a removed node has stopped by itself.
                }
                return node.hasEnded();
            });
        }
    }

    private String name(int node) {
        return "127.0.0.1:" + members.get(node - 1).port();
    }

    private static Run balsa(String... words) {
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed, true);
        int status = Balsa.commandLine().setOut(out).setErr(out).execute(words);
        return new Run(status, printed.toString());
    }

    private Run cluster(String step) {
        return balsa(Stream.of(("cluster " + step + " --addr #1").split(" ", -1))
                .map(word -> word.startsWith("#") ? name(Integer.parseInt(word.substring(1))) : word)
                .toArray(String[]::new));
    }

    private String succeed(String step) {
        return await().atMost(TIMEOUT)
                .until(() -> cluster(step), run -> run.status() == 0)
                .output();
    }

    private void onlyOneOfTwoRacingRemovalsIsAccepted() {
        List<CompletableFuture<Run>> racing = Stream.of("remove #3", "remove #4")
                .map(step -> CompletableFuture.supplyAsync(() -> cluster(step), Thread::startVirtualThread))
                .toList();

        assertThat(racing.stream().map(run -> run.join().output()))
                .satisfiesExactlyInAnyOrder(
                        printed -> assertThat(printed).contains("was removed"),
                        printed -> assertThat(printed).contains("cannot be removed now"));
    }

    /** Two nodes lack a group now. */
    private void everyAddressServesABackup() throws IOException {
        EventLoopGroup loops = RespServer.newLoops(1);
        try (Proxy proxy = Proxy.start(
                ProxyConfig.read(
                        List.of("--seeds", members.getFirst().clusterAddress(), "--bind", "127.0.0.1", "--port", "0")),
                loops,
                () -> {})) {
            for (int port : Stream.concat(
                            Stream.of(proxy.port()), nodes.stream().map(LocalNode::port))
                    .toList()) {
                Run run = balsa("backup", "now", directory.resolve("to" + port).toString(), "--addr", ":" + port);
                assertThat(run.status()).as("%s", run).isZero();
            }
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    /** Returns the map and the desired state, without their versions. */
    private String state() throws IOException, InterruptedException {
        ConnectOptions access = new ConnectOptions("", "", null);
        Supplier<ClusterReport> reports = () -> StatusQuery.ask(name(1), access);
        ClusterSpec spec = new ToolAccess(reports, access).spec();
        ClusterMap map = reports.get().map();
        // The controllers drop the entries of removed nodes, and replace their replicas, a little later.
        List<String> ids = map.nodes().stream().map(ClusterMap.Node::id).toList();
        return ids + " " + map.groups().stream().map(ClusterMap.Group::slots).toList() + " " + spec.desired() + " "
                + spec.policy()
                        .about(
                                ids,
                                map.groups().stream().map(ClusterMap.Group::id).toList());
    }
}

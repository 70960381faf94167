package dev.balsa.node.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.change.Change;
import dev.balsa.node.change.ChangeRequest;
import dev.balsa.node.change.ClusterAdmin;
import dev.balsa.node.change.Outcome;
import dev.balsa.node.cli.Tool;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.client.StatusQuery;
import dev.balsa.node.client.ThreadScheduler;
import dev.balsa.node.client.ToolAccess;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.testkit.Integration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The same unsafe change through each entry point, on three nodes of which the third is down. */
@Integration
class EntryPointsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final ConnectOptions ANONYMOUS = new ConnectOptions("", "", null);

    @TempDir(cleanup = CleanupMode.NEVER)
    static Path directory;

    private static final List<ClusterMap.Node> MEMBERS = LocalNode.members(3);
    private static final ClusterMap.Node LEADER = MEMBERS.get(0);
    private static final ClusterMap.Node DRAINED = MEMBERS.get(1);
    private static final List<LocalNode> NODES = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        NODES.addAll(LocalNode.startCluster(
                directory, MEMBERS, "--cluster-secret", "a secret of the test cluster", "--zone", "Zürich"));
        await().atMost(TIMEOUT).until(() -> cli("cluster lead 0 1 --wait 30").contains("leads group 0"));
        assertThat(cli("cluster drain 2")).contains("is being drained");
        NODES.removeLast().stop();
        await().atMost(TIMEOUT).until(() -> !report().isUpToDate(MEMBERS.getLast()));
    }

    @AfterAll
    static void stop() throws Exception {
        for (LocalNode node : NODES) {
            try (RespClient client = new RespClient("127.0.0.1", node.port(), 30_000)) {
                node.stop(client, "NOSAVE", "NOW");
            }
        }
    }

    private static ClusterReport report() {
        return StatusQuery.ask(LEADER.clusterAddress(), ANONYMOUS);
    }

    private static String cli(String line) {
        return Tool.at(DRAINED.port(), line.split(" ", -1)).strip();
    }

    private static RespReply resp(ClusterMap.Node node, Object... words) throws IOException {
        return new ToolAccess(EntryPointsTest::report, ANONYMOUS).ask(node, RequestBytes.words(words));
    }

    /** Returns the reason, which is the same from the leader, from the command line, and from a tool's own service. */
    private static String refusal(Change change, String code, String command) throws Exception {
        ChangeRequest request = new ChangeRequest(ChangeRequest.Mode.APPLY, change);
        Outcome.Refused refused = RecordCodec.read(Outcome.Refused.class, resp(LEADER, request.words()));
        assertThat(refused.code()).isEqualTo(code);
        assertThat(new ClusterAdmin(new ToolAccess(EntryPointsTest::report, ANONYMOUS), ThreadScheduler.VIRTUAL)
                        .execute(request))
                .isEqualTo(refused);
        assertThat(List.of(cli(command), cli(command + " --dry-run"))).containsOnly("balsa: " + refused.message());
        return refused.message();
    }

    @Test
    void a_removal_that_costs_the_quorum_is_refused() throws Exception {
        String reason = refusal(new Change.RemoveNode(DRAINED.id(), false), "QUORUM", "cluster remove 2");
        String cause = "group 0 would lose its quorum: ";
        assertThat(reason).contains(cause);
        assertThat(resp(LEADER, "CLUSTER", "FORGET", DRAINED.id()))
                .isEqualTo(new RespReply.Error("ERR " + cause + "first start the nodes that are down, or add a node"));
        assertThat(cli("cluster ok-to-stop 2")).isEqualTo("no: " + reason.replaceFirst(".* now: ", ""));

        assertThat(resp(LEADER, "ACL", "SETUSER", "watch", "on", ">secret", "+balsa"))
                .isEqualTo(new RespReply.Simple("OK"));
        assertThat(cli("cluster remove 2 --dry-run --user watch -a secret")).isEqualTo("balsa: " + reason);
        assertThat(cli("cluster remove 3 --user watch -a secret")).contains("NOPERM");
        assertThat(report().map().nodes()).isEqualTo(MEMBERS);
    }

    @Test
    void leadership_for_a_drained_node_is_refused_also_through_a_follower() throws Exception {
        String reason = refusal(new Change.PreferLeader(List.of(0), DRAINED.id()), "DRAINED", "cluster lead 0 2");
        assertThat(resp(DRAINED, "CLUSTER", "FAILOVER"))
                .isEqualTo(new RespReply.Error("ERR " + reason.replaceFirst("\\S+", "this node")));
        assertThat(resp(DRAINED, "CLUSTER", "MIGRATION", "IMPORT", 0, 9))
                .isEqualTo(new RespReply.Error("ERR " + reason));
    }

    @Test
    void the_status_for_scripts_has_codes_instead_of_sentences() {
        assertThat(cli("status --porcelain").lines())
                .containsExactly(
                        "healthy no",
                        "groups 1",
                        "initial-groups 1",
                        "node up 127.0.0.1 " + LEADER.id(),
                        "node up 127.0.0.1 " + DRAINED.id(),
                        "node down 127.0.0.1 " + MEMBERS.getLast().id());
        assertThat(cli("status --porcelain --user unknown -a wrong")).startsWith("error denied\n");
        assertThat(Tool.at(MEMBERS.getLast().port(), "status", "--porcelain")).startsWith("error absent\n");
    }

    @Test
    void the_status_keeps_text_outside_ascii() {
        assertThat(cli("status --json")).contains("\"zone\": \"Zürich\"");
    }
}

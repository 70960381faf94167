package dev.balsa.chaos.limits;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.SmallDisk;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.chaos.workload.AcknowledgedWrites;
import dev.balsa.testkit.Chaos;
import dev.balsa.testkit.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each node has its own small disk, which is filled completely from outside while clients write. No node is restarted.
 */
@Chaos
class FullDiskTest {
    private static final int DISK_MEBIBYTES = 96;

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private final List<SmallDisk> disks = new ArrayList<>();
    private TestCluster cluster;
    private AcknowledgedWrites writes;

    @BeforeEach
    void three_nodes_serve_under_load() throws IOException {
        Prerequisites.require(SmallDisk.available(), "root, to mount small disks");
        for (int i = 1; i <= 3; i++) {
            disks.add(SmallDisk.mount(directory.resolve("node" + i), DISK_MEBIBYTES));
        }
        cluster = TestCluster.create(directory, 3, 1, "disk-reserve-bytes 8mb");
        cluster.startAll();
        Until.allServe(cluster);
        writes = new AcknowledgedWrites(
                10, attempt -> cluster.node(attempt % 3 + 1).ports());
        writes.start();
        Until.acknowledged(writes, 500);
    }

    @AfterEach
    void stop() throws Exception {
        if (writes != null) {
            writes.close();
        }
        if (cluster != null) {
            cluster.nodes().stream().filter(NodeProcess::isAlive).forEach(NodeProcess::kill);
        }
        for (SmallDisk disk : disks) {
            disk.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void a_full_leader_transfers_leadership_and_a_full_follower_delays_no_write() throws Exception {
        for (boolean leading : new boolean[] {true, false}) {
            int leader = Until.oneLeads(cluster).number();
            NodeProcess full = cluster.node(leading ? leader : leader % 3 + 1);
            long reported = count(full, "disk full:");
            long admitted = count(full, "accepts writes again");
            disk(full).fill();
            long filled = System.nanoTime();
            Until.acknowledged(writes, 1_000);
            System.out.println((leading ? "leader" : "follower") + " full: 1000 more writes after "
                    + (System.nanoTime() - filled) / 1_000_000 + " ms, " + writes.errors() + " errors so far");
            // This node may have been full in the previous round too, so compare counts.
            await().atMost(TIMEOUT).until(() -> count(full, "disk full:") > reported);
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(info(full))
                            .contains("aof_last_write_status:err")
                            .contains("problem="));
            NodeProcess next = await().atMost(TIMEOUT).until(() -> Until.oneLeads(cluster), node -> !node.equals(full));
            long received = count(next, "has free space again");
            disk(full).free();
            Until.acknowledged(writes, 200);
            await().atMost(TIMEOUT).until(() -> count(full, "accepts writes again") > admitted);
            await().atMost(TIMEOUT).until(() -> info(full).contains("aof_last_write_status:ok"));
            await().atMost(TIMEOUT).until(() -> count(next, "has free space again") > received);
        }
        assertThat(writes.errors()).as(cluster::logs).isZero();
        awaitSame();
    }

    @Test
    void full_followers_make_the_leader_refuse_writes_until_there_is_space() throws Exception {
        int leader = Until.oneLeads(cluster).number();
        refusesWhileFull(List.of(cluster.node(leader % 3 + 1), cluster.node((leader + 1) % 3 + 1)));
        resumesWithSpace();
    }

    @Test
    void a_full_majority_with_the_leader_refuses_writes_until_there_is_space() throws Exception {
        int leader = Until.oneLeads(cluster).number();
        refusesWhileFull(List.of(cluster.node(leader), cluster.node(leader % 3 + 1)));
        // The remaining nodes need a vote that has to be written to a full disk.
        NodeProcess last = Until.oneLeads(cluster);
        last.pause();
        NodeProcess other = cluster.node(last.number() % 3 + 1);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(call(other, "GET", "probe")).isIn("$1", "$2"));
        last.resume();
        resumesWithSpace();
    }

    private void refusesWhileFull(List<NodeProcess> full) throws IOException {
        await().atMost(TIMEOUT)
                .until(() -> call(cluster.node(1), "SET", "probe", "1").equals("+OK"));
        for (NodeProcess node : full) {
            disk(node).fill();
        }
        NodeProcess asked = cluster.nodes().stream()
                .filter(node -> !full.contains(node))
                .findFirst()
                .orElseThrow();
        await().atMost(TIMEOUT).until(() -> call(asked, "SET", "probe", "2").startsWith("-MISCONF"));
        System.out.println("majority full: " + call(asked, "SET", "probe", "2"));
        for (NodeProcess node : cluster.nodes()) {
            // During a leadership transfer a node may briefly report that it knows no leader.
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(call(node, "GET", "probe")).isIn("$1", "$2"));
        }
    }

    private void resumesWithSpace() throws IOException {
        for (SmallDisk disk : disks) {
            disk.free();
        }
        Until.acknowledged(writes, 500);
        awaitSame();
    }

    private void awaitSame() throws IOException {
        writes.stop();
        assertThat(cluster.nodes()).as(cluster.logs()).allMatch(NodeProcess::isAlive);
        Until.allAreSame(cluster);
        assertThat(writes.verify(cluster.node(1).ports())).as(cluster.logs()).isEmpty();
    }

    /** Returns the number of lines in the node's log that contain the words. */
    private static long count(NodeProcess node, String words) throws IOException {
        try (Stream<String> lines = Files.lines(node.log())) {
            return lines.filter(line -> line.contains(words)).count();
        }
    }

    private SmallDisk disk(NodeProcess node) {
        return disks.get(node.number() - 1);
    }

    private static String info(NodeProcess node) throws IOException {
        try (RespSocket socket = node.ports().connectCluster(10_000)) {
            return socket.call("INFO", "persistence") + socket.call("INFO", "balsa_groups");
        }
    }

    private static String call(NodeProcess node, String... command) {
        try {
            return node.ports().ask(command);
        } catch (IOException broken) {
            return broken.toString();
        }
    }
}

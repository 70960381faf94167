package dev.balsa.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.client.Refused;
import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Nightly;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostileScriptsTest {
    @Test
    void a_request_that_gets_busy_leaves_no_mark() {
        assertThat(AnyCommand.isUnserved(new Refused("BUSY Redis is busy running a script.")))
                .isTrue();
        assertThat(AnyCommand.isUnserved(new Refused("BUSYKEY Target key name already exists.")))
                .isFalse();
    }

    @Test
    void the_reply_of_each_short_one_tells_whether_its_mark_was_kept(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.create(directory, 1, 1)) {
            cluster.startAll();
            Until.allServe(cluster);
            try (RespSocket client = cluster.node(1).ports().connect(new ScriptsWorkload().timeoutMillis())) {
                for (String script : HostileScripts.SHORT) {
                    String reply = client.call("EVAL", "redis.call('set', KEYS[1], 1) " + script, "2", "{s}a", "{s}b");
                    assertThat(client.call("DEL", "{s}a"))
                            .as(script)
                            .isEqualTo(AnyCommand.isRolledBack(reply) ? ":0" : ":1");
                }
            }
        }
    }

    /** A chaos run reaches these scripts only by chance, and on three replicas that share a machine. */
    @Test
    @Nightly
    void each_endless_one_ends_in_a_third_of_the_time_that_a_client_waits(@TempDir Path directory) throws Exception {
        Workload workload = new ScriptsWorkload();
        try (TestCluster cluster =
                TestCluster.create(directory, 1, 1, workload.directives().toArray(String[]::new))) {
            cluster.startAll();
            Until.allServe(cluster);
            try (RespSocket client = cluster.node(1).ports().connect(workload.timeoutMillis() / 3)) {
                for (String script : HostileScripts.ENDLESS) {
                    assertThat(client.call("EVAL", script, "2", "{s}a", "{s}b"))
                            .as(script)
                            .startsWith("-ERR script exceeded its ");
                }
            }
        }
    }
}

package dev.balsa.node.system.persistence;

import static dev.balsa.node.testkit.LocalServer.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every entry that a node has applied can be replayed at its next start. */
@Integration
class AppliedAgainTest {
    /** Each of these scripts crashed the first release, and did so again at every start. */
    private static final List<String> FATAL = List.of(
            "return redis.call('lpop', 'none', 3)",
            "return redis.call('lmpop', 1, 'none', 'left')",
            "return redis.call('xread', 'streams', 'none', 0)",
            "return {redis.call('geopos', 'none', 'a')[1]}");

    @TempDir
    private Path root;

    @Test
    void a_node_replays_an_entry_that_crashed_an_older_release() throws Exception {
        String raftPort = "" + Ports.free();
        for (int start = 1; start <= 2; start++) {
            LocalNode node = LocalNode.start(root, "--raft-port", raftPort);
            try (RespClient client = node.connect()) {
                assertThat(ask(client, "INCR", "starts")).isEqualTo("(integer) " + start);
                for (String script : FATAL) {
                    assertThat(ask(client, "EVAL", script, "0")).doesNotStartWith("-");
                }
                assertThat(ask(client, "INFO", "stats")).contains("unexpected_error_replies:0");
                node.stop(client);
            }
        }
    }
}

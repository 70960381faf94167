package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plays the transcripts on a three-node cluster, where every command must reply as the engine does. Clients cannot send
 * the internal commands between frontends and groups, so those are tested through MULTI instead.
 */
@Integration
class ClusterTranscriptTest {
    @TempDir
    private static Path directory;

    @SuppressWarnings("NullAway.Init")
    private static UpCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = new UpCluster(directory);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void transcripts_are_the_same_through_the_frontend() throws IOException {
        // The proxy of balsa up never allows DEBUG.
        assertThat(cluster.underOneLeader(UpCluster::frontend, frontend -> played(frontend, "balsa-|debug-")))
                .isEmpty();
    }

    @Nightly
    @Test
    void transcripts_are_the_same_through_a_node_that_does_not_lead() throws IOException {
        assertThat(cluster.underOneLeader(UpCluster::follower, follower -> played(follower, "balsa-")))
                .isEmpty();
    }

    @Nightly
    @Test
    void transcripts_are_the_same_at_the_port_of_the_node_that_leads() throws IOException {
        assertThat(cluster.underOneLeader(UpCluster::node, node -> played(node, "balsa-")))
                .isEmpty();
    }

    /** @param but the name prefixes of the transcripts to skip on this port */
    private static List<String> played(Server server, String but) throws IOException {
        List<String> wrong = new ArrayList<>();
        for (Transcript transcript : TranscriptTest.transcripts().toList()) {
            if (!transcript.toString().matches("(" + but + ").*")) {
                wrong.addAll(transcript.play(server, false));
            }
        }
        return wrong;
    }
}

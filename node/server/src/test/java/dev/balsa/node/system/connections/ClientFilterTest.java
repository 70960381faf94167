package dev.balsa.node.system.connections;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The filters that Redis 8 and Valkey 9 have added to CLIENT LIST and CLIENT KILL. */
@Integration
class ClientFilterTest {
    @Test
    void filters_combine_and_can_be_negated(@TempDir Path directory) throws Exception {
        LocalNode node = LocalNode.start(directory);
        try (RawClient asking = RawClient.connect(node.port());
                RawClient other = RawClient.connect(node.port())) {
            asking.call("CLIENT SETNAME asking");
            other.call("CLIENT SETNAME other");
            other.call("SELECT 3");
            assertThat(asking.call("CLIENT LIST DB 3 USER default IP 127.0.0.1"))
                    .contains("name=other")
                    .doesNotContain("name=asking");
            assertThat(asking.call("CLIENT LIST NOT-NAME other"))
                    .contains("name=asking")
                    .doesNotContain("name=other");
            assertThat(asking.call("CLIENT LIST IDLE 0")).isEqualTo("-ERR idle should be greater than 0");
            assertThat(asking.call("CLIENT KILL MAXAGE 100000")).isEqualTo(":0");
            assertThat(asking.call(
                            "CLIENT KILL ID 999999 " + other.call("CLIENT ID").substring(1)))
                    .isEqualTo(":1");
        } finally {
            node.stop();
        }
    }
}
